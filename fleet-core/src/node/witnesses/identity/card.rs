//! What a node tells of itself to one that may belong to another fleet.

use alloc::vec::Vec;
use core::cmp::Ordering;

use serde::{Deserialize, Serialize};

use crate::edition::Edition;
use crate::identity::{Identity, Youth};
use crate::ids::NodeId;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Card {
    pub(super) identity: Option<Identity>,
    pub(super) youth: Youth,
    pub(super) edition: Edition,
    /// Whether it takes any node for a witness that says so, because its settings name none.
    pub(super) is_newcomer: bool,
    pub(super) requires_founding: bool,
    pub(super) process: u64,
    pub(super) memory: Memory,
    /// Whether that memory is a copy, which waits for a witness with a memory of its own.
    pub(super) is_copy: bool,
    pub(super) majority: Majority,
    /// Whether robots without an identity may take this one.
    pub(super) admits: bool,
    pub(super) left_behind: Vec<NodeId>,
    /// The tasks that it has as a witness and that have not ended, and the halts that it knows.
    pub(super) tasks: u32,
    pub(super) halts: u32,
    /// A hash of the settings that witnesses must share, and whether the node would become a witness.
    pub(super) setup: u32,
    pub(super) offers_seat: bool,
}

/// What a node remembers of its fleet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) enum Memory {
    Nothing,
    /// It knows an identity or an edition, but has no memory as a witness.
    OfMember,
    OfWitness,
    /// It was a witness, and a person has recovered the fleet without it.
    Superseded,
    /// It only copies what others remember.
    OfObserver,
    /// It is a member that also has a document which witnesses share with their robots.
    OfMemberWithDocuments,
}

impl Memory {
    pub(super) const fn is_of_member(self) -> bool {
        matches!(self, Memory::OfMember | Memory::OfMemberWithDocuments)
    }
}

/// Whether the fleet of a node has a majority of its witnesses.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub(super) enum Majority {
    Absent,
    /// Enough witnesses run and have their memory, but they are still starting or are kept out.
    Present,
    Working,
}

/// How a node stands to another one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kinship {
    Same,
    /// The other node has the identity that this one lacks, or that has replaced this one's.
    Behind,
    Ahead,
    Foreign,
}

impl Card {
    pub(super) fn has_own_memory(&self) -> bool {
        self.memory == Memory::OfWitness && !self.is_copy
    }

    /// Whether this node's identity has replaced the provisional one of the `other`.
    pub(super) fn has_renamed(&self, other: &Card) -> bool {
        let its = other.identity.as_ref().map(Identity::tag);
        its.is_some() && its == self.youth.former
    }

    pub(super) fn kinship(&self, other: &Card) -> Kinship {
        match (&self.identity, &other.identity) {
            (None, None) => Kinship::Same,
            _ if self.has_renamed(other) => Kinship::Ahead,
            _ if other.has_renamed(self) => Kinship::Behind,
            (Some(own), Some(its)) if own.fleet == its.fleet => match own.generation().cmp(&its.generation())
            {
                Ordering::Less => Kinship::Behind,
                Ordering::Equal => Kinship::Same,
                Ordering::Greater => Kinship::Ahead,
            },
            (None, Some(its)) if self.may_belong_to(its, &other.edition) => Kinship::Behind,
            (Some(own), None) if other.may_belong_to(own, &self.edition) => Kinship::Ahead,
            _ => Kinship::Foreign,
        }
    }

    /// Whether a node without an identity may be of the fleet with this `identity` and `edition`. If both are older than
    /// identities, only an edition that the fleet has never had shows that the node is of another fleet.
    fn may_belong_to(&self, identity: &Identity, edition: &Edition) -> bool {
        let fits = self.edition.number < edition.number || self.edition.quorum() == edition.quorum();
        matches!(self.memory, Memory::Nothing | Memory::OfObserver) || (fits && identity.may_have_past())
    }

    /// Whether the node of the `other` card has a memory that this node's fleet must not take.
    pub(super) fn is_stranger(&self, other: &Card) -> bool {
        let is_recovered = self.identity.as_ref().is_some_and(|own| own.recoveries > 0);
        match (self.kinship(other), other.memory) {
            (_, Memory::OfObserver) => false,
            (Kinship::Ahead, memory) => is_recovered && memory == Memory::Superseded,
            (kinship, _) => kinship == Kinship::Foreign,
        }
    }

    /// Whether the fleet of the `other` card goes on if both have a majority, and cannot both work.
    pub(super) fn is_outranked_by(&self, other: &Card) -> bool {
        match (&self.identity, &other.identity) {
            (Some(own), Some(its)) => its.outranks(own),
            (_, its) => its.as_ref().is_some_and(|its| its.is_founded),
        }
    }
}
