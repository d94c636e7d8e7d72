//! What the collectors make of their readings.

use std::collections::VecDeque;

pub(super) fn percent(part: u64, whole: u64) -> f64 {
    100.0 * part as f64 / whole.max(1) as f64
}

/// The readings of the last five minutes.
#[derive(Default)]
pub(super) struct Window(VecDeque<f64>);

impl Window {
    const READINGS: usize = 300;

    /// Adds a reading, and returns its distance from the oldest.
    pub(super) fn change(&mut self, value: f64) -> f64 {
        self.0.push_front(value);
        self.0.truncate(Self::READINGS);
        self.0.back().map_or(0.0, |oldest| (value - oldest).abs())
    }
}
