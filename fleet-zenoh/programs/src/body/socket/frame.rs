//! Between the coordinates of the fleet's map and those of a body's own map.

use std::f64::consts::{PI, TAU};

use fleet_core::Point;

/// Where the origin of the body's map is in the fleet's map: x, y and heading.
#[derive(Clone, Copy, Debug)]
pub(super) struct Origin(pub(super) [f64; 3]);

impl Origin {
    pub(super) fn to_fleet(self, [x, y, heading]: [f64; 3]) -> (Point, f64) {
        let Origin([east, north, turn]) = self;
        let (sin, cos) = turn.sin_cos();
        let point = Point::new(east + cos * x - sin * y, north + sin * x + cos * y);
        (point, wrapped(heading + turn))
    }

    pub(super) fn to_body(self, point: Point) -> [f64; 2] {
        let Origin([east, north, turn]) = self;
        let ((sin, cos), x, y) = (turn.sin_cos(), point.x() - east, point.y() - north);
        [cos * x + sin * y, cos * y - sin * x]
    }

    pub(super) fn heading_to_body(self, heading: f64) -> f64 {
        wrapped(heading - self.0[2])
    }
}

fn wrapped(angle: f64) -> f64 {
    match angle.abs() <= PI {
        true => angle,
        false => (angle + PI).rem_euclid(TAU) - PI,
    }
}
