//! What ways must lead around: closures, the spots at which bodies have stopped, and robots that will not move.

use alloc::vec::Vec;

use super::booking::{Action, Body, Move};
use super::spots::Spots;
use super::squares::Capsule;
use crate::movement::kinds::Kinds;
use crate::movement::order::Closure;
use crate::movement::planner::Bars;
use crate::movement::roadmap::Line;
use crate::movement::table::{Base, Table};
use crate::place::Point;

/// A robot gets between the lanes and a point beside them over one of this many vertices.
pub(super) const ANCHORS: usize = 9;

#[derive(Clone, Default, Debug)]
pub(super) struct Obstacles {
    closures: Vec<Closure>,
    spots: Spots,
    sighted: Vec<(Line, f64)>,
    /// Each with the radius that it is planned with.
    fixed: Vec<(Base, f64)>,
    /// The lanes of the closures. To find them takes a look at all lanes.
    closed: Bars,
    /// Those, and the lanes of spots and sightings. Then also those of fixed robots.
    pub(super) lanes: Bars,
    pub(super) with_robots: Bars,
}

impl Obstacles {
    /// Returns whether anything has changed.
    pub(super) fn follow(
        &mut self,
        table: &Table,
        spots: &Spots,
        fixed: Vec<(Base, f64)>,
        kinds: &Kinds,
    ) -> bool {
        let closures = &table.head.closures;
        let sighted: Vec<_> = table.holders().flat_map(|(_, base)| base.sighted()).collect();
        if (closures, &sighted, &fixed) == (&self.closures, &self.sighted, &self.fixed)
            && spots.are_at(&self.spots)
        {
            return false;
        }
        if *closures != self.closures {
            (self.closed, self.closures) = (closed_lanes(closures, kinds), closures.clone());
        }
        let mut lanes = self.closed.all().to_vec();
        lanes.extend(spots.lanes().iter().map(|lane| (*lane, 0)));
        lanes.extend(table.holders().flat_map(|(_, base)| kinds.lanes_sighted(base)));
        self.lanes = Bars::new(lanes.clone());
        lanes.extend(
            fixed
                .iter()
                .flat_map(|(base, radius)| kinds.lanes_held(base, *radius)),
        );
        (self.with_robots, self.spots, self.sighted, self.fixed) =
            (Bars::new(lanes), spots.clone(), sighted, fixed);
        true
    }

    /// The lanes that people have closed to all robots, in order.
    pub(super) fn closed(&self) -> Vec<u32> {
        self.closed.lanes(0).collect()
    }

    pub(super) fn bar_lane(&self, lane: u32, kind: u8, kinds: &Kinds) -> bool {
        kinds.mix.is_shut(lane, kind) || self.lanes.has(lane, kinds.mix.size(kind))
    }

    pub(super) fn bar_line(&self, own: Capsule) -> bool {
        self.closures
            .iter()
            .any(|closure| closure.bars_line(own.line, own.radius))
            || self.spots.are_on(own.line, own.radius)
            || self
                .sighted
                .iter()
                .any(|&(line, radius)| own.overlaps(&Capsule { line, radius }))
    }

    /// The nearest vertices from which `body` can drive straight to `goal`. Such a line may have to lead `around_robots`.
    pub(super) fn entrances(&self, goal: Point, body: &Body, around_robots: bool, kinds: &Kinds) -> Vec<u32> {
        self.anchors(goal, move |vertex| [vertex, goal], (body, around_robots), kinds)
            .collect()
    }

    /// The nearest vertices to which `body` can drive straight from `start`.
    pub(super) fn exits(&self, start: Point, body: &Body, kinds: &Kinds) -> impl Iterator<Item = u32> {
        self.anchors(start, move |vertex| [start, vertex], (body, true), kinds)
    }

    /// The nearest vertices whose `line` to or from `place` is clear.
    fn anchors(
        &self,
        place: Point,
        line: impl Fn(Point) -> Line,
        (body, around_robots): (&Body, bool),
        kinds: &Kinds,
    ) -> impl Iterator<Item = u32> {
        let is_clear = move |anchor: &u32| {
            let (line, radius) = (line(kinds.rules.roadmap.point(*anchor)), body.radius);
            // A fixed robot at the place itself is in the way of every line. It does not count, since others queue for the place.
            let is_in_the_way =
                |(base, _): &(Base, f64)| base.touches(line, radius) && !base.touches([place; 2], radius);
            line[0] != line[1]
                && !self.bar_line(Capsule { line, radius })
                && !(around_robots && self.fixed.iter().any(is_in_the_way))
        };
        kinds.anchors(body.kind, place).filter(is_clear).take(ANCHORS)
    }

    pub(super) fn bar(&self, planned: &Move, kind: u8, kinds: &Kinds) -> bool {
        match planned.step.lane {
            Some(lane) => self.bar_lane(lane, kind, kinds),
            None => {
                planned.action == Action::Drive && planned.capsules().any(|capsule| self.bar_line(capsule))
            }
        }
    }
}

fn closed_lanes(closures: &[Closure], kinds: &Kinds) -> Bars {
    let roadmap = &kinds.rules.roadmap;
    let least = |lane: u32| {
        let is_barred = |radius: f64| closures.iter().any(|closure| closure.bars(roadmap, lane, radius));
        kinds
            .radii()
            .find(|(radius, _)| is_barred(*radius))
            .map(|(_, size)| (lane, size))
    };
    Bars::new((0..roadmap.lane_count() as u32).filter_map(least).collect())
}
