//! The history of tasks and of the site: as pages of JSON, or as one file for a spreadsheet.

use std::sync::Arc;

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use fleet_files::recurrence::Timestamp;
use fleet_live::v1::Failure;
use fleet_site::protocol::{TASKS, TaskEvent};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

use super::JSON;
use super::refusal::failure;
use super::request::Call;
use crate::feed::{Feed, Kinds, Search, Stored};
use crate::names::{self, NameError};

/// The most events in one file.
const ROWS: usize = 200_000;

#[derive(Deserialize, JsonSchema)]
pub(super) struct HistoryFilter {
    /// Only the events of this task.
    task: Option<String>,
    /// Only the events of this robot.
    robot: Option<String>,
    /// Only from this moment on: seconds since 1970, or as `2027-01-04T06:00:00+01:00`.
    since: Option<String>,
    /// Only before this moment.
    until: Option<String>,
    /// Only these kinds, or `all`. Without any: all kinds but `site` and `incident`.
    #[serde(default)]
    #[schemars(extend("items" = { "type": "string", "enum": ([&[Kinds::ALL][..], TaskEvent::KINDS].concat()) }))]
    what: Vec<String>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct HistoryQuery {
    #[serde(flatten)]
    filter: HistoryFilter,
    /// The `next` of the page before.
    after: Option<String>,
    /// The most events in the answer; 1,000 by default.
    #[schemars(range(min = 1, max = TASKS))]
    limit: Option<usize>,
    /// Whether the answer has the newest events that match, and not the oldest. It then has no `next`.
    #[serde(default)]
    newest: bool,
}

/// Events, oldest first.
#[derive(JsonSchema)]
#[expect(dead_code, reason = "only its schema is used")]
pub(super) struct History {
    events: Vec<TaskEvent>,
    /// The `after` of the next page at this orchestrator; null if this is the last.
    next: Option<String>,
}

pub(super) async fn page(feed: Feed, call: Call) -> Result<Response, Failure> {
    let HistoryQuery {
        filter,
        after,
        limit,
        newest,
    } = call.query()?;
    let (mut search, limit) = (filter.search()?, limit.unwrap_or(TASKS));
    if newest {
        (search.is_newest, search.limit) = (true, limit);
        return Ok(answer(&find(feed, search).await?, None));
    }
    // Many events can have the same time, so a page says how many of its last time were given.
    let read = |text: &str| {
        let (at, given) = text.split_once('_')?;
        Some((seconds(at)?, given.parse().ok().filter(|given| *given <= ROWS)?))
    };
    let mut given = 0;
    if let Some(after) = after.filter(|after| !after.is_empty()) {
        let wrong = || failure(StatusCode::CONFLICT, "after", "is not the `next` of an answer");
        (search.since, given) = read(&after).ok_or_else(wrong)?;
    }
    search.limit = given + limit + 1;
    let mut events = find(feed, search).await?;
    let has_more = events.len() > given + limit;
    events.truncate(given + limit);
    let next = events.last().filter(|_| has_more).map(|last| {
        let equals = events.iter().filter(|event| event.at == last.at);
        format!("{}_{}", last.at, equals.count())
    });
    Ok(answer(events.get(given..).unwrap_or_default(), next.as_deref()))
}

fn answer(events: &[Arc<Stored>], next: Option<&str>) -> Response {
    let events = Vec::from_iter(events.iter().map(|event| &***event));
    ([JSON], json!({ "events": events, "next": next }).to_string()).into_response()
}

pub(super) async fn file(feed: Feed, call: Call) -> Result<Response, Failure> {
    let events = find(feed, call.query::<HistoryFilter>()?.search()?).await?;
    if events.len() > ROWS {
        let message =
            format_args!("there are more than {ROWS} events: choose a shorter time with `since` and `until`");
        return Err(failure(StatusCode::CONFLICT, "", message));
    }
    let headers = [
        (JSON.0, "text/csv; charset=utf-8"),
        ("content-disposition", "attachment; filename=\"history.csv\""),
    ];
    let table =
        tokio::task::spawn_blocking(move || fleet_live::history_csv(events.iter().map(|event| &***event)))
            .await;
    Ok((headers, table.map_err(broken)?).into_response())
}

async fn find(feed: Feed, search: Search) -> Result<Vec<Arc<Stored>>, Failure> {
    if !feed.is_open() {
        let message = "this orchestrator has not joined the others yet, or cannot store events: ask again, or ask another one";
        return Err(failure(StatusCode::SERVICE_UNAVAILABLE, "", message));
    }
    let turn = feed.turn_to_search().await;
    let found = tokio::task::spawn_blocking(move || {
        // The search keeps its turn until it ends, even if the client disconnects.
        let _turn = turn;
        feed.search(&search)
    });
    let found = found.await.map_err(broken)?;
    found.map_err(|why| failure(StatusCode::SERVICE_UNAVAILABLE, "", why))
}

fn broken(error: tokio::task::JoinError) -> Failure {
    failure(StatusCode::INTERNAL_SERVER_ERROR, "", error)
}

impl HistoryFilter {
    fn search(self) -> Result<Search, Failure> {
        let moment = |key, text: Option<String>, default| {
            let message = "must be seconds since 1970, or a time with its zone, as 2027-01-04T06:00:00+01:00";
            let read = text.map_or(Some(default), |text| seconds(&text));
            read.ok_or_else(|| failure(StatusCode::CONFLICT, key, message))
        };
        // An event has the UUID if the orchestrator had forgotten the long name.
        let spellings = |key, id: Option<Result<u128, NameError>>| match id {
            None => Ok(Vec::new()),
            Some(Ok(id)) => Ok(vec![names::shown(id), names::name(id)]),
            Some(Err(error)) => Err(failure(StatusCode::CONFLICT, key, error)),
        };
        let task_id = |name: &str| names::task_id(name).map(|task| task.uuid().as_u128());
        Ok(Search {
            task: spellings("task", self.task.as_deref().map(task_id))?,
            robot: spellings("robot", self.robot.as_deref().map(names::id))?,
            since: moment("since", self.since, f64::MIN)?,
            until: moment("until", self.until, f64::MAX)?,
            kinds: Kinds::new(self.what).map_err(|wrong| Failure::new(StatusCode::CONFLICT, wrong))?,
            limit: ROWS + 1,
            is_newest: false,
        })
    }
}

fn seconds(text: &str) -> Option<f64> {
    // In a query, a plus that is not encoded arrives as a space.
    let with_plus = || text.rsplit_once(' ').map(|(time, zone)| format!("{time}+{zone}"));
    let moment = text
        .parse::<Timestamp>()
        .ok()
        .or_else(|| with_plus()?.parse().ok());
    let moment = moment.map(|moment| moment.as_microsecond() as f64 / 1e6);
    moment.or_else(|| text.parse().ok().filter(|seconds: &f64| seconds.is_finite()))
}
