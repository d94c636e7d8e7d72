//! What witnesses exchange with each other, with former witnesses and with observers, apart from their ledgers.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::store::Summary;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::Parcel;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum ReachMessage {
    /// Robots that the sender hears, each with the milliseconds since it last did.
    Hears(Vec<(RobotId, u32)>),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum HandoverMessage {
    Parcel(Parcel),
    /// The witness has stored the parcel with this hash, but for these tasks.
    Stored(u64, Vec<TaskId>),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum ObserverMessage {
    /// To each witness, once a heartbeat. Only the one that is to pass on gets the details.
    Follow(Option<Details>),
    /// A frame of this node.
    PassedOn(NodeId, Vec<u8>),
    NotAllowed,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Details {
    pub(crate) documents: Summary,
    /// The robots whose introductions the observer lacks.
    pub(crate) strangers: Vec<RobotId>,
}
