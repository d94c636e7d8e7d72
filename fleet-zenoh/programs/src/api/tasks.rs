//! The operations on tasks, by the caller's ids.

use std::time::Duration;

use axum::http::StatusCode;
use fleet_core::TaskId;
use fleet_live::v1::Failure;
use fleet_site::protocol::{Explain, GetEstimate, List, Moment, Refusals, Submit, Verb};
use serde::Deserialize;
use serde_json::{Value, json};

use super::refusal::{failure, refused};
use super::relay::{Answer, Relay};
use super::request::Call;
use super::shapes::{LIMIT, TaskQuery};
use crate::ask::AskError;
use crate::{Wrong, names};

/// How long this orchestrator's node may take to say whether it knows a task.
const NODE: Duration = Duration::from_secs(2);

pub(super) fn submit(relay: &Relay, mut call: Call) -> Answer {
    set_id(&mut call)?;
    let was_known = is_known(relay, &call)?;
    let answer = relay.ask(&call, &Submit::new(vec![call.body.clone()]));
    let answer = answer.map_err(|error| refused_below("tasks[0]", error))?;
    if let Some(task) = answer.refused.first() {
        return Err(failure(StatusCode::CONFLICT, &task.field, &task.message));
    }
    let status = if was_known {
        StatusCode::OK
    } else {
        StatusCode::CREATED
    };
    Ok((status, json!({ "id": call.id })))
}

pub(super) fn estimate(relay: &Relay, call: Call) -> Answer {
    let answer = relay.ask(&call, &GetEstimate::new(call.body.clone()));
    Ok((
        StatusCode::OK,
        answer.map_err(|error| refused_below("task", error))?.into_json(),
    ))
}

/// The caller has sent only the task, which the question has under this `key`.
fn refused_below(key: &str, error: AskError) -> Failure {
    match error {
        AskError::Refused(Wrong { field, message }) => failure(
            StatusCode::CONFLICT,
            field.trim_start_matches(key).trim_start_matches('.'),
            message,
        ),
        error => refused(error),
    }
}

pub(super) fn show(relay: &Relay, call: Call) -> Answer {
    match relay.ask(&call, &Explain::new(&call.id)) {
        Ok(task) => Ok((StatusCode::OK, task.into_json())),
        Err(AskError::Refused(wrong)) => Err(Failure::new(StatusCode::NOT_FOUND, wrong)),
        Err(error) => Err(refused(error)),
    }
}

pub(super) fn cancel(relay: &Relay, mut call: Call) -> Answer {
    call.body = json!({ "tasks": [call.id] });
    order(relay, &call, Verb::Cancel)
}

pub(super) fn change(relay: &Relay, mut call: Call) -> Answer {
    set_id(&mut call)?;
    order(relay, &call, Verb::Change)
}

pub(super) fn list(relay: &Relay, call: Call) -> Answer {
    let TaskQuery {
        phase,
        robot,
        since,
        until,
        page,
    } = call.query()?;
    let mut question = List::default();
    (question.phases, question.after, question.limit) = (phase, page.after, page.limit.or(Some(LIMIT)));
    (question.robot, question.since, question.until) =
        (robot, since.map(Moment::Text), until.map(Moment::Text));
    let page = relay.ask(&call, &question).map_err(refused)?;
    let next = page.tasks.last().filter(|_| page.more).map(|last| &last.task.id);
    Ok((StatusCode::OK, json!({ "tasks": page.tasks, "next": next })))
}

/// Gives an order for the one task of the path.
fn order(relay: &Relay, call: &Call, verb: Verb) -> Answer {
    let answer = relay.order(call, verb).and_then(|(status, answer)| {
        match Refusals::deserialize(&answer).unwrap_or_default().refused.first() {
            Some(task) => Err(failure(StatusCode::CONFLICT, &task.field, &task.message)),
            None => Ok((status, answer)),
        }
    });
    match answer {
        Err(refusal) if refusal.status() == StatusCode::CONFLICT && !is_known(relay, call)? => Err(failure(
            StatusCode::NOT_FOUND,
            "id",
            format_args!("there is no task {}", call.id),
        )),
        answer => answer,
    }
}

fn set_id(call: &mut Call) -> Result<(), Failure> {
    let given = match call.body["id"].take() {
        Value::Null => call.id.clone(),
        Value::String(id) => id,
        number => number.to_string(),
    };
    if given != call.id {
        return Err(failure(
            StatusCode::CONFLICT,
            "id",
            "differs from the id in the path: leave it out",
        ));
    }
    call.body["id"] = given.into();
    Ok(())
}

fn is_known(relay: &Relay, call: &Call) -> Result<bool, Failure> {
    let task = names::task_id(&call.id).unwrap_or(TaskId::from_u128(0));
    let known = relay.views.node.ask(move |turn| turn.node.state(task).is_some());
    known.wait(NODE).map_err(|_| refused(AskError::Silence(NODE)))
}
