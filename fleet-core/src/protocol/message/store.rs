//! What nodes tell each other about the documents of the [store](crate::store).

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::epoch::Epoch;
use crate::ledger::{Document, DocumentChange, Stamp};
use crate::sorted::SortedMap;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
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
        marks: Summary,
    },
    /// The shared documents that a witness has, for robots.
    Offer(Stamps),
    /// The shared documents that a robot has.
    Holds(Stamps),
}

/// One attempt to write a document, among the witnesses of one edition.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct RoundId {
    pub(crate) name: String,
    pub(crate) edition: u32,
    pub(crate) ballot: Epoch,
}

/// A register without its values.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Marks {
    pub(crate) promised: Epoch,
    pub(crate) accepted: Epoch,
    pub(crate) committed: Stamp,
}

impl Marks {
    pub(crate) fn covers(&self, other: &Marks) -> bool {
        self.promised >= other.promised
            && self.accepted >= other.accepted
            && self.committed >= other.committed
    }
}

pub(crate) type Summary = SortedMap<String, Marks>;
pub(crate) type Stamps = SortedMap<String, Stamp>;
