//! A robot proves with its journal that it has never voted in the seat that it is given.
//!
//! A witness without its memory must hear from all others, because one of them may hold a vote that it has forgotten. A
//! successor that has never voted needs only a majority of the old set. That lets a change go on when another witness is
//! lost meanwhile, even if the successor restarts.

use alloc::vec::Vec;

use super::Rotation;
use crate::coordinator::Coordinator;
use crate::edition::Edition;
use crate::ledger::Entry;
use crate::node::admission::process::Process;
use crate::output::Outbox;

impl Rotation {
    /// Takes the marks out of a journal's `entries`, and notes the start since which the node has not voted, if they show one.
    pub(crate) fn recover_abstention(&mut self, entries: &mut Vec<Entry>) {
        self.no_vote_since = entries.iter().fold(None, |since, entry| match entry {
            Entry::NoVoteSince(boot) => Some(*boot),
            // A new restart count may mean that the journal has missed some starts.
            Entry::Started(_) | Entry::Regained => None,
            _ => since,
        });
        entries.retain(|entry| !matches!(entry, Entry::NoVoteSince(_)));
    }

    pub(crate) const fn forget_abstention(&mut self) {
        self.no_vote_since = None;
    }

    /// Keeps the mark in the journal true, and lets a successor use it. This runs after each input.
    pub(crate) fn track_abstention(
        &mut self,
        may_mark: bool,
        me: &Process,
        coordinator: Option<&mut Coordinator>,
        out: &mut Outbox,
    ) {
        let Some(coordinator) = coordinator else {
            if may_mark && self.no_vote_since.is_none() {
                self.no_vote_since = Some(me.boot);
                out.store(Entry::NoVoteSince(me.boot));
            }
            return;
        };
        if !coordinator.is_blank() {
            self.no_vote_since = None;
        }
        if self
            .edition()
            .is_some_and(|edition| self.is_new_successor(edition, me))
        {
            coordinator.note_newcomer();
        }
    }

    /// Whether `edition` gives this node a seat in which it cannot have voted.
    pub(crate) fn is_new_successor(&self, edition: &Edition, me: &Process) -> bool {
        let starts = self.no_vote_since.zip(edition.offered_boot);
        !edition.witnesses.contains(&me.id)
            && starts.is_some_and(|(since, offered)| (since..=me.boot).contains(&offered))
    }
}
