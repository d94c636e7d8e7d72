//! The result of a check, and sums of results.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use core::fmt;

use serde::{Deserialize, Serialize};

/// How well a component works. The order and the numbers are those of `diagnostic_msgs`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
#[non_exhaustive]
pub enum Level {
    /// The component works.
    #[default]
    Ok = 0,
    /// The component works, but needs attention.
    Warn = 1,
    /// The component does not work.
    Error = 2,
    /// There is no recent reading.
    Stale = 3,
}

impl Level {
    /// All levels, in order.
    pub const ALL: [Level; 4] = [Level::Ok, Level::Warn, Level::Error, Level::Stale];

    /// Returns `OK`, `WARN`, `ERROR` or `STALE`.
    pub const fn name(self) -> &'static str {
        ["OK", "WARN", "ERROR", "STALE"][self as usize]
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

/// The result of one check.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Status {
    /// The name of the check, such as `disk`.
    pub name: String,
    /// How well the component works.
    pub level: Level,
    /// A few words for people.
    pub message: String,
    /// The number that a [`Threshold`](super::Threshold) applies to.
    pub value: Option<f64>,
    /// Details, by key.
    pub values: BTreeMap<String, String>,
}

impl Status {
    /// Creates the status of a component that knows its own level.
    pub fn new(name: &str, level: Level, message: impl Into<String>) -> Self {
        Status {
            name: name.into(),
            level,
            message: message.into(),
            value: None,
            values: BTreeMap::new(),
        }
    }

    /// Creates a reading. The check's threshold decides on the level.
    pub fn measured(name: &str, value: f64) -> Self {
        Status {
            value: Some(value),
            ..Status::new(name, Level::Ok, "")
        }
    }

    /// Adds a detail.
    #[must_use]
    pub fn with(mut self, key: &str, value: impl ToString) -> Self {
        self.values.insert(key.into(), value.to_string());
        self
    }
}

/// How many members of a group are at each level: the checks of a node, or the nodes of a cell or a fleet.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Summary([usize; 4]);

impl Summary {
    /// Counts one more member.
    pub const fn add(&mut self, level: Level) {
        self.0[level as usize] += 1;
    }

    /// Returns the number of members at `level`.
    pub const fn count(&self, level: Level) -> usize {
        self.0[level as usize]
    }

    /// Returns the worst level. A group is stale only if all members are. Otherwise a stale member counts as an error.
    pub const fn level(&self) -> Level {
        match self.0 {
            [_, 0, 0, 0] => Level::Ok,
            [_, _, 0, 0] => Level::Warn,
            [0, 0, 0, _] => Level::Stale,
            _ => Level::Error,
        }
    }
}

impl FromIterator<Level> for Summary {
    fn from_iter<I: IntoIterator<Item = Level>>(levels: I) -> Self {
        let mut summary = Summary::default();
        levels.into_iter().for_each(|level| summary.add(level));
        summary
    }
}
