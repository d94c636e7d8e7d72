//! Puts the orders of people into the history: those about tasks into the stories of these, and the others as events of the site.

use fleet_core::UtcTime;
use fleet_site::protocol::{ChangeFloor, ChangeTask, TaskEvent, Verb, to_json};
use zenoh::query::Query;

use super::audit::Outcome;
use super::context::Context;
use crate::feed::event_id;
use crate::{ask, names};

/// Each orchestrator may carry an order out, and their events must have the same id.
fn order_key(query: &Query, came: UtcTime) -> String {
    ask::order_id(query).map_or_else(|| (came.as_micros() / 1_000_000).to_string(), str::to_owned)
}

/// Notes an `event` of the site. `order` tells it from the events of other orders with the same words.
pub(super) fn note_site(context: &Context, order: &str, mut event: TaskEvent) {
    event.id = event_id(&format!("site {:?} {:?} {order}", event.action, event.by));
    for text in [&mut event.robot, &mut event.reason].into_iter().flatten() {
        *text = names::readable(text);
    }
    if let Some(history) = &context.history {
        history.note_order(event);
    }
}

/// Notes an order about the floor that was carried out.
pub(super) fn note_floor(context: &Context, query: &Query, came: UtcTime, caller: &str, order: &ChangeFloor) {
    let robot = order.remove.as_deref();
    let event = TaskEvent::of_site(came, caller, Verb::Floor.name(), robot, order.words());
    note_site(
        context,
        &format!("{} {}", order.words(), order_key(query, came)),
        event,
    );
}

/// Notes an order that has had this `outcome`. It gets the time at which it `came`, so that it stands before its effects.
pub(super) fn note(context: &Context, query: &Query, came: UtcTime, outcome: &Outcome) {
    let (Some(history), Some((verb, caller))) = (&context.history, Verb::of(query.key_expr().as_str()))
    else {
        return;
    };
    let order = match verb {
        Verb::Submit | Verb::Cancel => String::new(),
        _ => order_key(query, came),
    };
    let of_site = |robots: &[String], words| {
        let robot = robots.first().filter(|_| robots.len() == 1).map(String::as_str);
        let event = TaskEvent::of_site(came, caller, verb.name(), robot, words);
        note_site(context, &format!("{robots:?} {order}"), event);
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
        Outcome::Paused(answer) => {
            note_all(&answer.tasks);
            if let Some(words) = answer.words_of_halts() {
                of_site(&answer.robots, words);
            }
        }
        Outcome::Drained(answer) => of_site(&answer.robots, answer.words()),
        Outcome::Freed(answer) => of_site(std::slice::from_ref(&answer.robot), answer.words()),
        Outcome::Retired { answer, is_new } => {
            if let Some(event) = TaskEvent::of_edit(came, caller, verb, &answer.robot).filter(|_| *is_new) {
                note_site(context, &order, event);
            }
        }
        Outcome::PoseConfirmed(answer) => of_site(&answer.robots, answer.words()),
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
