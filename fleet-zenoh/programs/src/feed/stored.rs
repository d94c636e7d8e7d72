//! An event as a feed keeps it, and when two of them are one.

use std::ops::Deref;
use std::time::Duration;

use fleet_core::UtcTime;
use fleet_site::protocol::TaskEvent;
use serde::{Deserialize, Serialize};

#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Stored {
    #[serde(flatten)]
    pub(super) event: TaskEvent,
    /// When its task was submitted, or its commitment began. A task that takes the id of a forgotten one has a later time.
    /// Readers do not get this key, and earlier builds ignore it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) since: Option<f64>,
}

/// When an event was seen, and how much earlier another orchestrator, or an earlier start, may have seen it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Span {
    pub(super) from: f64,
    pub(super) at: f64,
}

impl Span {
    /// Whether two events with one id and these spans are the same.
    pub(super) fn meets(self, other: Span) -> bool {
        self.from < other.at && other.from < self.at
    }
}

impl Stored {
    pub(super) fn new(event: TaskEvent, since: Option<UtcTime>) -> Self {
        let since = since.map(UtcTime::as_secs_f64);
        Stored { event, since }
    }

    /// The id of a task is free again after twice `remember`. That of a `load` is never used again.
    pub(super) fn span(&self, remember: Duration) -> Span {
        let (at, remember) = (self.at, remember.as_secs_f64());
        let from = match self.what.as_str() {
            "load" => f64::MIN,
            _ => (at - remember).min(self.since.unwrap_or(at) - remember / 2.0),
        };
        Span { from, at }
    }

    pub(super) fn is_same(&self, other: &Stored, remember: Duration) -> bool {
        self.id == other.id && self.span(remember).meets(other.span(remember))
    }

    /// Leaves `since` out where it says nothing, which is for all but old tasks.
    pub(super) fn shortened(mut self, remember: Duration) -> Self {
        let (span, since) = (self.span(remember), self.since.take());
        self.since = since.filter(|_| self.span(remember) != span);
        self
    }
}

impl Deref for Stored {
    type Target = TaskEvent;

    fn deref(&self) -> &TaskEvent {
        &self.event
    }
}

impl From<TaskEvent> for Stored {
    fn from(event: TaskEvent) -> Self {
        Stored { event, since: None }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(in crate::feed) const DAY: Duration = Duration::from_secs(86_400);

    pub(in crate::feed) fn event(task: &str, what: &str, at: f64) -> Stored {
        let mut event = TaskEvent::default();
        (event.id, event.at) = (format!("{task} {what}"), at);
        (event.task, event.what) = (task.to_owned(), what.to_owned());
        event.into()
    }

    #[test]
    fn an_event_is_the_same_on_any_later_day_unless_its_task_is_newer() {
        let day = |what, seen: f64, submitted: f64| {
            let mut event = event("a", what, seen * DAY.as_secs_f64());
            event.since = Some(submitted * DAY.as_secs_f64());
            event.shortened(DAY)
        };
        let friday = day("done", 10.5, 10.4);
        assert_eq!(friday.since, None);
        assert!(
            friday.is_same(&day("done", 13.3, 10.4), DAY) && day("done", 99.0, 10.4).is_same(&friday, DAY)
        );
        assert!(!friday.is_same(&day("done", 13.3, 13.2), DAY));
        assert!(!friday.is_same(&day("done", 20.0, 13.2), DAY));
        assert!(day("load", 10.5, 10.4).is_same(&day("load", 13.3, 13.2), DAY));
    }
}
