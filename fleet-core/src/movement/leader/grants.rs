//! Turns planned moves into grants. It checks each of them against the table, and trusts no planner.

use alloc::vec;
use alloc::vec::Vec;

use super::robots::Robots;
use crate::movement::roadmap::{Floor, Line, Roadmap};
use crate::movement::table::Table;
use crate::planted::{self, Bug};

const NOBODY: u32 = u32::MAX;
const SEVERAL: u32 = u32::MAX - 1;

/// For each piece of floor: who holds it, and the lowest step number of the moves on it that wait for a grant. Blank
/// between rounds.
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
        roadmap.blocked_by(Floor::Lane(lane)).all(|floor| {
            let (holder, wanted) = self.marks[self.index(floor)];
            let is_overlooked =
                planted::is(Bug::MissingConflict) && matches!(floor, Floor::Lane(other) if other != lane);
            ([NOBODY, robot].contains(&holder) || is_overlooked) && wanted >= step
        })
    }

    /// Grants each robot the next lane of its horizon, if that is free. Returns whether any was.
    ///
    /// A body that stops at the end of each drive gets all free lanes at once, or it would set out with the first.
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
            let Some(tracked) = robots.get_mut(robot) else {
                continue;
            };
            while let Some(&(step, lane)) = tracked.horizon.front() {
                let is_touched =
                    |&(other, line): &(u32, Line)| other != k && roadmap.touches(line, Floor::Lane(lane));
                if base.end(roadmap) != Some(roadmap.lane(lane).from)
                    || !self.is_free(roadmap, lane, k, step)
                    || beside.iter().any(is_touched)
                {
                    break;
                }
                tracked.horizon.pop_front();
                base.lanes.push(lane);
                self.hold(Floor::Lane(lane), k);
                has_granted = true;
                if !tracked.stops_at_ends {
                    break;
                }
            }
        }
        self.used
            .drain(..)
            .for_each(|index| self.marks[index] = Self::BLANK);
        has_granted
    }
}
