//! The spots at which bodies could not drive on. The planner avoids them. They grant nothing, so they may expire.

use alloc::vec::Vec;
use core::time::Duration;

use crate::ids::RobotId;
use crate::movement::message::Obstruction;
use crate::movement::roadmap::{Floor, Line, Roadmap, is_on};
use crate::movement::rules::Rules;
use crate::movement::table::{Base, Step};
use crate::movement::ways::fewest_lanes;
use crate::place::Point;
use crate::sorted::Sort;
use crate::time::Time;

/// A spot is avoided for this long after its robot has last been on its way around it.
const AVOIDED: Duration = Duration::from_secs(60);
/// For this long, only its own robot makes the leader forget a spot. So that robot gets away from it.
const KEPT: Duration = Duration::from_secs(10);
const MOST: usize = 64;
/// The leader takes an obstacle for a robot that touches the body. A line may pass it by this share of the distance between
/// the two: a pose is not exact, and the lanes at the body's own vertex must stay open.
const CLEARANCE: f64 = 0.8;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Spots {
    /// The oldest first.
    spots: Vec<Spot>,
    /// The lanes that lead into any of them, in order.
    lanes: Vec<u32>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Spot {
    centre: Point,
    robot: RobotId,
    /// That of the robot's obstruction.
    number: u32,
    found: Time,
    renewed: Time,
    lanes: Vec<u32>,
}

impl Spot {
    fn may_go(&self, for_robot: RobotId, now: Time) -> bool {
        self.robot == for_robot || now.since(self.found) > KEPT
    }
}

impl Spots {
    pub(super) fn lanes(&self) -> &[u32] {
        &self.lanes
    }

    /// Whether the `other` spots are at the same places.
    pub(super) fn are_at(&self, other: &Spots) -> bool {
        self.spots
            .iter()
            .map(|spot| spot.centre)
            .eq(other.spots.iter().map(|spot| spot.centre))
    }

    /// Whether a disc of `radius` on `line` would drive into a spot.
    pub(super) fn are_on(&self, line: Line, radius: f64) -> bool {
        self.spots
            .iter()
            .any(|spot| leads_into(line, spot.centre, radius))
    }

    /// Adds the spot before a body that has stopped on this `base`.
    pub(super) fn add(
        &mut self,
        robot: RobotId,
        found: &Obstruction,
        base: Option<&Base>,
        rules: &Rules,
        now: Time,
    ) {
        let (roadmap, at) = (&rules.roadmap, found.at);
        let radius = base.map_or(0.0, Base::radius).max(roadmap.radius());
        let Some(towards) = found.towards.filter(|towards| *towards != at) else {
            return;
        };
        let lanes = 0..roadmap.lane_count() as u32;
        let is_driven = |line: &Line| line[1] == towards && is_on(at, *line, rules.tolerance);
        // Just before the end of a line, a noisy pose tells little of the direction.
        let of_lanes = lanes.clone().flat_map(|lane| roadmap.lines(Floor::Lane(lane)));
        let mut lines = base.into_iter().flat_map(Base::lines).chain(of_lanes);
        let from = lines
            .find(|line| is_driven(line) && line[0] != towards)
            .map_or(at, |[from, _]| from);
        let share = (radius + roadmap.radius()) / from.distance(towards);
        let centre = Point::new(
            at.x() + (towards.x() - from.x()) * share,
            at.y() + (towards.y() - from.y()) * share,
        );
        let is_barred = |lane: &u32| {
            let mut lines = roadmap.lines(Floor::Lane(*lane));
            lines.any(|line| is_driven(&line) || leads_into(line, centre, roadmap.radius()))
        };
        if self.spots.len() == MOST {
            self.spots.remove(0);
        }
        self.spots.push(Spot {
            centre,
            robot,
            number: found.numbers[1],
            found: now,
            renewed: now,
            lanes: lanes.filter(is_barred).collect(),
        });
        self.list_lanes();
    }

    /// Keeps the spots of the trip on which `robot` still is. Otherwise a long way around would lead it back.
    pub(super) fn renew(&mut self, robot: RobotId, found: &Obstruction, now: Time) {
        let [first, last] = found.numbers;
        let is_of_trip = |spot: &&mut Spot| spot.robot == robot && (first..=last).contains(&spot.number);
        for spot in self.spots.iter_mut().filter(is_of_trip) {
            spot.renewed = now;
        }
    }

    pub(super) fn expire(&mut self, now: Time) {
        self.forget(|spot| now.since(spot.renewed) > AVOIDED);
    }

    /// If only spots keep `robot` from its goal, forgets those on its way, so that it tries again. No way leads over the
    /// `closed` lanes, which are in order.
    pub(super) fn let_through(
        &mut self,
        robot: RobotId,
        trip: [u32; 2],
        closed: &[u32],
        roadmap: &Roadmap,
        now: Time,
    ) {
        if self.has_way_around(trip, closed, roadmap) {
            return;
        }
        let Some(way) = fewest_lanes(roadmap, trip, |lane| closed.binary_search(&lane).is_err()) else {
            return;
        };
        self.forget(|spot| spot.may_go(robot, now) && way.iter().any(|lane| spot.lanes.contains(lane)));
    }

    /// The same for a robot whose lanes are open, but not the last line to its `stop`.
    pub(super) fn let_to_stop(&mut self, robot: RobotId, stop: Point, rules: &Rules, now: Time) {
        self.forget(|spot| spot.may_go(robot, now) && spot.centre.distance(stop) < 2.0 * rules.usual_lane);
    }

    /// Turns a robot back that stands `here` on a lane with a spot ahead, if a way to its `goal` leads around.
    ///
    /// The opposite lane must have the same lines. Then the robot holds the same floor as before.
    pub(super) fn turn_back(
        &self,
        base: &mut Base,
        here: Point,
        goal: Option<u32>,
        closed: &[u32],
        rules: &Rules,
    ) {
        let roadmap = &rules.roadmap;
        let &[Step { lane: Some(lane), .. }] = &base.steps[..] else {
            return;
        };
        let meets_spot = |lane: u32| {
            let mut lines = roadmap.lines(Floor::Lane(lane));
            let under = lines.find(|line| is_on(here, *line, rules.tolerance));
            let mut ahead = under.map(|[_, end]| [here, end]).into_iter().chain(lines);
            ahead.any(|line| self.are_on(line, roadmap.radius()))
        };
        let own = roadmap.lane(lane);
        let is_opposite = |back: &u32| {
            let it = roadmap.lane(*back);
            it.to == own.from
                && !it.by_lift
                && roadmap.bends(*back).iter().eq(roadmap.bends(lane).iter().rev())
        };
        if !own.by_lift
            && self.lanes.binary_search(&lane).is_ok()
            && let Some(back) = roadmap.lanes_from(own.to).iter().copied().find(is_opposite)
            && !meets_spot(back)
            && closed.binary_search(&back).is_err()
            && goal.is_none_or(|goal| self.has_way_around([own.from, goal], closed, roadmap))
        {
            base.put_on(back, roadmap);
        }
    }

    fn has_way_around(&self, trip: [u32; 2], closed: &[u32], roadmap: &Roadmap) -> bool {
        let is_open = |lane: u32| {
            [closed, &self.lanes]
                .iter()
                .all(|list| list.binary_search(&lane).is_err())
        };
        fewest_lanes(roadmap, trip, is_open).is_some()
    }

    fn forget(&mut self, is_meant: impl Fn(&Spot) -> bool) {
        let before = self.spots.len();
        self.spots.retain(|spot| !is_meant(spot));
        if self.spots.len() < before {
            self.list_lanes();
        }
    }

    fn list_lanes(&mut self) {
        self.lanes = self.spots.iter().flat_map(|spot| &spot.lanes).copied().collect();
        self.lanes.order();
        self.lanes.dedup();
    }
}

/// Whether a robot on `line` comes nearer to an obstacle at `centre`, and too near.
fn leads_into([from, to]: Line, centre: Point, radius: f64) -> bool {
    let along = (to.x() - from.x()) * (centre.x() - from.x()) + (to.y() - from.y()) * (centre.y() - from.y());
    along > 0.0 && is_on(centre, [from, to], CLEARANCE * 2.0 * radius)
}
