//! The acceptor: keeps what a node learns of documents, and votes on proposals.

use super::register::{Marks, Register};
use super::send::{send, send_copy};
use super::{Document, HALTS, MAX_NAME, OWN, ROOM, RoundId, SHARED, Store, StoreMessage};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::NodeId;
use crate::ledger::{DocumentChange, Entry};
use crate::output::Event;
use crate::planted::{self, Bug};
use crate::time::Repeat;

pub(super) fn is_own(name: &str) -> bool {
    OWN.iter().any(|names| names.contains(&name))
}

impl Store {
    pub(crate) fn get(&self, name: &str) -> Option<&Document> {
        let committed = &self.registers.get(name)?.committed;
        (committed.version() > 0).then_some(committed)
    }

    /// Adds `change` to a register and to the journal, unless it is old.
    pub(super) fn merge(&mut self, name: &str, change: DocumentChange, cx: &mut Context<'_>) {
        let has_room = self.registers.len() < ROOM || self.registers.contains_key(name);
        if !has_room
            || name.len() > MAX_NAME
            || !self.registers.entry(name.into()).or_default().merge(&change)
        {
            return;
        }
        self.next_beat.get_or_insert(Repeat::at(cx.now.time));
        let is_commit = matches!(change, DocumentChange::Committed(_));
        if is_commit || !planted::is(Bug::VoteNotStored) {
            cx.out.store(Entry::Document {
                name: name.into(),
                change,
            });
        }
        if name == HALTS {
            // The summary confirms the halt.
            self.next_beat = Some(Repeat::at(cx.now.time));
        }
        if is_commit {
            self.sharing.has_changed |= name.starts_with(SHARED);
            self.announce(name, cx);
        }
    }

    /// Commits `value` without a vote. It must include all that the present version holds.
    ///
    /// A witness that gets a version which lacks a part of its own commits the join of both. So all end with the same.
    pub(crate) fn commit_joined(&mut self, name: &str, value: &[u8], is_witness: bool, cx: &mut Context<'_>) {
        let change = DocumentChange::Committed(self.get(name).cloned().unwrap_or_default().joined(value));
        self.merge(name, change.clone(), cx);
        for witness in cx.config.quorum().all().iter().filter(|_| is_witness) {
            send_copy(*witness, name, change.clone(), cx);
        }
    }

    pub(super) fn announce(&self, name: &str, cx: &mut Context<'_>) {
        if let Some(version) = self.get(name).map(Document::version).filter(|_| !is_own(name)) {
            cx.out.event(Event::Document {
                name: name.into(),
                version,
            });
        }
    }

    pub(super) fn marks(&self, name: &str) -> Marks {
        self.registers.get(name).map(Register::marks).unwrap_or_default()
    }

    pub(super) fn on_prepare(&mut self, from: NodeId, round: RoundId, known: Epoch, cx: &mut Context<'_>) {
        self.merge(&round.name, DocumentChange::Promised(round.ballot), cx);
        if let Some(register) = self.admits(from, &round, cx) {
            let accepted = Some(register.accepted.clone()).filter(|(ballot, _)| *ballot > known);
            send(from, &StoreMessage::Promise { round, accepted }, cx);
        }
    }

    pub(super) fn on_accept(
        &mut self,
        from: NodeId,
        round: RoundId,
        document: Document,
        cx: &mut Context<'_>,
    ) {
        self.merge(&round.name, DocumentChange::Accepted(round.ballot, document), cx);
        if planted::is(Bug::BrokenPromise) || self.admits(from, &round, cx).is_some() {
            send(from, &StoreMessage::Accepted { round }, cx);
        }
    }

    /// Returns the register if `round` has its highest ballot. Otherwise tells the proposer of the higher one.
    fn admits(&self, proposer: NodeId, round: &RoundId, cx: &mut Context<'_>) -> Option<&Register> {
        let register = self.registers.get(&round.name)?;
        if register.promised == round.ballot {
            return Some(register);
        }
        send_copy(
            proposer,
            &round.name,
            DocumentChange::Promised(register.promised),
            cx,
        );
        None
    }
}
