//! A simulated body with leeway steers around an obstacle, if its room allows that.

use std::collections::VecDeque;

use crate::movement::is_on;
use crate::place::Point;

/// A body keeps this many metres from an obstacle that it passes, and from the edge of its leeway.
const MARGIN: f64 = 0.05;
/// It remembers this many of its lines.
const LINES: usize = 128;

/// The lines of a body's drive, each with its leeway.
#[derive(Clone, Default, Debug)]
pub(super) struct Room(VecDeque<([Point; 2], f64)>);

impl Room {
    /// Adds the line `to` a point. The first begins `here`.
    pub(super) fn add(&mut self, here: Point, to: Point, leeway: f64) {
        let from = self.0.back().map_or(here, |([_, end], _)| *end);
        if self.0.len() == LINES {
            self.0.pop_front();
        }
        self.0.push_back(([from, to], leeway));
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    /// Whether all of the line between two points is in the room.
    fn has(&self, [from, to]: [Point; 2]) -> bool {
        let samples = (from.distance(to) / MARGIN) as u32 + 1;
        (1..=samples).all(|k| {
            let mix = |a: f64, b: f64| a + (b - a) * f64::from(k) / f64::from(samples);
            let point = Point::new(mix(from.x(), to.x()), mix(from.y(), to.y()));
            self.0
                .iter()
                .any(|(line, leeway)| *leeway > MARGIN && is_on(point, *line, leeway - MARGIN))
        })
    }

    /// The ways that a body `here` could take in place of `way`, around the disc of `radius` at `centre`. The shorter comes first.
    pub(super) fn ways_around(
        &self,
        here: Point,
        way: &[Point],
        centre: Point,
        radius: f64,
    ) -> Vec<Vec<Point>> {
        let is_crossed = |(line, _): &&([Point; 2], f64)| line[0] != line[1] && is_on(centre, *line, radius);
        let Some(([from, to], _)) = self.0.iter().find(is_crossed) else {
            return Vec::new();
        };
        let (length, reach) = (from.distance(*to), radius + MARGIN);
        let (x, y) = ((to.x() - from.x()) / length, (to.y() - from.y()) / length);
        let along = |point: Point| (point.x() - centre.x()) * x + (point.y() - centre.y()) * y;
        let left = (here.y() - centre.y()) * x - (here.x() - centre.x()) * y;
        let Some(past) = way.iter().position(|point| along(*point) > 2.0 * reach) else {
            return Vec::new();
        };
        let around = |side: f64| {
            let corner = |ahead: f64| {
                Point::new(
                    centre.x() + ahead * x - side * reach * y,
                    centre.y() + ahead * y + side * reach * x,
                )
            };
            let corners = [-reach, reach]
                .into_iter()
                .filter(|ahead| *ahead > along(here) - 2.0 * MARGIN)
                .map(corner);
            let points: Vec<Point> = [here].into_iter().chain(corners).chain([way[past]]).collect();
            let fits = points.windows(2).all(|pair| self.has([pair[0], pair[1]]));
            fits.then(|| [&points[1..], &way[past + 1..]].concat())
        };
        [left.signum(), -left.signum()]
            .into_iter()
            .filter_map(around)
            .collect()
    }
}
