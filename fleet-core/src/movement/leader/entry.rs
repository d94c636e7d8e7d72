//! Brings robots to where the planner can take them over: onto the roadmap, away from robots that stand too near, and out of a
//! closure or of a zone that others are in too.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::exits;
use super::grants::{Applicant, Grants, Reason};
use super::obstacles::ANCHORS;
use super::spots::Spots;
use crate::context::Context;
use crate::movement::roadmap::{Floor, Line, Roadmap, rest_of, share_of};
use crate::movement::table::{Base, Position, Step};
use crate::movement::ways::lanes_to_nearest;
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
    /// Whether `line` leads into no closure, and to no spot at which a body could not drive on.
    fn is_passable(&self, line: Line) -> bool {
        let kind = self.who.kind;
        !self.grants.is_closed([line], kind) && !self.spots.are_on(line, self.grants.kinds.radius(kind))
    }

    /// Gives a robot on open floor an anchor, so that it goes on from where it is. A robot that is not heard needs none.
    pub(super) fn anchor(&mut self, is_heard: bool) {
        let (kinds, kind, Some(mut start)) = (self.grants.kinds, self.who.kind, self.base.start) else {
            return;
        };
        let roadmap = &kinds.rules.roadmap;
        let suits = |vertex: &u32| {
            let line = [start.point, roadmap.point(*vertex)];
            let is_open = || self.is_passable(line) && kinds.rules.walls.is_open(line, kinds.radius(kind));
            kinds.can_leave(kind, *vertex) && (line[0] == line[1] || is_open())
        };
        let is_free = |vertex: &u32| {
            !self
                .grants
                .meets_standing(self.who, [start.point, roadmap.point(*vertex)])
        };
        if is_heard
            && !start
                .vertex
                .is_some_and(|vertex| suits(&vertex) && is_free(&vertex))
        {
            let anchors: Vec<u32> = kinds
                .anchors(kind, start.point)
                .take(ANCHORS)
                .filter(suits)
                .collect();
            start.vertex = anchors
                .iter()
                .copied()
                .find(is_free)
                .or(anchors.first().copied())
                .or(start.on_vertex(roadmap));
            self.base.start = Some(start);
        }
    }

    /// Grants the robot a way to where the planner can move it, if it needs one and one is free. Returns whether it did.
    pub(super) fn bring_in(&mut self, cx: &mut Context<'_>) -> bool {
        let (kinds, Some(start)) = (self.grants.kinds, self.base.start) else {
            return false;
        };
        let vertex = start.on_vertex(&kinds.rules.roadmap);
        let has_moved = match vertex {
            _ if self.leave_closure(start, cx) => true,
            Some(vertex) if self.grants.shares_a_zone(self.who.robot, start.point) => self.leave_zone(vertex),
            None if self.grants.shares_a_zone(self.who.robot, start.point) => self.enter(start.point, cx),
            _ if start.vertex.is_some() && !self.grants.is_taken(self.who, start) => false,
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

    /// Grants a robot whose centre is in a closure the shortest way out that is free. Returns whether it has got any step.
    fn leave_closure(&mut self, start: Position, cx: &mut Context<'_>) -> bool {
        let roadmap = &self.grants.kinds.rules.roadmap;
        let is_outside = exits::depth(self.grants, start.point).is_none();
        if is_outside || (start.on_vertex(roadmap).is_none() && !self.enter(start.point, cx)) {
            return false;
        }
        let way = self
            .base
            .end()
            .and_then(|vertex| exits::way_out(self.grants, self.who, self.base, vertex));
        for lane in way.into_iter().flat_map(|(_, lanes)| lanes) {
            if !self
                .grants
                .grant(self.who, self.base, Step::along(lane, roadmap), Reason::Parting)
            {
                break;
            }
        }
        !self.base.steps.is_empty()
    }

    /// The length of the way out of the closures that leads over `vertex`, for a robot that stands `here` in one. Zero for any other robot.
    fn detour(&self, here: Point, vertex: u32) -> OrderedFloat<f64> {
        let metres = |_| {
            let way = exits::way_out(self.grants, self.who, self.base, vertex);
            let first = here.distance(self.grants.kinds.rules.roadmap.point(vertex));
            way.map_or(f64::INFINITY, |(metres, _)| first + metres)
        };
        OrderedFloat(exits::depth(self.grants, here).map_or(0.0, metres))
    }

    /// A robot on a lane drives to its end. Any other drives straight to a vertex.
    fn enter(&mut self, here: Point, cx: &mut Context<'_>) -> bool {
        let (who, kinds) = (self.who, self.grants.kinds);
        let (rules, roadmap) = (&kinds.rules, &kinds.rules.roadmap);
        let is_free = |grants: &Grants<'_>, vertex: u32| !grants.is_taken(who, Position::of(vertex, roadmap));
        let tolerance = rules.tolerance_for(who.size);
        let mut lanes = rules.lanes_around([here; 2], tolerance);
        // Only one direction of a road may be for the robot's kind.
        lanes.order_by_key(|lane| {
            (
                kinds.mix.is_shut(*lane, who.kind),
                self.detour(here, roadmap.lane(*lane).to),
                *lane,
            )
        });
        for lane in lanes {
            let rest = || rest_of(roadmap.lines(Floor::Lane(lane)), here, tolerance);
            if rules.is_under(Floor::Lane(lane), here, tolerance)
                && !self.grants.is_closed(rest(), who.kind)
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
                (!self.is_passable(line), share_of([here, goal], line[1]) < 0.0)
            });
        }
        let detours = SortedMap::from_iter(near.iter().map(|vertex| (*vertex, self.detour(here, *vertex))));
        near.order_by_key(|vertex| detours[vertex]);
        near.into_iter().any(|vertex| {
            let (line, step) = (
                [here, roadmap.point(vertex)],
                Step::straight_to(Position::of(vertex, roadmap)),
            );
            !self.grants.is_closed([line], who.kind)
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
                && !self.grants.is_closed(roadmap.lines(Floor::Lane(lane)), who.kind)
                && !self.grants.is_taken(who, step.end)
                && self.grants.grant(who, self.base, step, Reason::Parting)
        })
    }

    /// Grants a robot that stands on `start` its way out of a zone that others are in too.
    ///
    /// That happens only when people have put them there, or the zone is new. Without this, they would keep each other from moving.
    fn leave_zone(&mut self, start: u32) -> bool {
        let (who, kinds) = (self.who, self.grants.kinds);
        let roadmap = &kinds.rules.roadmap;
        let is_open = |lane| {
            let (from, step) = (roadmap.point(roadmap.lane(lane).from), Step::along(lane, roadmap));
            !self.grants.is_closed(roadmap.lines(Floor::Lane(lane)), who.kind)
                && self.grants.allows(who, self.base, (from, &step), Reason::Leaving)
        };
        let Some(lanes) = lanes_to_nearest(roadmap, start, is_open, |vertex| !kinds.zones.contain(vertex))
        else {
            return false;
        };
        for step in lanes.into_iter().map(|lane| Step::along(lane, roadmap)) {
            if !self.grants.grant(who, self.base, step, Reason::Leaving) {
                break;
            }
        }
        !self.base.steps.is_empty()
    }
}

fn is_in_sight([from, to]: Line, roadmap: &Roadmap, cx: &mut Context<'_>) -> bool {
    let (metres, radius) = (from.distance(to), roadmap.radius());
    // The robot's own disc covers a point that is so near.
    metres <= radius
        || travel::way(cx.travel.map(), from.into(), to.into())
            .is_some_and(|way| way <= DETOUR * metres + radius)
}
