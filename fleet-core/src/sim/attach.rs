//! Gives robots [`Hardware`] in place of the simulator's own body, and steps it.

use std::any::Any;
use std::time::Duration;

use super::happening::Observer;
use super::hardware::{Attached, Hardware};
use super::piloted::Piloted;
use super::setup::SetupError;
use super::world::{Sim, SimEvent};
use crate::drive::{Executor, Standstill};
use crate::ids::{RobotId, TaskId, scramble};
use crate::invalid::{Invalid, Problem};

/// The time between two steps of hardware and its robot loop.
pub(super) const TICK: Duration = Duration::from_millis(100);

impl Sim {
    /// Lets `robot` move `hardware` in place of the simulator's own body. Call this before the first step.
    ///
    /// Every 100 ms the robot loop makes a step, and then the hardware advances. As in real programs, the robot has a
    /// journal, and all nodes [ask](crate::Node::joining) before they take part. Faults hit the process, and not the
    /// hardware. Body models, stalls, blockers and the person who [attends](Self::attend) do not act on it.
    ///
    /// # Errors
    /// If the setup has no such robot.
    pub fn set_hardware<H: Hardware>(&mut self, robot: RobotId, hardware: H) -> Result<(), SetupError> {
        let unknown = || Invalid::new("robot", Problem::Unknown(robot.to_string()));
        let slot = *self.index.get(&robot.node()).ok_or_else(unknown)?;
        let body = self.slots[slot].body.as_mut().ok_or_else(unknown)?;
        if body.external.is_none() {
            self.agenda.enter(self.now, SimEvent::Tick(slot));
        }
        let executor = None;
        let external = body.external.insert(Box::new(Attached { hardware, executor }));
        external.set_up(true);
        self.slots[slot].keep_journal();
        for (k, place) in self.slots.iter_mut().enumerate() {
            if !place.program.asks {
                place.program.numbers = scramble(self.floor.seed ^ scramble(k as u64));
                (place.program.asks, place.boot) = (true, 0);
                place.node = place.next_start(&self.config, true)?;
            }
        }
        Ok(())
    }

    /// Returns the hardware of `robot`, with its body if the process is up. `None` if it has none of this type.
    pub fn hardware<H: Hardware>(&self, robot: RobotId) -> Option<(&H, Option<&H::Body>)> {
        let external: &dyn Any = self.piloted(robot)?.external.as_deref()?;
        let Attached { hardware, executor } = external.downcast_ref::<Attached<H>>()?;
        Some((hardware, executor.as_ref().map(Executor::body)))
    }

    /// Returns the same as [`hardware`](Self::hardware), to cause faults. Leave the body's commands to the robot loop.
    pub fn hardware_mut<H: Hardware>(&mut self, robot: RobotId) -> Option<(&mut H, Option<&mut H::Body>)> {
        let body = self.body_mut(robot)?;
        let external: &mut dyn Any = body.external.as_deref_mut()?;
        let Attached { hardware, executor } = external.downcast_mut::<Attached<H>>()?;
        Some((hardware, executor.as_mut().map(Executor::body_mut)))
    }

    /// Returns the task that the robot loop of `robot` has in hand.
    pub fn task_in_hand(&self, robot: RobotId) -> Option<TaskId> {
        self.piloted(robot).filter(|body| body.is_running())?.task()
    }

    /// Returns why the robot loop of `robot` keeps its body standing. `None` also while the loop does not run.
    pub fn standstill(&self, robot: RobotId) -> Option<Standstill> {
        self.piloted(robot).filter(|body| body.is_running())?.standstill()
    }

    fn piloted(&self, robot: RobotId) -> Option<&Piloted> {
        self.slots[*self.index.get(&robot.node())?].body.as_ref()
    }

    pub(super) fn body_mut(&mut self, robot: RobotId) -> Option<&mut Piloted> {
        self.slots[*self.index.get(&robot.node())?].body.as_mut()
    }

    pub(super) fn tick(&mut self, slot: usize, observer: &mut dyn Observer) {
        self.agenda.enter(self.now + TICK, SimEvent::Tick(slot));
        let doing = |sim: &Sim| sim.slots[slot].body.as_ref().map(|body| body.doing());
        if self.slots[slot].runs() {
            let before = doing(self);
            self.step_body(slot, observer);
            if doing(self) != before {
                self.show(slot, observer);
            }
            // The journal is durable before a command reaches the machine.
            self.perform(slot, observer);
        }
        let (runs, place) = (self.slots[slot].runs(), &mut self.slots[slot]);
        let (node, body) = (runs.then_some(&place.node), place.body.as_mut());
        if body.is_some_and(|body| body.advance_hardware(self.now, node)) {
            self.show(slot, observer);
        }
    }
}
