//! Whether the body moves, and how long its drives take.

use core::time::Duration;

use super::body::Progress;
use super::poses::JITTER;
use crate::movement::Footprint;
use crate::place::Place;
use crate::time::Time;

/// Some localisations are silent at rest. After this long without a newer pose, the last one of a drive counts.
pub(super) const QUIET: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(super) struct Motion {
    looked: Time,
    is_busy: bool,
    /// Whether the body has been seen standing since its last drive. An earlier process may have left it driving.
    is_still: bool,
    /// Whether the body has been seen without anything to do since its last halt.
    has_stopped: bool,
    /// When its last drive began, and when it came to stand. One that has failed may never have moved it.
    drive: Option<(Time, Time)>,
    has_failed: bool,
    /// Whether it has ended what an earlier process told it, or has got a new drive.
    is_taken_over: bool,
    /// Where and when the present drive began.
    set_out: Option<(Place, Time)>,
    /// The ends of a drive that has just arrived, and how long it has taken.
    driven: Option<([Place; 2], Duration)>,
}

impl Motion {
    pub(super) fn note_look(&mut self, now: Time, progress: &Progress) {
        (self.looked, self.is_busy) = (now, *progress == Progress::Busy);
        if !self.is_still {
            // An earlier process may have left it driving.
            let (_, stood) = self.drive.get_or_insert_default();
            (*stood, self.has_failed) = (now, !matches!(progress, Progress::Busy | Progress::Finished));
        }
        self.is_still |= !self.is_busy;
        self.is_taken_over |= self.is_still;
        self.has_stopped = !self.is_busy;
    }

    pub(super) const fn looked(&self) -> Time {
        self.looked
    }

    pub(super) const fn note_halt(&mut self) {
        (self.is_busy, self.has_stopped) = (false, false);
    }

    /// The body has got a drive. One that is timed begins `from` this place.
    pub(super) fn set_out(&mut self, now: Time, from: Option<Place>) {
        self.is_taken_over = true;
        (self.set_out, self.is_still, self.drive) = (from.map(|from| (from, now)), false, Some((now, now)));
    }

    pub(super) const fn is_taken_over(&self) -> bool {
        self.is_taken_over
    }

    /// Whether the body follows a drive, or brakes.
    pub(super) const fn moves(&self) -> bool {
        !self.is_still && self.drive.is_some()
    }

    /// For how long the body has stood since its last drive.
    pub(super) fn stood_for(&self, now: Time) -> Duration {
        self.drive.map_or(Duration::MAX, |(_, stood)| now.since(stood))
    }

    /// Whether the body may have gone on after its pose was `measured`. If it states no age, it has a `period` to tell that.
    pub(super) fn is_pose_late(&self, now: Time, measured: Time, period: Option<Duration>) -> bool {
        self.drive.is_some_and(|(began, stood)| {
            let is_final = match period {
                Some(period) => now + JITTER >= stood + period,
                None => now >= stood + QUIET && (measured >= began || self.has_failed),
            };
            measured + JITTER < stood && !is_final
        })
    }

    /// The time of the present drive tells nothing of stops and turns.
    pub(super) const fn stop_timing(&mut self) {
        self.set_out = None;
    }

    pub(super) fn arrive(&mut self, now: Time, to: Place) {
        let start = self.set_out.take();
        self.driven = start.map(|(from, since)| ([from, to], now.since(since)));
    }

    pub(super) const fn take_driven(&mut self) -> Option<([Place; 2], Duration)> {
        self.driven.take()
    }

    pub(super) const fn is_busy(&self) -> bool {
        self.is_busy
    }

    /// Whether a body with this `footprint` may still move in its dock. Work that was halted may take a while to end.
    pub(super) fn may_be_in_dock(&self, footprint: Footprint) -> bool {
        footprint.dock() > 0.0 && self.is_busy && self.is_still
    }

    pub(super) const fn has_stopped(&self) -> bool {
        self.has_stopped
    }

    pub(super) const fn is_still(&self) -> bool {
        self.is_still
    }
}
