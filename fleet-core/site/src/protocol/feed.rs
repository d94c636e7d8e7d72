//! The events that a site's systems must not miss.

use serde::{Deserialize, Serialize};

use super::task::StopResult;
use crate::tasks::json::Location;

/// Something has happened to a task, or to the load of a robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct TaskEvent {
    /// The same on all orchestrators. An event can come twice: skip an id that you have seen.
    pub id: String,
    /// What has happened: `stop`, `done`, `failed`, `cancelled` or `stranded`. On request also `load`, `submitted`,
    /// `awarded`, `started`, `reopened`, `impossible`, `order`, `site` and `incident`. A webhook can also get `gap`. Skip other words.
    pub what: String,
    /// When an orchestrator learned of it, in seconds since 1970.
    pub at: f64,
    /// The name of the task. It is empty for the load that finished tasks have left on a robot, and for `site` and `incident`.
    pub task: String,
    /// The robot that did the work, or has the load.
    pub robot: Option<String>,
    /// The number of the stop, from 0. If a load is cleared, how many stops the robot had finished.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop: Option<usize>,
    /// Where the stop or the stranded load is.
    #[serde(flatten)]
    pub location: Location,
    /// The action of the stop, or the verb of an `order` or of a `site` event. For an `incident`: `began` or `ended`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub action: Option<String>,
    /// What the robot has picked up (above 0) or put down (below 0), or what is stranded.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub load: Vec<f64>,
    /// What the robot's body has said of its work at the stop, if that is known yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<String>,
    /// With an end: all that the bodies have said of their work.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<StopResult>,
    /// Why the task has failed, is open again, or is impossible. For a `load`: `stop`, `cleared`, `delivered` or `corrected`.
    /// For `site` and `incident`, a sentence for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Who has given the order, or has taken the load off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
}

impl TaskEvent {
    /// The words in `what` that a reader can ask for.
    pub const KINDS: &[&str] = &[
        "submitted",
        "awarded",
        "started",
        "stop",
        "load",
        "stranded",
        "reopened",
        "impossible",
        "order",
        "done",
        "failed",
        "cancelled",
        TaskEvent::SITE,
        TaskEvent::INCIDENT,
    ];
    /// The kind of the events about commands that concern no task, such as halts and closures.
    pub const SITE: &str = "site";
    /// The kind of the events at the beginning and the end of an incident.
    pub const INCIDENT: &str = "incident";

    /// Returns whether the event is about a task or its load, and not about the site.
    pub fn is_of_task(&self) -> bool {
        ![TaskEvent::SITE, TaskEvent::INCIDENT].contains(&self.what.as_str())
    }
}
