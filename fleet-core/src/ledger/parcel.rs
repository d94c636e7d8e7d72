//! What a witness that has lost its seat hands over to the present ones.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{RobotId, TaskId};
use crate::message::{Drain, Halt};
use crate::record::{Order, TaskRecord};

/// Some of the orders that a former witness has taken, and that the others may lack. It fits into one message.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Parcel(pub(crate) Content);

/// New variants come last, because the number of a variant is part of the formats of frames and journals.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Content {
    /// The document of the halts.
    Halts(Vec<u8>),
    Flags(Vec<Halt>),
    Drains(Vec<(RobotId, u64, Option<Drain>)>),
    /// Tasks that were not accepted, as far as the witness knew.
    Tasks(Vec<TaskRecord>),
    /// People's orders for tasks that had not ended.
    Orders(Vec<(TaskId, Order)>),
}
