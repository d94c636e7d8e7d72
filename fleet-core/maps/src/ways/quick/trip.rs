//! What a search is asked for.

use fleet_core::Point;
use fleet_core::resource::Region;

use super::drive::{Drive, Inertia, TINY};

/// A trip on one level, in the fleet's plane.
pub(super) struct Trip {
    /// The map's own way.
    pub(super) shortest: Vec<Point>,
    pub(super) closed: Vec<Region>,
    pub(super) inertia: Inertia,
    /// Where the body faces at the start, as a vector of length 1.
    pub(super) heading: Option<[f64; 2]>,
}

impl Trip {
    pub(super) fn ends(&self) -> [Point; 2] {
        [self.shortest[0], self.shortest[self.shortest.len() - 1]]
    }

    /// Whether `way` takes less time than the `other`.
    pub(super) fn prefers(&self, way: &[Point], other: &[Point]) -> bool {
        let [way, other] = [way, other].map(|points| {
            let start = Drive::standing(points[0], self.heading);
            let drive = points
                .iter()
                .fold(start, |drive, to| self.inertia.go(drive, *to, None));
            self.inertia.cost(&drive, 0.0)
        });
        way + TINY < other
    }

    /// The body, when it has come from its start to the `foot` at which it joins the lanes.
    pub(super) fn drive_to(&self, foot: Point) -> Drive {
        self.inertia
            .go(Drive::standing(self.shortest[0], self.heading), foot, None)
    }

    pub(super) fn allows(&self, way: &[Point]) -> bool {
        !self.closed.iter().any(|area| crosses(way, area))
    }
}

/// Whether `way` touches `area`: a line misses it only beside it, or with all its corners on one side.
pub(super) fn crosses(way: &[Point], &Region { min, max }: &Region) -> bool {
    way.iter().zip(&way[1..]).any(|(&a, &b)| {
        let overlaps =
            |axis: fn(Point) -> f64| axis(a).min(axis(b)) <= axis(max) && axis(a).max(axis(b)) >= axis(min);
        let side =
            |(x, y): (Point, Point)| (b.x() - a.x()) * (y.y() - a.y()) - (b.y() - a.y()) * (x.x() - a.x());
        overlaps(Point::x) && overlaps(Point::y) && {
            let sides = [(min, min), (min, max), (max, min), (max, max)].map(side);
            sides.iter().any(|side| *side <= 0.0) && sides.iter().any(|side| *side >= 0.0)
        }
    })
}
