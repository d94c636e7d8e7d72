//! Decides whether a round runs or is skipped, and has a majority store that before anything follows from it.
//!
//! The ledger does not say when a task has ended. So a later leader could not tell that a round was skipped, and would
//! submit it.

use alloc::string::String;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::agreement::{decode, encode};
use crate::node::Node;
use crate::node::turn::Turn;
use crate::sorted::SortedMap;
use crate::store::{Outcome, WriteId};
use crate::time::UtcTime;

/// The document of the [store](crate::store) with the decisions of all timetables.
const DOCUMENT: &str = "fleet-core/rounds";
/// The document keeps the timetables that were decided last, up to this many.
const KEPT: usize = 256;

/// What was decided of one timetable. The rounds after `ran` up to `decided` are skipped.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct Decision {
    pub(super) ran: UtcTime,
    pub(super) decided: UtcTime,
}

#[derive(Clone, Debug)]
pub(super) struct Decider {
    name: String,
    writing: Option<(WriteId, Decision)>,
}

impl Decider {
    pub(super) const fn new(name: String) -> Self {
        Decider { name, writing: None }
    }

    /// The last decision that `node` knows to be stored.
    pub(super) fn last(&self, node: &Node) -> Option<Decision> {
        read(node).1.remove(&self.name)
    }

    /// Returns a decision of this decider once, when a majority has stored it.
    pub(super) fn take_stored(&mut self, node: &Node) -> Option<Decision> {
        let (write, decision) = self.writing?;
        let outcome = node.write_outcome(write)?;
        self.writing = None;
        matches!(outcome, Outcome::Committed(_)).then_some(decision)
    }

    /// Begins to store `decision`. If that fails, or another witness was first, the caller decides again.
    pub(super) fn store(&mut self, decision: Decision, turn: &mut Turn<'_>) {
        let (version, mut all) = read(turn.node);
        all.remove(&self.name);
        let oldest = all.iter().min_by_key(|(_, other)| other.decided);
        if let Some(name) = oldest.filter(|_| all.len() >= KEPT).map(|(name, _)| name.clone()) {
            all.remove(&name);
        }
        all.insert(self.name.clone(), decision);
        if let Ok(write) = turn.write_document(DOCUMENT, version, encode(&all)) {
            self.writing = Some((write, decision));
        }
    }
}

impl Decision {
    /// Whether this settles the round at `moment`. What a calendar has decided that was far ahead settles nothing.
    pub(super) fn covers(self, moment: UtcTime, now: UtcTime, tolerance: Duration) -> bool {
        moment <= self.decided && self.decided.since(now) <= tolerance
    }
}

fn read(node: &Node) -> (u64, SortedMap<String, Decision>) {
    let document = node.document(DOCUMENT);
    let all = document.and_then(|document| decode(document.value()));
    (
        document.map_or(0, |document| document.version()),
        all.unwrap_or_default(),
    )
}
