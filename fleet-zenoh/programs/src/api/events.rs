//! Reads the feed for a client: one page, which may wait for events, or server-sent events without end.

use std::convert::Infallible;
use std::time::Duration;

use axum::body::Body;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use fleet_live::v1::{Caller, Failure};
use fleet_site::protocol::to_json;
use futures_util::stream;
use serde_json::json;
use tokio::time::{Instant, timeout_at};

use super::JSON;
use super::refusal::failure;
use super::request::Call;
use super::shapes::{EventQuery, LIMIT};
use crate::feed::{Cursor, Feed, Feeds, Kinds, Lost};

const STREAM: &str = "text/event-stream";
/// A stream says its cursor after this long a silence. So the client knows that it lives, and the cursor stays fresh.
const HEARTBEAT: Duration = Duration::from_secs(5);

pub(super) async fn serve(feeds: &Feeds, call: Call) -> Result<Response, Failure> {
    let EventQuery {
        after,
        limit,
        wait,
        what,
    } = call.query()?;
    let kinds = Kinds::new(what).map_err(|wrong| Failure::new(StatusCode::BAD_REQUEST, wrong))?;
    let feed = feeds.of(&kinds).clone();
    let header = |name| call.headers.get(name).and_then(|value| value.to_str().ok());
    if !feed.is_open() {
        let message = "this orchestrator has not joined the others yet, or cannot store events: ask again, or ask another one";
        return Err(failure(StatusCode::SERVICE_UNAVAILABLE, "", message));
    }
    // A browser that connects again repeats the URL, and adds the header.
    let mut cursor = match header("last-event-id").or(after.as_deref()) {
        None | Some("") => feed.start(),
        Some("now") => feed.end(),
        Some(text) => text
            .parse()
            .map_err(|why| failure(StatusCode::CONFLICT, "after", why))?,
    };
    if header("accept").is_some_and(|accepted| accepted.starts_with(STREAM)) {
        feed.read(&mut cursor, &kinds, 0).await.map_err(lost)?;
        let parts = stream::unfold(
            (feed, kinds, call.caller, cursor),
            |(feed, kinds, caller, mut cursor)| async {
                let part = next_part(&feed, &kinds, &caller, &mut cursor).await?;
                Some((Ok::<_, Infallible>(part), (feed, kinds, caller, cursor)))
            },
        );
        return Ok(([(JSON.0, STREAM)], Body::from_stream(parts)).into_response());
    }
    let (mut grown, end) = (
        feed.watch(),
        Instant::now() + Duration::from_secs(wait.unwrap_or(0)),
    );
    loop {
        let events = feed
            .read(&mut cursor, &kinds, limit.unwrap_or(LIMIT))
            .await
            .map_err(lost)?;
        if !events.is_empty() || timeout_at(end, grown.changed()).await.is_err() {
            let events = Vec::from_iter(events.iter().map(|event| &***event));
            return Ok(([JSON], json!({ "events": events, "cursor": cursor }).to_string()).into_response());
        }
    }
}

/// The next event, or a heartbeat. `None` ends the stream: the client learns why when it connects again.
async fn next_part(feed: &Feed, kinds: &Kinds, caller: &Caller, cursor: &mut Cursor) -> Option<String> {
    let (mut grown, end) = (feed.watch(), Instant::now() + HEARTBEAT);
    while caller.stays() && feed.is_open() {
        if let Some(event) = feed.read(cursor, kinds, 1).await.ok()?.first() {
            // JSON has no line break, so users' text cannot begin another field.
            return Some(format!("id: {cursor}\ndata: {}\n\n", to_json(&***event)));
        }
        if timeout_at(end, grown.changed()).await.is_err() {
            return Some(format!("id: {cursor}\n\n"));
        }
    }
    None
}

fn lost(why: Lost) -> Failure {
    let advice = "Read from `now`, and list the tasks to learn how they stand";
    match why {
        Lost::TooOld => {
            let message = format_args!("is too old: events after it are gone. {advice}");
            failure(StatusCode::GONE, "after", message)
        }
        Lost::Unreadable(why) => failure(StatusCode::SERVICE_UNAVAILABLE, "", why),
        Lost::NotYet => {
            let message =
                "is unknown here until the other orchestrators answer: ask again, or ask another one";
            failure(StatusCode::SERVICE_UNAVAILABLE, "after", message)
        }
        Lost::AfterBackup => {
            let message = format_args!(
                "is from after the backup from which this site was restored: the fleet has forgotten events that you have read, so count your stock. {advice}"
            );
            failure(StatusCode::CONFLICT, "after", message)
        }
        Lost::Foreign => {
            let message = format_args!(
                "is of another fleet, of data that are lost, or of a request that differs in whether it has `what`. {advice}"
            );
            failure(StatusCode::CONFLICT, "after", message)
        }
    }
}
