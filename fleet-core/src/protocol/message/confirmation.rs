//! How a witness has the others store the effect of an order.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::{Drain, Halt};
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Commitment, Order};
use crate::resource::Presence;

/// Names one [confirmation](crate::Turn::confirm_orders) at the node that has begun it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct ConfirmationId {
    pub(crate) boot: u32,
    pub(crate) number: u64,
}

/// What an order has left in a witness's memory.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Effect {
    Service(Halt, (u64, Option<Drain>)),
    Task(TaskId, Order),
    Commitment(Commitment),
    Presence(RobotId, Presence),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum ConfirmationMessage {
    /// Asks a witness to store the part with this number.
    Store(ConfirmationId, u32, Vec<Effect>),
    Stored(ConfirmationId, u32),
}
