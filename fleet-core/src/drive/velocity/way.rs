//! The lines that are left of a drive.

use alloc::collections::VecDeque;

use super::frame::{Frame, towards};
use crate::movement::nearest_on;
use crate::place::Point;

/// The most lines that are kept.
const LINES: usize = 1024;
/// The least and the most leeway that is used, in metres. A wider one may contain walls.
const LEEWAY: [f64; 2] = [0.02, 0.25];
/// A drive ends within this many metres of its last point, if its leeway allows that.
const NEAR: f64 = 0.08;
/// A body that is this many metres from its line was pushed, or its pose is wrong.
const ASTRAY: f64 = 0.6;

#[derive(Debug, Default)]
pub(super) struct Way {
    /// The start of the first line. That of a new drive is where the body is next seen.
    from: Option<Point>,
    /// The end and the leeway of each line. The last is never dropped.
    lines: VecDeque<(Point, f64)>,
    heading: Option<f64>,
}

impl Way {
    /// Returns whether there was room for the line.
    pub(super) fn add(&mut self, to: Point, heading: Option<f64>, leeway: Option<f64>) -> bool {
        let has_room = self.lines.len() < LINES;
        if has_room {
            let leeway = leeway.filter(|metres| !metres.is_nan()).unwrap_or(LEEWAY[1]);
            self.lines.push_back((to, leeway.clamp(LEEWAY[0], LEEWAY[1])));
            self.heading = heading;
        }
        has_room
    }

    pub(super) fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    /// Drops the lines that a body `here` has left behind. Returns whether it is on its way.
    pub(super) fn advance(&mut self, here: Point) -> bool {
        let mut from = self.from.unwrap_or(here);
        while let (Some(&(corner, _)), Some(&(next, _))) = (self.lines.front(), self.lines.get(1)) {
            let (on_this, on_next) = (nearest_on([from, corner], here), nearest_on([corner, next], here));
            let (left, sight) = (on_this.distance(corner), self.sight());
            let is_round = left < sight / 2.0 && on_next.distance(here) <= on_this.distance(here);
            if !is_round && left > sight / 4.0 {
                break;
            }
            from = corner;
            self.lines.pop_front();
        }
        self.from = Some(from);
        self.ahead(here)
            .next()
            .is_some_and(|[on_line, _]| on_line.distance(here) <= ASTRAY)
    }

    /// The lines, from the point beside `here` on.
    pub(super) fn ahead(&self, here: Point) -> impl Iterator<Item = [Point; 2]> {
        let ends = self.lines.iter().map(|(end, _)| *end);
        let start = self
            .from
            .zip(self.lines.front())
            .map(|(from, (to, _))| nearest_on([from, *to], here));
        start
            .into_iter()
            .chain(ends.clone())
            .zip(ends)
            .map(|(from, to)| [from, to])
    }

    pub(super) fn metres_left(&self, here: Point) -> f64 {
        let add = |(metres, from): (f64, Point), (to, _): &(Point, f64)| (metres + from.distance(*to), *to);
        self.lines.iter().fold((0.0, here), add).0
    }

    /// How many metres ahead the body aims. It cuts a corner by about a third of that.
    pub(super) fn sight(&self) -> f64 {
        1.5 * self
            .lines
            .iter()
            .take(3)
            .map(|(_, leeway)| *leeway)
            .fold(LEEWAY[1], f64::min)
    }

    /// The point `metres` ahead of `here`. It lies beyond no corner at which the way turns back.
    pub(super) fn aim(&self, here: Point, mut metres: f64) -> Point {
        let (mut aim, mut course) = (here, None);
        for [from, to] in self.ahead(here) {
            let (x, y) = (to.x() - from.x(), to.y() - from.y());
            let (east, north) = *course.get_or_insert((x, y));
            let turns_back = x * east + y * north < -0.3 * libm::hypot(x, y) * libm::hypot(east, north);
            if metres <= 0.0 || turns_back {
                break;
            }
            (aim, metres) = (towards(from, to, metres), metres - from.distance(to));
        }
        aim
    }

    /// How to stand at the end, for a body that comes to `rest` so.
    pub(super) fn end(&self, rest: Frame) -> Frame {
        let end = self.lines.back().map_or(rest.point(), |(end, _)| *end);
        Frame::at(end, self.heading.unwrap_or(rest.turn))
    }

    pub(super) fn tolerance(&self) -> f64 {
        self.lines
            .back()
            .map_or(NEAR, |(_, leeway)| NEAR.min(0.6 * leeway))
    }
}
