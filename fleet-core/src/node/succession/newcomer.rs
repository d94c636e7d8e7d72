//! A robot proves with its journal that it has never voted in the seat that it is given.
//!
//! A witness without its memory must hear from all others, because one of them may hold a vote that it has forgotten. A
//! successor that has never voted needs only a majority of the old set. That lets a change go on when another witness is
//! lost meanwhile, even if the successor restarts.

use alloc::vec::Vec;

use crate::edition::Edition;
use crate::ledger::Entry;
use crate::node::Node;

/// Takes the marks out of a journal's `entries`. Returns the start since which the node has not voted, if the journal shows one.
pub(in crate::node) fn recover_abstention(entries: &mut Vec<Entry>) -> Option<u32> {
    let since = entries.iter().fold(None, |since, entry| match entry {
        Entry::NoVoteSince(boot) => Some(*boot),
        // A new restart count may mean that the journal has missed some starts.
        Entry::Started(_) | Entry::Regained => None,
        _ => since,
    });
    entries.retain(|entry| !matches!(entry, Entry::NoVoteSince(_)));
    since
}

impl Node {
    /// Keeps the mark in the journal true, and lets a successor use it. This runs after each input.
    pub(in crate::node) fn track_abstention(&mut self) {
        // Without an identity the journal must stay readable for earlier builds.
        let may_mark = self.extensions.lineage.tag().is_some() && self.robot.is_some() && self.takes_part();
        let rotation = &mut self.extensions.rotation;
        let Some(coordinator) = &self.coordinator else {
            if may_mark && rotation.no_vote_since.is_none() {
                rotation.no_vote_since = Some(self.boot);
                self.out.store(Entry::NoVoteSince(self.boot));
            }
            return;
        };
        if !coordinator.is_blank() {
            rotation.no_vote_since = None;
        }
        let edition = self.extensions.rotation.edition.as_ref();
        if edition.is_some_and(|edition| self.is_new_successor(edition))
            && let Some(coordinator) = &mut self.coordinator
        {
            coordinator.note_newcomer();
        }
    }

    /// Whether `edition` gives this node a seat in which it cannot have voted.
    pub(crate) fn is_new_successor(&self, edition: &Edition) -> bool {
        let starts = self.extensions.rotation.no_vote_since.zip(edition.offered_boot);
        !edition.witnesses.contains(&self.id)
            && starts.is_some_and(|(since, offered)| (since..=self.boot).contains(&offered))
    }
}
