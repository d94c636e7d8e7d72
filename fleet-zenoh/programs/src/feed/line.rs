//! What a feed consists of, in its file and between orchestrators.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::cursor::{Cursor, Origin};
use super::stored::Stored;

/// A change to a feed.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Line {
    /// The entries of this origin up to this number are not among the lines.
    #[serde(rename = "floor")]
    Trimmed(Origin, u64),
    /// An origin has given an event this number.
    Entry(Origin, u64, #[serde(with = "shared")] Arc<Stored>),
    /// The webhook of this key has had the events up to here.
    Delivered(String, Cursor),
}

/// An entry with what is known of its twins: other entries for the same event.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(super) struct Row(
    pub(super) Origin,
    pub(super) u64,
    #[serde(with = "shared")] pub(super) Arc<Stored>,
    /// The later twins. `None` if the entry is such a twin itself.
    pub(super) Option<Vec<(Origin, u64)>>,
);

impl Row {
    /// Whether a reader who has come to `cursor` has yet to get the event.
    pub(super) fn is_news(&self, cursor: &Cursor) -> bool {
        let is_unread = |(origin, number): &(Origin, u64)| cursor.of(*origin) < *number;
        self.3.as_ref().is_some_and(|twins| twins.iter().all(is_unread))
    }
}

/// An `Arc` as its content.
mod shared {
    use std::sync::Arc;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use super::Stored;

    pub(super) fn serialize<S: Serializer>(event: &Stored, to: S) -> Result<S::Ok, S::Error> {
        event.serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Arc<Stored>, D::Error> {
        Stored::deserialize(from).map(Arc::new)
    }
}

impl Line {
    /// By how many numbers a log that has come to `end` would skip ahead without entries.
    pub(super) fn skips(&self, end: &Cursor) -> u64 {
        match self {
            Line::Trimmed(origin, number) => number.saturating_sub(end.of(*origin)),
            Line::Entry(..) | Line::Delivered(..) => 0,
        }
    }
}
