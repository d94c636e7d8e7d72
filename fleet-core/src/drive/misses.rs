//! Drives that the body has finished, although its pose is not at their end.
//!
//! Either the body has stopped short, or its pose is late. So the robot keeps its floor, and waits for the pose before it
//! repeats the drive.

use core::time::Duration;

use crate::place::Place;
use crate::resource::is_near;
use crate::time::Time;

/// The wait for the pose. It doubles with each miss of the same point.
pub(super) const FIRST_PAUSE: Duration = Duration::from_millis(500);
/// This many misses of one point make a failed drive.
const TRIES: u32 = 3;

pub(super) const FALLS_SHORT: &str = "the body stops further from its points than the tolerance allows";

#[derive(Debug, Default)]
pub(super) struct Misses {
    /// When the body finished its latest drive, until it sets out again.
    finished: Option<Time>,
    /// The end of that drive, without traffic control.
    end: Option<Place>,
    /// The point that the body has missed before, and how often.
    missed: Option<(Place, u32)>,
}

pub(super) enum Verdict {
    Drive,
    Wait,
    Fail,
}

impl Misses {
    pub(super) const fn note_finished(&mut self, now: Time, end: Option<Place>) {
        (self.finished, self.end) = (Some(now), end);
    }

    /// Whether a drive `to` this place would repeat the finished one.
    pub(super) fn repeats(&self, to: Place) -> bool {
        self.end.is_some_and(|end| is_near(end, to))
    }

    /// The body is about to get a drive. `missed` is its first point, if the body was sent there already.
    pub(super) fn judge(&mut self, now: Time, missed: Option<Place>) -> Verdict {
        let Some((finished, point)) = self.finished.zip(missed) else {
            *self = Misses::default();
            return Verdict::Drive;
        };
        let same = self.missed.filter(|(before, _)| is_near(*before, point));
        let before = same.map_or(0, |(_, count)| count);
        if now < finished + FIRST_PAUSE * (1 << before) {
            return Verdict::Wait;
        }
        *self = Misses::default();
        if before + 1 == TRIES {
            return Verdict::Fail;
        }
        self.missed = Some((point, before + 1));
        Verdict::Drive
    }
}
