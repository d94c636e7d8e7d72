//! The promise T6, checked from the bodies: no robot drives into a closure that it has had the time to stop for.

use std::time::Duration;

use crate::movement::{Closure, Roadmap, is_on, reaches};
use crate::place::Point;
use crate::resource::Region;
use crate::sim::world::Sim;
use crate::time::Time;

/// No body of a storm needs longer to brake.
const BRAKING: Duration = Duration::from_secs(4);
/// A noisy pose can take the centre of a body that touches a closure this many metres over its edge.
const BLUR: f64 = 0.15;

#[derive(Default)]
pub(super) struct Closures {
    /// The rides of lifts, which cross the fleet's plane but no floor.
    rides: Vec<[Point; 2]>,
    /// The latest closure that people have ordered, and from when all robots must keep out of it.
    ordered: Option<(Closure, Time)>,
    next_look: Time,
    /// Whether any robot had to keep out.
    pub(super) has_bound: bool,
}

impl Closures {
    pub(super) fn new(roadmap: &Roadmap) -> Self {
        let lanes = (0..roadmap.lane_count() as u32).map(|lane| roadmap.lane(lane));
        let rides = lanes.filter(|lane| lane.by_lift);
        Closures {
            rides: rides
                .map(|lane| [lane.from, lane.to].map(|end| roadmap.point(end)))
                .collect(),
            ..Closures::default()
        }
    }

    /// People order a `closure`, or do something that ends it.
    pub(super) fn note_order(&mut self, closure: Option<&Closure>) {
        self.ordered = closure.map(|closure| (closure.clone(), Time::NEVER));
    }

    /// Looks whether a majority has stored the closure.
    pub(super) fn look(&mut self, sim: &Sim) {
        let Some((closure, binds)) = self.ordered.as_mut().filter(|_| sim.now() >= self.next_look) else {
            return;
        };
        self.next_look = sim.now() + Duration::from_millis(500);
        if *binds == Time::NEVER && is_stored(closure, sim) {
            // A robot that is cut off stops when its lease ends, which a former leader may renew for as long again.
            *binds = sim.now() + sim.config.lease.guard() * 2 + BRAKING;
        }
        self.has_bound |= sim.now() >= *binds;
    }

    /// Whether a body that is told to drive these `lines` enters the closure.
    pub(super) fn is_entered(&self, lines: &[[Point; 2]], sim: &Sim) -> bool {
        let Some((closure, _)) = self.ordered.as_ref().filter(|(_, binds)| sim.now() >= *binds) else {
            return false;
        };
        let [one, other] = closure.corners;
        let area = Region::between(one, other);
        let is_ride = |[from, to]: [Point; 2]| {
            self.rides
                .iter()
                .any(|ride| is_on(from, *ride, BLUR) && is_on(to, *ride, BLUR))
        };
        let enters = |line: &[Point; 2]| {
            !reaches([line[0]; 2], area, BLUR) && reaches(*line, area, 0.0) && !is_ride(*line)
        };
        // The table may have been lost since, and the closure with it.
        lines.iter().any(enters) && is_stored(closure, sim)
    }
}

fn is_stored(closure: &Closure, sim: &Sim) -> bool {
    sim.floor().is_some_and(|floor| floor.closures.contains(closure))
}
