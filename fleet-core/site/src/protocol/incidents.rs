//! What needs a person, by its cause.

use fleet_core::health::Level;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::alerts::Acknowledged;

/// One cause of trouble, with all that follows from it and the steps that mend it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Incident {
    /// `robot:NAME`, `closure:NAME`, or the id of its first alert. The order `acknowledge` takes it.
    pub id: String,
    /// `ERROR` if one of its alerts is an error. Otherwise the level of its cause: `WARN` or `STALE`.
    #[cfg_attr(feature = "schema", schemars(with = "String"))]
    pub level: Level,
    /// Whether it holds up most of the fleet's robots or tasks, or keeps the fleet from accepting tasks.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub critical: bool,
    /// How many robots cannot work because of it.
    #[serde(skip_serializing_if = "is_zero")]
    pub held_robots: usize,
    /// How many tasks cannot go on because of it.
    #[serde(skip_serializing_if = "is_zero")]
    pub held_tasks: usize,
    /// The cause first, and then what follows from it.
    pub alerts: Vec<IncidentAlert>,
    /// What is left to do, in its order.
    pub steps: Vec<IncidentStep>,
    /// Who has seen all of it. Null if nobody has.
    pub acknowledged: Option<Acknowledged>,
}

fn is_zero(count: &usize) -> bool {
    *count == 0
}

/// One kind of trouble within an incident.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct IncidentAlert {
    /// The kind of trouble, such as `silent` or `stranded`.
    pub id: String,
    /// The trouble in words.
    pub text: String,
    /// What has the trouble: `robot`, `task`, `node`, `program`, `closure` or `version`.
    pub kind: String,
    /// The names of the first five that have it.
    pub subjects: Vec<String>,
    /// How many have it.
    pub total: usize,
    /// More about the first of them.
    pub detail: Option<String>,
}

/// One thing that a person does to end an incident.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct IncidentStep {
    /// What to do, in words.
    pub text: String,
    /// Whether something else must happen first. Do not give its orders then.
    pub waits: bool,
    /// The robot to look at.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub robot: Option<String>,
    /// The task to look at.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub task: Option<String>,
    /// The orders of which a person chooses one, unless they belong `together`.
    pub orders: Vec<StepOrder>,
    /// Whether the step needs all of its orders, one after the other.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub together: bool,
}

/// An order that carries out a step.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct StepOrder {
    /// Its verb, such as `clear`.
    pub verb: String,
    /// Its JSON. That of `unload` lacks the place, which a person chooses.
    pub body: Value,
}
