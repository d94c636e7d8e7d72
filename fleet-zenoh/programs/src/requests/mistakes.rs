//! What to tell people whose order names a task that it cannot mean.

use std::collections::BTreeSet;

use fleet_core::halt::HaltId;
use fleet_core::orders::{Refusal, TaskOutcome};
use fleet_core::{Node, RobotId, Task, TaskId};
use fleet_maps::SiteMap;
use fleet_site::protocol::{self, ChangeTask, RefusedTask, to_json};
use serde_json::Value;

use crate::names;

/// Characters of a value that a message quotes.
const QUOTED: usize = 80;

/// Says that there is no such task. If a robot has the name, says how to give it the order `verb`.
pub(super) fn no_task(node: &Node, task: TaskId, verb: &str) -> String {
    let name = names::task(task);
    let is_robot = node
        .members()
        .any(|member| member.robot().id().uuid() == task.uuid());
    let hint = match verb {
        "resume" if HaltId::parse(&name).is_some() => {
            format!(": to end a halt, write fleetctl resume --halt {name}")
        }
        _ if !is_robot => String::new(),
        "pause" | "resume" => format!(", but a robot: write fleetctl {verb} --robot {name}"),
        _ => ", but a robot: fleetctl list shows its tasks".to_owned(),
    };
    format!("there is no task {name}{hint}")
}

/// Says where a new task has a word for "nothing" in the place of a name, unless the fleet has one of that name.
pub(super) fn no_name(node: &Node, task: &Task) -> Option<String> {
    if node.state(task.id()).is_some() {
        return None;
    }
    let is_stranger = |robot: &RobotId| node.members().all(|member| member.robot().id() != *robot);
    let word = |id: u128| Some(names::shown(id)).filter(|name| names::means_nothing(name));
    if let Some(word) = word(task.id().uuid().as_u128()) {
        return Some(format!(
            "id: '{word}' stands for nothing, and is no name: give the task one"
        ));
    }
    let robot = task.robot()?;
    let word = word(robot.uuid().as_u128()).filter(|_| is_stranger(&robot))?;
    Some(format!(
        "robot: '{word}' stands for nothing, and no robot has that name: leave the field out"
    ))
}

/// Says why the order `verb` was refused for `task`.
pub(super) fn refused_task(node: &Node, task: TaskId, refusal: &Refusal, verb: &str) -> RefusedTask {
    let error = match refusal {
        Refusal::UnknownTask(_) if node.state(task).is_some() => {
            "id: it was not there when this order was first given".to_owned()
        }
        Refusal::UnknownTask(_) => format!("id: {}", no_task(node, task, verb)),
        Refusal::NotLost(robot) => format!(
            "id: its robot {} is there: cancel the task, or drain the robot",
            names::robot(*robot)
        ),
        Refusal::Other(error) => names::readable(error),
        refusal => format!("id: {refusal}"),
    };
    RefusedTask::new(task, &error)
}

/// The same for all of these `tasks` that were refused.
pub(super) fn refused_tasks(node: &Node, tasks: &[(TaskId, TaskOutcome)], verb: &str) -> Vec<RefusedTask> {
    let refused = tasks.iter().filter_map(|(task, outcome)| match outcome {
        TaskOutcome::Refused(refusal) => Some(refused_task(node, *task, refusal, verb)),
        _ => None,
    });
    refused.collect()
}

/// Says how `new` differs from the task that has its name, and what to do.
pub(super) fn name_in_use(node: &Node, new: &Task, map: Option<&SiteMap>) -> String {
    let name = names::task(new.id());
    let Some(record) = node.record(new.id()) else {
        return format!("another task is called {name} already: take another id");
    };
    let [old, new] = [&*record.task, new].map(|task| to_json(&protocol::Task::of(task, map)));
    let mut found = Vec::new();
    compare("", &old, &new, &mut found);
    let differences = match found.len() {
        0 => String::new(),
        1..=3 => format!(" (it has {})", found.join("; ")),
        more => format!(
            " (it has {}; {} more differences)",
            found[..3].join("; "),
            more - 3
        ),
    };
    let can_change = |found: &String| ChangeTask::KEYS.iter().any(|key| found.starts_with(key));
    let advice = match record.state.phase.is_terminal() {
        true => "That one has ended: take another id".to_owned(),
        false if !found.is_empty() && found.iter().all(can_change) => {
            format!("To change that task, run fleetctl change {name} KEY=VALUE")
        }
        false => {
            format!("To change that task, run fleetctl cancel {name}, and submit the new one with another id")
        }
    };
    format!("a different task is called {name} already{differences}. {advice}")
}

/// Adds the fields at and below `path` that differ.
fn compare(path: &str, old: &Value, new: &Value, found: &mut Vec<String>) {
    match (old, new) {
        _ if old == new || path == "name" => {}
        (Value::Object(ours), Value::Object(theirs)) => {
            for key in ours.keys().chain(theirs.keys()).collect::<BTreeSet<_>>() {
                let path = format!("{path}.{key}");
                compare(path.trim_start_matches('.'), &old[key], &new[key], found);
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            for (k, (old, new)) in old.iter().zip(new).enumerate() {
                compare(&format!("{path}[{k}]"), old, new, found);
            }
        }
        (Value::Array(old), Value::Array(new)) if path == "stops" => {
            found.push(format!("{} stops, not {}", old.len(), new.len()));
        }
        _ => found.push(format!("{path} = {}, not {}", quoted(old), quoted(new))),
    }
}

fn quoted(value: &Value) -> String {
    let text = match value {
        Value::Null => return "none".to_owned(),
        value => names::readable(&value.to_string()),
    };
    match text.char_indices().nth(QUOTED) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    }
}
