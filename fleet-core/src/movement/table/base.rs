//! The room of one robot: a disc, and the lines along which it may move from there.
//!
//! Vertices and lanes are only notes for the planner. They are not stored, and no grant depends on them.

use alloc::vec;
use alloc::vec::Vec;
use core::iter;
use core::num::NonZeroU16;

use crate::movement::footprint::{Size, metres};
use crate::movement::message::{self, ClaimId, SpeedLimit, Steps};
use crate::movement::roadmap::{Floor, Line, Roadmap, along, discs_overlap, is_on, nearest_on};
use crate::movement::rules::Rules;
use crate::place::Point;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(in crate::movement) struct Base {
    pub(in crate::movement) number: u32,
    pub(in crate::movement) ticket: u32,
    /// Of the body, twice its pose error and the tolerance together, in micrometres.
    pub(in crate::movement) radius: u32,
    /// `None` for a robot that was removed.
    pub(in crate::movement) start: Option<Position>,
    /// The number of the step that ends at `start`. A claim at a vertex begins with 1. Any other begins with 0, so that
    /// step 1 is the rest of a lane, or the way to a vertex.
    pub(in crate::movement) first: u32,
    pub(in crate::movement) steps: Vec<Step>,
    /// Where else the body may be. That floor is taken too, and the robot may not drive on it.
    pub(in crate::movement) sightings: Discs,
}

