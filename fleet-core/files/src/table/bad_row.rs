//! What is wrong with a table.

use std::fmt;

/// What is wrong with a table, and where.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BadRow {
    /// The number of the bad line, from 1.
    pub line: usize,
    /// The name of the column, if the error is in one.
    pub column: String,
    /// What is wrong, and what to do.
    pub message: String,
}

impl BadRow {
    pub(super) fn new(line: usize, column: &str, message: impl fmt::Display) -> Self {
        BadRow {
            line,
            column: column.chars().take(64).collect(),
            message: message.to_string(),
        }
    }
}
