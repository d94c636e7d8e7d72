//! A straight line with a direction, and positions along and beside it.

use fleet_core::Point;

#[derive(Clone, Copy)]
pub(super) struct Axis {
    pub(super) origin: Point,
    /// A vector of length 1.
    pub(super) heading: [f64; 2],
}

impl Axis {
    /// The line that fits `points` best, by least squares. It points roughly along `heading`.
    pub(super) fn through(points: impl ExactSizeIterator<Item = Point> + Clone, heading: [f64; 2]) -> Self {
        let count = points.len() as f64;
        let mean = |value: &dyn Fn(Point) -> f64| points.clone().map(value).sum::<f64>() / count;
        let origin = Point::new(mean(&|point| point.x()), mean(&|point| point.y()));
        let rough = Axis { origin, heading };
        let spread = mean(&|point| rough.along(point) * rough.along(point));
        let slope = mean(&|point| rough.along(point) * rough.left(point)) / spread.max(f64::EPSILON);
        let [x, y] = heading;
        Axis {
            origin,
            heading: unit([x - slope * y, y + slope * x]),
        }
    }

    /// The point that lies this far `along` the line, and this far to its `left`.
    pub(super) fn at(self, along: f64, left: f64) -> Point {
        let [x, y] = self.heading;
        Point::new(
            self.origin.x() + along * x - left * y,
            self.origin.y() + along * y + left * x,
        )
    }

    pub(super) fn along(self, point: Point) -> f64 {
        (point.x() - self.origin.x()) * self.heading[0] + (point.y() - self.origin.y()) * self.heading[1]
    }

    pub(super) fn left(self, point: Point) -> f64 {
        (point.y() - self.origin.y()) * self.heading[0] - (point.x() - self.origin.x()) * self.heading[1]
    }
}

/// The vector of length 1 in the same direction.
pub(super) fn unit([x, y]: [f64; 2]) -> [f64; 2] {
    let length = (x * x + y * y).sqrt();
    [x / length, y / length]
}
