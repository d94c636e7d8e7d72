//! Gives a body the lines of its granted way, each once.

use super::body::Body;
use super::command::Target;
use super::machine::Machine;
use super::speed::metres_a_second;
use super::stage::Goal;
use crate::movement::{Path, SpeedLimit, Way, is_on};
use crate::place::{Place, Point};
use crate::time::Time;

/// Points within this many metres of a line count as on it.
const STRAIGHT: f64 = 1e-6;

#[derive(Debug, Default)]
pub(super) struct Lines {
    /// The ticket of the path that the body follows, and the count of its points up to the last that the body has.
    given: (u32, u32),
    rides: bool,
    /// Whether the body has refused to extend a drive.
    stops_at_corners: bool,
}

impl Lines {
    pub(super) const fn stops_at_corners(&self) -> bool {
        self.stops_at_corners
    }

    /// Whether `way` still has what the body was given.
    pub(super) fn are_part_of(&self, way: Option<&Way>) -> bool {
        let is_within = |passed: u32, more: usize| self.given.1.wrapping_sub(passed) as i32 <= more as i32;
        match way {
            Some(Way::Drive(path)) => {
                path.ticket == self.given.0 && is_within(path.passed, path.points.len())
            }
            // The body is within the tolerance of its last point, and may come nearer.
            Some(Way::Resource(Some(passed))) => is_within(*passed, 0),
            Some(Way::Arrived | Way::End | Way::Resource(None)) => true,
            _ => false,
        }
    }

    /// The first point of `path`, if the body was given it already.
    pub(super) fn repeated(&self, path: &Path) -> Option<Place> {
        let is_given = path.ticket == self.given.0 && self.given.1.wrapping_sub(path.passed) as i32 > 0;
        path.points
            .first()
            .filter(|_| is_given)
            .copied()
            .map(Place::Point)
    }

    /// Starts a body that stands.
    pub(super) fn begin(&mut self, now: Time, path: &Path, goal: &Goal, machine: &mut Machine<impl Body>) {
        let points = &path.points;
        // One drive along a straight run saves such a body a stop at each vertex.
        let is_straight = |end: &usize| is_on(points[end - 1], [path.from, points[*end]], STRAIGHT);
        let run = (1..points.len()).take_while(is_straight).last();
        let last = run.filter(|_| self.stops_at_corners).unwrap_or(0);
        let leeway = path.leeways.iter().take(last + 1).min();
        let Some((to, leeway)) = points.get(last).zip(leeway) else {
            return;
        };
        let limit = path.limits.iter().take(last + 1).flatten().min().copied();
        machine.follow(now, target(*to, *leeway, limit, goal), path.by_lift);
        (self.given, self.rides) = (
            (path.ticket, path.passed.wrapping_add(last as u32 + 1)),
            path.by_lift,
        );
        self.extend(path, goal, machine);
    }

    /// Gives a body that drives the points that are new.
    pub(super) fn extend(&mut self, path: &Path, goal: &Goal, machine: &mut Machine<impl Body>) {
        if self.rides || path.by_lift {
            return;
        }
        let lines = path.points.iter().zip(&path.leeways).zip(&path.limits);
        for ((point, leeway), limit) in lines.skip(self.given.1.wrapping_sub(path.passed) as usize) {
            self.stops_at_corners = !machine.extend(target(*point, *leeway, *limit, goal));
            if self.stops_at_corners {
                return;
            }
            self.given.1 = self.given.1.wrapping_add(1);
        }
    }
}

/// The end of a line with this many `millimetres` of leeway.
fn target(to: Point, millimetres: u16, limit: SpeedLimit, goal: &Goal) -> Target {
    Target {
        leeway: Some(f64::from(millimetres) / 1e3),
        speed_limit: metres_a_second(limit),
        ..goal.target(to.into())
    }
}
