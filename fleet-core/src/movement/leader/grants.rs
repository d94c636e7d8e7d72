//! Extends the way that each robot is granted, its *base*. It checks the shape of each step against the table, and trusts
//! no planner.

use alloc::vec::Vec;

use super::robots::{Robots, Tracked};
use super::squares::{Capsule, Mark, Squares, Use};
use crate::ids::RobotId;
use crate::movement::footprint::{Size, metres};
use crate::movement::kinds::Kinds;
use crate::movement::order::Closure;
use crate::movement::roadmap::{Line, distance, distance_to, share_of};
use crate::movement::table::{Base, Position, Step, Table};
use crate::place::Point;
use crate::planted::{self, Bug};
use crate::sorted::{SortedMap, SortedSet};

/// Why a robot asks for a step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reason {
    /// The robot may drive it at once.
    Free,
    /// As `Free`, but the step may also lead away from robots that stand too near.
    Parting,
    /// As `Parting`, and however many robots are in the zones on its way.
    Leaving,
}

/// A robot that asks for steps.
#[derive(Clone, Copy)]
pub(super) struct Applicant {
    pub(super) robot: RobotId,
    pub(super) kind: u8,
    /// The metres that it wants beside its line.
    pub(super) leeway: f64,
    pub(super) size: Size,
}

/// The floor during one round of grants.
pub(super) struct Grants<'a> {
    pub(super) kinds: &'a Kinds,
    pub(super) closures: Vec<Closure>,
    squares: Squares,
    /// The robots that state a pose error.
    sizes: SortedMap<RobotId, Size>,
    /// The lines by which robots count as in a zone. Empty without zones.
    counted: Vec<(RobotId, Line)>,
    /// The places of the robots that stand adrift, and so count in no zone.
    adrift: Vec<(RobotId, Line)>,
}

impl Applicant {
    pub(super) fn new(robot: RobotId, tracked: &Tracked) -> Option<Self> {
        Some(Applicant {
            robot,
            kind: tracked.kind?,
            leeway: metres(tracked.size().leeway),
            size: tracked.size(),
        })
    }
}

impl<'a> Grants<'a> {
    pub(super) fn new(table: &Table, robots: &Robots, kinds: &'a Kinds) -> Self {
        let (rules, has_zones) = (&kinds.rules, !kinds.zones.all.is_empty());
        let sizes = robots.iter().map(|(robot, tracked)| (*robot, tracked.size()));
        let mut grants = Grants {
            kinds,
            closures: table.head.closures.clone(),
            squares: Squares::new(2.0 * rules.usual_lane, table.bases.len()),
            sizes: sizes.filter(|(_, size)| size.pose_error > 0).collect(),
            counted: Vec::new(),
            adrift: Vec::new(),
        };
        for (robot, base) in table.holders() {
            let what = if base.steps.is_empty() {
                Use::Stands
            } else {
                Use::Drives
            };
            for (line, radius) in base.capsules() {
                grants.squares.add(robot, Capsule { line, radius }, what);
            }
            for (line, radius) in base.sighted() {
                grants.squares.add(robot, Capsule { line, radius }, Use::Stands);
                grants.squares.add(robot, Capsule { line, radius }, Use::Rests);
            }
            let counted = base.counted_lines().take_while(|_| has_zones);
            grants.counted.extend(counted.map(|line| (robot, line)));
            let adrift = base.lines().take(usize::from(has_zones && base.last() == 0));
            grants.adrift.extend(adrift.map(|line| (robot, line)));
            let tracked = robots.get(&robot);
            let radius = tracked.map_or(base.radius(), |tracked| tracked.planned_radius(base, kinds));
            base.tip()
                .into_iter()
                .for_each(|tip| grants.rest(robot, tip, radius));
        }
        grants
    }

    /// Notes that `robot`, which is planned with this `radius`, will stand at `position`.
    pub(super) fn rest(&mut self, robot: RobotId, position: Position, radius: f64) {
        self.squares.add(
            robot,
            Capsule {
                line: [position.point; 2],
                radius,
            },
            Use::Rests,
        );
    }

    /// The marks of other robots that overlap `capsule`.
    fn met(&self, robot: RobotId, capsule: Capsule) -> impl Iterator<Item = &Mark> {
        let near = self.squares.near(capsule);
        near.filter(move |mark| mark.robot != robot && mark.capsule.overlaps(&capsule))
    }

