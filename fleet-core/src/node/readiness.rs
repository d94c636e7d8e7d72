//! What the robot loop must know of its node, beyond the public calls.

use super::Node;
use crate::ids::TaskId;
use crate::place::Place;
use crate::time::{Time, UtcTime};

impl Node {
    pub(crate) fn is_halted(&self) -> bool {
        self.robot.as_ref().is_some_and(|robot| robot.is_halted())
    }

    /// What [`take_tasks`](Self::take_tasks) was last told.
    pub(crate) fn takes_tasks(&self) -> bool {
        self.robot.as_ref().is_some_and(|robot| robot.wants_tasks())
    }

    /// The stop that the robot drives to or works at, if `task` is the task in hand.
    pub(crate) fn next_stop(&self, task: TaskId) -> Option<Place> {
        self.robot.as_ref()?.next_stop(task)
    }

    /// The time by which the node releases tasks, also if nobody has set its calendar.
    pub(crate) fn calendar_time(&self, now: Time) -> UtcTime {
        self.calendar.at(now).utc
    }
}
