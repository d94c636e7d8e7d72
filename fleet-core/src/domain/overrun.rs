//! How far a robot has fallen behind its plan, and which tasks should not wait for it.

use alloc::format;
use alloc::string::String;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::task::{Priority, Task};

/// How long a robot is overdue with the work at its stop, or with a drive on which it does not move.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Overrun {
    by: Duration,
    /// The planned length of the work, or `None` for a drive.
    work: Option<Duration>,
}

impl Overrun {
    /// A body may stand this long during a drive before it is overdue, since it may turn, plan a path or let a person pass.
    pub(crate) const STANDSTILL: Duration = Duration::from_secs(20);

    pub(crate) const fn of_work(planned: Duration, by: Duration) -> Self {
        let work = Some(planned);
        Overrun { by, work }
    }

    pub(crate) const fn of_drive(by: Duration) -> Self {
        Overrun { by, work: None }
    }

    /// Returns how long the robot is overdue. Bids, plans and estimates expect it to need as long again.
    pub const fn by(self) -> Duration {
        self.by
    }

    /// Returns how long the work was planned to take, or `None` if the robot is overdue with a drive.
    pub const fn planned_work(self) -> Option<Duration> {
        self.work
    }

    /// Whether `task` should be left to other robots, if it counts with this `priority`.
    pub(crate) fn rules_out(self, task: &Task, priority: Priority) -> bool {
        self.exceeds_patience_of(priority) && task.robot().is_none()
    }

    /// The same, unless `task` may break off the overdue work. `interruptible` has the priority of work that allows that.
    pub(crate) fn holds_up(self, task: &Task, priority: Priority, interruptible: Option<Priority>) -> bool {
        let can_break_off = self.work.is_some() && interruptible.is_some_and(|begun| begun < priority);
        self.rules_out(task, priority) && !can_break_off
    }

    /// The more urgent a task is, the sooner it stops waiting for an overdue robot.
    pub(crate) const fn exceeds_patience_of(self, priority: Priority) -> bool {
        self.by.as_secs()
            >= match priority {
                Priority::Critical => 5,
                Priority::High => 10,
                Priority::Normal => 30,
                Priority::Low => 60,
            }
    }

    pub(crate) fn describe(self) -> String {
        let by = self.by.as_secs();
        match self.work {
            Some(Duration::ZERO) => format!("has worked for {by} s at a stop that states no service time"),
            Some(planned) => format!("has overrun its {} s of work by {by} s", planned.as_secs_f32()),
            None => {
                let stood = self.by.saturating_add(Overrun::STANDSTILL).as_secs();
                format!("has not moved for {stood} s, although it tries to drive")
            }
        }
    }
}

/// Whether a robot that stands still with a paused task leaves `task` to others. `interruptible` is the priority of the paused
/// task, if the robot may leave that.
pub(crate) fn pause_holds_up(task: &Task, priority: Priority, interruptible: Option<Priority>) -> bool {
    task.robot().is_none() && interruptible.is_none_or(|begun| begun >= priority)
}
