//! What a node knows about one document.
//!
//! Each of the three parts only rises, so witnesses can copy them from each other in any order. A copied proposal is no
//! vote, and does no harm: every proposal builds on all values that were chosen under lower ballots.

use serde::{Deserialize, Serialize};

use crate::epoch::Epoch;
use crate::ledger::{Document, DocumentChange, Stamp};
use crate::planted::{self, Bug};

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Register {
    pub(super) promised: Epoch,
    pub(super) accepted: (Epoch, Document),
    pub(super) committed: Document,
}

/// A register without its values.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Marks {
    pub(super) promised: Epoch,
    pub(super) accepted: Epoch,
    pub(super) committed: Stamp,
}

impl Marks {
    pub(super) fn covers(&self, other: &Marks) -> bool {
        self.promised >= other.promised
            && self.accepted >= other.accepted
            && self.committed >= other.committed
    }
}

impl Register {
    pub(super) fn marks(&self) -> Marks {
        Marks {
            promised: self.promised,
            accepted: self.accepted.0,
            committed: self.committed.stamp,
        }
    }

    /// Returns whether `change` was new.
    pub(super) fn merge(&mut self, change: &DocumentChange) -> bool {
        match change {
            // The readers of a document count on it to stay.
            DocumentChange::Accepted(_, document) | DocumentChange::Committed(document)
                if !document.is_valid() =>
            {
                return false;
            }
            DocumentChange::Promised(ballot) if *ballot > self.promised => self.promised = *ballot,
            DocumentChange::Accepted(ballot, document) if *ballot > self.accepted.0 => {
                self.promised = self.promised.max(*ballot);
                self.accepted = (*ballot, document.clone());
            }
            DocumentChange::Committed(document)
                if document.stamp > self.committed.stamp || planted::is(Bug::LateCopyWins) =>
            {
                self.committed = document.clone();
            }
            _ => return false,
        }
        true
    }

    /// Returns what a register with `marks` lacks.
    pub(super) fn beyond(&self, marks: Marks) -> impl Iterator<Item = DocumentChange> {
        let (ballot, proposal) = &self.accepted;
        let changes = [
            (self.promised > marks.promised).then_some(DocumentChange::Promised(self.promised)),
            (*ballot > marks.accepted).then(|| DocumentChange::Accepted(*ballot, proposal.clone())),
            (self.committed.stamp > marks.committed)
                .then(|| DocumentChange::Committed(self.committed.clone())),
        ];
        changes.into_iter().flatten()
    }

    /// Returns the latest proposal, unless it is known to be committed or out of date.
    pub(super) fn undecided(&self) -> Option<&Document> {
        Some(&self.accepted.1).filter(|proposal| proposal.stamp > self.committed.stamp)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::NodeId;
    use crate::time::UtcTime;

    #[test]
    fn a_later_time_with_version_0_does_not_remove_a_document() {
        let ballot = Epoch::ZERO.next(1, NodeId::from_u128(1));
        let written = Document::default().next(b"one"[..].into(), ballot, UtcTime::from_secs(1));
        let mut invalid = written.next(b"two"[..].into(), ballot, UtcTime::from_secs(2));
        invalid.stamp.version = 0;
        let mut register = Register::default();
        assert!(register.merge(&DocumentChange::Committed(written.clone())));
        assert!(!register.merge(&DocumentChange::Accepted(ballot, invalid.clone())));
        assert!(!register.merge(&DocumentChange::Committed(invalid)));
        assert_eq!((&register.committed, register.undecided()), (&written, None));
        // A refused first write proposes the empty document.
        assert!(register.merge(&DocumentChange::Accepted(ballot, Document::default())));
    }
}
