//! Counts how often two bodies overlap. It knows only how they move, and nothing of grants.

use crate::ids::RobotId;
use crate::movement::is_on;
use crate::place::Point;
use crate::sim::body::Body;
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::Time;

/// Discs that overlap by fewer metres only touch.
const TOUCH: f64 = 1e-4;

/// How often two bodies have overlapped in a simulation. [`Sim::overlaps`](crate::sim::Sim::overlaps) returns it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Overlaps {
    /// How often two bodies have begun to overlap, at the start too.
    pub count: u64,
    /// About when that first happened, and to which robots.
    pub first: Option<(Time, RobotId, RobotId)>,
}

#[derive(Clone, Debug)]
pub(super) struct Counter {
    pub(super) radius: f64,
    /// By slot.
    motions: Vec<Option<Motion>>,
    robots: SortedMap<usize, RobotId>,
    /// The pairs that overlapped when they were last compared.
    touching: SortedSet<(usize, usize)>,
    overlaps: Overlaps,
}

/// A body moves so from a time on. It stays at the last point.
#[derive(Clone, Debug)]
struct Motion {
    since: Time,
    radius: f64,
    route: Vec<(Time, Point)>,
    /// The least and the greatest x and y of the route.
    bounds: [[f64; 2]; 2],
}

impl Motion {
    fn at(&self, time: Time) -> Point {
        let next = self.route.partition_point(|(at, _)| *at <= time);
        let (left, from) = self.route[next.saturating_sub(1)];
        let Some((right, to)) = self.route.get(next).filter(|_| next > 0) else {
            return from;
        };
        let share = time.since(left).as_secs_f64() / right.since(left).as_secs_f64();
        let mix = |a: f64, b: f64| a + (b - a) * share;
        Point::new(mix(from.x(), to.x()), mix(from.y(), to.y()))
    }

    fn is_beyond(&self, other: &Motion, metres: f64) -> bool {
        (0..2).any(|axis| self.bounds[0][axis] - other.bounds[1][axis] > metres)
    }
}

impl Counter {
    pub(super) fn new(radius: f64, robots: SortedMap<usize, RobotId>) -> Self {
        Counter {
            radius,
            motions: vec![None; robots.last_key_value().map_or(0, |(slot, _)| slot + 1)],
            robots,
            touching: SortedSet::new(),
            overlaps: Overlaps::default(),
        }
    }

    pub(super) fn see(&mut self, slot: usize, now: Time, body: &Body) {
        let Some(here) = body
            .pose()
            .place
            .point()
            .filter(|_| self.robots.contains_key(&slot))
        else {
            return;
        };
        let route = match body.moves_along() {
            [] => &[(Time::ZERO, here)],
            route => route,
        };
        let radius = body.radius().unwrap_or(self.radius);
        if self.motions[slot]
            .as_ref()
            .is_some_and(|motion| motion.route == route && motion.radius == radius)
        {
            return;
        }
        // A body gets its size before the first step, when it has overlapped nothing yet.
        self.motions[slot].take_if(|motion| motion.radius != radius && now == Time::ZERO);
        self.end(slot, now);
        let bound = |pick: fn(f64, f64) -> f64| {
            let points = route.iter().map(|(_, point)| [point.x(), point.y()]);
            points.fold([here.x(), here.y()], |a, b| [pick(a[0], b[0]), pick(a[1], b[1])])
        };
        self.motions[slot] = Some(Motion {
            since: now,
            radius,
            route: route.to_vec(),
            bounds: [bound(f64::min), bound(f64::max)],
        });
    }

    /// Compares the body's motion until `now` with those of all others, and forgets it.
    pub(super) fn end(&mut self, slot: usize, now: Time) {
        let Some(one) = self.motions[slot].take() else {
            return;
        };
        for (k, other) in self.motions.iter().enumerate() {
            let reach = one.radius + other.as_ref().map_or(0.0, |other| other.radius) - TOUCH;
            let is_near = |other: &&Motion| !one.is_beyond(other, reach) && !other.is_beyond(&one, reach);
            let Some(other) = other.as_ref().filter(is_near) else {
                continue;
            };
            // Each has ended its earlier motions, so the pair is compared up to this time.
            let since = one.since.max(other.since);
            let turns = one.route.iter().chain(&other.route).map(|(at, _)| *at);
            let mut times: Vec<Time> = turns
                .filter(|at| (since..now).contains(at))
                .chain([since, now])
                .collect();
            times.order();
            let apart = |time: Time| {
                let (a, b) = (one.at(time), other.at(time));
                Point::new(a.x() - b.x(), a.y() - b.y())
            };
            let pair = (slot.min(k), slot.max(k));
            for span in times.windows(2) {
                // Between two turns, one body moves in a straight line as the other sees it.
                let line = [apart(span[0]), apart(span[1])];
                if is_on(Point::default(), line, reach) && self.touching.insert(pair) {
                    self.overlaps.count += 1;
                    let first = (span[0], self.robots[&pair.0], self.robots[&pair.1]);
                    self.overlaps.first = Some(self.overlaps.first.map_or(first, |known| known.min(first)));
                }
                if line[1].distance(Point::default()) > reach {
                    self.touching.remove(&pair);
                }
            }
        }
    }

    pub(super) fn until(&self, now: Time) -> Overlaps {
        let mut counter = self.clone();
        (0..self.motions.len()).for_each(|slot| counter.end(slot, now));
        counter.overlaps
    }
}
