//! The granted points ahead of a robot, and how far its body has come along them.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use crate::movement::footprint::metres;
use crate::movement::message::{SpeedLimit, Steps};
use crate::movement::roadmap::{Line, along, is_on, share_of};
use crate::place::Point;

/// The cosine of 120°. After a sharper turn, a way runs close beside itself.
const TURNS_BACK: f64 = -0.5;
/// A pose can be this many tolerances from the line that its body is about to drive. The body passed the line's start by a
/// reading that was off, and the next reading is off the other way.
const DOUBT: f64 = 3.0;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Route {
    /// How far a pose may be from its line: the fleet's tolerance, and the `error` of the pose, which is in millimetres.
    tolerance: OrderedFloat<f64>,
    error: u16,
    /// The last point that the body has passed, and how many it has passed.
    from: Point,
    passed: u32,
    ahead: VecDeque<Waypoint>,
    /// The numbers of the last step that the body has finished, and of the last one that it was granted.
    pub(super) reached: u32,
    pub(super) last: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Waypoint {
    point: Point,
    ends_step: bool,
    by_lift: bool,
    /// Of the line that ends here, in millimetres.
    leeway: u16,
    limit: SpeedLimit,
}

/// Points that the body may drive to in one go.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Path {
    /// Names the claim. Within one, points are counted: `from` is the last of those `passed`.
    pub(crate) ticket: u32,
    pub(crate) passed: u32,
    pub(crate) from: Point,
    pub(crate) points: Vec<Point>,
    /// For each point, how many millimetres the body may be from the line that ends there.
    pub(crate) leeways: Vec<u16>,
    /// For each point, how fast the body may be on that line.
    pub(crate) limits: Vec<SpeedLimit>,
    /// Whether this is a ride in a lift, to the only point.
    pub(crate) by_lift: bool,
}

impl Route {
    pub(super) fn new(steps: &Steps, error: u16) -> Self {
        let mut route = Route {
            tolerance: steps.tolerance + metres(error),
            error,
            from: steps.start,
            passed: 0,
            ahead: VecDeque::new(),
            reached: steps.first,
            last: steps.first,
        };
        route.extend(steps);
        route
    }

    /// Adds those of `steps` that are new. Returns whether the route has changed.
    pub(super) fn extend(&mut self, steps: &Steps) -> bool {
        let (before, known) = (self.last, self.last.checked_sub(steps.first));
        for step in steps
            .further
            .iter()
            .skip(known.map_or(usize::MAX, |known| known as usize))
        {
            self.ahead
                .extend(step.points.iter().zip(1..).map(|(point, count)| Waypoint {
                    point: *point,
                    ends_step: count == step.points.len(),
                    by_lift: step.by_lift,
                    leeway: step.leeway,
                    limit: step.limit,
                }));
            self.last = self.last.saturating_add(1);
        }
        self.take_limits(steps) || self.last != before
    }

    /// A step may have come first in an answer without limits. Returns whether any limit is new.
    fn take_limits(&mut self, steps: &Steps) -> bool {
        let (mut finished, mut is_news) = (self.reached, false);
        for to in &mut self.ahead {
            let told = finished
                .checked_sub(steps.first)
                .and_then(|k| steps.further.get(k as usize)?.limit);
            is_news |= to.limit.is_none() && told.is_some();
            to.limit = to.limit.or(told);
            finished = finished.saturating_add(to.ends_step.into());
        }
        is_news
    }

