//! Whether the body moves, and how long its drives take.

use core::time::Duration;

use super::body::{Body, Progress};
use crate::movement::Footprint;
use crate::place::Place;
use crate::time::Time;

#[derive(Debug, Default)]
pub(super) struct Motion {
    looked: Time,
    is_busy: bool,
    /// Whether the body has been seen standing since its last drive. An earlier process may have left it driving.
    is_still: bool,
    /// Whether the body has been seen without anything to do since its last halt.
    has_stopped: bool,
    /// Where and when the present drive began.
    set_out: Option<(Place, Time)>,
    /// The ends of a drive that has just arrived, and how long it has taken.
    driven: Option<([Place; 2], Duration)>,
}

impl Motion {
    pub(super) fn look(&mut self, now: Time, body: &mut impl Body) -> Progress {
        let progress = body.look(now);
        (self.looked, self.is_busy) = (now, progress == Progress::Busy);
        self.is_still |= !self.is_busy;
        self.has_stopped = !self.is_busy;
        progress
    }

    /// The command may have ended since the last look. A body that acts while it is looked at gets no more time.
    pub(super) fn look_again(&self, body: &mut impl Body) -> Progress {
        body.look(self.looked)
    }

    pub(super) fn halt(&mut self, body: &mut impl Body) {
        body.halt();
        (self.is_busy, self.has_stopped) = (false, false);
    }

    /// The body has got a drive. One that is timed begins at this place and time.
    pub(super) const fn set_out(&mut self, start: Option<(Place, Time)>) {
        (self.set_out, self.is_still) = (start, false);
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
