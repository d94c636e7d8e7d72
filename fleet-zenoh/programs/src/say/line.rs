//! One sentence for operators.

use tracing::Level;

/// A sentence, how bad it is, and what its kind is called when it is counted.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Line {
    pub(super) level: Level,
    pub(super) kind: &'static str,
    pub(super) text: String,
}

pub(super) fn line(level: Level, kind: &'static str, text: impl Into<String>) -> Option<Line> {
    let text = text.into();
    Some(Line { level, kind, text })
}
