//! Brings robots to where the planner can take them over: onto the roadmap, away from robots that stand too near, and out of a
//! zone that others are in too.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::grants::{Applicant, Grants, Reason};
use super::sight::Sight;
use super::spots::Spots;
use super::squares::Use;
use crate::context::Context;
use crate::movement::roadmap::{Floor, Line, Roadmap, share_of};
use crate::movement::table::{Base, Position, Step};
use crate::place::Point;
use crate::sorted::{Sort, SortedMap};
use crate::travel;

/// A robot drives straight to a vertex only if the map's own way there is at most this many times as long, plus a radius.
/// Otherwise a wall or a corner is between them.
const DETOUR: f64 = 1.1;

/// A robot without a step, and the floor around it.
pub(super) struct Entrant<'a, 'b> {
    pub(super) who: Applicant,
    pub(super) base: &'a mut Base,
    /// Its goal, if it steers by itself. The nearest vertex may be under the person that it was passing.
    pub(super) towards: Option<Point>,
    pub(super) grants: &'a mut Grants<'b>,
    pub(super) spots: &'a Spots,
}

impl Entrant<'_, '_> {
    fn sight(&self) -> Sight<'_, '_> {
        Sight {
            grants: self.grants,
            spots: self.spots,
        }
    }

    /// Gives a robot on open floor an anchor, so that it goes on from where it is. A robot that is not heard has none: it
    /// may stay for long, and must not bar more than its own room. Returns whether the planner sees it elsewhere now.
    pub(super) fn anchor(&mut self, is_heard: bool) -> bool {
        let (kinds, Some(mut start)) = (self.grants.kinds, self.base.start) else {
            return false;
        };
        let (roadmap, before) = (&kinds.rules.roadmap, start.vertex);
        let is_fit = |vertex: &u32| match start.to_anchor(roadmap) {
            Some(line) => {
                is_heard
                    && self.sight().is_passable(self.who, line)
                    && !self.grants.meets_standing(self.who, line)
            }
            None => kinds.can_leave(self.who.kind, *vertex) || !is_heard,
        };
        if before.filter(is_fit).is_some() {
            return false;
        }
        let anchored = self.sight().anchored(self.who, start.point, |_| is_heard);
        start.vertex = anchored
            .and_then(|anchored| anchored.vertex)
            .or(start.on_vertex(roadmap));
        self.base.start = Some(start);
        self.grants
            .rest(self.who.robot, start, kinds.radius(self.who.kind));
        start.vertex != before
    }

    /// Grants the robot a way to where the planner can move it, if it needs one and one is free. Returns whether it did.
    pub(super) fn bring_in(&mut self, cx: &mut Context<'_>) -> bool {
        let (kinds, Some(start)) = (self.grants.kinds, self.base.start) else {
            return false;
        };
        let vertex = start.on_vertex(&kinds.rules.roadmap);
        let has_moved = match vertex {
            Some(vertex) if self.grants.shares_a_zone(self.who.robot, start.point) => self.leave_zone(vertex),
            _ if start.vertex.is_some()
                && !self.grants.is_taken(self.who, start, |what| what == Use::Rests) =>
            {
                false
            }
            Some(vertex) => {
                self.part_by_lane(vertex)
                    || (kinds.rules.is_open_at(start.point) && self.enter(start.point, cx))
            }
            None => self.enter(start.point, cx),
        };
        if let Some(tip) = self.base.tip().filter(|_| has_moved) {
            self.grants.rest(self.who.robot, tip, kinds.radius(self.who.kind));
        }
        has_moved
    }

