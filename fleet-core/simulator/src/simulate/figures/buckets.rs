//! Finds the points near a place without looking at all of them.

use std::collections::BTreeMap;

use fleet_core::Point;

pub(super) struct Buckets {
    reach: f64,
    squares: BTreeMap<(i64, i64), Vec<(usize, Point)>>,
}

impl Buckets {
    /// Sorts numbered `points` for searches within `reach` metres.
    pub(super) fn new(reach: f64, points: impl IntoIterator<Item = (usize, Point)>) -> Self {
        let mut buckets = Buckets {
            reach,
            squares: BTreeMap::new(),
        };
        points
            .into_iter()
            .for_each(|(number, point)| buckets.add(number, point));
        buckets
    }

    pub(super) fn add(&mut self, number: usize, point: Point) {
        self.squares
            .entry(self.square(point))
            .or_default()
            .push((number, point));
    }

    /// The numbers of the points within reach, each with its metres.
    pub(super) fn near(&self, here: Point) -> Vec<(usize, f64)> {
        let ((x, y), mut found) = (self.square(here), Vec::new());
        for x in x - 1..=x + 1 {
            for (_, points) in self.squares.range((x, y - 1)..=(x, y + 1)) {
                found.extend(
                    points
                        .iter()
                        .map(|(number, point)| (*number, point.distance(here))),
                );
            }
        }
        found.retain(|(_, metres)| *metres <= self.reach);
        found
    }

    pub(super) fn nearest(&self, here: Point) -> Option<usize> {
        let near = self.near(here).into_iter();
        near.min_by(|a, b| a.1.total_cmp(&b.1)).map(|(number, _)| number)
    }

    fn square(&self, point: Point) -> (i64, i64) {
        (
            (point.x() / self.reach).floor() as i64,
            (point.y() / self.reach).floor() as i64,
        )
    }
}
