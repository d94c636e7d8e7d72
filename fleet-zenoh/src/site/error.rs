use std::fmt;

use fleet_core::Invalid;
use fleet_core::orders::Refusal;
use fleet_site::{Wrong, names};

use crate::AskError;

/// Why a robot could not join its site, did not leave it in good order, or did not get what it asked of its fleet. The text
/// names the cause, and says what to do.
#[derive(Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct Error {
    kind: ErrorKind,
    text: String,
}

/// What an [`Error`] is about, for a program that must decide what to do.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum ErrorKind {
    /// A setting, or the map, is wrong.
    Settings,
    /// The robot's certificate or its access list cannot be used.
    Certificate,
    /// The data folder cannot be used, or another process has it.
    Storage,
    /// The session cannot be opened.
    Link,
    /// The site does not let its robots ask that: see `robots_may`.
    NotAllowed,
    /// The request is not valid, or the fleet has refused it. To ask again is of no use.
    Refused,
    /// No answer came in time. The request may have acted, so ask again with the same task.
    Late,
    /// The work on a task has failed, and the task waits until a person reopens or cancels it.
    NeedsPerson,
    /// The robot's node has stopped.
    Stopped,
    /// Anything else.
    Other,
}

impl Error {
    pub(super) fn new(kind: ErrorKind, text: impl fmt::Display) -> Self {
        let text = names::for_people(&text.to_string());
        Error { kind, text }
    }

    /// Returns what the error is about.
    pub const fn kind(&self) -> ErrorKind {
        self.kind
    }
}

/// Shows the plain text, because a `main` that returns an error prints it in this way.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl From<String> for Error {
    fn from(text: String) -> Self {
        Error::new(ErrorKind::Other, text)
    }
}

/// Lets you use `?` on the constructors of `fleet-core`, such as `Task::new`.
///
/// ```
/// use fleet_zenoh::prelude::*;
///
/// let name = || -> Result<_, Error> { Ok(fleet_core::Action::new("")?) };
/// assert_eq!(name().unwrap_err().kind(), ErrorKind::Refused);
/// ```
impl From<Invalid> for Error {
    fn from(invalid: Invalid) -> Self {
        Error::new(ErrorKind::Refused, invalid)
    }
}

impl From<Wrong> for Error {
    fn from(wrong: Wrong) -> Self {
        match wrong.field.starts_with("tls.") {
            true => Error::new(ErrorKind::Certificate, wrong),
            false => Error::new(ErrorKind::Settings, wrong),
        }
    }
}

impl From<Error> for String {
    fn from(error: Error) -> Self {
        error.text
    }
}

pub(super) fn refused(refusal: &Refusal) -> Error {
    match refusal {
        Refusal::NotAllowed(_) => {
            Error::new(ErrorKind::NotAllowed, format_args!("{refusal}: see robots_may"))
        }
        _ => Error::new(ErrorKind::Refused, refusal),
    }
}

pub(super) fn unanswered(error: AskError) -> Error {
    match error {
        AskError::Late => Error::new(ErrorKind::Late, "the fleet has not answered in time"),
        _ => Error::new(ErrorKind::Stopped, "the robot's node has stopped"),
    }
}
