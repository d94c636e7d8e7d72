//! Witnesses compare summaries and send each other what is missing.
//!
//! The summaries also show when a witness that is new, or has lost its journal, has caught up.

use alloc::string::String;

use super::register::Marks;
use super::send::{send_copy, send_to_witnesses};
use super::{Host, Store, StoreMessage};
use crate::config::Config;
use crate::context::Context;
use crate::ids::NodeId;
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;
use crate::time::Repeat;

pub(crate) type Summary = SortedMap<String, Marks>;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Peers {
    /// The latest summary of each witness, with its restart count.
    summaries: SortedMap<NodeId, (u32, Summary)>,
    recovering: SortedMap<NodeId, Recovering>,
    /// What this witness had when this edition of the witnesses began.
    handover: Option<(u32, Summary)>,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Recovering {
    boot: u32,
    /// What this witness had at the first request. Later writes do not count, or a busy store would never be copied.
    needs: Summary,
}

fn covers(has: &Summary, needs: &Summary) -> bool {
    needs
        .iter()
        .all(|(name, marks)| has.get(name).copied().unwrap_or_default().covers(marks))
}

impl Store {
    pub(crate) fn summary(&self) -> Summary {
        self.registers
            .iter()
            .map(|(name, register)| (name.clone(), register.marks()))
            .collect()
    }

    pub(super) fn send_summary(&mut self, host: Host, cx: &mut Context<'_>) {
        let (marks, peers, config) = (self.summary(), &mut self.peers, cx.config);
        if peers
            .handover
            .as_ref()
            .is_none_or(|(edition, _)| *edition != config.edition)
        {
            peers.handover = Some((config.edition, marks.clone()));
            self.keep_peers(|witness| config.is_witness(witness));
        }
        send_to_witnesses(
            &StoreMessage::Summary {
                boot: host.boot,
                marks,
            },
            cx,
        );
    }

    /// Forgets what all other witnesses have said, but those that have kept their seats.
    pub(crate) fn keep_peers(&mut self, has_kept_seat: impl Fn(NodeId) -> bool) {
        self.peers.summaries.retain(|witness, _| has_kept_seat(*witness));
        self.peers.recovering.retain(|witness, _| has_kept_seat(*witness));
    }

    pub(super) fn on_summary(&mut self, from: NodeId, boot: u32, marks: Summary, cx: &mut Context<'_>) {
        self.next_beat.get_or_insert(Repeat::at(cx.now.time));
        self.send_beyond(from, &marks, cx);
        self.peers.summaries.insert(from, (boot, marks));
    }

    /// Sends what a node with these `marks` lacks.
    pub(crate) fn send_beyond(&self, to: NodeId, marks: &Summary, cx: &mut Context<'_>) {
        for (name, register) in &self.registers {
            for change in register.beyond(marks.get(name).copied().unwrap_or_default()) {
                send_copy(to, name, change, cx);
            }
        }
    }

    /// Whether `witness` has said that it has stored the same version of a document as this one.
    pub(crate) fn is_stored_at(&self, name: &str, witness: NodeId) -> bool {
        let marks = self
            .peers
            .summaries
            .get(&witness)
            .and_then(|(_, summary)| summary.get(name));
        marks.copied().unwrap_or_default().committed == self.marks(name).committed
    }

    /// Returns whether the ledger may answer `witness`, which asks for its memory.
    ///
    /// The answer waits until that witness has copied the documents. So a witness that has its tasks back can vote on
    /// documents too, and a fleet without documents needs no further message.
    pub(crate) fn lets_recover(&mut self, witness: NodeId, boot: u32) -> bool {
        if self.registers.is_empty() || planted::is(Bug::NoDocumentCatchUp) {
            return true;
        }
        let needs = self.summary();
        let recovering = self.peers.recovering.entry(witness).or_default();
        if recovering.boot != boot {
            *recovering = Recovering { boot, needs };
        }
        let summary = self.peers.summaries.get(&witness);
        summary.is_some_and(|(of, has)| *of == boot && covers(has, &recovering.needs))
    }

    /// Returns whether a majority of the successors has all that this witness voted for before the change began.
    pub(crate) fn is_handed_over(&self, config: &Config) -> bool {
        let handover = self.peers.handover.as_ref();
        let Some((_, needs)) = handover.filter(|(edition, _)| *edition == config.edition) else {
            return self.registers.is_empty();
        };
        let has_all = |witness| {
            self.peers
                .summaries
                .get(&witness)
                .is_some_and(|(_, has)| covers(has, needs))
        };
        config.quorum().is_majority_of_successors(has_all)
    }
}
