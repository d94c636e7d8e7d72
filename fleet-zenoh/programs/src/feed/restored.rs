//! Where a feed has gone back to a backup.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::cursor::{Cursor, Origin};

/// What the restores of a site have cut off. It is empty if there was none.
///
/// A cursor can also be ahead of a log because its reader comes from another orchestrator. Those entries will arrive.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(super) struct Restored {
    /// The origins in the backup. They number nothing any more.
    ended: BTreeSet<Origin>,
    /// The time of the latest restore, in microseconds since 1970, like the numbers of entries.
    at: u64,
}

impl Restored {
    pub(super) const fn new(ended: BTreeSet<Origin>, at: u64) -> Self {
        Restored { ended, at }
    }

    pub(super) fn is_empty(&self) -> bool {
        *self == Restored::default()
    }

    /// Returns whether `other` has added anything.
    pub(super) fn join(&mut self, other: &Restored) -> bool {
        let is_news = other.at > self.at || !other.ended.is_subset(&self.ended);
        self.ended.extend(&other.ended);
        self.at = self.at.max(other.at);
        is_news
    }

    /// Whether `cursor` has read entries that a log with this `end` has lost in a restore.
    pub(super) fn has_cut_off(&self, cursor: &Cursor, end: &Cursor) -> bool {
        let mut ahead = cursor
            .origins()
            .filter(|origin| cursor.of(*origin) > end.of(*origin));
        ahead.any(|origin| {
            // An origin that began after the backup is known only by the time of its entries.
            let is_unknown = !end.names(origin);
            self.ended.contains(&origin) || (is_unknown && cursor.of(origin) < self.at)
        })
    }
}
