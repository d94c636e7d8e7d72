//! Named, versioned documents that the witnesses keep: the settings of the fleet, for example.
//!
//! [`Node::write_document`](crate::Node::write_document) replaces a document if it still has the version that the
//! writer has read. Of several writers of one version, at most one succeeds. Each document is a register of CASPaxos
//! (Rystsov 2018), so a write needs two round trips to a majority of the witnesses, and no leader.
//!
//! Committed values spread to all witnesses. Documents whose names begin with [`SHARED`] also reach all robots. A fleet
//! without documents sends and stores nothing for them.

mod register;
mod share;
mod sync;
mod write;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::NodeId;
use crate::ledger::{DocumentChange, Entry};
use crate::output::Event;
use crate::planted::{self, Bug};
use crate::time::Time;
use crate::transport::{Class, Destination};
use register::{Marks, Register};

pub use crate::ledger::Document;
pub use write::{Outcome, WriteError, WriteId};

/// Documents whose names begin with this also reach all robots.
pub const SHARED: &str = "shared/";
/// Most documents of a fleet.
pub const MAX_DOCUMENTS: usize = 64;
/// Longest name of a document, in bytes.
pub const MAX_NAME: usize = 64;
/// Longest value of a document, in bytes. It must also fit into [a frame](crate::Limits::frame).
pub const MAX_VALUE: usize = 60_000;

/// The kind of the store's frames.
pub(crate) const KIND: u8 = 65;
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
        marks: BTreeMap<String, Marks>,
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

/// A node's part of the store.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Store {
    registers: BTreeMap<String, Register>,
    writes: write::Writes,
    peers: sync::Peers,
    sharing: share::Sharing,
    /// `None` until the fleet uses the store, and at robots.
    next_beat: Option<Time>,
    /// Whether the application has yet to hear of the documents from the journal.
    is_recovered: bool,
}

impl Store {
    pub(crate) fn get(&self, name: &str) -> Option<&Document> {
        let committed = &self.registers.get(name)?.committed;
        (committed.version() > 0).then_some(committed)
    }

    /// Takes the store's entries out of `entries`.
    pub(crate) fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| matches!(entry, Entry::Document { .. })) {
            if let Entry::Document { name, change } = entry {
                self.registers.entry(name).or_default().merge(&change);
                (self.next_beat, self.is_recovered) = (Some(Time::ZERO), true);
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

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        self.next_beat.into_iter().chain(self.writes.next_timeout()).min()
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
        if self.next_beat.is_some_and(|at| at <= cx.now.time) {
            self.next_beat = host.is_witness.then(|| cx.now.time + cx.config.heartbeat);
            if host.is_witness {
                self.send_summary(host, cx);
                self.offer(cx);
                self.finish_abandoned(cx);
            }
        }
        self.step_writes(host, cx);
        self.share_changes(host, cx);
    }

    /// Adds `change` to a register and to the journal, unless it is old.
    fn merge(&mut self, name: &str, change: DocumentChange, cx: &mut Context<'_>) {
        let has_room = self.registers.len() < ROOM || self.registers.contains_key(name);
        if !has_room
            || name.len() > MAX_NAME
            || !self.registers.entry(name.into()).or_default().merge(&change)
        {
            return;
        }
        self.next_beat.get_or_insert(cx.now.time);
        let is_commit = matches!(change, DocumentChange::Committed(_));
        if is_commit || !planted::is(Bug::VoteNotStored) {
            cx.out.store(Entry::Document {
                name: name.into(),
                change,
            });
        }
        if is_commit {
            self.sharing.has_changed |= name.starts_with(SHARED);
            self.announce(name, cx);
        }
    }

    fn announce(&self, name: &str, cx: &mut Context<'_>) {
        if let Some(version) = self.get(name).map(Document::version) {
            cx.out.event(Event::Document {
                name: name.into(),
                version,
            });
        }
    }

    fn marks(&self, name: &str) -> Marks {
        self.registers.get(name).map(Register::marks).unwrap_or_default()
    }

    fn on_prepare(&mut self, from: NodeId, round: RoundId, known: Epoch, cx: &mut Context<'_>) {
        self.merge(&round.name, DocumentChange::Promised(round.ballot), cx);
        if let Some(register) = self.admits(from, &round, cx) {
            let accepted = Some(register.accepted.clone()).filter(|(ballot, _)| *ballot > known);
            send(from, &StoreMessage::Promise { round, accepted }, cx);
        }
    }

    fn on_accept(&mut self, from: NodeId, round: RoundId, document: Document, cx: &mut Context<'_>) {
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

fn send(to: NodeId, message: &StoreMessage, cx: &mut Context<'_>) {
    // Values can be large, and must not delay leases.
    cx.out
        .send_extension(Destination::Node(to), Class::State, KIND, message);
}

fn send_copy(to: NodeId, name: &str, change: DocumentChange, cx: &mut Context<'_>) {
    send(
        to,
        &StoreMessage::Copy {
            name: name.into(),
            change,
        },
        cx,
    );
}

/// Sends to all witnesses, including this node if it is one.
fn send_to_witnesses(message: &StoreMessage, cx: &mut Context<'_>) {
    for witness in cx.config.quorum().all() {
        send(*witness, message, cx);
    }
}
