//! Turns planned moves into grants. All that decides whether floor is free is here, and none of it trusts the planner.

use alloc::vec;
use alloc::vec::Vec;

use super::robots::Robots;
use crate::context::Context;
use crate::ids::RobotId;
use crate::movement::roadmap::{Floor, Line, Roadmap, discs_overlap, is_on};
use crate::movement::rules::Rules;
use crate::movement::table::Table;
use crate::place::Point;
use crate::planted::{self, Bug};
use crate::travel;

/// A robot beside the roadmap drives straight to a vertex within so many of the usual lanes.
const ENTRY_LANES: f64 = 3.0;
/// It does so only if the map's own way there is at most so many times as long: otherwise a wall is between them.
const DETOUR: f64 = 1.5;

const NOBODY: u32 = u32::MAX;
const SEVERAL: u32 = u32::MAX - 1;

/// For each piece of floor: who holds it, and the first step of the planner that still wants it. Blank between rounds.
#[derive(Clone, Debug)]
pub(super) struct Marks {
    vertices: usize,
    marks: Vec<(u32, u64)>,
    used: Vec<usize>,
}

impl Marks {
    const BLANK: (u32, u64) = (NOBODY, u64::MAX);

    pub(super) fn new(roadmap: &Roadmap) -> Self {
        Marks {
            vertices: roadmap.vertex_count(),
            marks: vec![Self::BLANK; roadmap.vertex_count() + roadmap.lane_count()],
            used: Vec::new(),
        }
    }

    fn index(&self, floor: Floor) -> usize {
        match floor {
            Floor::Vertex(vertex) => vertex as usize,
            Floor::Lane(lane) => self.vertices + lane as usize,
        }
    }

    fn mark(&mut self, floor: Floor) -> &mut (u32, u64) {
        let index = self.index(floor);
        self.used.push(index);
        &mut self.marks[index]
    }

    fn hold(&mut self, floor: Floor, robot: u32) {
        let (holder, _) = self.mark(floor);
        *holder = if [NOBODY, robot].contains(holder) {
            robot
        } else {
            SEVERAL
        };
    }

    /// Whether no other robot holds conflicting floor, and none is to use it in a step before `step`.
    fn is_free(&self, roadmap: &Roadmap, lane: u32, robot: u32, step: u64) -> bool {
        let mut all = roadmap
            .conflicts(Floor::Lane(lane))
            .iter()
            .copied()
            .chain([Floor::Lane(lane)]);
        all.all(|floor| {
            let (holder, wanted) = self.marks[self.index(floor)];
            let is_overlooked =
                planted::is(Bug::MissingConflict) && matches!(floor, Floor::Lane(other) if other != lane);
            ([NOBODY, robot].contains(&holder) || is_overlooked) && wanted >= step
        })
    }

    /// Grants each robot the next lane of its horizon, if that is free. Returns whether any was.
    pub(super) fn grant(&mut self, table: &mut Table, robots: &mut Robots, roadmap: &Roadmap) -> bool {
        if robots.values().all(|robot| robot.horizon.is_empty()) {
            return false;
        }
        let mut beside = Vec::new();
        for (base, k) in table.bases.values().zip(0..) {
            base.floor().for_each(|floor| self.hold(floor, k));
            beside.extend(base.line_beside(roadmap).map(|line| (k, line)));
        }
        for &(step, lane) in robots.values().flat_map(|robot| &robot.horizon) {
            let (_, wanted) = self.mark(Floor::Lane(lane));
            *wanted = step.min(*wanted);
        }
        let mut has_granted = false;
        for ((robot, base), k) in table.bases.iter_mut().zip(0..) {
            let Some(horizon) = robots.get_mut(robot).map(|robot| &mut robot.horizon) else {
                continue;
            };
            let is_granted = |&(step, lane): &(u64, u32)| {
                let is_touched =
                    |&(other, line): &(u32, Line)| other != k && roadmap.touches(line, Floor::Lane(lane));
                base.end(roadmap) == Some(roadmap.lane(lane).from)
                    && self.is_free(roadmap, lane, k, step)
                    && !beside.iter().any(is_touched)
            };
            if let Some((_, lane)) = horizon.front().copied().filter(is_granted) {
                horizon.pop_front();
                base.lanes.push(lane);
                self.hold(Floor::Lane(lane), k);
                has_granted = true;
            }
        }
        self.used
            .drain(..)
            .for_each(|index| self.marks[index] = Self::BLANK);
        has_granted
    }
}

/// How a robot that stands on no vertex gets to one.
pub(super) enum Entry {
    /// It stands on this lane, and drives to its end.
    Lane(u32),
    /// It drives straight to this vertex.
    Vertex(u32),
}

/// The ways from `here` onto the roadmap, the best first.
pub(super) fn entries(here: Point, rules: &Rules, cx: &mut Context<'_>) -> Vec<Entry> {
    let roadmap = &rules.roadmap;
    let is_under = |lane: &u32| {
        roadmap
            .lines(Floor::Lane(*lane))
            .any(|line| is_on(here, line, rules.tolerance))
    };
    let lanes = (0..roadmap.lane_count() as u32).filter(is_under).map(Entry::Lane);
    let is_in_sight = |vertex: &u32| {
        let (there, metres) = (roadmap.point(*vertex), here.distance(roadmap.point(*vertex)));
        // The robot's own disc covers a point that is so near.
        metres <= roadmap.radius()
            || travel::way(cx.travel, here.into(), there.into()).is_some_and(|way| way <= DETOUR * metres)
    };
    let near = roadmap
        .vertices_near(here, ENTRY_LANES * rules.usual_lane)
        .into_iter();
    let vertices = near
        .filter(|vertex| roadmap.is_connected(*vertex))
        .filter(is_in_sight);
    lanes.chain(vertices.map(Entry::Vertex)).collect()
}

impl Entry {
    pub(super) fn lines(&self, here: Point, roadmap: &Roadmap) -> Vec<Line> {
        match *self {
            Entry::Lane(lane) => roadmap.lines(Floor::Lane(lane)).collect(),
            Entry::Vertex(vertex) => vec![[here, roadmap.point(vertex)]],
        }
    }
}

/// A robot other than `robot` that holds floor which a robot on one of `lines` would touch.
pub(super) fn holder_near(
    table: &Table,
    robot: RobotId,
    lines: &[Line],
    roadmap: &Roadmap,
) -> Option<RobotId> {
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
    let is_free = |entry: &Entry| {
        let lines = entry.lines(here, roadmap);
        let is_barred = table.closures.iter().any(|closure| {
            let touches = |line: &Line| closure.is_touched(*line, roadmap.radius());
            lines.iter().any(touches) && !touches(&[here; 2])
        });
        !is_barred && holder_near(table, robot, &lines, roadmap).is_none()
    };
    let entry = entries(here, rules, cx).into_iter().find(is_free);
    match entry.zip(table.bases.get_mut(&robot)) {
        Some((Entry::Lane(lane), base)) => base.put_on(lane, roadmap),
        Some((Entry::Vertex(vertex), base)) => (base.vertex, base.first) = (Some(vertex), 1),
        None => return false,
    }
    true
}