    /// Whether the base of another robot ends too near to `position`.
    pub(super) fn is_taken(&self, who: Applicant, position: Position) -> bool {
        let capsule = Capsule {
            line: [position.point; 2],
            radius: self.kinds.radius(who.kind),
        };
        self.met(who.robot, capsule).any(|mark| mark.what == Use::Rests)
    }

    /// Whether a robot that stands is in the way on `line`.
    pub(super) fn meets_standing(&self, who: Applicant, line: Line) -> bool {
        let radius = self.kinds.radius(who.kind);
        self.met(who.robot, Capsule { line, radius })
            .any(|mark| mark.what == Use::Stands)
    }

    /// Whether another robot is in a zone for one, in which the robot at `point` is too.
    pub(super) fn shares_a_zone(&self, robot: RobotId, point: Point) -> bool {
        let mut zones = self.kinds.zones.all.iter();
        zones.any(|zone| {
            let is_other = |(other, line): &(RobotId, Line)| *other != robot && zone.is_touched(*line);
            !zone.is_shared()
                && zone.is_touched([point; 2])
                && self.counted.iter().chain(&self.adrift).any(is_other)
        })
    }

    /// Whether these `lines` would bring a robot of this `kind` into an area that people have closed.
    pub(super) fn is_closed(&self, lines: impl IntoIterator<Item = Line>, kind: u8) -> bool {
        if self.closures.is_empty() {
            return false;
        }
        let (lines, radius) = (Vec::from_iter(lines), self.kinds.radius(kind));
        let mut closures = self.closures.iter();
        closures.any(|closure| closure.bars_way(lines.iter().copied(), radius))
    }

    /// Whether the robot with this `base` may drive `step`, setting out `from` a point.
    pub(super) fn allows(
        &self,
        who: Applicant,
        base: &Base,
        (from, step): (Point, &Step),
        reason: Reason,
    ) -> bool {
        let radius = match planted::is(Bug::OneSize) {
            true => self.kinds.radius(0),
            false => base.radius(),
        };
        let is_free = |line: Line| {
            let is_harmless = |mark: &Mark| {
                let is_overlooked = planted::is(Bug::MissingConflict)
                    && mark.what == Use::Drives
                    && mark.capsule.line != line;
                let may_part = matches!(reason, Reason::Parting | Reason::Leaving);
                !mark.what.is_granted()
                    || is_overlooked
                    || (may_part && self.parts(who, Capsule { line, radius }, mark))
            };
            self.met(who.robot, Capsule { line, radius }).all(is_harmless)
        };
        !step
            .lane
            .is_some_and(|lane| self.kinds.mix.is_shut(lane, who.kind))
            && step.lines(from).all(is_free)
            && (self.kinds.zones.all.is_empty()
                || self.zones_admit(who, from, &counted_lines(base, from, step), reason))
    }

    /// Whether `line` leads away from a robot that stands. If the two bodies seem to overlap, a pose is wrong, and neither moves.
    fn parts(&self, who: Applicant, Capsule { line, radius }: Capsule, other: &Mark) -> bool {
        let sizes = [
            who.size,
            self.sizes.get(&other.robot).copied().unwrap_or_default(),
        ];
        let (there, tolerances) = (
            other.capsule.line[0],
            sizes.map(|size| self.kinds.rules.tolerance_for(size)),
        );
        other.what == Use::Stands
            && share_of(line, there) <= 0.0
            && line[0].distance(there) >= radius + other.capsule.radius - tolerances[0] - tolerances[1]
    }

    /// Whether the robot that sets out `from` a point may enter each zone on these `lines`, and that has room for it.
    fn zones_admit(&self, who: Applicant, from: Point, lines: &[Line], reason: Reason) -> bool {
        let zones = self.kinds.zones.all.iter().enumerate();
        let mut touched = zones.filter(|(_, zone)| lines.iter().any(|line| zone.is_touched(*line)));
        touched.all(|(k, zone)| {
            let inside = self.counted.iter().filter(|(_, line)| zone.is_touched(*line));
            let mut holders: SortedSet<RobotId> = inside.map(|(robot, _)| *robot).collect();
            let is_inside = holders.remove(&who.robot);
            let has_room = match zone.is_shared() {
                true => is_inside || holders.len() < zone.capacity,
                false => holders.is_empty(),
            };
            // People may have put a robot where it must not be. It must get out.
            let may_enter = is_inside || zone.is_touched([from; 2]) || self.kinds.may_enter(who.kind, k);
            may_enter && (has_room || reason == Reason::Leaving)
        })
    }

