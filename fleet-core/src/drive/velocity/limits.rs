//! What a body can do, and what it is told.

use core::time::Duration;

use crate::invalid::{Invalid, in_range};

/// How a body that takes velocities can move.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Limits {
    pub(super) ahead: f64,
    pub(super) sideways: f64,
    pub(super) turn: f64,
    pub(super) braking: f64,
    pub(super) lag: f64,
    pub(super) sway: f64,
}

impl Limits {
    /// Takes the top speeds `ahead` and `sideways` in metres a second, and that of a `turn` on the spot in radians a second.
    /// `sideways` is 0 for a body that cannot step aside. Each body must be able to move slowly backwards.
    ///
    /// # Errors
    /// Unless they are from 0.05, 0 and 0.1 to 10.
    pub fn new(ahead: f64, sideways: f64, turn: f64) -> Result<Self, Invalid> {
        Ok(Limits {
            ahead: in_range("ahead", ahead, 0.05, 10.0)?,
            sideways: in_range("sideways", sideways, 0.0, 10.0)?,
            turn: in_range("turn", turn, 0.1, 10.0)?,
            braking: 1.0,
            lag: 0.3,
            sway: 0.05,
        })
    }

    /// Sets how hard the body can brake and speed up, in m/s². The default is 1.
    ///
    /// # Errors
    /// Unless it is from 0.05 to 50.
    pub fn with_braking(mut self, deceleration: f64) -> Result<Self, Invalid> {
        self.braking = in_range("braking", deceleration, 0.05, 50.0)?;
        Ok(self)
    }

    /// Sets the `seconds` in which the body makes two thirds of a change of its velocity. The default is 0.3.
    ///
    /// # Errors
    /// Unless they are from 0 to 2.
    pub fn with_lag(mut self, seconds: f64) -> Result<Self, Invalid> {
        self.lag = in_range("lag", seconds, 0.0, 2.0)?;
        Ok(self)
    }

    /// Sets by how many `metres` the poses of the standing body differ, by sway and noise. The default is 0.05.
    ///
    /// # Errors
    /// Unless they are from 0.005 to 0.2.
    pub fn with_sway(mut self, metres: f64) -> Result<Self, Invalid> {
        self.sway = in_range("sway", metres, 0.005, 0.2)?;
        Ok(self)
    }

    pub(super) fn steps_sideways(self) -> bool {
        self.sideways > 0.0
    }
}

/// One command for the motors, in the body's own frame. It replaces the one before.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Velocity {
    /// In metres a second; negative is backwards.
    pub ahead: f64,
    /// In metres a second; negative is to the right.
    pub left: f64,
    /// In radians a second, counter-clockwise.
    pub turn: f64,
    /// The body must begin to stop after this time, which is at most half a second.
    pub duration: Duration,
}

pub(super) const STAND: Velocity = Velocity {
    ahead: 0.0,
    left: 0.0,
    turn: 0.0,
    duration: Duration::from_millis(500),
};

impl Velocity {
    pub(super) fn speed(self) -> f64 {
        libm::hypot(self.ahead, self.left)
    }

    /// Keeps the direction.
    pub(super) fn at_most(self, speed: f64) -> Self {
        let share = (speed / self.speed().max(1e-9)).min(1.0);
        Velocity {
            ahead: self.ahead * share,
            left: self.left * share,
            ..self
        }
    }
}