    /// Drops the points that a body at `here` has surely passed. Returns `false` if the body is not on the route.
    pub(super) fn advance(&mut self, here: Point, is_still: bool) -> bool {
        let tolerance = self.tolerance.0;
        if let Some(dock) = self.ahead.front().filter(|_| self.is_docked()) {
            return here.distance(dock.point) <= self.width(dock);
        }
        while self.has_gone_by_next(here) {
            self.pass(1);
        }
        let is_at = |point: Point| point.distance(here) <= tolerance;
        let is_under = |([from, _], to): (Line, &Waypoint)| match to.by_lift {
            true => is_at(from) || is_at(to.point),
            false => is_on(here, [from, to.point], self.width(to)),
        };
        // A route can pass a point twice. Only the first time is sure.
        let Some(behind) = self.lines().position(is_under) else {
            // Between two levels a body has no place on the map, and may tell one between the ends of its ride.
            let is_in_ride = |to: &Waypoint| to.by_lift && is_on(here, [self.from, to.point], tolerance);
            return is_at(self.from) || self.ahead.front().is_some_and(is_in_ride);
        };
        let behind = self.earlier_line_near(here, behind).unwrap_or(behind);
        // A point that was only just within the tolerance could be beyond it by the next reading.
        let near = if is_still { tolerance } else { tolerance / 2.0 };
        let at = self
            .ahead
            .iter()
            .skip(behind)
            .take_while(|to| to.point.distance(here) <= near)
            .count();
        // A body keeps the leeway at the end of its route until it stands.
        let keeps_last = !is_still && self.ahead.back().is_some_and(|last| last.leeway > 0);
        self.pass((behind + at).min(self.ahead.len() - usize::from(keeps_last)));
        true
    }

    pub(super) const fn tolerance(&self) -> f64 {
        self.tolerance.0
    }

    /// The tolerance of the table, which leaves out this body's own error.
    pub(super) fn zone_margin(&self) -> f64 {
        self.tolerance.0 - metres(self.error)
    }

    fn pass(&mut self, points: usize) {
        for passed in self.ahead.drain(..points) {
            (self.from, self.passed) = (passed.point, self.passed.wrapping_add(1));
            self.reached = self.reached.saturating_add(passed.ends_step.into());
        }
    }

    /// How far the pose may be from the line that ends at `to`. The room is wider by the tolerance, which is left for a halt.
    fn width(&self, to: &Waypoint) -> f64 {
        self.tolerance.0.max(metres(to.leeway) + metres(self.error))
    }

    fn lines(&self) -> impl Iterator<Item = (Line, &Waypoint)> {
        let starts = [self.from]
            .into_iter()
            .chain(self.ahead.iter().map(|to| to.point));
        starts.zip(&self.ahead).map(|(from, to)| ([from, to.point], to))
    }

    /// Whether a body with leeway has gone by the next point at some distance, and is on the line after it.
    fn has_gone_by_next(&self, here: Point) -> bool {
        let mut lines = self.lines();
        lines
            .next()
            .zip(lines.next())
            .is_some_and(|((line, end), (next, further))| {
                end.leeway > 0
                    && !further.by_lift
                    && share_of(line, here) >= 1.0
                    && is_on(here, line, self.width(end))
                    && is_on(here, next, self.width(further))
            })
    }

    /// Whether a body at `here` would be outside its room after `braking` by these metres in x and y.
    ///
    /// A body near its line is trusted to follow that, and any body to stop at the end of its route.
    pub(super) fn is_about_to_leave(&self, here: Point, [x, y]: [f64; 2]) -> bool {
        let (tolerance, Some(last)) = (self.tolerance.0, self.ahead.back().filter(|_| [x, y] != [0.0; 2]))
        else {
            return false;
        };
        let free = Point::new(here.x() + x, here.y() + y);
        let stands = along(
            [here, free],
            (here.distance(last.point) / here.distance(free)).min(1.0),
        );
        if self.ahead.front().is_some_and(|to| to.by_lift) {
            return false;
        }
        !self.lines().take_while(|(_, to)| !to.by_lift).any(|(line, to)| {
            let edge = tolerance + metres(to.leeway);
            let is_beside = along(line, share_of(line, stands)).distance(stands) <= edge;
            is_on(here, line, (tolerance + metres(self.error)) / 2.0)
                || is_on(stands, line, edge)
                || (is_on(here, line, tolerance) && is_beside)
        })
    }

