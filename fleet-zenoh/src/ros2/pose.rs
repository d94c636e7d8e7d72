//! Between the poses of ROS, which are in space, and poses on the floor.

use super::message::{Point, Pose, PoseStamped, Quaternion};

impl Pose {
    /// Returns the pose at a point of the floor. `heading` is in radians, counter-clockwise from the x axis.
    pub fn on_floor(x: f64, y: f64, heading: f64) -> Self {
        let (z, w) = (heading / 2.0).sin_cos();
        Pose {
            position: Point { x, y, z: 0.0 },
            orientation: Quaternion { x: 0.0, y: 0.0, z, w },
        }
    }
}

impl Quaternion {
    /// Returns the turn about the vertical axis, in radians, counter-clockwise from the x axis.
    pub fn heading(&self) -> f64 {
        let Quaternion { x, y, z, w } = self;
        (2.0 * (w * z + x * y)).atan2(1.0 - 2.0 * (y * y + z * z))
    }
}

impl PoseStamped {
    /// Returns whether this is a place in `frame`: its numbers are finite, and it names that frame or none.
    pub fn is_in(&self, frame: &str) -> bool {
        let Pose {
            position,
            orientation,
        } = &self.pose;
        let own = self.header.frame_id.trim_start_matches('/');
        let is_finite = (position.x + position.y + orientation.heading()).is_finite();
        is_finite && (own.is_empty() || own == frame.trim_start_matches('/'))
    }
}
