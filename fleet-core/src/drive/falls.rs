//! Whether a body lies on the floor.
//!
//! Either it says so, or it states a larger radius while its pose jumps by up to its length. A radius that grows at a pick is
//! that of a load.

use core::time::Duration;

use super::state::{BodyState, Mode};
use crate::time::Time;

/// The metres by which a pose can jump when its body falls, or is stood up.
const LENGTH: f64 = 2.0;
/// The jump and the news of either may be this far apart.
pub(super) const LAG: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(super) struct Falls {
    /// The radius of the last state. `Some(None)` is the fleet's.
    radius: Option<Option<f64>>,
    /// When the radius last grew, unless it has shrunk since.
    grown: Option<Time>,
    /// Until when a larger radius is that of a load which the body has picked up.
    loads_until: Time,
    is_stated: bool,
    is_inferred: bool,
    /// Until when a fall, or the end of one, explains a jump.
    explains_until: Time,
}

impl Falls {
    /// Takes a state with a pose. A body without a link has not been stood up.
    pub(super) fn read(&mut self, now: Time, state: &BodyState) {
        let (radius, was_fallen) = (state.footprint.radius(), self.is_fallen());
        match self.radius.replace(radius) {
            Some(before) if radius > before && now >= self.loads_until => self.grown = Some(now),
            Some(before) if radius < before => (self.grown, self.is_inferred) = (None, false),
            _ => {}
        }
        self.is_stated = state.mode == Mode::Fallen;
        self.is_inferred &= !self.is_stated;
        if was_fallen != self.is_fallen() {
            self.explains_until = now + LAG;
        }
    }

    pub(super) fn note_pick(&mut self, now: Time) {
        self.loads_until = now + LAG;
    }

    /// Returns whether a fall explains a jump of these `metres`.
    pub(super) fn explain(&mut self, now: Time, metres: f64) -> bool {
        let has_grown = self.grown.is_some_and(|grown| now < grown + LAG);
        let explains = metres <= LENGTH && (has_grown || now < self.explains_until);
        self.is_inferred |= explains && has_grown && !self.is_stated;
        explains
    }

    pub(super) const fn is_fallen(&self) -> bool {
        self.is_stated || self.is_inferred
    }
}
