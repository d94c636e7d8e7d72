//! Counts the runs of tasks of one priority, and keeps the tasks that have been moved ahead as the share of a lower one.

use crate::ids::{RobotId, TaskId};
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Priority;
use crate::urgency::RUN;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Shares {
    runs: SortedMap<(RobotId, Priority), u32>,
    /// The tasks that have been moved ahead and have not begun, each with the priority that it goes before.
    pub(super) ahead: SortedMap<TaskId, Priority>,
    /// The robots that do nothing but critical tasks, while other tasks wait for them.
    pub(super) overloaded: SortedSet<RobotId>,
}

impl Shares {
    pub(crate) fn ahead_of(&self, task: TaskId) -> Option<Priority> {
        self.ahead.get(&task).copied()
    }

    pub(crate) fn tasks(&self) -> impl Iterator<Item = &TaskId> {
        self.ahead.keys()
    }

    pub(super) fn forget(&mut self, task: TaskId) {
        self.ahead.remove(&task);
    }

    /// `robot` has begun `task`, which has this `priority`. Returns whether that completes a run.
    pub(super) fn count(&mut self, robot: RobotId, task: TaskId, priority: Priority) -> bool {
        // A task that was moved ahead is the share for an earlier run, perhaps of another robot.
        let counts_as = self.ahead.remove(&task).unwrap_or(priority);
        for higher in Priority::ALL.into_iter().filter(|other| *other > counts_as) {
            self.runs.remove(&(robot, higher));
        }
        if priority < Priority::Critical {
            self.overloaded.remove(&robot);
        }
        let run = self.runs.entry((robot, priority)).or_default();
        *run = (*run + 1) % RUN;
        *run == 0 && priority > Priority::Low
    }
}
