//! What the events of the node do to the goal, and which of them halt the body.

use alloc::sync::Arc;

use super::super::arrival::Arrival;
use super::super::body::{Body, Notice};
use super::super::stage::{Goal, Job, Stage};
use super::Executor;
use crate::epoch::Epoch;
use crate::output::{Event, StopReason};
use crate::resource::{Change, Purpose};
use crate::task::Task;
use crate::time::Time;

impl<B: Body> Executor<B> {
    /// Obeys an event of the node. An order to stop reaches the body at once, all others with the next step.
    ///
    /// Under traffic control, a body whose plan has only changed drives on along its granted way.
    pub fn handle_event(&mut self, now: Time, event: &Event) {
        match event {
            Event::Start {
                task,
                epoch,
                stops_done,
            } => self.start(now, task, *epoch, *stops_done as usize),
            Event::Stop { task, why } if self.task() == Some(*task) => self.leave_task(now, why.clone()),
            Event::Charge { at } => self.take_up(now, Goal::Charger(*at)),
            Event::LeaveCharger if matches!(self.goal, Goal::Charger(_)) => self.head_for(Goal::Idle),
            Event::Retreat { at } => self.head_for(Goal::Refuge(*at)),
            Event::Halted
            | Event::Resource {
                purpose: Purpose::Way | Purpose::Charging,
                change: Change::Lost,
            } => match self.goal {
                // A `Stop` follows, with the reason.
                Goal::Task(_) => self.halt(),
                _ => self.head_for(Goal::Idle),
            },
            Event::Way => {
                self.course.set_stale(true);
                self.doubts.ask_at(now);
            }
            Event::Parameters(parameters) => self.machine.configure(parameters),
            _ => {}
        }
        self.stage = self.stage.after(event, now);
    }

    fn start(&mut self, now: Time, task: &Arc<Task>, epoch: Epoch, stops_done: usize) {
        let job = Job {
            task: task.clone(),
            epoch,
            stop: stops_done.min(task.stops().len() - 1),
            permitted: now,
        };
        self.take_up(now, Goal::Task(job));
        let task = task.id();
        self.reports.forget(task);
        self.machine.body_mut().notice(&Notice::Started { task, epoch });
    }

    fn leave_task(&mut self, now: Time, why: StopReason) {
        match (self.goal.job().map(|job| job.permitted), self.stage) {
            (Some(permitted), Stage::Follow { .. }) if why.is_change_of_plan() => {
                self.drive_on_for(now, Goal::Idle);
                self.machine.body_mut().notice(&Notice::Stopped {
                    why: Some(why),
                    permitted,
                });
            }
            _ => {
                self.stop(Some(why.clone()));
                self.wind_down.note_stop(&why);
            }
        }
    }

    fn take_up(&mut self, now: Time, goal: Goal) {
        match (self.goal.job(), self.stage) {
            (None, Stage::Follow { .. }) => self.drive_on_for(now, goal),
            _ => self.head_for(goal),
        }
    }

    /// Floor is granted to the robot, whatever its goal. The leader plans on from its end, so a halt would gain nothing.
    fn drive_on_for(&mut self, now: Time, goal: Goal) {
        if self.trip.lines().stops_at_corners() {
            self.course.question_stretch(now, [&self.goal, &goal]);
        }
        self.retries.end_trip();
        self.course.set_stale(true);
        (self.goal, self.arrival) = (goal, Arrival::default());
    }
}
