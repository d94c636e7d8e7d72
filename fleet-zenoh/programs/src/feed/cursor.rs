//! How far a reader has come in the feed.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// A cursor with more origins is refused. A fleet has one for each data folder that its orchestrators ever had.
const ORIGINS: usize = 256;

/// The feed file that has numbered an entry. A new file draws a new one, so a number is never given twice.
pub(super) type Origin = u32;

/// For each origin, the number of its last entry that was read: a version vector. So it means the same on every
/// orchestrator, in whatever order that one has the entries.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct Cursor(BTreeMap<Origin, u64>);

impl Cursor {
    pub(super) fn of(&self, origin: Origin) -> u64 {
        self.0.get(&origin).copied().unwrap_or_default()
    }

    pub(super) fn names(&self, origin: Origin) -> bool {
        self.0.contains_key(&origin)
    }

    pub(super) fn origins(&self) -> impl Iterator<Item = Origin> {
        self.0.keys().copied()
    }

    pub(super) fn advance(&mut self, origin: Origin, number: u64) {
        let own = self.0.entry(origin).or_default();
        *own = number.max(*own);
    }

    /// Also counts as read what `other` has read.
    pub(super) fn join(&mut self, other: &Cursor) {
        for (origin, number) in &other.0 {
            self.advance(*origin, *number);
        }
    }

    pub(super) fn covers(&self, other: &Cursor) -> bool {
        other.0.iter().all(|(origin, number)| self.of(*origin) >= *number)
    }
}

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = self
            .0
            .iter()
            .map(|(origin, number)| format!("{origin:08x}-{number:x}"));
        f.write_str(&Vec::from_iter(parts).join("."))
    }
}

impl FromStr for Cursor {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let part = |(k, part): (usize, &str)| {
            let (origin, number) = part.split_once('-').filter(|_| k < ORIGINS)?;
            Some((
                u32::from_str_radix(origin, 16).ok()?,
                u64::from_str_radix(number, 16).ok()?,
            ))
        };
        let parts: Option<_> = text.split_terminator('.').enumerate().map(part).collect();
        parts
            .map(Cursor)
            .ok_or("is no cursor: give the `cursor` of an answer as it is, or `now`")
    }
}

impl TryFrom<String> for Cursor {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse()
    }
}

impl From<Cursor> for String {
    fn from(cursor: Cursor) -> Self {
        cursor.to_string()
    }
}
