use std::fmt;

use fleet_site::{Wrong, names};

/// Why a robot could not join its site, or did not leave it in good order. The text names the setting, and says what to do.
#[derive(Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Error(String);

/// Shows the plain text, because a `main` that returns an error prints it in this way.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl From<String> for Error {
    fn from(text: String) -> Self {
        Error(names::for_people(&text))
    }
}

impl From<Wrong> for Error {
    fn from(wrong: Wrong) -> Self {
        wrong.to_string().into()
    }
}

impl From<Error> for String {
    fn from(error: Error) -> Self {
        error.0
    }
}
