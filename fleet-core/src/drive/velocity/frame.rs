//! Poses, and the steps between them. `libm` gives the same sines on every machine.

use core::f64::consts::TAU;

use crate::movement::along;
use crate::place::{Point, Pose};

/// A pose, or a step as the body sees it: `x` is then ahead, and `y` to the left.
#[derive(Clone, Copy, Default, PartialEq, Debug)]
pub(super) struct Frame {
    pub(super) x: f64,
    pub(super) y: f64,
    pub(super) turn: f64,
}

impl Frame {
    pub(super) const fn at(point: Point, turn: f64) -> Self {
        Frame {
            x: point.x(),
            y: point.y(),
            turn,
        }
    }

    /// `None` without coordinates that one can compute with.
    pub(super) fn of(pose: Pose) -> Option<Self> {
        Some(Frame::at(pose.place.point()?, pose.heading())).filter(|it| it.length() + it.turn.abs() < 1e12)
    }

    pub(super) const fn point(self) -> Point {
        Point::new(self.x, self.y)
    }

    pub(super) fn length(self) -> f64 {
        libm::hypot(self.x, self.y)
    }

    pub(super) fn bearing(self) -> f64 {
        libm::atan2(self.y, self.x)
    }

    pub(super) fn times(self, factor: f64) -> Self {
        Frame {
            x: self.x * factor,
            y: self.y * factor,
            turn: self.turn * factor,
        }
    }

    /// The pose after `step`.
    pub(super) fn then(self, step: Frame) -> Self {
        let (sin, cos) = libm::sincos(self.turn);
        Frame {
            x: self.x + cos * step.x - sin * step.y,
            y: self.y + sin * step.x + cos * step.y,
            turn: libm::remainder(self.turn + step.turn, TAU),
        }
    }

    /// The step to `other`.
    pub(super) fn to(self, other: Frame) -> Self {
        let ((sin, cos), x, y) = (libm::sincos(self.turn), other.x - self.x, other.y - self.y);
        Frame {
            x: cos * x + sin * y,
            y: cos * y - sin * x,
            turn: libm::remainder(other.turn - self.turn, TAU),
        }
    }
}

/// The point that is `metres` on the way `from` one point `to` another, or the nearer end.
pub(super) fn towards(from: Point, to: Point, metres: f64) -> Point {
    along([from, to], (metres / from.distance(to).max(1e-9)).clamp(0.0, 1.0))
}
