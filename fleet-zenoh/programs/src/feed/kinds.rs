//! The kinds of event that a reader asks for.

use fleet_site::protocol::TaskEvent;

use crate::Wrong;

/// A reader who names none gets stops, ends and stranded loads.
#[derive(Clone, Default)]
pub(crate) struct Kinds(Vec<String>);

impl Kinds {
    /// Stands for all kinds, also for those of later releases.
    pub(crate) const ALL: &str = "all";

    pub(crate) fn new(words: Vec<String>) -> Result<Self, Wrong> {
        let is_known = |word: &&String| *word == Kinds::ALL || TaskEvent::KINDS.contains(&word.as_str());
        match words.iter().find(|word| !is_known(word)) {
            None => Ok(Kinds(words)),
            Some(word) => {
                let known = TaskEvent::KINDS.join(", ");
                Err(Wrong::new(
                    "what",
                    format_args!("'{word}' is not one of all, {known}"),
                ))
            }
        }
    }

    pub(super) const fn are_named(&self) -> bool {
        !self.0.is_empty()
    }

    pub(super) fn have(&self, what: &str) -> bool {
        !self.are_named() || self.0.iter().any(|word| word == Kinds::ALL || word == what)
    }
}