    /// A robot on a lane drives to its end. Any other drives straight to a vertex.
    fn enter(&mut self, here: Point, cx: &mut Context<'_>) -> bool {
        let (who, kinds) = (self.who, self.grants.kinds);
        let (rules, roadmap) = (&kinds.rules, &kinds.rules.roadmap);
        let is_free = |grants: &Grants<'_>, vertex: u32| {
            !grants.is_taken(who, Position::of(vertex, roadmap), |what| what == Use::Rests)
        };
        let tolerance = rules.tolerance_for(who.size);
        let mut lanes = rules.lanes_around([here; 2], tolerance);
        // Only one direction of a road may be for the robot's kind.
        lanes.order_by_key(|lane| (kinds.mix.is_shut(*lane, who.kind), *lane));
        for lane in lanes {
            let is_closed = |[_, to]: Line| self.grants.is_closed([here, to], who.kind);
            if rules.is_under(Floor::Lane(lane), here, tolerance)
                && !roadmap.lines(Floor::Lane(lane)).any(is_closed)
                && is_free(self.grants, roadmap.lane(lane).to)
                && self.grants.put_on(who, self.base, lane)
            {
                return true;
            }
        }
        let mut near = rules.vertices_around(here);
        near.retain(|vertex| roadmap.is_connected(*vertex) && kinds.can_leave(who.kind, *vertex));
        if let Some(goal) = self.towards {
            near.order_by_key(|vertex| {
                let line = [here, roadmap.point(*vertex)];
                (
                    !self.sight().is_passable(who, line),
                    share_of([here, goal], line[1]) < 0.0,
                )
            });
        }
        near.into_iter().any(|vertex| {
            let (line, step) = (
                [here, roadmap.point(vertex)],
                Step::straight_to(Position::of(vertex, roadmap)),
            );
            !self.grants.is_closed(line, who.kind)
                && is_free(self.grants, vertex)
                && self.grants.allows(who, self.base, (here, &step), Reason::Parting)
                && (rules.walls.is_open(line, kinds.radius(who.kind)) || is_in_sight(line, roadmap, cx))
                && self.grants.grant(who, self.base, step, Reason::Parting)
        })
    }

    /// Leads a robot on `vertex` one lane away from those that are too near.
    fn part_by_lane(&mut self, vertex: u32) -> bool {
        let (who, roadmap) = (self.who, &self.grants.kinds.rules.roadmap);
        roadmap.lanes_from(vertex).iter().any(|&lane| {
            let step = Step::along(lane, roadmap);
            !step.by_lift
                && roadmap.is_connected(roadmap.lane(lane).to)
                && !roadmap
                    .lines(Floor::Lane(lane))
                    .any(|line| self.grants.is_closed(line, who.kind))
                && !self.grants.is_taken(who, step.end, |what| what == Use::Rests)
                && self.grants.grant(who, self.base, step, Reason::Parting)
        })
    }

    /// Grants a robot that stands on `start` its way out of a zone that others are in too.
    ///
    /// That happens only when people have put them there, or the zone is new. Without this, they would keep each other from moving.
    fn leave_zone(&mut self, start: u32) -> bool {
        let (who, kinds) = (self.who, self.grants.kinds);
        let roadmap = &kinds.rules.roadmap;
        let (mut before, mut queue) = (SortedMap::new(), VecDeque::from([start]));
        while let Some(vertex) = queue.pop_front() {
            if !kinds.zones.contain(vertex) {
                let earlier = |lane: &u32| before.get(&roadmap.lane(*lane).from).copied();
                let lanes: Vec<u32> = core::iter::successors(before.get(&vertex).copied(), earlier).collect();
                for lane in lanes.into_iter().rev() {
                    if !self
                        .grants
                        .grant(who, self.base, Step::along(lane, roadmap), Reason::Leaving)
                    {
                        break;
                    }
                }
                return !self.base.steps.is_empty();
            }
            for &lane in roadmap.lanes_from(vertex) {
                let (to, step) = (roadmap.lane(lane).to, Step::along(lane, roadmap));
                if to != start
                    && !before.contains_key(&to)
                    && self
                        .grants
                        .allows(who, self.base, (roadmap.point(vertex), &step), Reason::Leaving)
                {
                    before.insert(to, lane);
                    queue.push_back(to);
                }
            }
        }
        false
    }
}

fn is_in_sight([from, to]: Line, roadmap: &Roadmap, cx: &mut Context<'_>) -> bool {
    let (metres, radius) = (from.distance(to), roadmap.radius());
    // The robot's own disc covers a point that is so near.
    metres <= radius
        || travel::way(cx.travel, from.into(), to.into()).is_some_and(|way| way <= DETOUR * metres + radius)
}
