//! What the finished stops of a task mean for the rest of it: where it goes on, and whether another robot may do that.

use alloc::sync::Arc;

use super::{Assurance, OnLoss, Task};
use crate::load::Load;

impl Task {
    /// Whether the task goes on where a robot has left it.
    pub(crate) const fn resumes(&self) -> bool {
        matches!(self.on_loss(), OnLoss::Resume | OnLoss::Independent)
    }

    /// Whether the fleet promises that no finished pick, drop or action of the task is repeated (B5).
    pub(crate) const fn is_done_once(&self) -> bool {
        self.resumes() && matches!(self.assurance(), Assurance::Exclusive)
    }

    /// Returns whether the work at `stops()[stop]` must not be repeated if it may have happened. That holds for a pick or
    /// a drop, and by default for an action too.
    pub fn has_effect_at(&self, stop: usize) -> bool {
        let changes_load = self.stops().get(stop).is_some_and(|stop| stop.load != Load::ZERO);
        changes_load || (self.is_done_once() && self.action(stop).is_some())
    }

    /// Whether the stops before this one leave no load on the robot.
    pub(crate) fn is_empty_before(&self, stop: usize) -> bool {
        let earlier = self.stops().iter().take(stop);
        earlier
            .fold(Load::ZERO, |sum, stop| sum + stop.load)
            .fits(&Load::ZERO)
    }

    /// Whether another robot could go on at this stop. An action may have picked up something that the task does not state.
    pub(crate) fn can_change_robots_at(&self, stop: usize) -> bool {
        let states_all = self.has_load() || self.on_loss() == OnLoss::Independent;
        // A task that puts down what an earlier one has left does not begin with empty hands.
        let begins_empty = self.lowest_load() == Load::ZERO;
        (begins_empty || stop == 0)
            && self.is_empty_before(stop)
            && (states_all || self.actions().all(|(at, _)| at >= stop))
    }

    /// The stop at which an empty robot begins, if earlier robots have finished this many stops.
    pub(crate) fn first_stop_after(&self, stops_done: u32) -> u32 {
        if !self.resumes() {
            return 0;
        }
        // An exclusive task comes to another robot after such an action only because a person has said so.
        let suits = |stop: &usize| match self.is_done_once() {
            true => self.is_empty_before(*stop),
            false => self.can_change_robots_at(*stop),
        };
        let last = (stops_done as usize).min(self.stops().len() - 1);
        (0..=last).rfind(suits).unwrap_or(0) as u32
    }

    /// The stops from `first` on, as a task to plan with. No robot may get it, because it has no actions.
    pub(crate) fn rest(task: &Arc<Task>, first: u32) -> Arc<Task> {
        if first == 0 || first as usize >= task.stops().len() {
            return task.clone();
        }
        let mut spec = task.0.clone();
        spec.stops.drain(..first as usize);
        Arc::new(Task(spec, None, task.2.clone()))
    }

    /// The task as release 0.1 stored it if it named no `on_loss`. A list that is sent again after the upgrade is the same list.
    pub(crate) fn with_former_default(&self) -> Option<Task> {
        (self.on_loss() == OnLoss::default()).then(|| {
            let mut former = self.clone();
            former.0.on_loss = OnLoss::Retry;
            former
        })
    }

    /// Whether a robot may interrupt the task on its way to this stop, and during the work there.
    pub(crate) fn may_be_interrupted_at(&self, stop: usize) -> bool {
        stop < self.interruptible_stops()
            && self.is_empty_before(stop)
            && self.stops()[stop].load == Load::ZERO
    }
}
