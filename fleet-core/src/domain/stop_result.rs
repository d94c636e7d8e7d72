//! What a robot's body says of its work at a stop.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::epoch::Epoch;
use crate::ids::TaskId;
use crate::limits;

/// What a body has returned for its work at one stop, such as the reading of a gauge.
/// [`Node::results`](crate::Node::results) has those of a task.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct StopResult {
    task: TaskId,
    stop: usize,
    epoch: Epoch,
    text: String,
}

impl StopResult {
    pub(crate) const fn new(task: TaskId, stop: usize, epoch: Epoch, text: String) -> Self {
        StopResult {
            task,
            stop,
            epoch,
            text,
        }
    }

    /// Returns the task.
    pub const fn task(&self) -> TaskId {
        self.task
    }

    /// Returns the number of the stop, from 0.
    pub const fn stop(&self) -> usize {
        self.stop
    }

    /// Returns the epoch under which the robot did the work.
    pub const fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// Returns what the body has said.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The most bytes of the result in a frame.
    pub(crate) const fn size_bound(&self) -> usize {
        48 + self.text.len()
    }
}

/// The results of one task: for each stop that of the highest epoch, in the order of the stops.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Results(Vec<StopResult>);

impl Results {
    /// Takes over `result` if it is within the limits and later than that of its stop. Returns whether it did.
    pub(crate) fn join(&mut self, result: &StopResult) -> bool {
        if result.stop >= limits::STOPS || result.text.len() > limits::RESULT_BYTES {
            return false;
        }
        match self.0.binary_search_by_key(&result.stop, StopResult::stop) {
            Ok(k) if self.0[k] >= *result => return false,
            Ok(k) => self.0[k] = result.clone(),
            Err(k) => self.0.insert(k, result.clone()),
        }
        true
    }

    pub(crate) fn as_slice(&self) -> &[StopResult] {
        &self.0
    }
}
