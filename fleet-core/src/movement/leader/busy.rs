//! The stops on open floor that are in use.
//!
//! Among large robots, one that works at a stop also bars the lanes beside it. A robot that passes there, or waits there,
//! soon stands between the one that leaves and the one that comes. So ways and queues keep away from such stops.

use alloc::vec::Vec;

use crate::movement::kinds::Kinds;
use crate::movement::roadmap::Floor;
use crate::sorted::{SortedMap, SortedSet};

/// A stop is busy for this many steps after it was a robot's goal. Where most stops are seldom used, ways stay short.
const MEMORY: u64 = 128;
/// The lanes change after this many steps, since the planner must then find all ways anew.
const PERIOD: u64 = 16;

#[derive(Clone, Default, Debug)]
pub(super) struct BusyStops {
    /// For each vertex, the last step in which it was a goal.
    used: SortedMap<u32, u64>,
}

impl BusyStops {
    /// Notes the `goals` of the step with this `number`. Returns the lanes beside busy stops, if they are due.
    pub(super) fn note(
        &mut self,
        number: u64,
        goals: impl Iterator<Item = u32>,
        kinds: &Kinds,
    ) -> Option<Vec<u32>> {
        let (rules, largest) = (&kinds.rules, kinds.mix.largest());
        let counts = |goal: &u32| {
            largest > 0 && !kinds.zones.contain(*goal) && rules.is_open_at(rules.roadmap.point(*goal))
        };
        self.used.extend(goals.filter(counts).map(|goal| (goal, number)));
        if !number.is_multiple_of(PERIOD) {
            return None;
        }
        self.used.retain(|_, last| number - *last < MEMORY);
        let widest = kinds.mix.between(largest, largest);
        let near = self
            .vertices()
            .flat_map(|stop| widest.blocked_by(Floor::Vertex(stop)));
        let lanes: SortedSet<u32> = near.filter_map(Floor::lane).collect();
        Some(lanes.into_iter().collect())
    }

    pub(super) fn vertices(&self) -> impl Iterator<Item = u32> {
        self.used.keys().copied()
    }
}
