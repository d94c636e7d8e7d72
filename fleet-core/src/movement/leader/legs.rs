//! The pieces of a way: lanes, and straight lines over open floor. Which of them a robot may take, and when.

use alloc::vec::Vec;
use core::cell::Cell;

use super::booking::{Body, Move};
use super::gait::{Direction, Timing};
use super::layout::{Bottleneck, Layout};
use super::marks::cut;
use super::obstacles::Obstacles;
use super::sides::Sides;
use super::squares::Capsule;
use super::timetable::{ALWAYS, Busy, Seeker, Timetable, Yields};
use crate::movement::kinds::Kinds;
use crate::movement::roadmap::{Floor, Line};
use crate::movement::table::{Position, Step};
use crate::sorted::SortedMap;

/// Times that differ by fewer seconds are equal.
pub(super) const INSTANT: f64 = 1e-4;
/// The seconds that a way pays for each piece on which another robot must give up its place, or one of its moves.
const FOR_A_PLACE: f64 = 4.0;
const FOR_A_MOVE: f64 = 0.2;
/// A fleet with more robots gets long steps.
const LARGE_FLEET: usize = 100;

/// How a robot gets from one point to the next.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Leg {
    Lane(u32),
    /// Between a point beside the lanes and one of its anchors. It may touch zones.
    Link,
    Straight,
}

/// The floor as one robot sees it while it looks for a way.
pub(super) struct Terrain<'a> {
    pub(super) kinds: &'a Kinds,
    pub(super) layout: &'a Layout,
    pub(super) obstacles: &'a Obstacles,
    pub(super) sides: &'a Sides,
    pub(super) timetable: &'a Timetable,
    pub(super) seeker: &'a Seeker,
    pub(super) body: Body,
    /// The seconds that it must expect to queue at each bottleneck. Infinite for one that it must not enter.
    pub(super) tolls: &'a SortedMap<Bottleneck, f64>,
    pub(super) now: f64,
    /// The marks of the timetable that the searches have looked at. Where many robots are planned, that is most of their work.
    pub(super) marks: &'a Cell<usize>,
}

