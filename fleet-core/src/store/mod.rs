//! Named, versioned documents that the witnesses keep: the settings of the fleet, for example.
//!
//! [`Node::write_document`](crate::Node::write_document) replaces a document if it still has the version that the
//! writer has read. Of several writers of one version, at most one succeeds. Each document is a register of CASPaxos
//! (Rystsov 2018), so a write needs two round trips to a majority of the witnesses, and no leader.
//!
//! Committed values spread to all witnesses. Documents whose names begin with [`SHARED`] also reach all robots. A fleet
//! without documents sends and stores nothing for them.

mod accept;
mod register;
mod send;
mod share;
mod sync;
mod write;

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::NodeId;
use crate::ledger::{DocumentChange, Entry};
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time};
use register::{Marks, Register};

pub use crate::document_limits::{MAX_DOCUMENTS, MAX_NAME, MAX_VALUE, WriteError};
pub use crate::ledger::Document;
pub(crate) use sync::Summary;
pub(crate) use write::room;
pub use write::{Outcome, WriteId};

/// Documents whose names begin with this also reach all robots.
pub const SHARED: &str = "shared/";

/// The documents with the grants of floor.
pub(crate) const FLOOR: [&str; 8] = [
    "fleet-core/floor",
    "fleet-core/floor/1",
    "fleet-core/floor/2",
    "fleet-core/floor/3",
    "fleet-core/floor/4",
    "fleet-core/floor/5",
    "fleet-core/floor/6",
    "fleet-core/floor/7",
];
/// The document of the [halts](crate::halt). Its versions join, so any node commits one without a vote.
pub(crate) const HALTS: &str = "fleet-core/halts";
/// The document with the receipts of [orders](crate::orders).
pub(crate) const RECEIPTS: &str = "fleet-core/receipts";
/// The document with the set of witnesses, if the fleet [replaces](crate::Succession) them.
pub(crate) const WITNESSES: &str = "fleet-core/witnesses";
/// The document with the witnesses that [stay away](crate::ledger::absence).
pub(crate) const ABSENCES: &str = "fleet-core/absences";
/// Journals of release 0.1 may have this document. Nothing reads it, since they have the identity as an entry too.
const IDENTITY: &str = "fleet-core/identity";
/// The document with the robots that the fleet has had.
pub(crate) const ROSTER: &str = "fleet-core/roster";
/// The kind of the store's frames.
pub(crate) const KIND: u8 = 65;
/// The node's own documents change often, so no event tells of them. They do not count towards [`MAX_DOCUMENTS`].
const OWN: [&[&str]; 2] = [&FLOOR, &[HALTS, RECEIPTS, WITNESSES, ABSENCES, IDENTITY, ROSTER]];
/// Several witnesses can each create a last document at the same time, so a node has room for more than the limit.
const ROOM: usize = 2 * MAX_DOCUMENTS;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum StoreMessage {
    /// Asks for a promise. `known` is the highest ballot whose value the proposer has.
    Prepare {
        round: RoundId,
        known: Epoch,
    },
    Promise {
        round: RoundId,
        accepted: Option<(Epoch, Document)>,
    },
    Accept {
        round: RoundId,
        document: Document,
    },
    Accepted {
        round: RoundId,
    },
    /// Something that the receiver lacks.
    Copy {
        name: String,
        change: DocumentChange,
    },
    /// What a witness has, for the other witnesses.
    Summary {
        boot: u32,
        marks: SortedMap<String, Marks>,
    },
    /// The shared documents that a witness has, for robots.
    Offer(share::Stamps),
    /// The shared documents that a robot has.
    Holds(share::Stamps),
}

/// One attempt to write a document, among the witnesses of one edition.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct RoundId {
    name: String,
    edition: u32,
    ballot: Epoch,
}

/// What the node around the store is at present.
#[derive(Clone, Copy)]
pub(crate) struct Host {
    pub(crate) id: NodeId,
    pub(crate) boot: u32,
    pub(crate) is_robot: bool,
    pub(crate) is_witness: bool,
    /// Whether it is a witness that has its memory.
    pub(crate) votes: bool,
}

