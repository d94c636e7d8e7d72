//! How a leader learns the [own prices](crate::Pricing) of robots. Only nodes that state the feature get these frames.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::TaskId;
use crate::pricing::OwnPrice;
use crate::task::Task;

pub(crate) const KIND: u8 = 79;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) enum PriceMessage {
    /// A robot tells the witnesses that it has own prices, as often as it sends heartbeats.
    Notice {
        boot: u32,
        slowness: f64,
    },
    Ask(Vec<Task>),
    Answer(Vec<(TaskId, OwnPrice)>),
}
