//! What tells a fleet from others of the same name.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{NodeId, scramble};
use crate::time::UtcTime;

/// The mark of an identity on a frame.
pub(crate) type Tag = [u8; 4];

/// The identity of a fleet whose nodes [ask to join](crate::Node::joining). Each of its nodes keeps it in its journal.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Identity {
    /// This number is drawn when the fleet begins, and a recovery keeps it.
    pub(crate) fleet: u64,
    pub(crate) began: UtcTime,
    /// Whether a person has founded the fleet. Otherwise its witnesses have drawn the identity.
    pub(crate) is_founded: bool,
    pub(crate) recoveries: u32,
    /// This number is drawn for each recovery, since two people could recover different parts of one fleet.
    pub(crate) draw: u64,
    /// The witnesses that have kept their memory in the latest recovery.
    pub(crate) keepers: Vec<NodeId>,
    /// The processes that the person's order has made witnesses, under the edition `edition`. They cannot have voted before,
    /// which a later process of the same name could not know. In a fleet that empty witnesses have begun, this is the process
    /// that drew the identity.
    pub(crate) newcomers: Vec<(NodeId, u64)>,
    pub(crate) edition: u32,
}

impl Identity {
    /// Creates the identity of a fleet that starts by itself.
    pub(crate) const fn new(draw: u64, began: UtcTime) -> Self {
        Identity {
            fleet: draw,
            began,
            is_founded: false,
            recoveries: 0,
            draw,
            keepers: Vec::new(),
            newcomers: Vec::new(),
            edition: 0,
        }
    }

    /// Whether a person has founded or recovered the fleet.
    pub(crate) const fn is_ordered(&self) -> bool {
        self.is_founded || self.recoveries > 0
    }

    /// Whether the fleet may have worked before it had an identity, so that some of its journals may still lack it.
    pub(crate) const fn may_have_past(&self) -> bool {
        !self.is_founded && (self.newcomers.is_empty() || self.recoveries > 0)
    }

    pub(crate) const fn tag(&self) -> Tag {
        (scramble(self.fleet ^ scramble(self.draw)) as u32).to_le_bytes()
    }

    /// Of two identities of one fleet, the one with the greater generation has replaced the other.
    pub(crate) const fn generation(&self) -> (u32, u64) {
        (self.recoveries, self.draw)
    }

    /// Whether this fleet goes on if it meets the `other`, and both have a majority. The fleet that a person has founded
    /// comes first. Otherwise the older one does, because the younger one has probably begun by mistake.
    pub(crate) fn outranks(&self, other: &Identity) -> bool {
        let rank = |it: &Identity| (!it.is_founded, it.began, it.fleet);
        rank(self) < rank(other)
    }
}

/// What a witness must know about an identity under which its fleet has not worked yet.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Youth {
    pub(crate) forming: Forming,
    /// Whether the identity gives way to one that a robot remembers. That ends when a robot has joined.
    pub(crate) is_provisional: bool,
    /// Whether a person has trusted this journal, and the robots may have a later identity of the same fleet.
    pub(crate) is_restored: bool,
    /// The tag of an identity that has given way to this one before its fleet had worked.
    pub(crate) former: Option<Tag>,
    /// Whether this is the only witness, and robots have known of a later start than its journal.
    pub(crate) is_outdated: bool,
}

/// What an empty witness may go by while its fleet has no majority with a memory.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Forming {
    /// The fleet has worked, so the witness waits for others that know all that it has decided.
    #[default]
    Over,
    /// All witnesses were empty, so a majority of empty ones may begin.
    FromNothing,
    /// A person trusts the memory of a minority. The witness waits until all have told it what they know.
    FromMemory,
}
