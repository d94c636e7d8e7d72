//! How the poses of a body come in, whether they are believed or not.

use core::time::Duration;

use crate::place::Point;
use crate::time::Time;

/// A person pushes a body at up to this many metres a second, or steers it at its own speed.
pub(super) const BY_HAND: f64 = 1.5;
/// The time between two poses of a body that has shown no longer one, and the longest that counts.
pub(super) const USUAL_PERIOD: Duration = Duration::from_millis(500);
pub(super) const LONGEST_PERIOD: Duration = Duration::from_secs(2);
pub(super) const USUAL_STEP: f64 = BY_HAND * USUAL_PERIOD.as_secs_f64();

#[derive(Debug, Default)]
pub(super) struct Readings {
    /// The latest point, and when it was first and last read.
    latest: Option<(Point, [Time; 2])>,
    origin: Option<Point>,
    rest: Option<(Point, Time)>,
    /// For how long the last two poses of a driving body stayed the same.
    held: [Duration; 2],
    resumed: Time,
}

impl Readings {
    /// Takes a point that is off by up to `noise`. Returns the metres from the one before, and since when the pose is `here`.
    pub(super) fn add(&mut self, now: Time, here: Point, noise: f64, moves: bool) -> (f64, Time) {
        let (before, [first, last]) = self.latest.unwrap_or((here, [now; 2]));
        let step = before.distance(here);
        if now.since(last) > USUAL_PERIOD {
            self.resumed = now;
        }
        if before != here && moves {
            self.held = [self.held[1], last.since(first)];
        }
        if self
            .rest
            .is_none_or(|(point, _)| point.distance(here) > 2.0 * noise)
        {
            self.rest = Some((here, self.rest.map_or(Time::ZERO, |_| now)));
        }
        self.origin = self.origin.filter(|_| step <= USUAL_STEP).or(Some(here));
        let first = if before == here { first } else { now };
        self.latest = Some((here, [first, now]));
        (step, first)
    }

    /// The body sets out. The time that it has stood says nothing of how often its poses come.
    pub(super) fn set_out(&mut self) {
        self.held = [self.period(); 2];
    }

    /// The time between two poses of the body while it drives.
    pub(super) fn period(&self) -> Duration {
        self.held[0].min(self.held[1]).min(LONGEST_PERIOD)
    }

    /// The latest point, and when it was last read.
    pub(super) fn latest(&self) -> Option<(Point, Time)> {
        self.latest.map(|(here, [_, read])| (here, read))
    }

    /// The first point since the last long step.
    pub(super) const fn origin(&self) -> Option<Point> {
        self.origin
    }

    /// A point near the latest one, and when the pose last moved by more than its noise.
    pub(super) const fn rest(&self) -> Option<(Point, Time)> {
        self.rest
    }

    /// When the poses were last read again after a pause.
    pub(super) const fn resumed(&self) -> Time {
        self.resumed
    }
}
