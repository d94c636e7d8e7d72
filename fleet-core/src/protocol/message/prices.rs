//! How a leader learns the [own prices](crate::Pricing) of robots.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::ids::TaskId;
use crate::pricing::OwnPrice;
use crate::task::Task;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum PriceMessage {
    /// A robot tells the witnesses that it has own prices, as often as it sends heartbeats.
    Notice {
        boot: u32,
        slowness: OrderedFloat<f64>,
    },
    Ask(Vec<Task>),
    Answer(Vec<(TaskId, OwnPrice)>),
}
