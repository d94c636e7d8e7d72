//! What came of an order about tasks and robots.

use fleet_core::{Drain, Phase, TaskId};
use serde::{Deserialize, Serialize};

use super::halts::HaltRecord;
use super::loads::StrandedLoad;
use crate::{Wrong, names};

/// The answer to a question that an orchestrator refuses as a whole.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct ErrorAnswer {
    /// Why. Any other answer reads as `None`.
    pub error: Option<Problem>,
}

impl ErrorAnswer {
    /// Creates a refusal. `again` says that the same question may succeed later.
    pub fn new(Wrong { field, message }: Wrong, again: bool) -> Self {
        ErrorAnswer {
            error: Some(Problem {
                field,
                message,
                again,
            }),
        }
    }
}

/// Why an orchestrator refuses a question.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Problem {
    /// The path of the wrong key. It is empty if the problem is about the whole.
    pub field: String,
    /// What is wrong, and what to do.
    pub message: String,
    /// Whether the same question may succeed later.
    pub again: bool,
}

/// A task for which an order was not carried out.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct RefusedTask {
    /// The name of the task.
    pub id: String,
    /// The path of the wrong key in the task.
    pub field: String,
    /// What is wrong, and what to do.
    pub message: String,
}

impl RefusedTask {
    /// Creates the refusal from an error of the form `field: message`, or from a message alone.
    pub fn new(task: TaskId, error: &str) -> Self {
        let (field, message) = error.split_once(": ").unwrap_or(("", error));
        RefusedTask {
            id: names::task(task),
            field: field.replace(".place", ""),
            message: message.to_owned(),
        }
    }
}

/// The part that the answers to all orders about tasks have in common.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Refusals {
    /// The tasks for which the order was not carried out.
    pub refused: Vec<RefusedTask>,
}

/// The answer to [`Submit`](super::Submit).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Submitted {
    /// The tasks that a majority of the orchestrators has.
    pub accepted: Vec<String>,
    /// The others.
    pub refused: Vec<RefusedTask>,
    /// Those of the accepted tasks that were done before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended: Option<Vec<Ended>>,
}

/// A task that had ended when it was submitted again.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Ended {
    /// The name of the task.
    pub id: String,
    /// How it has ended.
    pub phase: String,
}

impl Ended {
    /// Creates the entry for a task that has ended in `phase`.
    pub fn new(task: TaskId, phase: &Phase) -> Self {
        Ended {
            id: names::task(task),
            phase: phase.name().to_owned(),
        }
    }
}

/// The answer to [`Cancel`](super::Cancel).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Cancelled {
    /// The tasks that are cancelled.
    pub cancelled: Vec<String>,
    /// The tasks that were done before.
    pub done: Vec<String>,
    /// The tasks that had failed before.
    pub failed: Vec<String>,
    /// The others.
    pub refused: Vec<RefusedTask>,
}

/// The answer to [`Reopen`](super::Reopen).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Reopened {
    /// The tasks that other robots get, when the lease of the lost robot has ended.
    pub reopened: Vec<String>,
    /// The others.
    pub refused: Vec<RefusedTask>,
    /// The loads of the reopened tasks that are still on their former robots.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub stranded: Vec<StrandedLoad>,
}

/// The answer to [`Drain`](super::Drain).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Drained {
    /// The robots that get the order.
    pub robots: Vec<String>,
    /// What happens to their tasks. `None` if the robots go back into service.
    #[cfg_attr(feature = "schema", schemars(with = "Option<super::schema::DrainMode>"))]
    pub how: Option<Drain>,
    /// Whether no majority of the orchestrators has stored the order yet. It is in force all the same.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lacks_majority: bool,
}

/// The answer to [`Pause`](super::Pause) and [`Halt`](super::Halt).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Paused {
    /// The verb: `pause`, `resume` or `halt`.
    pub how: String,
    /// The tasks that are paused or resumed.
    pub tasks: Vec<String>,
    /// The robots that get the order. The status tells which of them have confirmed it.
    pub robots: Vec<String>,
    /// The other tasks.
    pub refused: Vec<RefusedTask>,
    /// The halt that the order has given, if the order has an id, a reason or a lock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub halt: Option<HaltRecord>,
    /// The halts that it has ended, wholly or for its robots.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ended: Vec<HaltRecord>,
    /// After `resume`: the halts that still cover some of its robots.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub remaining: Vec<HaltRecord>,
    /// The robots that have not confirmed the order. Only `fleetctl` adds this.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unconfirmed: Option<Vec<String>>,
    /// The robots that obey the halt, but cannot tell whether their bodies have stopped. Only `fleetctl` adds this.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unreported: Vec<String>,
    /// Whether no majority of the orchestrators has stored the order yet. It is in force all the same.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lacks_majority: bool,
}
