//! The proposer: takes a write through rounds until its outcome is known.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::accept::is_own;
use super::send::{send, send_to_witnesses};
use super::{Host, MAX_DOCUMENTS, MAX_NAME, MAX_VALUE, RoundId, Store, StoreMessage, WriteError};
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::NodeId;
use crate::ledger::{Document, DocumentChange};
use crate::planted::{self, Bug};
use crate::sorted::{SortedMap, SortedSet};
use crate::time::{Time, pause};

/// A node keeps the outcomes of this many writes.
const OUTCOMES: usize = 256;
/// Bytes of a frame that are not the value, at most.
const OVERHEAD: usize = 512;
/// The fleet needs documents of this length, for halts and receipts. With short frames they travel in pieces.
const LEAST_ROOM: usize = 2_048;

/// Names a write at the node that makes it, until that node restarts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct WriteId(u64);

/// How a write has ended.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Outcome {
    /// A majority of the witnesses has stored the value, as this version.
    Committed(u64),
    /// The document has this version, and not the expected one. The write has no effect.
    Conflict(u64),
    /// No majority answered in time. The write may have taken effect, or may do so later.
    Unknown,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Writes {
    count: u64,
    running: SortedMap<String, Proposer>,
    outcomes: SortedMap<WriteId, Outcome>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Proposer {
    /// `None` if the proposer only finishes what another one has abandoned.
    write: Option<Write>,
    round: Option<Round>,
    next: Time,
    deadline: Time,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Write {
    id: WriteId,
    expected: u64,
    value: Arc<[u8]>,
    /// The ballot under which the value was first proposed.
    writer: Option<Epoch>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Round {
    id: RoundId,
    /// `None` while the round collects promises.
    proposal: Option<Document>,
    votes: SortedSet<NodeId>,
}

impl Writes {
    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.running.values().map(|proposer| proposer.next).min()
    }

    /// Counts a vote. Returns the proposer if the vote completes a majority.
    fn count_vote(
        &mut self,
        from: NodeId,
        id: &RoundId,
        is_promise: bool,
        cx: &Context<'_>,
    ) -> Option<&mut Proposer> {
        let proposer = self.running.get_mut(&id.name)?;
        let round = proposer.round.as_mut();
        let round = round.filter(|round| round.id == *id && round.proposal.is_none() == is_promise)?;
        round.votes.insert(from);
        let (quorum, has_voted) = (cx.config.quorum(), |witness| round.votes.contains(&witness));
        let is_majority = match planted::is(Bug::OldMajority) {
            true => quorum.is_majority_of_present(has_voted),
            false => quorum.is_majority(has_voted),
        };
        is_majority.then_some(proposer)
    }

    fn end(&mut self, name: &str, outcome: impl FnOnce(&Write) -> Outcome) {
        if let Some(write) = self.running.remove(name).and_then(|proposer| proposer.write) {
            if self.outcomes.len() == OUTCOMES {
                self.outcomes.pop_first();
            }
            self.outcomes.insert(write.id, outcome(&write));
        }
    }
}

impl Proposer {
    fn new(write: Option<Write>, next: Time, cx: &Context<'_>) -> Self {
        Proposer {
            write,
            round: None,
            next,
            deadline: next + cx.config.suspicion * 3,
        }
    }
}

impl Write {
    /// Reads the outcome from a value that was committed in place of this write, or after it.
    fn outcome(&self, committed: &Document) -> Outcome {
        let version = self.expected.saturating_add(1);
        match (self.writer, committed.writer_of(version)) {
            (Some(mine), Some(writer)) if mine == writer => Outcome::Committed(version),
            (Some(_), None) if committed.version() > version => Outcome::Unknown,
            _ => Outcome::Conflict(committed.version()),
        }
    }
}

/// The longest value that a node with these settings writes.
pub(crate) fn room(config: &Config) -> usize {
    MAX_VALUE.min(config.limits.frame.saturating_sub(OVERHEAD).max(LEAST_ROOM))
}

impl Store {
    pub(crate) fn write(
        &mut self,
        name: &str,
        expected: u64,
        value: Vec<u8>,
        cx: &Context<'_>,
    ) -> Result<WriteId, WriteError> {
        let (bytes, limit) = (value.len(), room(cx.config));
        if !(1..=MAX_NAME).contains(&name.len()) {
            return Err(WriteError::Name);
        }
        if bytes > limit {
            return Err(WriteError::TooLarge { bytes, limit });
        }
        if self.is_writing(name) {
            return Err(WriteError::Busy);
        }
        let names = self.registers.keys().chain(self.writes.running.keys());
        let counted = names.filter(|name| !is_own(name));
        let is_new = !self.registers.contains_key(name) && !is_own(name);
        if is_new && counted.collect::<SortedSet<_>>().len() >= MAX_DOCUMENTS {
            return Err(WriteError::TooMany);
        }
        self.writes.count += 1;
        let id = WriteId(self.writes.count);
        let write = Write {
            id,
            expected,
            value: value.into(),
            writer: None,
        };
        self.writes
            .running
            .insert(name.into(), Proposer::new(Some(write), cx.now.time, cx));
        Ok(id)
    }

    pub(crate) fn is_writing(&self, name: &str) -> bool {
        self.writes
            .running
            .get(name)
            .is_some_and(|proposer| proposer.write.is_some())
    }

    pub(crate) fn outcome(&self, id: WriteId) -> Option<Outcome> {
        let mut running = self.writes.running.values().flat_map(|proposer| &proposer.write);
        let has_ended = running.all(|write| write.id != id);
        has_ended.then(|| self.writes.outcomes.get(&id).copied().unwrap_or(Outcome::Unknown))
    }

    /// Plans a round for each undecided proposal. Its proposer may have acknowledged it, and crashed before it told
    /// anybody else.
    pub(super) fn finish_abandoned(&mut self, cx: &Context<'_>) {
        for (name, register) in &self.registers {
            if register.undecided().is_some() {
                let proposer = Proposer::new(None, cx.now.time + cx.config.suspicion, cx);
                self.writes.running.entry(name.clone()).or_insert(proposer);
            }
        }
    }

    pub(super) fn step_writes(&mut self, host: Host, cx: &mut Context<'_>) {
        let names: Vec<String> = self.writes.running.keys().cloned().collect();
        for name in names {
            let proposer = &self.writes.running[&name];
            let decided = self
                .registers
                .get(&name)
                .filter(|register| match &proposer.write {
                    Some(write) => register.committed.version() > write.expected,
                    None => register.undecided().is_none(),
                });
            if let Some(register) = decided {
                self.writes.end(&name, |write| write.outcome(&register.committed));
            } else if proposer.deadline <= cx.now.time {
                self.writes.end(&name, |_| Outcome::Unknown);
            } else if proposer.next <= cx.now.time {
                self.ask_for_votes(host, &name, cx);
            }
        }
    }

    /// Asks the witnesses that have not voted yet. Begins a new round if the present one was outbid.
    fn ask_for_votes(&mut self, host: Host, name: &str, cx: &mut Context<'_>) {
        let (marks, edition) = (self.marks(name), cx.config.edition);
        let Some(proposer) = self.writes.running.get_mut(name) else {
            return;
        };
        proposer.next = cx.now.time + cx.config.retry;
        let is_over = |round: &mut Round| {
            round.id.ballot < marks.promised || round.id.edition != edition || !host.votes
        };
        if proposer.round.take_if(is_over).is_some() || !host.votes {
            // Pauses of different lengths keep two proposers from outbidding each other for ever.
            let seed = host.id.uuid().as_u64_pair().1 ^ cx.now.time.as_micros();
            proposer.next = cx.now.time + pause(cx.config.retry, 1, seed);
            return;
        }
        let ballot = marks.promised.next(host.boot, host.id);
        let Round {
            id: round,
            proposal,
            votes,
        } = proposer
            .round
            .get_or_insert_with(|| Round {
                id: RoundId {
                    name: name.into(),
                    edition,
                    ballot,
                },
                proposal: None,
                votes: SortedSet::new(),
            })
            .clone();
        // The proposer stores each request first. A voter that loses its journal gets its votes back from there.
        let request = match proposal {
            Some(document) => {
                self.merge(name, DocumentChange::Accepted(round.ballot, document.clone()), cx);
                StoreMessage::Accept { round, document }
            }
            None => {
                self.merge(name, DocumentChange::Promised(round.ballot), cx);
                StoreMessage::Prepare {
                    round,
                    known: marks.accepted,
                }
            }
        };
        for witness in cx
            .config
            .quorum()
            .all()
            .iter()
            .filter(|witness| !votes.contains(witness))
        {
            send(*witness, &request, cx);
        }
    }

    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        id: &RoundId,
        accepted: Option<(Epoch, Document)>,
        cx: &mut Context<'_>,
    ) {
        if let Some((ballot, document)) = accepted.filter(|_| !planted::is(Bug::BlindWrite)) {
            self.merge(&id.name, DocumentChange::Accepted(ballot, document), cx);
        }
        let (Some(proposer), Some(register)) = (
            self.writes.count_vote(from, id, true, cx),
            self.registers.get(&id.name),
        ) else {
            return;
        };
        let latest = register.undecided().unwrap_or(&register.committed);
        let proposal = match proposer
            .write
            .as_mut()
            .filter(|write| write.expected == latest.version())
        {
            Some(write) => latest.next(
                write.value.clone(),
                *write.writer.get_or_insert(id.ballot),
                cx.now.utc,
            ),
            // A refusal must rest on a committed value too.
            None => latest.clone(),
        };
        proposer.round = Some(Round {
            id: id.clone(),
            proposal: Some(proposal),
            votes: SortedSet::new(),
        });
        proposer.next = cx.now.time;
    }

    pub(super) fn on_accepted(&mut self, from: NodeId, id: &RoundId, cx: &mut Context<'_>) {
        let proposer = self.writes.count_vote(from, id, false, cx);
        let Some(document) = proposer.and_then(|proposer| proposer.round.take()?.proposal) else {
            return;
        };
        self.writes.end(&id.name, |write| write.outcome(&document));
        let (name, change) = (id.name.clone(), DocumentChange::Committed(document));
        self.merge(&name, change.clone(), cx);
        send_to_witnesses(&StoreMessage::Copy { name, change }, cx);
    }
}
