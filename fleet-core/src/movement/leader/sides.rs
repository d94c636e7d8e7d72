//! Keeps robots to their own side of a corridor.
//!
//! A robot on the wrong side closes the corridor to oncoming robots, and so does one that crosses it at a slant. The timetable
//! would keep them apart, but they would have to take turns. So such a way costs more, also while nobody is planned to come. How
//! much more depends on how many robots have come lately: in a quiet aisle, the shortest way is best.

use alloc::vec::Vec;

use super::gait::Direction;
use crate::movement::roadmap::{Line, Roadmap, VertexUse, along, is_on};

/// A robot that has passed is half forgotten after this many seconds.
const MEMORY: f64 = 240.0;
/// For each robot that is remembered, a second in its way costs this many seconds more, up to a limit.
const PER_ROBOT: f64 = 0.07;
const MOST: f64 = 2.5;
/// A new leader takes each corridor to be about this busy.
const AT_FIRST: f64 = 15.0;
/// Steps that come by a vertex within this many seconds are those of one robot.
const SAME_ROBOT: f64 = 3.0;

/// How busy each side of the corridors is.
#[derive(Clone, Default, Debug)]
pub(super) struct Sides {
    /// By vertex: the robots that have passed in its direction, as remembered at some time. Empty until the first has.
    passed: Vec<(f64, f64)>,
}

impl Sides {
    /// A robot has driven a short `line`, which ends near `vertex`. It counts for its own side, wherever it was in the corridor.
    pub(super) fn note(&mut self, line: Line, vertex: u32, now: f64, roadmap: &Roadmap) {
        if !roadmap.has_uses() {
            return;
        }
        self.passed.resize(roadmap.vertex_count(), (AT_FIRST, now));
        let back = Direction::of([line[1], line[0]]);
        let near = around(vertex, roadmap).flat_map(|vertex| around(vertex, roadmap));
        for vertex in near.filter(|vertex| is_against(*vertex, back, roadmap)) {
            if now > self.passed[vertex as usize].1 + SAME_ROBOT {
                self.passed[vertex as usize] = (self.remembered(vertex, now) + 1.0, now);
            }
        }
    }

    fn remembered(&self, vertex: u32, now: f64) -> f64 {
        let (count, time) = self
            .passed
            .get(vertex as usize)
            .copied()
            .unwrap_or((AT_FIRST, now));
        count * MEMORY / (MEMORY + (now - time).max(0.0))
    }

    /// By how many seconds each second on a short `line` costs more. The search for the vertices of oncoming robots begins at one
    /// `nearby`, and leaves the nearest vertex there.
    pub(super) fn price(&self, line: Line, nearby: &mut u32, now: f64, roadmap: &Roadmap) -> f64 {
        *nearby = roadmap.nearest_from(*nearby, along(line, 0.5));
        let (direction, reach) = (Direction::of(line), 2.0 * roadmap.radius() - 1e-3);
        let is_in_the_way = |vertex: &u32| {
            is_against(*vertex, direction, roadmap) && is_on(roadmap.point(*vertex), line, reach)
        };
        let oncoming = around(*nearby, roadmap).filter(is_in_the_way);
        let most = oncoming
            .map(|vertex| self.remembered(vertex, now))
            .fold(0.0, f64::max);
        (PER_ROBOT * most).min(MOST)
    }
}

/// A vertex and its neighbours.
fn around(vertex: u32, roadmap: &Roadmap) -> impl Iterator<Item = u32> {
    let next = roadmap
        .lanes_from(vertex)
        .iter()
        .map(|lane| roadmap.lane(*lane).to);
    next.chain([vertex])
}

/// Whether `vertex` is meant for robots that come against this `direction`.
fn is_against(vertex: u32, direction: Direction, roadmap: &Roadmap) -> bool {
    matches!(roadmap.use_of(vertex), VertexUse::OneDirection(heading) if direction.is_against(heading))
}
