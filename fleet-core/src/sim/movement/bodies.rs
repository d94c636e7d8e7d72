//! Which bodies are on the floor.

use super::overlaps::Counter;
use crate::sim::body::Body;
use crate::sim::obstacles::Blocker;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// Robots are named by their slots.
#[derive(Debug, Default)]
pub(in crate::sim) struct Bodies {
    pub(in crate::sim) seed: u64,
    pub(in crate::sim) blockers: Vec<Blocker>,
    pub(super) counter: Option<Counter>,
    /// Since when each node is down that will not come back.
    pub(super) lost: SortedMap<usize, Time>,
    /// The robots that a person has taken off the floor.
    pub(super) removed: SortedSet<usize>,
}

impl Bodies {
    pub(in crate::sim) fn new(seed: u64) -> Self {
        Bodies {
            seed,
            ..Bodies::default()
        }
    }

    pub(in crate::sim) fn body_radius(&self) -> Option<f64> {
        self.counter.as_ref().map(|counter| counter.radius)
    }

    pub(in crate::sim) fn is_removed(&self, slot: usize) -> bool {
        self.removed.contains(&slot)
    }

    pub(in crate::sim) fn lose(&mut self, slot: usize, now: Time) {
        self.lost.entry(slot).or_insert(now);
    }

    pub(in crate::sim) fn is_lost(&self, slot: usize) -> bool {
        self.lost.contains_key(&slot)
    }

    /// Takes back the loss of a node, unless people have removed its body. Returns whether it did so.
    pub(in crate::sim) fn bring_back(&mut self, slot: usize) -> bool {
        !self.removed.contains(&slot) && self.lost.remove(&slot).is_some()
    }

    /// The body may have begun to move in another way.
    pub(in crate::sim) fn see(&mut self, slot: usize, now: Time, body: &Body) {
        if let Some(counter) = self.counter.as_mut().filter(|_| !self.removed.contains(&slot)) {
            counter.see(slot, now, body);
        }
    }
}
