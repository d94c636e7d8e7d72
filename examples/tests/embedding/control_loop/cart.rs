//! A simulated body: a cart in a corridor.

use std::time::Duration;

use fleet_core::{Place, Pose, Report, Task, TaskId};

use super::Body;

/// Time between two turns of the control loop.
pub(crate) const TICK: Duration = Duration::from_millis(100);
/// Metres that the cart drives in that time.
const STEP: f64 = 0.1;

/// Drives to the stops of its task, and works at each for as long as the task says.
#[derive(Default)]
pub(crate) struct Cart {
    /// Where it is, in metres.
    pub(crate) x: f64,
    task: Option<Task>,
    stop: usize,
    /// Turns until the work at this stop is done, once that work has begun.
    left: Option<u128>,
    /// What it did since somebody last looked.
    pub(crate) notes: Vec<String>,
}

impl Cart {
    /// At `x` metres, with nothing to do.
    pub(crate) fn at(x: f64) -> Self {
        Cart { x, ..Cart::default() }
    }
}

impl Body for Cart {
    fn pose(&self) -> Pose {
        Place::at(self.x, 0.0).into()
    }

    fn go(&mut self, task: &Task, from_stop: u32) {
        self.notes.push(format!("starts {}", task.id()));
        (self.task, self.stop, self.left) = (Some(task.clone()), from_stop as usize, None);
    }

    fn halt(&mut self) {
        self.notes.push("halts".to_owned());
        (self.task, self.left) = (None, None);
    }

    fn dock(&mut self, _: Place) {} // it has no battery to charge

    fn task(&self) -> Option<TaskId> {
        self.task.as_ref().map(Task::id)
    }

    fn act(&mut self) -> Option<Report> {
        let stop = self.task.as_ref()?.stops().get(self.stop)?;
        if let Some(left) = &mut self.left {
            *left = left.saturating_sub(1);
            return (*left == 0).then_some(Report::StopDone);
        }
        let way = stop.place.point()?.x() - self.x;
        self.x += way.clamp(-STEP, STEP);
        (way.abs() <= STEP).then_some(Report::Begun)
    }

    fn go_on(&mut self) {
        let Some(stop) = self.task.as_ref().and_then(|task| task.stops().get(self.stop)) else {
            return;
        };
        if self.left.take().is_none() {
            self.left = Some(stop.service.as_millis() / TICK.as_millis());
            return self.notes.push("reports Begun".to_owned());
        }
        self.notes.push("reports StopDone".to_owned());
        self.stop += 1;
        self.task = self.task.take().filter(|task| self.stop < task.stops().len());
    }
}
