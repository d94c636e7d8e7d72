//! What people may change of a task, and how nodes tell its revisions apart.

use alloc::boxed::Box;

use serde::{Deserialize, Serialize};

use super::{Priority, Task, TaskSpec};
use crate::ability::Ability;
use crate::epoch::Epoch;
use crate::ids::RobotId;
use crate::invalid::Invalid;
use crate::time::UtcTime;

/// New values for a task that has not begun. What it does not name stays. See
/// [`Turn::change_task`](crate::Turn::change_task).
///
/// # Example
/// ```
/// use fleet_core::{Place, Priority, RobotId, Stop, Task, TaskChange, TaskId, TaskSpec};
///
/// let spec = TaskSpec::new(TaskId::from_u128(1), vec![Stop::at(Place::at(3.0, 4.0))]);
/// let task = Task::new(spec.only_for(RobotId::from_u128(7)))?;
/// let changed = TaskChange::new().priority(Priority::High).robot(None).applied_to(&task)?;
/// assert_eq!((changed.priority(), changed.robot()), (Priority::High, None));
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
// Recordings store this struct, so it gets no new field.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[must_use]
pub struct TaskChange {
    priority: Option<Priority>,
    release: Option<Option<UtcTime>>,
    due: Option<Option<UtcTime>>,
    deadline: Option<Option<UtcTime>>,
    robot: Option<Option<RobotId>>,
}

impl TaskChange {
    pub(crate) const fn new_robot(&self) -> Option<RobotId> {
        self.robot.flatten()
    }

    /// Creates a change that names no value yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the priority.
    pub const fn priority(mut self, priority: Priority) -> Self {
        self.priority = Some(priority);
        self
    }

    /// Sets the [release time](TaskSpec::release). `None` removes it.
    pub const fn release(mut self, release: Option<UtcTime>) -> Self {
        self.release = Some(release);
        self
    }

    /// Sets the [due time](TaskSpec::due). `None` removes it.
    pub const fn due(mut self, due: Option<UtcTime>) -> Self {
        self.due = Some(due);
        self
    }

    /// Sets the [deadline](TaskSpec::deadline). `None` removes it.
    pub const fn deadline(mut self, deadline: Option<UtcTime>) -> Self {
        self.deadline = Some(deadline);
        self
    }

    /// Restricts the task to one robot. `None` lets any robot do it.
    pub const fn robot(mut self, robot: Option<RobotId>) -> Self {
        self.robot = Some(robot);
        self
    }

    /// Returns `task` with the new values.
    ///
    /// # Errors
    /// As [`Task::new`], for example if the deadline would be before the release time.
    pub fn applied_to(&self, task: &Task) -> Result<Task, Invalid> {
        task.with_spec(self.set_in(task.0.clone()))
    }

    pub(crate) fn new_deadline(&self) -> Option<UtcTime> {
        self.deadline.flatten()
    }

    /// Whether `task` has all these values.
    pub(crate) fn is_met_by(&self, task: &Task) -> bool {
        self.set_in(task.0.clone()) == task.0
    }

    fn set_in(&self, mut spec: TaskSpec) -> TaskSpec {
        spec.priority = self.priority.unwrap_or(spec.priority);
        spec.release = self.release.unwrap_or(spec.release);
        spec.due = self.due.unwrap_or(spec.due);
        spec.deadline = self.deadline.unwrap_or(spec.deadline);
        if let Some(robot) = self.robot {
            spec.needs.retain(|need| need.robot().is_none());
            spec.needs.extend(robot.map(Ability::of_robot));
        }
        spec
    }
}

/// Revisions.
impl Task {
    /// Returns whether this task of a fleet is `submitted`, or what people have [changed](TaskChange) that into. The
    /// fleet does not keep the former values, so of a changed task only the other fields are compared.
    pub fn stems_from(&self, submitted: &Task) -> bool {
        let is_same = |submitted: &Task| self.has_spec_of(submitted) && self.1 == submitted.1;
        is_same(submitted)
            || submitted
                .with_former_default()
                .is_some_and(|former| is_same(&former))
    }

    /// The epoch under which people have changed the task last. Of two copies, that with the higher revision holds.
    pub(crate) fn revision(&self) -> Option<Epoch> {
        self.2.as_deref().copied()
    }

    pub(crate) fn with_revision(self, revision: Option<Epoch>) -> Task {
        Task(self.0, self.1, revision.map(Box::new))
    }

    /// Whether both are the same task, of which one may have come through an earlier build.
    pub(crate) fn matches(&self, other: &Task) -> bool {
        self.has_spec_of(other) && (self.1 == other.1 || self.1.is_none() || other.1.is_none())
    }

    /// Whether both have the same plain fields, but for those that people may have changed.
    pub(crate) fn has_spec_of(&self, other: &Task) -> bool {
        if self.2 == other.2 {
            return self.0 == other.0;
        }
        self.fixed_fields() == other.fixed_fields()
    }

    /// The plain fields, with defaults in those that people may change.
    pub(crate) fn fixed_fields(&self) -> TaskSpec {
        let blank = TaskChange::new().priority(Priority::default()).robot(None);
        let blank = blank.release(None).due(None).deadline(None);
        blank.set_in(self.0.clone())
    }
}
