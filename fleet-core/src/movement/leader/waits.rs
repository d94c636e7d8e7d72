//! Why a robot comes no nearer to its goal.

use alloc::vec::Vec;
use core::time::Duration;

use super::robots::{Hindrance, Robots, Tracked};
use crate::condition::Blockage;
use crate::config::Config;
use crate::ids::RobotId;
use crate::movement::footprint::metres;
use crate::movement::kinds::Kinds;
use crate::movement::order::Closure;
use crate::movement::roadmap::{Line, discs_overlap};
use crate::movement::table::{Base, Table};
use crate::movement::ways::fewest_lanes;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// A robot counts as blocked when it has come no nearer for this long.
pub(super) const BLOCKED: Duration = Duration::from_secs(30);

/// Where lanes are long, it has the time of this many: the two that it is granted, and one of a robot that it waits for.
const LONG_LANES: u32 = 3;
const LONGEST_PATIENCE: Duration = Duration::from_secs(600);

/// All that a cause is found from.
pub(super) struct Scene<'a> {
    pub(super) table: &'a Table,
    pub(super) robots: &'a Robots,
    pub(super) kinds: &'a Kinds,
    pub(super) config: &'a Config,
    pub(super) now: Time,
}

impl Scene<'_> {
    /// After this time without progress, `robot` counts as blocked.
    pub(super) fn patience(&self, robot: RobotId) -> Duration {
        let speed = self.robots.get(&robot).map_or(1.0, Tracked::speed);
        let lanes = self.kinds.rules.longest_step(speed).saturating_mul(LONG_LANES);
        lanes.clamp(BLOCKED, LONGEST_PATIENCE)
    }

    /// For how long `robot` has come no nearer to its goal, and why, if that is for `least` or longer.
    pub(super) fn wait(&self, robot: RobotId, least: Duration) -> Option<(Duration, Blockage)> {
        let tracked = self.robots.get(&robot)?;
        let (span, base) = (self.now.since(tracked.since), self.table.bases.get(&robot));
        let goal = tracked.goal.filter(|_| span >= least && self.hears(robot))?;
        let cause = match base.filter(|base| base.holds_floor()) {
            _ if !self.table.is_started() => Some(Blockage::NotStarted),
            None => Some(Blockage::OffRoadmap),
            Some(base) => self.cause(robot, tracked, base, goal),
        };
        let is_there = base
            .and_then(|base| base.start)
            .is_some_and(|start| Some(start) == tracked.stop);
        Some((
            span,
            cause.or((span >= self.patience(robot) && !is_there).then_some(Blockage::Stalled))?,
        ))
    }

    pub(super) fn hears(&self, robot: RobotId) -> bool {
        let tracked = self.robots.get(&robot);
        tracked.is_some_and(|tracked| self.now.since(tracked.heard) <= self.config.suspicion)
    }

    fn cause(&self, robot: RobotId, tracked: &Tracked, base: &Base, goal: u32) -> Option<Blockage> {
        let (kinds, kind) = (self.kinds, tracked.kind.unwrap_or(0));
        let (rules, roadmap) = (&kinds.rules, &kinds.rules.roadmap);
        let others = || self.table.holders().filter(|(other, _)| *other != robot);
        let touches = |line: Line, other: &Base, radius: f64| {
            other
                .lines()
                .any(|its| discs_overlap(line, its, (radius + other.radius()) / 2.0))
        };
        let near = |radius: f64| {
            let is_near =
                |(_, other): &(RobotId, &Base)| base.lines().any(|line| touches(line, other, radius));
            others().find(is_near).map(|(other, _)| other)
        };
        if let Some(other) = near(base.radius()) {
            return Some(Blockage::TooNear(other));
        }
        let Some(start) = base.end() else {
            // A robot that stands less than a lane away may keep it from the roadmap.
            let other = near(base.radius() + rules.usual_lane);
            return Some(other.map_or(Blockage::OffRoadmap, Blockage::Robot));
        };
        let way = fewest_lanes(roadmap, [start, goal], |lane| !kinds.mix.is_shut(lane, kind));
        let Some(way) = way.filter(|_| tracked.kind.is_some()) else {
            return Some(Blockage::NoWay);
        };
        let (size, radius, mut holders) = (
            kinds.mix.size(kind),
            kinds.radius(kind),
            SortedMap::<u32, Vec<RobotId>>::new(),
        );
        let on_way: SortedSet<u32> = way.iter().copied().collect();
        for (other, base) in others() {
            let held = kinds
                .lanes_held(base, base.radius())
                .into_iter()
                .chain(kinds.lanes_sighted(base));
            for (lane, _) in held.filter(|(lane, least)| *least <= size && on_way.contains(lane)) {
                holders.entry(lane).or_default().push(other);
            }
        }
        let closed = |bars: &dyn Fn(&Closure) -> bool| {
            let closure = self.table.head.closures.iter().find(|closure| bars(closure));
            closure.map(|closure| Blockage::Closure(closure.name.clone()))
        };
        // What will not move by itself is the cause, also if other robots queue before it.
        let mut first = None;
        for lane in way {
            if let Some(cause) = closed(&|closure| closure.bars(roadmap, lane, radius)) {
                return Some(cause);
            }
            for &other in holders.get(&lane).into_iter().flatten() {
                if self.stays(other) {
                    return Some(Blockage::Robot(other));
                }
                first.get_or_insert((other, roadmap.point(roadmap.lane(lane).to)));
            }
        }
        let on_lanes = first.map(|(other, at)| match tracked.hindrance == Some(Hindrance::NoRoom) {
            true => Blockage::NoRoom(other, at),
            false => Blockage::Robot(other),
        });
        let at_stop = || {
            let (stop, dock) = (tracked.stop?, tracked.dock(rules));
            let [stop, anchor] = stop.to_anchor(roadmap).or(dock.map(|_| [stop.point; 2]))?;
            let room = radius + metres(dock.unwrap_or(0));
            let other = || others().find(|(_, other)| touches([anchor, stop], other, room));
            closed(&|closure| closure.bars_line([anchor, stop], radius))
                .or_else(|| Some(Blockage::Robot(other()?.0)))
        };
        match tracked.hindrance {
            Some(Hindrance::Behind(other)) => Some(Blockage::Robot(other)),
            _ => on_lanes.or_else(at_stop),
        }
    }

    fn stays(&self, robot: RobotId) -> bool {
        let known = self.robots.get(&robot).zip(self.table.bases.get(&robot));
        known.is_none_or(|(tracked, base)| tracked.is_fixed(base, &self.kinds.rules, self.now, self.config))
    }
}
