//! Computing takes time: a node answers nobody until it has done the work that it has counted.
//!
//! A call changes its node at once. But what the node sends leaves only when the work is done, and frames and timeouts
//! wait until then. A body goes on meanwhile, as it does beside a real node's thread.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use super::world::{Sim, SimEvent};
use crate::ids::{NodeId, scramble};
use crate::invalid::{Invalid, in_range};
use crate::time::Time;

/// Work adds up, but holds a node up only from this much on. Shorter waits would cost an event for each frame.
const NOTICED: Duration = Duration::from_millis(1);

/// Frames that wait for a busy node; more are lost.
const WAITING: usize = 4_096;

/// The frames that wait for a busy node, each with its sender. `None` stands for the node's timeout.
type Waiting = VecDeque<Option<(NodeId, Arc<[u8]>)>>;

/// The processor of one node.
#[derive(Debug, Default)]
pub(super) struct Core {
    /// How many times as long as counted its work takes. At 0, computing is free.
    slowness: f64,
    /// When the work so far is done.
    done: Time,
    /// `None` unless the node is busy.
    waiting: Option<Waiting>,
    longest: Duration,
    total: Duration,
}

impl Core {
    /// How long a frame waits that the node sends `now`.
    pub(super) fn delay(&self, now: Time) -> Duration {
        match self.waiting {
            Some(_) => self.done.since(now),
            None => Duration::ZERO,
        }
    }

    /// Keeps a frame or a timeout if the node is busy. Returns whether it is.
    pub(super) fn keep(&mut self, frame: Option<(NodeId, &Arc<[u8]>)>) -> bool {
        let Some(waiting) = &mut self.waiting else {
            return false;
        };
        if waiting.len() < WAITING || frame.is_none() {
            waiting.push_back(frame.map(|(from, frame)| (from, frame.clone())));
        }
        true
    }

    /// Ends the wait, and returns what has waited. If commands or the steps of a body have added work, it returns when
    /// that is done.
    pub(super) fn release(&mut self, now: Time) -> Result<Waiting, Time> {
        match self.done > now {
            true => Err(self.done),
            false => Ok(self.waiting.take().unwrap_or_default()),
        }
    }

    /// Keeps the `rest` of what has waited, if the node is busy again. Returns whether it is.
    pub(super) fn keep_all(&mut self, rest: &mut Waiting) -> bool {
        self.waiting
            .as_mut()
            .map(|waiting| std::mem::swap(waiting, rest))
            .is_some()
    }

    /// The process has died, and what waited for it is lost.
    pub(super) fn clear(&mut self) {
        self.done = Time::ZERO;
        self.waiting.iter_mut().for_each(VecDeque::clear);
    }
}

impl Sim {
    /// The greatest [slowness](Self::set_slowness) of a core.
    pub const MAX_SLOWNESS: f64 = 1_000.0;

    /// Makes computing take time on all nodes from now on. Without this call it is free.
    ///
    /// Nodes count their work, so a seed still gives the same run. With a `slowness` of 1 the work takes about as long as
    /// on a fast core of today, with 10 it takes ten times as long, and with 0 it is free.
    ///
    /// # Errors
    /// If `slowness` is not from 0 to 1,000. Nothing has changed then.
    pub fn set_slowness(&mut self, slowness: f64) -> Result<(), Invalid> {
        let slowness = in_range("slowness", slowness, 0.0, Self::MAX_SLOWNESS)?;
        self.slots
            .iter_mut()
            .for_each(|slot| slot.core.slowness = slowness);
        Ok(())
    }

    /// Returns the node that has computed for longest in one call, and for how long. `None` while computing is free.
    pub fn longest_pause(&self) -> Option<(NodeId, Duration)> {
        let pauses = self.slots.iter().map(|slot| (slot.node.id(), slot.core.longest));
        pauses
            .filter(|(_, pause)| !pause.is_zero())
            .max_by_key(|(_, pause)| *pause)
    }

    /// Returns for how long `node` has computed in all, in simulated time.
    pub fn computing_time(&self, node: NodeId) -> Duration {
        let slot = self.index.get(&node);
        slot.map_or(Duration::ZERO, |slot| self.slots[*slot].core.total)
    }

    /// In a third of the storms, each node gets a core that is up to ten times as slow.
    pub(super) fn with_drawn_cores(mut self, seed: u64) -> Self {
        let drawn = scramble(seed ^ 0xc04e);
        if drawn.is_multiple_of(3) {
            for (slot, number) in self.slots.iter_mut().zip(1..) {
                slot.core.slowness = [1.0, 3.0, 10.0][(scramble(drawn ^ number) % 3) as usize];
            }
        }
        self
    }

    /// A call of the node in `slot` has counted this `work`.
    pub(super) fn charge(&mut self, slot: usize, work: Duration) {
        let core = &mut self.slots[slot].core;
        if core.slowness == 0.0 {
            return;
        }
        let pause = Duration::from_nanos((work.as_nanos() as f64 * core.slowness) as u64);
        (core.done, core.longest) = (core.done.max(self.now) + pause, core.longest.max(pause));
        core.total += pause;
        if core.waiting.is_none() && core.done >= self.now + NOTICED {
            core.waiting = Some(VecDeque::new());
            self.agenda.enter(core.done, SimEvent::Computed(slot));
        }
    }
}
