//! Why a map was refused.

use std::fmt;
use std::path::{Path, PathBuf};

/// A map that was refused: which file, and why.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct MapError {
    /// The file that was opened.
    pub file: PathBuf,
    /// What is wrong, where, and what to do.
    pub message: String,
}

impl MapError {
    pub(crate) fn new(file: &Path, message: String) -> Self {
        let file = file.to_owned();
        MapError { file, message }
    }
}

impl fmt::Display for MapError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.file.display(), self.message)
    }
}

impl std::error::Error for MapError {}

/// The first few of `names`, for a message.
pub(crate) fn some_of(names: impl IntoIterator<Item = impl fmt::Display>) -> String {
    let mut shown: Vec<String> = names
        .into_iter()
        .take(9)
        .map(|name| format!("{name:.60}"))
        .collect();
    if let Some(more) = shown.get_mut(8) {
        *more = "...".to_owned();
    }
    if shown.is_empty() {
        "none".to_owned()
    } else {
        shown.join(", ")
    }
}
