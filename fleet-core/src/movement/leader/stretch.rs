//! Long, straight drives for bodies that stop at the end of each drive.
//!
//! A stretch is what more steps of the planner would give if all other robots stood still. It touches no floor that they
//! hold or have planned, so nobody can wait for it in a circle.

use alloc::vec::Vec;

use crate::movement::roadmap::{Floor, Roadmap, is_on};
use crate::movement::zones::Zones;
use crate::sorted::SortedMap;

/// The most lanes ahead of a robot with a stretch, and of the way that is kept free for another robot.
pub(super) const LONGEST: usize = 64;
/// No stretch begins while all robots together have this many lanes ahead. The table must stay small.
pub(super) const IN_ALL: usize = 4096;
/// A vertex within this many metres of a line counts as on it.
const STRAIGHT: f64 = 1e-6;

/// Which robots need which floor. Robots are named by their place in the planner's list.
#[derive(Default)]
pub(super) struct Needs(SortedMap<Floor, Vec<(usize, Need)>>);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Need {
    /// The robot holds the floor, or a move on it is planned.
    Firm,
    /// The floor is on the robot's further way.
    Later,
}

impl Needs {
    pub(super) fn add(&mut self, robot: usize, floor: Floor, need: Need) {
        self.0.entry(floor).or_default().push((robot, need));
    }

    /// Whether another robot than `robot` needs floor that `lane` would take. One that will come along the same lane does
    /// not count: it can follow. `roadmap` has the conflicts, in which a hub may stand for its zone.
    pub(super) fn forbid(&self, robot: usize, lane: u32, roadmap: &Roadmap, zones: &Zones) -> bool {
        let of = |floor: Floor| self.0.get(&floor).into_iter().flatten();
        let is_hub = |floor: &Floor| matches!(*floor, Floor::Vertex(vertex) if zones.contain(vertex));
        let follows = |other: usize| of(Floor::Lane(lane)).any(|(one, _)| *one == other);
        let mut near = roadmap.blocked_by(Floor::Lane(lane)).flat_map(of);
        roadmap.conflicts(Floor::Lane(lane)).iter().any(is_hub)
            || near.any(|&(other, need)| other != robot && (need == Need::Firm || !follows(other)))
    }
}

/// The lane that goes on in a straight line from the end of `lane`.
pub(super) fn straight_on(roadmap: &Roadmap, lane: u32) -> Option<u32> {
    let is_plain = |lane: u32| !roadmap.lane(lane).by_lift && roadmap.bends(lane).is_empty();
    let last = roadmap.lane(lane);
    let is_straight = |next: &u32| {
        let [from, over, to] =
            [last.from, last.to, roadmap.lane(*next).to].map(|vertex| roadmap.point(vertex));
        is_plain(lane) && is_plain(*next) && is_on(over, [from, to], STRAIGHT)
    };
    roadmap.lanes_from(last.to).iter().copied().find(is_straight)
}
