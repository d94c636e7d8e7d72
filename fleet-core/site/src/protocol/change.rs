//! The order that changes a task that has not begun.

use fleet_core::{Priority, TaskChange};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::checks::{check_name, check_required};
use super::json::{from_json, present, to_json};
use super::moment::Moment;
use super::question::{Question, Verb};
use crate::Wrong;
use crate::tasks::json::Task;
use crate::tasks::{Context, Fields};

/// Changes a task that has not begun. A key that is missing keeps its value, and `null` removes it.
///
/// A good answer is a promise: the task is never done with the old values.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct ChangeTask {
    /// The name of the task.
    pub id: String,
    /// How important the task is. `null` stands for `normal`.
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<super::schema::Priority>"))]
    pub priority: Option<Option<Priority>>,
    /// Work must not begin before this moment.
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub release: Option<Option<Moment>>,
    /// Work should end by this moment.
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub due: Option<Option<Moment>>,
    /// After this moment the task is worthless.
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub deadline: Option<Option<Moment>>,
    /// The only robot that may do the task.
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub robot: Option<Option<String>>,
}

impl ChangeTask {
    /// The keys of a task that can be changed.
    pub const KEYS: [&str; 5] = ["priority", "release", "due", "deadline", "robot"];

    /// Creates the order for the task of this name. Set at least one of its other fields.
    pub fn new(id: &str) -> Self {
        ChangeTask {
            id: id.to_owned(),
            ..ChangeTask::default()
        }
    }

    /// Returns the change for the library. `context` says what its names and moments stand for.
    ///
    /// # Errors
    /// Names the first key whose value stands for nothing.
    pub fn resolve(&self, context: &dyn Context) -> Result<TaskChange, Wrong> {
        let mut change = TaskChange::new();
        if let Some(priority) = self.priority {
            change = change.priority(priority.unwrap_or_default());
        }
        let moment = |key, moment: &Option<Moment>| {
            let read = moment
                .as_ref()
                .map(|moment| context.moment(key, &to_json(moment)));
            read.transpose().map_err(|error| Wrong::new(key, error))
        };
        if let Some(release) = &self.release {
            change = change.release(moment("release", release)?);
        }
        if let Some(due) = &self.due {
            change = change.due(moment("due", due)?);
        }
        if let Some(deadline) = &self.deadline {
            change = change.deadline(moment("deadline", deadline)?);
        }
        if let Some(robot) = &self.robot {
            let robot = robot.as_ref().map(|name| context.robot(name)).transpose();
            change = change.robot(robot.map_err(|error| Wrong::new("robot", error))?);
        }
        Ok(change)
    }
}

impl Question for ChangeTask {
    type Answer = TaskChanged;

    fn verb(&self) -> Verb {
        Verb::Change
    }

    /// Takes the spellings that a task may have: a name as a number, and a priority in capitals.
    fn read(json: &Value) -> Result<Self, Wrong> {
        let (fields, mut plain) = (Fields::of(json)?, json.clone());
        for key in ["id", "robot"] {
            if let Some(name) = fields.name(key)? {
                plain[key] = name.into();
            }
        }
        if let Some(priority) = fields.choice::<Priority>("priority")? {
            plain["priority"] = to_json(&priority);
        }
        let order: Self = from_json(&plain)?;
        order.check().map(|()| order)
    }

    fn check(&self) -> Result<(), Wrong> {
        check_required("id", &self.id)?;
        if *self == ChangeTask::new(&self.id) {
            let message = format!("names nothing to change: give one of {}", Self::KEYS.join(", "));
            return Err(Wrong::new("", message));
        }
        self.robot
            .iter()
            .flatten()
            .try_for_each(|robot| check_name("robot", robot))
    }
}

/// The answer to [`ChangeTask`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct TaskChanged {
    /// The task with its new values.
    pub changed: Task,
}