/// The [sightings](message::Sightings) of a body, each with its radius in micrometres.
pub(in crate::movement) type Discs = [Option<(Point, u32)>; 2];

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(in crate::movement) struct Position {
    pub(in crate::movement) point: Point,
    /// The vertex on which the planner sees a robot that stands here. If it lies elsewhere, it is the robot's *anchor*:
    /// a vertex nearby.
    pub(in crate::movement) vertex: Option<u32>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(in crate::movement) struct Step {
    pub(in crate::movement) bends: Vec<Point>,
    pub(in crate::movement) end: Position,
    pub(in crate::movement) by_lift: bool,
    /// By how many millimetres the room is wider on each side.
    pub(in crate::movement) leeway: u16,
    pub(in crate::movement) lane: Option<u32>,
}

impl Position {
    pub(in crate::movement) fn of(vertex: u32, roadmap: &Roadmap) -> Self {
        Position {
            point: roadmap.point(vertex),
            vertex: Some(vertex),
        }
    }

    pub(in crate::movement) const fn beside(point: Point) -> Self {
        Position { point, vertex: None }
    }

    /// The line to its anchor, if it has one.
    pub(in crate::movement) fn to_anchor(self, roadmap: &Roadmap) -> Option<Line> {
        Some([self.point, roadmap.point(self.vertex?)]).filter(|[here, there]| here != there)
    }

    /// The vertex that lies exactly here.
    pub(in crate::movement) fn on_vertex(self, roadmap: &Roadmap) -> Option<u32> {
        self.vertex.filter(|vertex| roadmap.point(*vertex) == self.point)
    }
}

impl Step {
    pub(in crate::movement) fn along(lane: u32, roadmap: &Roadmap) -> Self {
        Step {
            bends: roadmap.bends(lane).to_vec(),
            by_lift: roadmap.lane(lane).by_lift,
            lane: Some(lane),
            ..Step::straight_to(Position::of(roadmap.lane(lane).to, roadmap))
        }
    }

    pub(in crate::movement) const fn straight_to(end: Position) -> Self {
        Step {
            bends: Vec::new(),
            end,
            by_lift: false,
            leeway: 0,
            lane: None,
        }
    }

    /// The lines on which the centre of a robot can be that sets out `from` a point. A ride has only its two ends.
    pub(in crate::movement) fn lines(&self, from: Point) -> impl Iterator<Item = Line> + Clone {
        let (bends, to) = (self.bends.iter().copied(), self.end.point);
        let ends = bends.clone().chain([if self.by_lift { from } else { to }]);
        let lines = iter::once(from).chain(bends).zip(ends).map(|(a, b)| [a, b]);
        lines.chain(self.by_lift.then_some([to; 2]))
    }

    /// The limit of its lane, which is found by its shape, since notes are not stored. A step that is no lane, such as the
    /// rest of one after a halt, has the lowest limit of the lanes that it runs on.
    fn speed_limit(&self, from: Point, rules: &Rules) -> SpeedLimit {
        if self.by_lift || !rules.has_speed_limits() {
            return None;
        }
        let (roadmap, line) = (&rules.roadmap, [from, self.end.point]);
        let mut lanes = rules.lanes_around(line, roadmap.radius());
        let is_same = |lane: &u32| roadmap.lines(Floor::Lane(*lane)).eq(self.lines(from));
        let is_under = |lane: &u32| {
            self.lines(from)
                .any(|line| rules.is_under(Floor::Lane(*lane), along(line, 0.5), roadmap.radius()))
        };
        match lanes.iter().any(is_same) {
            true => lanes.retain(is_same),
            false => lanes.retain(is_under),
        }
        let limits = lanes
            .into_iter()
            .filter_map(|lane| roadmap.lane(lane).speed_limit());
        NonZeroU16::new((limits.reduce(f64::min)? * 1e3 + 1e-6).max(1.0) as u16)
    }
}

impl Base {
    /// The base of a robot that has claimed to stand `at` a point, in place of this one. A robot that
    /// `keeps_to_lanes` and stands on one holds all of it.
    ///
    /// Where a body stands is a fact, so the robot gets that floor even if another robot holds it.
    pub(in crate::movement) fn claimed(
        &self,
        id: ClaimId,
        (at, size): (Point, Size),
        keeps_to_lanes: bool,
        rules: &Rules,
    ) -> Base {
        let (roadmap, tolerance) = (&rules.roadmap, rules.tolerance_for(size));
        let mut base = Base {
            number: id.number,
            ticket: id.ticket,
            radius: rules.radius_for(size),
            ..Base::default()
        };
        // Its own floor comes first, because that conflicts with nobody's. Only the anchor at the end is still kept clear.
        let ends = self.positions().filter(|end| end.on_vertex(roadmap).is_some());
        let mut ends = ends.chain(self.tip().filter(|tip| tip.vertex.is_some()));
        // The rest of a lane was free only for the size that it was granted to.
        let mut lanes = self
            .lanes()
            .filter(|_| keeps_to_lanes && base.radius <= self.radius);
        let mut lines = self.lines().filter(|_| !self.steps.is_empty());
        let any_vertex = || rules.roadmap.vertices_near(at, tolerance).first().copied();
        if let Some(end) = ends.find(|end| is_on(at, [end.point; 2], tolerance)) {
            (base.start, base.first) = (Some(end), 1);
        } else if let Some(lane) = lanes.find(|lane| rules.is_under(Floor::Lane(*lane), at, tolerance)) {
            base.put_on(lane, roadmap);
        } else if let Some(line) = lines.find(|line| !keeps_to_lanes && is_on(at, *line, tolerance)) {
            base.start = Some(Position::beside(nearest_on(line, at)));
        } else if let Some(vertex) = any_vertex().filter(|_| keeps_to_lanes || self.steps.is_empty()) {
            (base.start, base.first) = (Some(Position::of(vertex, roadmap)), 1);
        } else {
            base.start = Some(Position::beside(at));
        }
        base
    }

    /// The robot stands somewhere on `lane`, and may drive to its end. It must have had no step under its claim.
    pub(in crate::movement) fn put_on(&mut self, lane: u32, roadmap: &Roadmap) {
        self.start = Some(Position::of(roadmap.lane(lane).from, roadmap));
        (self.first, self.steps) = (0, vec![Step::along(lane, roadmap)]);
    }

    /// Frees what lies before the end of the step `reached`. Returns whether that was anything.
    pub(in crate::movement) fn advance(&mut self, reached: u32) -> bool {
        let passed = self.steps.len().min(reached.saturating_sub(self.first) as usize);
        if let Some(last) = self.steps.drain(..passed).next_back() {
            (self.start, self.first) = (Some(last.end), self.first + passed as u32);
        }
        passed > 0
    }

    /// Frees all floor, and ends the claim.
    pub(in crate::movement) fn remove(&mut self) {
        if self.holds_floor() {
            *self = Base {
                number: self.number.wrapping_add(1),
                ..Base::default()
            };
        }
    }

    /// Notes the vertices and lanes of `roadmap` that the base follows.
    pub(super) fn locate(&mut self, roadmap: &Roadmap) {
        let Some(mut from) = self.start else { return };
        let vertices = |point: Point| roadmap.vertices_near(point, 0.0).into_iter();
        from.vertex = vertices(from.point).next();
        self.start = Some(from);
        for (k, step) in self.steps.iter_mut().enumerate() {
            let is_same = |lane: &u32| {
                let (it, bends) = (roadmap.lane(*lane), roadmap.bends(*lane));
                (roadmap.point(it.to), it.by_lift, bends) == (step.end.point, step.by_lift, &step.bends[..])
            };
            // Several vertices can lie at one point.
            let starts = from.vertex.into_iter().chain(vertices(from.point));
            let lane = starts
                .flat_map(|start| roadmap.lanes_from(start))
                .copied()
                .find(is_same);
            match lane {
                Some(lane) => (step.lane, step.end.vertex) = (Some(lane), Some(roadmap.lane(lane).to)),
                None => step.end.vertex = vertices(step.end.point).next(),
            }
            if let Some(lane) = lane.filter(|_| k == 0) {
                self.start = Some(Position::of(roadmap.lane(lane).from, roadmap));
            }
            from = step.end;
        }
    }

    /// Whether the two differ only in their notes.
    pub(super) fn has_shape_of(&self, other: &Base) -> bool {
        let claim = |it: &Base| {
            (
                it.number,
                it.ticket,
                it.radius,
                it.first,
                it.start.map(|start| start.point),
                it.steps.len(),
                it.sightings,
            )
        };
        let is_same = |(a, b): (&Step, &Step)| {
            (&a.bends, a.end.point, a.by_lift, a.leeway) == (&b.bends, b.end.point, b.by_lift, b.leeway)
        };
        claim(self) == claim(other) && self.steps.iter().zip(&other.steps).all(is_same)
    }

    pub(in crate::movement) const fn holds_floor(&self) -> bool {
        self.start.is_some()
    }

    /// Whether its step leads nowhere, and only widens the room at a stop.
    pub(in crate::movement) fn is_docked(&self) -> bool {
        let first = self.start.zip(self.steps.first());
        first.is_some_and(|(start, step)| {
            step.leeway > 0 && step.bends.is_empty() && step.end.point == start.point
        })
    }

    /// The radius in metres.
    pub(in crate::movement) fn radius(&self) -> f64 {
        f64::from(self.radius) / 1e6
    }

    /// The number of the last step.
    pub(in crate::movement) fn last(&self) -> u32 {
        self.first.saturating_add(self.steps.len() as u32)
    }

    /// Where the last step ends.
    pub(in crate::movement) fn tip(&self) -> Option<Position> {
        self.steps.last().map(|step| step.end).or(self.start)
    }

    /// The vertex of the start.
    pub(in crate::movement) fn vertex(&self) -> Option<u32> {
        self.start?.vertex
    }

    /// The vertex of the tip.
    pub(in crate::movement) fn end(&self) -> Option<u32> {
        self.tip()?.vertex
    }

    pub(in crate::movement) fn lanes(&self) -> impl DoubleEndedIterator<Item = u32> {
        self.steps.iter().filter_map(|step| step.lane)
    }

    /// The floor on the roadmap. A lane includes its ends.
    pub(in crate::movement) fn floor(&self, roadmap: &Roadmap) -> impl Iterator<Item = Floor> {
        let is_covered = self.steps.last().is_some_and(|step| step.lane.is_some());
        let end = self
            .tip()
            .and_then(|tip| tip.on_vertex(roadmap))
            .filter(|_| !is_covered);
        self.lanes().map(Floor::Lane).chain(end.map(Floor::Vertex))
    }

    /// Each line with its step. A robot that stands has its point, without a step.
    fn pieces(&self) -> impl Iterator<Item = (Line, Option<&Step>)> {
        let lines = self
            .drives()
            .flat_map(|(from, step)| step.lines(from).map(move |line| (line, Some(step))));
        let stand = self.start.filter(|_| self.steps.is_empty());
        stand
            .map(|start| ([start.point; 2], None))
            .into_iter()
            .chain(lines)
    }

    /// Its start, and the end of each step.
    fn positions(&self) -> impl Iterator<Item = Position> {
        let ends = self.steps.iter().map(|step| step.end);
        self.start.into_iter().chain(ends)
    }

    /// Each step with the point at which it begins.
    pub(in crate::movement) fn drives(&self) -> impl Iterator<Item = (Point, &Step)> {
        self.positions().map(|start| start.point).zip(&self.steps)
    }

    pub(in crate::movement) fn lines(&self) -> impl Iterator<Item = Line> {
        self.pieces().map(|(line, _)| line)
    }

    /// The lines that are not part of the [`floor`](Self::floor).
    pub(in crate::movement) fn lines_beside(&self, roadmap: &Roadmap) -> impl Iterator<Item = Line> {
        let stands_beside = self.start.is_some_and(|start| start.on_vertex(roadmap).is_none());
        let pieces = self.pieces();
        let beside = pieces.filter(move |(_, step)| step.map_or(stands_beside, |step| step.lane.is_none()));
        beside.map(|(line, _)| line)
    }

    /// The room: each line with the metres that the robot holds around it.
    pub(in crate::movement) fn capsules(&self) -> impl Iterator<Item = (Line, f64)> {
        let leeway = |step: Option<&Step>| step.map_or(0.0, |step| metres(step.leeway));
        self.pieces()
            .map(move |(line, step)| (line, self.radius() + leeway(step)))
    }

    /// Whether a robot of this `radius` on `line` would touch this room, or a sighting.
    pub(in crate::movement) fn touches(&self, line: Line, radius: f64) -> bool {
        let mut taken = self.capsules().chain(self.sighted());
        taken.any(|(other, its)| discs_overlap(line, other, (radius + its) / 2.0))
    }

    /// The sightings, in the form of [`capsules`](Self::capsules).
    pub(in crate::movement) fn sighted(&self) -> impl Iterator<Item = (Line, f64)> + use<> {
        self.sightings
            .into_iter()
            .flatten()
            .map(|(point, radius)| ([point; 2], f64::from(radius) / 1e6))
    }

    /// Whether the robot is where it has claimed to stand, beside the roadmap.
    pub(in crate::movement) fn is_adrift(&self) -> bool {
        self.first == 0 && self.steps.first().is_none_or(|step| step.lane.is_none())
    }

    /// The lines by which the robot counts as in a zone. A robot that is adrift counts where its first step ends: otherwise
    /// it could keep another one in the zone, and could not leave itself.
    pub(in crate::movement) fn counted_lines(&self) -> impl Iterator<Item = Line> {
        let entry = self.steps.first().filter(|_| self.is_adrift());
        let lines = self.lines().skip(self.is_adrift().into());
        entry.map(|step| [step.end.point; 2]).into_iter().chain(lines)
    }

    /// The base as its robot hears of it.
    pub(in crate::movement) fn told(&self, rules: &Rules) -> Option<Steps> {
        let step = |(from, step): (Point, &Step)| message::Step {
            points: [&step.bends[..], &[step.end.point]].concat(),
            by_lift: step.by_lift,
            leeway: step.leeway,
            limit: step.speed_limit(from, rules),
        };
        Some(Steps {
            tolerance: rules.tolerance.into(),
            start: self.start?.point,
            first: self.first,
            further: self.drives().map(step).collect(),
        })
    }
}
