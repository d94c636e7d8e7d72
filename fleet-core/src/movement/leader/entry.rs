//! Brings robots to where the planner can take them over: onto the roadmap, and out of a zone that others are in too.

use alloc::collections::VecDeque;
use alloc::vec;
use alloc::vec::Vec;

use crate::context::Context;
use crate::ids::RobotId;
use crate::movement::roadmap::{Floor, Line, Roadmap, discs_overlap};
use crate::movement::rules::Rules;
use crate::movement::table::Table;
use crate::movement::zones::Zones;
use crate::place::Point;
use crate::sorted::SortedMap;
use crate::travel;

/// A robot beside the roadmap drives straight to a vertex within so many of the usual lanes. The nearest may be taken.
const ENTRY_LANES: f64 = 3.0;
/// It does so only if the map's own way there is at most so many times as long, plus a radius. Otherwise a wall or a
/// corner is between them.
const DETOUR: f64 = 1.1;

/// A robot other than `robot` that holds floor which a robot on one of `lines` would touch.
fn holder_near(table: &Table, robot: RobotId, lines: &[Line], roadmap: &Roadmap) -> Option<RobotId> {
    let touches = |its: Line| {
        lines
            .iter()
            .any(|line| discs_overlap(*line, its, roadmap.radius()))
    };
    let mut others = table.holders().filter(|(other, _)| *other != robot);
    others
        .find(|(_, base)| base.lines(roadmap).any(touches))
        .map(|(other, _)| other)
}

/// Grants a robot that stands beside the roadmap its way onto it, if one is free. Returns whether one was.
pub(super) fn enter(
    table: &mut Table,
    robot: RobotId,
    here: Point,
    rules: &Rules,
    cx: &mut Context<'_>,
) -> bool {
    let roadmap = &rules.roadmap;
    let is_open = |floor: &Floor| {
        let lines = match *floor {
            Floor::Lane(_) => roadmap.lines(*floor).collect(),
            Floor::Vertex(vertex) => vec![[here, roadmap.point(vertex)]],
        };
        let is_barred = table.closures.iter().any(|closure| {
            let touches = |line: &Line| closure.is_touched(*line, roadmap.radius());
            lines.iter().any(touches) && !touches(&[here; 2])
        });
        let is_free = holder_near(table, robot, &lines, roadmap).is_none()
            && !is_blocked(table, robot, *floor, roadmap);
        !is_barred && is_free && (floor.lane().is_some() || is_in_sight(lines[0], roadmap, cx))
    };
    // A robot on a lane drives to its end. Any other drives straight to a vertex.
    let lanes = (0..roadmap.lane_count() as u32)
        .map(Floor::Lane)
        .filter(|lane| rules.is_under(*lane, here));
    let near = roadmap
        .vertices_near(here, ENTRY_LANES * rules.usual_lane)
        .into_iter();
    let vertices = near
        .filter(|vertex| roadmap.is_connected(*vertex))
        .map(Floor::Vertex);
    let entry = lanes.chain(vertices).find(is_open);
    match entry.zip(table.bases.get_mut(&robot)) {
        Some((Floor::Lane(lane), base)) => base.put_on(lane, roadmap),
        Some((Floor::Vertex(vertex), base)) => (base.vertex, base.first) = (Some(vertex), 1),
        None => return false,
    }
    true
}

fn is_in_sight([from, to]: Line, roadmap: &Roadmap, cx: &mut Context<'_>) -> bool {
    let (metres, radius) = (from.distance(to), roadmap.radius());
    // The robot's own disc covers a point that is so near.
    metres <= radius
        || travel::way(cx.travel, from.into(), to.into()).is_some_and(|way| way <= DETOUR * metres + radius)
}

/// Whether another robot holds floor that conflicts with `floor`, in the same zone too.
fn is_blocked(table: &Table, robot: RobotId, floor: Floor, roadmap: &Roadmap) -> bool {
    let is_near = |other: Floor| other == floor || roadmap.conflicts(floor).binary_search(&other).is_ok();
    table
        .holders()
        .any(|(other, base)| other != robot && base.floor().any(is_near))
}

/// Grants a robot that stands on `start` its way out, if other robots are in the same zone. Returns whether it did.
///
/// That happens only when people have put them there. Without this, they would keep each other from moving.
pub(super) fn leave_crowd(
    table: &mut Table,
    robot: RobotId,
    start: u32,
    zones: &Zones,
    roadmap: &Roadmap,
) -> bool {
    if !zones.contain(start) || !is_blocked(table, robot, Floor::Vertex(start), roadmap) {
        return false;
    }
    let (mut before, mut queue) = (SortedMap::new(), VecDeque::from([start]));
    while let Some(vertex) = queue.pop_front() {
        if let Some(base) = table.bases.get_mut(&robot).filter(|_| !zones.contain(vertex)) {
            let earlier = |lane: &u32| before.get(&roadmap.lane(*lane).from).copied();
            base.lanes = core::iter::successors(before.get(&vertex).copied(), earlier).collect();
            base.lanes.reverse();
            return true;
        }
        for &lane in roadmap.lanes_from(vertex) {
            let (to, lines) = (
                roadmap.lane(lane).to,
                Vec::from_iter(roadmap.lines(Floor::Lane(lane))),
            );
            if to != start
                && !before.contains_key(&to)
                && holder_near(table, robot, &lines, roadmap).is_none()
            {
                before.insert(to, lane);
                queue.push_back(to);
            }
        }
    }
    false
}
