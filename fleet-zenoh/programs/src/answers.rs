//! What answers of orchestrators say, for programs that keep them as JSON. [`fleet_site::protocol`] has their types.

use fleet_site::protocol::Status;
use serde::Deserialize;
use serde_json::Value;

/// What answers of several kinds say about their orchestrator.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Sender<'a> {
    fleet: Option<&'a str>,
    pub(crate) orchestrator: Option<&'a str>,
    leads: bool,
    ready: Option<bool>,
}

impl<'a> Sender<'a> {
    pub(crate) fn of(answer: &'a Value) -> Self {
        Sender::deserialize(answer).unwrap_or_default()
    }
}

/// Returns the items of a JSON list, or no items if the value is not a list.
pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Whether this is the status of the orchestrator that leads.
pub fn leads(status: &Value) -> bool {
    Sender::of(status).leads
}

/// Returns whether the orchestrator of this status has its memory. Otherwise the status can lack tasks and robots.
pub fn is_ready(status: &Value) -> bool {
    // Earlier builds do not have the field.
    Sender::of(status).ready != Some(false)
}

/// Returns the status of the leading orchestrator, or else of one that is ready, or else any.
pub fn best(statuses: &[Value]) -> Option<&Value> {
    statuses
        .iter()
        .min_by_key(|status| (!leads(status), !is_ready(status)))
}

/// Returns the number of robots that a status lists as alive.
pub fn alive(status: &Value) -> usize {
    Status::deserialize(status).map_or(0, |status| status.alive())
}

/// The fleet that a status is of.
pub fn fleet(status: &Value) -> Option<&str> {
    Sender::of(status).fleet
}