    /// Appends `step` to `base` if that is allowed, with the leeway that is free. Returns whether it was.
    pub(super) fn grant(&mut self, who: Applicant, base: &mut Base, mut step: Step, reason: Reason) -> bool {
        let from = base.tip().map(|tip| tip.point);
        let Some(from) = from.filter(|from| self.allows(who, base, (*from, &step), reason)) else {
            return false;
        };
        // With leeway, a step that leads nowhere would be a dock.
        if who.leeway > 0.0 && !step.by_lift && step.end.point != from {
            let free = step.lines(from).map(|line| self.leeway(who, line, base.radius()));
            // Whole centimetres are easier to read, and rounding down keeps the rooms apart.
            step.leeway = 10 * (100.0 * free.fold(who.leeway, f64::min) + 1e-9) as u16;
        }
        self.hold(who.robot, base, from, &step);
        base.steps.push(step);
        true
    }

    /// Widens the room of a robot that stands by this many millimetres, if that is free. Returns whether it was.
    pub(super) fn dock(&mut self, robot: RobotId, base: &mut Base, leeway: u16) -> bool {
        let Some(stop) = base.start.filter(|_| base.steps.is_empty()) else {
            return false;
        };
        let room = Capsule {
            line: [stop.point; 2],
            radius: base.radius() + metres(leeway),
        };
        let is_free =
            !self.met(robot, room).any(|mark| mark.what.is_granted()) || planted::is(Bug::FreeLeeway);
        if is_free {
            self.squares.add(robot, room, Use::Drives);
            base.steps.push(Step {
                leeway,
                ..Step::straight_to(stop)
            });
        }
        is_free
    }

    /// Gives a robot that is adrift on `lane` all of that, if it is free. Returns whether it was.
    pub(super) fn put_on(&mut self, who: Applicant, base: &mut Base, lane: u32) -> bool {
        let roadmap = &self.kinds.rules.roadmap;
        let (from, step) = (roadmap.point(roadmap.lane(lane).from), Step::along(lane, roadmap));
        let is_free = base.last() == 0 && self.allows(who, base, (from, &step), Reason::Free);
        if is_free {
            self.hold(who.robot, base, from, &step);
            base.put_on(lane, roadmap);
        }
        is_free
    }

    fn hold(&mut self, robot: RobotId, base: &Base, from: Point, step: &Step) {
        let radius = base.radius() + metres(step.leeway);
        for line in step.lines(from) {
            self.squares.add(robot, Capsule { line, radius }, Use::Drives);
        }
        if !self.kinds.zones.all.is_empty() {
            let lines = counted_lines(base, from, step);
            self.counted.extend(lines.into_iter().map(|line| (robot, line)));
        }
    }

    /// The metres by which a disc of `radius` on `line` may grow. It leaves half of a gap to a robot that has yet to come there.
    fn leeway(&self, who: Applicant, line: Line, radius: f64) -> f64 {
        let reach = Capsule {
            line,
            radius: radius + 2.0 * who.leeway,
        };
        let others = self
            .met(who.robot, reach)
            .filter(|_| !planted::is(Bug::FreeLeeway));
        let to_robots = others.map(|mark| {
            let gap = distance(line, mark.capsule.line) - radius - mark.capsule.radius;
            if mark.what.is_granted() { gap } else { gap / 2.0 }
        });
        let to_zones = self.kinds.zones.all.iter().map(|zone| zone.leeway(line));
        let to_closures = self
            .closures
            .iter()
            .map(|closure| distance_to(line, closure.region()) - radius);
        to_robots
            .chain(to_zones)
            .chain(to_closures)
            .fold(who.leeway, f64::min)
            .max(0.0)
    }
}

/// The lines by which `step` counts as in a zone, if it follows `base`. See [`Base::counted_lines`].
fn counted_lines(base: &Base, from: Point, step: &Step) -> Vec<Line> {
    match base.last() == 0 && step.lane.is_none() {
        true => alloc::vec![[step.end.point; 2]],
        false => step.lines(from).collect(),
    }
}
