//! How much longer trips take than their metres at full speed: through stops, turns and making way. Robots plan and bid
//! with this one factor. The metres include the [holdups](crate::holdup) that were expected, so no wait counts twice.

use core::time::Duration;

/// A trip counts less by this share with each later one.
const FADING: u64 = 128;
/// The factor is told after this many trips.
const FEWEST: u32 = 8;
/// It is told again when it has changed by this many percent of itself: each change makes all robots plan again.
const CHANGE: u32 = 3;
/// A longer trip has met a blockage, which says nothing of later ones. It counts as this many times its free time.
const LONGEST: u32 = 8;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Pace {
    /// Sums of milliseconds.
    taken: u64,
    free: u64,
    trips: u32,
    /// In percent.
    pub(crate) told: Option<u16>,
}

impl Pace {
    /// A trip has `taken` this long. At full speed its metres take the time `free`.
    pub(crate) fn note(&mut self, taken: Duration, free: Duration) {
        let add = |sum: &mut u64, span: Duration| {
            *sum = (*sum - *sum / FADING).saturating_add(span.as_millis() as u64)
        };
        add(&mut self.taken, taken.min(free.saturating_mul(LONGEST)));
        add(&mut self.free, free);
        self.trips = self.trips.saturating_add(1);
        let percent =
            (self.taken.saturating_mul(100) / self.free.max(1)).clamp(100, u64::from(100 * LONGEST)) as u16;
        let is_news = self
            .told
            .is_none_or(|told| u32::from(told.abs_diff(percent)) * 100 >= CHANGE * u32::from(told));
        if self.trips >= FEWEST && is_news {
            self.told = Some(percent);
        }
    }
}
