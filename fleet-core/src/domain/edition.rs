//! One numbered set of witnesses.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::NodeId;
use crate::quorum::Quorum;

/// The witnesses on which a fleet has agreed, under one [edition](crate::Config::edition) number.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Edition {
    pub(crate) number: u32,
    pub(crate) witnesses: Vec<NodeId>,
    pub(crate) successors: Vec<NodeId>,
    /// The restart count with which the new successor has offered itself. That start cannot have voted yet.
    pub(crate) offered_boot: Option<u32>,
}

impl Edition {
    /// Three ids that no robot has. Make them the [`witnesses`](crate::Config::witnesses) of a fleet that
    /// [requires founding](crate::Node::require_founding), and the founding gives their seats to robots that run.
    ///
    /// Any two robots can then found a fleet. If people give that order to two groups that do not hear each other, there are two
    /// fleets, of which one is [kept out](crate::output::Outside::OtherFleet) when they meet.
    pub const VACANT: [NodeId; 3] = [
        NodeId::from_u128(u128::from_be_bytes(*b"vacant-seat-1\0\0\0")),
        NodeId::from_u128(u128::from_be_bytes(*b"vacant-seat-2\0\0\0")),
        NodeId::from_u128(u128::from_be_bytes(*b"vacant-seat-3\0\0\0")),
    ];

    /// Returns the number, which each step of a change raises by one.
    pub const fn number(&self) -> u32 {
        self.number
    }

    /// Returns the present witnesses.
    pub fn witnesses(&self) -> &[NodeId] {
        &self.witnesses
    }

    /// Returns the witnesses that are about to replace them. Empty unless a change is under way.
    pub fn successors(&self) -> &[NodeId] {
        &self.successors
    }

    /// Returns which of them are a majority.
    pub fn quorum(&self) -> Quorum {
        Quorum::new(self.number, &self.witnesses, &self.successors)
    }

    pub(crate) fn names(&self, node: NodeId) -> bool {
        self.witnesses.contains(&node) || self.successors.contains(&node)
    }

    /// The first step of a change. The others keep their order, so the same one leads.
    pub(crate) fn replacing(&self, witness: NodeId, (successor, boot): (NodeId, u32)) -> Option<Edition> {
        let others = self.witnesses.iter().copied().filter(|other| *other != witness);
        Some(Edition {
            number: self.number.checked_add(1)?,
            witnesses: self.witnesses.clone(),
            successors: others.chain([successor]).collect(),
            offered_boot: Some(boot),
        })
    }

    /// The second step.
    pub(crate) fn completed(&self) -> Option<Edition> {
        Some(Edition {
            number: self.number.checked_add(1)?,
            witnesses: self.successors.clone(),
            successors: Vec::new(),
            offered_boot: None,
        })
    }
}
