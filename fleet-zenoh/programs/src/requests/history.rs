//! Puts the orders of people into the history of their tasks.

use fleet_core::UtcTime;
use fleet_site::protocol::{ChangeTask, TaskEvent, Verb, to_json};
use zenoh::query::Query;

use super::audit::Outcome;
use super::context::Context;
use crate::feed::event_id;
use crate::{ask, names};

/// Notes an order that has had this `outcome`. It gets the time at which it `came`, so that it stands before its effects.
pub(super) fn note(context: &Context, query: &Query, came: UtcTime, outcome: &Outcome) {
    let (Some(history), Some((verb, caller))) = (&context.history, Verb::of(query.key_expr().as_str()))
    else {
        return;
    };
    // Each orchestrator may carry the order out, and their events must have the same id.
    let order = match (verb, ask::order_id(query)) {
        (Verb::Submit | Verb::Cancel, _) => String::new(),
        (_, Some(id)) => id.to_owned(),
        (_, None) => (came.as_micros() / 1_000_000).to_string(),
    };
    let note = |task: &str, robot: Option<&str>, reason: Option<String>| {
        let mut event = TaskEvent::default();
        event.id = event_id(&format!("order {} {task} {caller} {order}", verb.name()));
        (event.what, event.at) = ("order".to_owned(), came.as_secs_f64());
        (event.task, event.robot) = (names::readable(task), robot.map(names::readable));
        (event.action, event.by) = (Some(verb.name().to_owned()), Some(caller.to_owned()));
        event.reason = reason.as_deref().map(names::readable);
        history.note_order(event);
    };
    let note_all = |tasks: &[String]| tasks.iter().for_each(|task| note(task, None, None));
    match outcome {
        // The tasks that were done before come first.
        Outcome::Submitted(answer) => note_all(&answer.accepted[answer.ended.as_ref().map_or(0, Vec::len)..]),
        Outcome::Cancelled(answer) => note_all(&answer.cancelled),
        Outcome::Reopened(answer) => note_all(&answer.reopened),
        Outcome::Paused(answer) => note_all(&answer.tasks),
        Outcome::Changed(answer) => {
            let task = to_json(&answer.changed);
            let set = ChangeTask::KEYS.iter().filter(|key| !task[key].is_null());
            let values = Vec::from_iter(set.map(|key| format!("{key} = {}", task[key])));
            note(&answer.changed.id, None, Some(values.join(", ")));
        }
        Outcome::Cleared(answer) => {
            for load in &answer.cleared {
                let how = answer.delivered.then(|| "delivered by hand".to_owned());
                note(load.task.as_deref().unwrap_or_default(), Some(&load.robot), how);
            }
        }
        Outcome::Unloading(answer) => {
            let (of, robot) = (answer.load.task.as_deref(), Some(answer.load.robot.as_str()));
            if let Some(of) = of {
                note(of, robot, Some(format!("{} puts the load down", answer.task)));
            }
            let of = of.unwrap_or("finished tasks");
            note(
                &answer.task,
                robot,
                Some(format!("it puts down the load of {of}")),
            );
        }
        _ => {}
    }
}
