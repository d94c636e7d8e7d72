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

/// Returns the status of the leading orchestrator, or any status if none leads.
pub fn best(statuses: &[Value]) -> Option<&Value> {
    statuses.iter().find(|status| leads(status)).or(statuses.first())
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
