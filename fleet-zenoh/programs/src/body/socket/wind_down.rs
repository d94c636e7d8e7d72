//! The further time that a standing body gets to answer the halt of cancelled work.

use std::time::Instant;

use super::protocol::State;

/// The metres, and the radians, by which the pose of a standing body may change while it moves its arm.
const SWAY: f64 = 0.25;

#[derive(Debug)]
pub(super) struct WindDown {
    end: Instant,
    /// Where the body stood when it began.
    pose: Option<[f64; 3]>,
    /// When the body was last seen to wind down as it may. The time limit of a halt counts from then.
    pub(super) seen: Option<Instant>,
}

impl WindDown {
    pub(super) fn new(end: Instant, state: Option<&State>) -> Self {
        let pose = state.and_then(|state| state.pose);
        WindDown {
            end,
            pose,
            seen: None,
        }
    }

    /// Takes the `state` of a body that the robot's loop permits to move.
    pub(super) fn note(&mut self, state: &State, now: Instant) {
        let stands = self
            .pose
            .zip(state.pose)
            .is_some_and(|([x0, y0, h0], [x, y, h])| {
                (x - x0).hypot(y - y0) <= SWAY && (h - h0).cos() >= SWAY.cos()
            });
        if stands && state.winding_down == Some(true) {
            self.seen = Some(now.min(self.end));
        }
    }

    pub(super) fn is_used_up(&self) -> bool {
        self.seen == Some(self.end)
    }
}
