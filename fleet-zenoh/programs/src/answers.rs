//! What answers of orchestrators say.

use serde_json::Value;

/// Returns the items of a JSON list, or no items if the value is not a list.
pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Returns the strings in a JSON list.
pub fn texts(list: &Value) -> impl Iterator<Item = &str> {
    items(list).filter_map(Value::as_str)
}

/// Whether this is the status of the orchestrator that leads.
pub fn leads(status: &Value) -> bool {
    status["leads"] == true
}

/// Returns whether the orchestrator of this status has its memory. Otherwise the status can lack tasks and robots.
pub fn is_ready(status: &Value) -> bool {
    // Earlier builds do not have the field.
    status["ready"] != false
}

/// Returns the status of the leading orchestrator, or else of one that is ready, or else any.
pub fn best(statuses: &[Value]) -> Option<&Value> {
    statuses
        .iter()
        .min_by_key(|status| (!leads(status), !is_ready(status)))
}

/// Returns the number of robots that a status lists as alive.
pub fn alive(status: &Value) -> usize {
    items(&status["robots"])
        .filter(|robot| robot["alive"] == true)
        .count()
}

/// The fleet that a status is of.
pub fn fleet(status: &Value) -> Option<&str> {
    status["fleet"].as_str()
}
