//! The routes of the history, for a server that keeps it in memory, as the simulator does.

use std::sync::Arc;

use axum::Router;
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use fleet_site::Wrong;
use fleet_site::protocol::TaskEvent;
use serde_json::json;

use crate::v1::Failure;
use crate::{Backend, history_csv};

pub(crate) fn routes(backend: &Arc<dyn Backend>) -> Router {
    let route = |answer: fn(&[TaskEvent]) -> Response| {
        let backend = backend.clone();
        get(
            async move |uri: Uri| match find(&*backend, uri.query().unwrap_or_default()) {
                Ok(events) => answer(&events),
                Err(wrong) => Failure::new(StatusCode::BAD_REQUEST, wrong).into_response(),
            },
        )
    };
    let page = route(|events| {
        let body = json!({ "events": events, "next": null }).to_string();
        ([("content-type", "application/json")], body).into_response()
    });
    let file =
        route(|events| ([("content-type", "text/csv; charset=utf-8")], history_csv(events)).into_response());
    Router::new()
        .route("/v1/history", page)
        .route("/v1/history.csv", file)
}

/// Returns the events that the parameters in `query` ask for. The parameters mean what they mean at a site.
fn find(backend: &dyn Backend, query: &str) -> Result<Vec<TaskEvent>, Wrong> {
    let (mut task, mut kinds, mut is_newest) = (None, Vec::new(), false);
    let (mut since, mut limit) = (f64::MIN, usize::MAX);
    for (key, value) in form_urlencoded::parse(query.as_bytes()) {
        let no_number = || Wrong::new(&*key, "must be a number");
        match &*key {
            "task" => task = Some(value),
            "what" => kinds.push(value),
            "newest" => is_newest = value == "true",
            "since" => since = value.parse().map_err(|_| no_number())?,
            "limit" => limit = value.parse().map_err(|_| no_number())?,
            _ => {
                return Err(Wrong::new(
                    &*key,
                    "is not one of task, what, newest, since, limit",
                ));
            }
        }
    }
    let mut events = backend.history(&|event| {
        let is_of_kind = match kinds.is_empty() {
            true => event.is_of_task(),
            false => kinds.iter().any(|kind| kind == "all" || *kind == event.what),
        };
        is_of_kind && event.at >= since && task.as_ref().is_none_or(|task| *task == event.task)
    });
    if is_newest {
        events.drain(..events.len().saturating_sub(limit));
    }
    events.truncate(limit);
    Ok(events)
}
