//! A link with a bit rate, which all nodes share.

use std::collections::VecDeque;
use std::time::Duration;

use super::world::Sim;
use crate::invalid::{Invalid, Problem};
use crate::time::Time;
use crate::transport::SendError;

#[derive(Debug)]
pub(super) struct Channel {
    bits_per_second: f64,
    queue: usize,
    /// When each frame of each node will have been sent.
    queues: Vec<VecDeque<Time>>,
    free: Time,
}

impl Channel {
    /// Takes a frame of the node in `slot`, and returns in how long it will have been sent.
    pub(super) fn take(&mut self, slot: usize, bytes: usize, now: Time) -> Result<Duration, SendError> {
        let queue = &mut self.queues[slot];
        queue.retain(|sent| *sent > now);
        if queue.len() >= self.queue {
            return Err(SendError::Full);
        }
        self.free = self.free.max(now) + Duration::from_secs_f64(8.0 * bytes as f64 / self.bits_per_second);
        queue.push_back(self.free);
        Ok(self.free.since(now))
    }
}

impl Sim {
    /// Lets all nodes share one channel with this many `bits_per_second`. Frames are sent one after the other, and one to
    /// several nodes counts once. A node with `queue` frames waiting is [told](crate::Node::handle_refusal) that it is full.
    ///
    /// # Errors
    /// If `queue` is 0, or the rate is below what the idle fleet [needs](crate::Config::idle_bit_rate).
    pub fn set_bit_rate(&mut self, bits_per_second: f64, queue: usize) -> Result<(), Invalid> {
        if queue == 0 {
            return Err(Invalid::new("queue", Problem::NotPositive(0.0)));
        }
        self.config.check_bit_rate(bits_per_second, self.robots.len())?;
        self.channel = Some(Channel {
            bits_per_second,
            queue,
            queues: vec![VecDeque::new(); self.slots.len()],
            free: self.now,
        });
        Ok(())
    }
}
