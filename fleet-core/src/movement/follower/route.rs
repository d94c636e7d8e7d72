//! The granted points ahead of a robot, and how far its body has come along them.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use crate::movement::message::Steps;
use crate::movement::roadmap::is_on;
use crate::place::Point;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Route {
    tolerance: OrderedFloat<f64>,
    /// The last point that the body has passed, and how many it has passed.
    pub(super) from: Point,
    pub(super) passed: u32,
    /// Each with whether a step ends there.
    ahead: VecDeque<(Point, bool)>,
    /// The numbers of the last step that the body has finished, and of the last one that it was granted.
    pub(super) reached: u32,
    pub(super) last: u32,
}

impl Route {
    pub(super) fn new(steps: &Steps) -> Self {
        let mut route = Route {
            tolerance: steps.tolerance,
            from: steps.start,
            passed: 0,
            ahead: VecDeque::new(),
            reached: steps.first,
            last: steps.first,
        };
        route.extend(steps);
        route
    }

    /// Adds those of `steps` that are new. Returns whether there were any.
    pub(super) fn extend(&mut self, steps: &Steps) -> bool {
        let (before, known) = (self.last, self.last.checked_sub(steps.first));
        for points in steps
            .further
            .iter()
            .skip(known.map_or(usize::MAX, |known| known as usize))
        {
            let ends = (1..).map(|count| count == points.len());
            self.ahead.extend(points.iter().copied().zip(ends));
            self.last = self.last.saturating_add(1);
        }
        self.last != before
    }

    /// Drops the points that a body at `here` has surely passed. Returns `false` if the body is not on the route.
    pub(super) fn advance(&mut self, here: Point) -> bool {
        let tolerance = self.tolerance.0;
        let ends = self.ahead.iter().map(|(point, _)| *point);
        let starts = [self.from].into_iter().chain(ends.clone());
        // A route can pass a point twice. Only the first time is sure.
        let Some(behind) = starts.zip(ends).position(|(a, b)| is_on(here, [a, b], tolerance)) else {
            return here.distance(self.from) <= tolerance;
        };
        let ends = self.ahead.iter().skip(behind);
        let at = ends
            .take_while(|(point, _)| point.distance(here) <= tolerance)
            .count();
        for (point, ends_step) in self.ahead.drain(..behind + at) {
            (self.from, self.passed) = (point, self.passed.wrapping_add(1));
            self.reached += u32::from(ends_step);
        }
        true
    }

    /// The points that the body may drive to, up to the first at which it turns back.
    ///
    /// The body must be seen there: on the way back, its pose would look like that of the way there.
    pub(super) fn points(&self) -> Vec<Point> {
        let (mut points, mut from) = (Vec::<Point>::new(), self.from);
        for &(to, _) in &self.ahead {
            if let Some(&over) = points.last() {
                let (x, y) = (over.x() - from.x(), over.y() - from.y());
                let along = x * (to.x() - over.x()) + y * (to.y() - over.y());
                if along < -0.5 * from.distance(over) * over.distance(to) {
                    break;
                }
                from = over;
            }
            points.push(to);
        }
        points
    }

    /// Where the body stands, if it has come to the end.
    pub(super) fn end_reached(&self) -> Option<Point> {
        self.ahead.is_empty().then_some(self.from)
    }
}
