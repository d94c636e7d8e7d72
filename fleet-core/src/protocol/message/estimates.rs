//! How a witness asks the robots what they would bid for a task.

use alloc::boxed::Box;
use core::time::Duration;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::bid::{Bid, Decline};
use crate::pricing::OwnPrice;
use crate::standing::Standing;
use crate::task::Task;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum EstimateMessage {
    Question(u64, Box<Task>, Standing),
    Answer(u64, Result<Quoted, Decline>),
}

/// The times count from the answer, because calendars may differ.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Quoted {
    pub(crate) bid: Bid,
    pub(crate) begins_in: Duration,
    pub(crate) ends_in: Duration,
    pub(crate) own: OwnPrice,
    pub(crate) slowness: OrderedFloat<f64>,
}
