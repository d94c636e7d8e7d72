//! Tasks as an orchestrator lists them: with how they stand, which nobody submits.

use serde_json::{Map, Value};

/// What a list adds to a task.
const ADDED: &[&str] = &[
    "results",
    "waits",
    "phase",
    "reason",
    "robot",
    "epoch",
    "submitted",
    "failures",
    "paused",
    "stops_done",
    "leads",
    "award",
    "unsold",
];

/// Leaves of a listed task what can be submitted, and writes its ids as names. Other objects lose only `name` and `names`.
pub fn submittable(task: &mut Map<String, Value>) {
    without_state(task);
    crate::names::json::spell_out(task);
}

fn without_state(task: &mut Map<String, Value>) {
    if !["phase", "epoch", "submitted"]
        .iter()
        .all(|field| task.contains_key(*field))
    {
        return;
    }
    ADDED.iter().for_each(|field| drop(task.remove(*field)));
    // A list has both the name and the position of a place.
    let stops = task
        .get_mut("stops")
        .and_then(Value::as_array_mut)
        .into_iter()
        .flatten();
    for stop in stops
        .filter_map(Value::as_object_mut)
        .filter(|stop| stop.contains_key("site"))
    {
        stop.retain(|field, _| !["x", "y", "level"].contains(&field.as_str()));
    }
    // In a list `robot` is the one that has the task.
    if let Some(robot) = task.remove("only_for") {
        task.insert("robot".to_owned(), robot);
    }
}