    /// A line before the one `under` the pose, on which the body may be as well, because the route comes back there.
    ///
    /// To take the later line would free the floor between the two, which the body is still to drive.
    fn earlier_line_near(&self, here: Point, under: usize) -> Option<usize> {
        let reach = DOUBT * self.tolerance.0;
        let is_near = |point: Point| point.distance(here) <= reach;
        let passes = |(line, to): (Line, &Waypoint)| match to.by_lift {
            true => is_near(line[0]),
            false => is_on(here, line, reach),
        };
        let first = self.lines().take(under).position(passes)?;
        let leads_away = |to: &Waypoint| !is_near(to.point);
        self.ahead.range(first..under).any(leads_away).then_some(first)
    }

    /// The points ahead, up to a lift or to the first at which the body turns back.
    ///
    /// The body must be seen there: on the way back, its pose would look like that of the way there.
    pub(super) fn path(&self, ticket: u32) -> Path {
        let by_lift = self.ahead.front().is_some_and(|to| to.by_lift);
        let (mut points, mut from) = (Vec::<Point>::new(), self.from);
        let tolerance = (libm::floor(self.tolerance.0 * 1e3 + 1e-6) as u16).saturating_sub(self.error);
        for to in &self.ahead {
            if let Some(&over) = points.last() {
                let (x, y) = (over.x() - from.x(), over.y() - from.y());
                let onward = x * (to.point.x() - over.x()) + y * (to.point.y() - over.y());
                if by_lift
                    || to.by_lift
                    || onward < TURNS_BACK * from.distance(over) * over.distance(to.point)
                {
                    break;
                }
                from = over;
            }
            points.push(to.point);
        }
        Path {
            ticket,
            passed: self.passed,
            from: self.from,
            leeways: self
                .ahead
                .iter()
                .take(points.len())
                .map(|to| to.leeway.max(tolerance))
                .collect(),
            limits: self.ahead.iter().take(points.len()).map(|to| to.limit).collect(),
            points,
            by_lift,
        }
    }

    /// Whether a body at `here` is in a lift between two levels.
    pub(super) fn is_in_a_ride(&self, here: Point) -> bool {
        self.ahead.front().is_some_and(|to| to.by_lift) && here.distance(self.from) > self.tolerance.0
    }

    /// The point to which the body drives next, unless it rides there.
    pub(super) fn next_point(&self) -> Option<Point> {
        self.ahead
            .front()
            .filter(|to| !to.by_lift && !self.is_docked())
            .map(|to| to.point)
    }

    /// Where the body stands, if it has come to the end.
    pub(super) fn end_reached(&self) -> Option<Point> {
        (self.ahead.is_empty() || self.is_docked()).then_some(self.from)
    }

    /// Whether the next step leads nowhere, and only widens the room at a stop. The robot never finishes it.
    pub(super) fn is_docked(&self) -> bool {
        self.ahead
            .front()
            .is_some_and(|to| to.point == self.from && to.ends_step && to.leeway > 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::movement::message::Step;

    #[test]
    fn a_noisy_pose_at_a_corner_skips_no_way_that_comes_back_there() {
        let step = |(x, y)| Step {
            points: alloc::vec![Point::new(x, y)],
            by_lift: false,
            leeway: 0,
            limit: None,
        };
        let mut route = Route::new(
            &Steps {
                tolerance: 0.05.into(),
                start: Point::new(1.0, 0.0),
                first: 0,
                further: [(0.0, 0.0), (0.0, 1.0), (0.0, 0.0), (1.0, 0.0)].map(step).into(),
            },
            0,
        );
        for (x, y, reached) in [
            (0.02, 0.0, 1),
            (0.07, 0.0, 1),
            (0.0, 1.0, 2),
            (0.07, 0.0, 3),
            (1.0, 0.0, 4),
        ] {
            assert!(route.advance(Point::new(x, y), false));
            assert_eq!(route.reached, reached, "at ({x}, {y})");
        }
    }
}
