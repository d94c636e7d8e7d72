//! The results of stops travel with the news of their tasks, so that whoever learns of an end has them too.

use alloc::vec::Vec;

use super::{Heartbeat, Message};
use crate::bytes::encode;
use crate::stop_result::StopResult;

impl Message {
    const fn results_mut(&mut self) -> Option<&mut Vec<StopResult>> {
        match self {
            Message::Heartbeat(Heartbeat { results, .. })
            | Message::Report { results, .. }
            | Message::Witness(_, _, results) => Some(results),
            _ => None,
        }
    }

    /// Takes the results out of the message.
    pub(crate) fn take_results(&mut self) -> Vec<StopResult> {
        self.results_mut().map(core::mem::take).unwrap_or_default()
    }

    /// Returns the message with only as many of its results as fit into `limit` bytes.
    pub(crate) fn within(mut self, limit: usize) -> Self {
        let mut results = self.take_results();
        if results.is_empty() {
            return self;
        }
        let sizes = results.iter().scan(encode(&self).len(), |size, result| {
            *size += result.size_bound();
            Some(*size)
        });
        results.truncate(sizes.take_while(|size| *size < limit).count());
        if let Some(own) = self.results_mut() {
            *own = results;
        }
        self
    }
}
