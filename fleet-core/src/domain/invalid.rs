//! What is wrong with a value that was refused, and where.

use alloc::string::String;
use core::fmt;

/// A field whose value was refused at construction.
///
/// Displays as `stops[2].service: must not be negative, but is -3`.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[error("{field}: {problem}")]
pub struct Invalid {
    /// The path of the field, as it is written in a file: `stops[2].service`.
    pub field: String,
    /// What is wrong with the field.
    pub problem: Problem,
}

/// What is wrong with a field.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum Problem {
    /// The number is NaN or infinite.
    #[error("must be a finite number, but is {0}")]
    NotFinite(f64),
    /// The number is below zero, which has no meaning in this field.
    #[error("must not be negative, but is {0}")]
    Negative(f64),
    /// The number is not above zero, as it must be in this field.
    #[error("must be greater than zero, but is {0}")]
    NotPositive(f64),
    /// The number is outside the range of this field.
    #[error("must be from {min} to {max}, but is {value}")]
    OutOfRange {
        /// The number that was given.
        value: f64,
        /// The least number allowed.
        min: f64,
        /// The greatest number allowed.
        max: f64,
    },
    /// The field has more items, or more bytes, than the limit.
    #[error("has {count}, more than the {limit} allowed")]
    TooMany {
        /// The items or bytes that were given.
        count: usize,
        /// The items or bytes that are allowed (see [`limits`](crate::limits)).
        limit: usize,
    },
    /// The field is empty, but must not be.
    #[error("must not be empty")]
    Empty,
    /// The time is earlier, or the span shorter, than another value allows. The text names that value.
    #[error("must not be before the {0}")]
    Before(&'static str),
    /// The field names this item twice.
    #[error("names {0} twice")]
    Duplicate(String),
    /// The field names something that does not exist in the fleet.
    #[error("names {0}, which nothing in this fleet has")]
    Unknown(String),
    /// This name has a character that is not allowed.
    #[error("may hold only lower-case letters, digits, '-', '_' and '.', but is {0:?}")]
    Name(String),
    /// Any other problem, in words.
    #[error("{0}")]
    Other(&'static str),
    /// The link is slower than the bits a second that the idle fleet needs.
    #[error("is below the {0} bit/s of the fleet's heartbeats alone: widen the link, or raise `heartbeat`")]
    TooSlow(u64),
}

impl Invalid {
    /// Creates the error that `field` has this `problem`.
    pub fn new(field: impl Into<String>, problem: Problem) -> Self {
        Invalid {
            field: field.into(),
            problem,
        }
    }

    /// Returns the same error with the path as seen from `parent`, the value that holds the field: `stops[2]` and
    /// `service` give `stops[2].service`.
    #[must_use]
    pub fn within(mut self, parent: impl fmt::Display) -> Self {
        self.field = alloc::format!("{parent}.{}", self.field);
        self
    }
}

/// The error that `field` has a `problem` for which there are only words.
pub(crate) fn refuse<T>(field: impl Into<String>, problem: &'static str) -> Result<T, Invalid> {
    Err(Invalid::new(field, Problem::Other(problem)))
}

/// `value`, if it is finite and from `min` to `max`.
pub(crate) fn in_range(field: &str, value: f64, min: f64, max: f64) -> Result<f64, Invalid> {
    let problem = if !value.is_finite() {
        Problem::NotFinite(value)
    } else if value < 0.0 && min == 0.0 {
        Problem::Negative(value)
    } else if value < min || value > max {
        Problem::OutOfRange { value, min, max }
    } else {
        return Ok(value);
    };
    Err(Invalid::new(field, problem))
}

/// `value`, if it is finite, above zero and at most `max`.
pub(crate) fn positive(field: &str, value: f64, max: f64) -> Result<f64, Invalid> {
    if value <= 0.0 {
        return Err(Invalid::new(field, Problem::NotPositive(value)));
    }
    in_range(field, value, 0.0, max)
}

/// An error if `count` is above `limit`.
pub(crate) fn at_most(field: &str, count: usize, limit: usize) -> Result<(), Invalid> {
    if count > limit {
        Err(Invalid::new(field, Problem::TooMany { count, limit }))
    } else {
        Ok(())
    }
}