/// Whether a robot that is no witness keeps this document too.
pub(crate) fn is_kept_by_robots(name: &str) -> bool {
    name == HALTS || name.starts_with(SHARED)
}

/// A node's part of the store.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Store {
    registers: SortedMap<String, Register>,
    writes: write::Writes,
    peers: sync::Peers,
    sharing: share::Sharing,
    /// `None` until the fleet uses the store, and at robots.
    next_beat: Option<Repeat>,
    /// Whether the application has yet to hear of the documents from the journal.
    is_recovered: bool,
}

impl Store {
    /// Takes the store's entries out of `entries`.
    pub(crate) fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| matches!(entry, Entry::Document { .. })) {
            if let Entry::Document { name, change } = entry {
                self.registers.entry(name).or_default().merge(&change);
                (self.next_beat, self.is_recovered) = (Some(Repeat::default()), true);
            }
        }
    }

    pub(crate) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        self.registers.iter().flat_map(|(name, register)| {
            let changes = register.beyond(Marks::default());
            changes.map(|change| Entry::Document {
                name: name.clone(),
                change,
            })
        })
    }

    /// The node is no witness any more. Its writes end by their deadlines.
    pub(crate) fn retire(&mut self) {
        self.registers.retain(|name, _| is_kept_by_robots(name));
        self.peers = sync::Peers::default();
    }

    /// An observer drops its copy of a document, to get that of another witness.
    pub(crate) fn forget(&mut self, name: &str) {
        self.registers.remove(name);
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        let beat = self.next_beat.map(Repeat::next);
        beat.into_iter().chain(self.writes.next_timeout()).min()
    }

    pub(crate) fn handle(&mut self, host: Host, from: NodeId, message: StoreMessage, cx: &mut Context<'_>) {
        let edition = cx.config.edition;
        let votes_in = |round: &RoundId| host.votes && round.edition == edition;
        match message {
            StoreMessage::Holds(stamps) if host.is_witness => self.on_holds(from, &stamps, cx),
            _ if !cx.config.is_witness(from) => {}
            StoreMessage::Prepare { round, known } if votes_in(&round) => {
                self.on_prepare(from, round, known, cx)
            }
            StoreMessage::Accept { round, document } if votes_in(&round) => {
                self.on_accept(from, round, document, cx)
            }
            StoreMessage::Promise { round, accepted } if votes_in(&round) => {
                self.on_promise(from, &round, accepted, cx)
            }
            StoreMessage::Accepted { round } if votes_in(&round) => self.on_accepted(from, &round, cx),
            // A late copy for a former witness. Nobody would tell it of later versions.
            StoreMessage::Copy { name, .. }
                if host.is_robot && !host.is_witness && !name.starts_with(SHARED) => {}
            StoreMessage::Copy { name, change } => self.merge(&name, change, cx),
            StoreMessage::Summary { boot, marks } if host.is_witness => {
                self.on_summary(from, boot, marks, cx)
            }
            StoreMessage::Offer(stamps) if host.is_robot => self.on_offer(from, &stamps, cx),
            _ => {}
        }
    }

    /// Does what is due. The node calls this after each input, unless [`next_timeout`](Self::next_timeout) is `None`.
    pub(crate) fn step(&mut self, host: Host, cx: &mut Context<'_>) {
        if core::mem::take(&mut self.is_recovered) {
            self.registers.keys().for_each(|name| self.announce(name, cx));
            self.sharing.has_changed = true;
        }
        if self.next_beat.is_some_and(|beat| beat.has_come(cx.now.time)) {
            self.next_beat = None;
            if host.is_witness {
                self.next_beat = Some(Repeat::at(cx.now.time + cx.config.heartbeat));
                self.send_summary(host, cx);
                self.offer(cx);
                self.finish_abandoned(cx);
            }
        }
        self.step_writes(host, cx);
        self.share_changes(host, cx);
    }
}

#[cfg(test)]
mod tests;
