//! Why a robot comes no nearer to its goal.

use alloc::vec::Vec;
use core::time::Duration;

use super::robots::Robots;
use super::ways::fewest_lanes;
use crate::condition::Blockage;
use crate::config::Config;
use crate::ids::RobotId;
use crate::movement::roadmap::{Floor, discs_overlap};
use crate::movement::rules::Rules;
use crate::movement::table::{Base, Table};
use crate::sorted::SortedMap;
use crate::time::Time;

/// A robot counts as blocked when it has come no nearer for so long.
pub(super) const BLOCKED: Duration = Duration::from_secs(30);

/// All that a cause is found from.
pub(super) struct Scene<'a> {
    pub(super) table: &'a Table,
    pub(super) robots: &'a Robots,
    pub(super) rules: &'a Rules,
    pub(super) config: &'a Config,
    pub(super) now: Time,
}

impl Scene<'_> {
    /// For how long `robot` has come no nearer to its goal, and why, if that is for `least` or longer.
    pub(super) fn wait(&self, robot: RobotId, least: Duration) -> Option<(Duration, Blockage)> {
        let tracked = self.robots.get(&robot)?;
        let (span, base) = (self.now.since(tracked.since), self.table.bases.get(&robot));
        let goal = tracked.goal.filter(|_| span >= least && self.hears(robot))?;
        let cause = match base.filter(|base| base.holds_floor()) {
            _ if self.table.waits_for.is_some() => Some(Blockage::NotStarted),
            None => Some(Blockage::OffRoadmap),
            Some(base) => self.cause(robot, base, goal),
        };
        let is_there = base.is_some_and(|base| base.vertex == Some(goal));
        Some((
            span,
            cause.or((span >= BLOCKED && !is_there).then_some(Blockage::Stalled))?,
        ))
    }

    pub(super) fn hears(&self, robot: RobotId) -> bool {
        let tracked = self.robots.get(&robot);
        tracked.is_some_and(|tracked| self.now.since(tracked.heard) <= self.config.suspicion)
    }

    fn cause(&self, robot: RobotId, base: &Base, goal: u32) -> Option<Blockage> {
        let roadmap = &self.rules.roadmap;
        let near = |radius: f64| {
            let touches = |its| base.lines(roadmap).any(|own| discs_overlap(own, its, radius));
            let mut others = self.table.holders().filter(|(other, _)| *other != robot);
            others
                .find(|(_, base)| base.lines(roadmap).any(touches))
                .map(|(other, _)| other)
        };
        if let Some(other) = near(roadmap.radius()) {
            return Some(Blockage::TooNear(other));
        }
        let Some(start) = base.end(roadmap) else {
            // A robot that stands less than a lane away may keep it from the roadmap.
            let other = near(roadmap.radius() + self.rules.usual_lane / 2.0);
            return Some(other.map_or(Blockage::OffRoadmap, Blockage::Robot));
        };
        let Some(way) = fewest_lanes(roadmap, [start, goal], |_| true) else {
            return Some(Blockage::NoWay);
        };
        let others = || self.table.holders().filter(|(other, _)| *other != robot);
        let holders = others().flat_map(|(other, base)| base.floor().map(move |floor| (floor, other)));
        let holders: SortedMap<Floor, RobotId> = holders.collect();
        let beside: Vec<_> = others()
            .filter_map(|(other, base)| Some((other, base.line_beside(roadmap)?)))
            .collect();
        // What will not move by itself is the cause, also if other robots queue before it.
        let mut first = None;
        for lane in way {
            if let Some(closure) = self
                .table
                .closures
                .iter()
                .find(|closure| closure.bars(roadmap, lane))
            {
                return Some(Blockage::Closure(closure.name.clone()));
            }
            let floor = Floor::Lane(lane);
            let near = roadmap.blocked_by(floor).filter_map(|floor| holders.get(&floor));
            let touched = beside.iter().filter(|(_, line)| roadmap.touches(*line, floor));
            for &other in near.chain(touched.map(|(other, _)| other)) {
                if self.stays(other) {
                    return Some(Blockage::Robot(other));
                }
                first.get_or_insert((other, roadmap.point(roadmap.lane(lane).to)));
            }
        }
        let lacks_room = self.robots.get(&robot).is_some_and(|tracked| tracked.lacks_room);
        first.map(|(other, at)| match lacks_room {
            true => Blockage::NoRoom(other, at),
            false => Blockage::Robot(other),
        })
    }

    fn stays(&self, robot: RobotId) -> bool {
        let known = self.robots.get(&robot).zip(self.table.bases.get(&robot));
        known.is_none_or(|(tracked, base)| tracked.is_fixed(base, self.rules, self.now, self.config))
    }
}
