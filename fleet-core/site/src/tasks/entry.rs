//! A task of a file, and where its parts are written.

use serde_json::Value;

use super::BadLine;
use crate::Wrong;

/// Where a table has a stop.
#[derive(Clone, Copy)]
pub(super) struct Origin {
    pub(super) line: usize,
    /// What the names of its columns begin with.
    pub(super) prefix: &'static str,
}

pub(super) struct Entry {
    /// The line in which the task begins.
    pub(super) line: usize,
    pub(super) value: Value,
    /// One for each stop. JSON has none.
    pub(super) origins: Vec<Origin>,
}

/// The entries of a file.
pub(super) struct Entries {
    pub(super) entries: Vec<Result<Entry, BadLine>>,
    pub(super) remarks: Vec<String>,
}

impl Entry {
    /// What is wrong, by the line and the column in which people find it.
    pub(super) fn locate(&self, mut wrong: Wrong) -> BadLine {
        let of_stop = wrong.field.strip_prefix("stops[").and_then(|rest| {
            let (k, field) = rest.split_once("].")?;
            let Origin { line, prefix } = self.origins.get(k.parse::<usize>().ok()?)?;
            Some((*line, format!("{prefix}{field}")))
        });
        let (line, field) = of_stop.unwrap_or((self.line, wrong.field));
        if !self.origins.is_empty() && ["priority", "assurance", "on_loss", "alone"].contains(&field.as_str())
        {
            wrong.message +=
                &format!(": say what your word means in the settings file, as words.{field} under [lists]");
        }
        BadLine {
            line,
            wrong: Wrong::new(field, wrong.message),
        }
    }
}