impl Terrain<'_> {
    const fn capsule(&self, line: Line) -> Capsule {
        Capsule {
            line,
            radius: self.body.radius,
        }
    }

    /// Adds the times within `span` in which others need the floor of `capsule`, or one of the `zones`.
    fn add_busy(&self, capsule: Capsule, zones: &[(u32, bool)], span: [f64; 2], busy: &mut Vec<Busy>) {
        let marks = self.timetable.busy(self.seeker, capsule, zones, span, busy);
        self.marks.set(self.marks.get() + marks);
    }

    pub(super) fn allows(&self, leg: Leg, line: Line) -> bool {
        let (kinds, kind) = (self.kinds, self.body.kind);
        let may_enter = |&(zone, begins): &(u32, bool)| begins || kinds.may_enter(kind, zone as usize);
        let is_open = match leg {
            Leg::Lane(lane) => return !self.obstacles.bar_lane(lane, kind, kinds),
            Leg::Link => kinds.zones.on([line].into_iter()).iter().all(may_enter),
            Leg::Straight => {
                kinds.rules.walls.is_open(line, self.body.radius) && !kinds.zones.are_touched(line)
            }
        };
        is_open
            && self
                .pieces(line)
                .all(|piece| !self.obstacles.bar_line(self.capsule(piece)))
    }

    /// What the robot pays for the bottlenecks that `leg` leads into.
    pub(super) fn toll(&self, leg: Leg, [from, to]: [Position; 2]) -> f64 {
        if self.tolls.is_empty() {
            return 0.0;
        }
        let [left, entered] = [from, to].map(|end| end.vertex.map(|vertex| self.layout[vertex].bottleneck));
        let passage =
            entered.filter(|bottleneck| entered != left && matches!(bottleneck, Bottleneck::Passage(_)));
        let zones = match leg {
            Leg::Lane(lane) => self.layout.zones(Floor::Lane(lane)),
            _ => &self.kinds.zones.on([[from.point, to.point]].into_iter()),
        };
        let zones = zones
            .iter()
            .filter(|(_, begins)| !begins)
            .map(|(zone, _)| Bottleneck::Zone(*zone));
        zones
            .chain(passage)
            .filter_map(|bottleneck| self.tolls.get(&bottleneck))
            .sum()
    }

    /// What the robot pays for being in the way of oncoming robots on `leg`.
    pub(super) fn price_of_side(&self, leg: Leg, [from, to]: [Position; 2]) -> f64 {
        let (roadmap, line) = (&self.kinds.rules.roadmap, [from.point, to.point]);
        let Some(mut nearby) = from.vertex.or(to.vertex) else {
            return 0.0;
        };
        if !roadmap.has_uses() || matches!(leg, Leg::Lane(lane) if roadmap.lane(lane).by_lift) {
            return 0.0;
        }
        let seconds = from.point.distance(to.point) / self.body.gait.speed / f64::from(self.count(line));
        let prices = self
            .pieces(line)
            .map(|piece| self.sides.price(piece, &mut nearby, self.now, roadmap));
        seconds * prices.sum::<f64>()
    }

    /// The seconds of `leg` for a robot that faces in the direction `before`, and its direction afterwards.
    pub(super) fn timing(&self, before: Direction, leg: Leg, line: Line) -> (Timing, Direction) {
        let (roadmap, gait) = (&self.kinds.rules.roadmap, &self.body.gait);
        match leg {
            Leg::Lane(lane) => {
                let (mut timing, after) = gait.on_lane(before, lane, roadmap);
                // A robot stops before a resource, and asks for its lease.
                if self
                    .layout
                    .zones(Floor::Lane(lane))
                    .iter()
                    .any(|(_, begins)| !begins)
                {
                    timing.driving += gait.stop - timing.pause;
                }
                (timing, after)
            }
            _ => gait.along(before, [line].into_iter(), line[0].distance(line[1])),
        }
    }

    /// The number of steps in which a straight line is granted.
    ///
    /// Floor is taken and freed in whole steps, so short ones let robots follow and cross more closely. A step is just longer than
    /// the robot's radius, so that two make room for another robot. But each step costs a report and room in the table, so steps
    /// are twice as long in a large fleet, and for a body that gets a whole line at once.
    fn count(&self, [from, to]: Line) -> u32 {
        let step = (1.005 * self.body.radius).max(self.kinds.rules.usual_lane / 4.0);
        let is_long = self.body.gait.stops_at_ends || self.seeker.yields.len() > LARGE_FLEET;
        let metres = if is_long { 2.0 * step } else { step };
        ((from.distance(to) / metres) as u32).max(1)
    }

    fn pieces(&self, line: Line) -> impl Iterator<Item = Line> + use<> {
        cut(line, self.count(line))
    }

    /// The seconds from the start of `leg` to that of its last step.
    pub(super) fn until_last_step(&self, leg: Leg, line: Line, timing: Timing) -> f64 {
        match (leg, self.count(line)) {
            (Leg::Lane(_), _) | (_, 1) => 0.0,
            (_, count) => timing.takes() - timing.driving / f64::from(count),
        }
    }

    /// The earliest start within `span` from which the robot drives `leg` without a wait, and the price of what others must
    /// give up for that. `busy` is for scratch.
    pub(super) fn departure(
        &self,
        (leg, line): (Leg, Line),
        timing: Timing,
        span: [f64; 2],
        busy: &mut Vec<Busy>,
    ) -> Option<(f64, f64)> {
        busy.clear();
        // It turns the times of the others into the starts that would meet them.
        let mut add = |line: Line, zones: &[(u32, bool)], [from, until]: [f64; 2]| {
            let (known, until) = (busy.len(), until + self.body.gait.tail());
            let span = [span[0] + from, span[1] + until];
            self.add_busy(self.capsule(line), zones, span, busy);
            busy[known..]
                .iter_mut()
                .for_each(|it| (it.begin, it.end) = (it.begin - until, it.end - from));
        };
        if let Leg::Lane(lane) = leg {
            for line in self.kinds.rules.roadmap.lines(Floor::Lane(lane)) {
                add(line, self.layout.zones(Floor::Lane(lane)), [0.0, timing.takes()]);
            }
        } else {
            let (each, mut from) = (timing.driving / f64::from(self.count(line)), 0.0);
            for (piece, k) in self.pieces(line).zip(1..) {
                let zones = if leg == Leg::Link {
                    self.kinds.zones.on([piece].into_iter())
                } else {
                    Vec::new()
                };
                let until = timing.turning + each * f64::from(k);
                add(piece, &zones, [from, until]);
                from = until;
            }
        }
        let mut start = span[0];
        let meets = |it: &Busy, start: f64| it.begin + INSTANT < start && start < it.end - INSTANT;
        while let Some(end) = busy
            .iter()
            .filter(|it| it.costs == Yields::Nothing && meets(it, start))
            .map(|it| it.end)
            .reduce(f64::max)
        {
            start = end;
        }
        let price = |it: &Busy| {
            if it.costs == Yields::Place {
                FOR_A_PLACE
            } else {
                FOR_A_MOVE
            }
        };
        (start.is_finite() && start <= span[1] + INSTANT).then(|| {
            (
                start,
                busy.iter().filter(|it| meets(it, start)).map(price).sum::<f64>(),
            )
        })
    }

    /// The times in which others need the floor of a robot of this `radius` that stands `at` a place.
    pub(super) fn busy_at(&self, at: Position, radius: f64, busy: &mut Vec<Busy>) {
        let zones = match at.on_vertex(&self.kinds.rules.roadmap) {
            Some(vertex) => self.layout.zones(Floor::Vertex(vertex)),
            None => &self.kinds.zones.on([[at.point; 2]].into_iter()),
        };
        busy.clear();
        let line = [at.point; 2];
        self.add_busy(Capsule { line, radius }, zones, ALWAYS, busy);
    }

    /// The times in which it can stand there, in order.
    pub(super) fn gaps(&self, at: Position, radius: f64, busy: &mut Vec<Busy>) -> Vec<[f64; 2]> {
        self.busy_at(at, radius, busy);
        busy.sort_unstable_by(|a, b| a.begin.total_cmp(&b.begin));
        let (mut gaps, [mut free, never]) = (Vec::new(), ALWAYS);
        for it in busy.iter().filter(|it| it.costs == Yields::Nothing) {
            gaps.extend((it.begin > free + self.body.gait.tail()).then_some([free, it.begin]));
            free = free.max(it.end);
        }
        gaps.extend((free < never).then_some([free, never]));
        gaps
    }

    /// Adds the moves of `leg` to `way`.
    pub(super) fn add_moves(
        &self,
        leg: Leg,
        [from, to]: [Position; 2],
        (mut start, mut timing): (f64, Timing),
        way: &mut Vec<Move>,
    ) {
        let (roadmap, line) = (&self.kinds.rules.roadmap, [from.point, to.point]);
        let drive = |from, step| Move::drive(from, step, self.body.radius, &self.kinds.zones);
        if let Leg::Lane(lane) = leg {
            return way.push(drive(from.point, Step::along(lane, roadmap)).timed(start, timing));
        }
        timing.driving /= f64::from(self.count(line));
        let mut vertex = from.vertex.or(to.vertex);
        for [from, point] in self.pieces(line) {
            vertex = vertex.map(|vertex| roadmap.nearest_from(vertex, point));
            let end = if point == to.point {
                to
            } else {
                Position { point, vertex }
            };
            way.push(drive(from, Step::straight_to(end)).timed(start, timing));
            (start, timing) = (
                start + timing.takes(),
                Timing {
                    driving: timing.driving,
                    ..Timing::default()
                },
            );
        }
    }
}
