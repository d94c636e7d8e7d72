//! Compares the load that a body tells with what its robot knows.

use core::time::Duration;

use crate::condition::LoadMismatch;
use crate::time::Time;

/// A sensor may lag behind the work for this long.
const LAG: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(super) struct LoadCheck {
    /// The difference, and since when it holds.
    found: Option<(LoadMismatch, Time)>,
    /// Whether the robot surely carries a load, and whether it may.
    carries: (bool, bool),
}

impl LoadCheck {
    /// Notes whether the robot surely carries a load, and whether it may.
    pub(super) const fn expect(&mut self, carries: (bool, bool)) {
        self.carries = carries;
    }

    /// Compares the load that the body has `told` with the expected one.
    pub(super) fn compare(&mut self, now: Time, told: Option<f64>) {
        let (surely, perhaps) = self.carries;
        let mismatch = match told {
            Some(told) if told <= 0.0 && surely => Some(LoadMismatch::Vanished),
            Some(told) if told > 0.0 && !perhaps => Some(LoadMismatch::Unexplained),
            Some(_) => None,
            // Only a reading ends the doubt, or a person who clears the load.
            None => self
                .found
                .map(|(found, _)| found)
                .filter(|found| surely && *found == LoadMismatch::Vanished),
        };
        let known = self.found.filter(|(found, _)| Some(*found) == mismatch);
        self.found = known.or(mismatch.map(|mismatch| (mismatch, now)));
    }

    /// Whether the two differ at this moment. No work may begin then.
    pub(super) const fn differs(&self) -> bool {
        self.found.is_some()
    }

    /// The difference, if it has lasted.
    pub(super) fn mismatch(&self, now: Time) -> Option<LoadMismatch> {
        let (mismatch, since) = self.found?;
        (now.since(since) >= LAG).then_some(mismatch)
    }
}
