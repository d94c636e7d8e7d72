//! What a map says of the processor time that its answers take.

use core::time::Duration;

/// The processor time that the answers of a [`Travel`](super::Travel) take on a fast core of today.
///
/// A node reads no clock, so it adds up these costs to know when it has computed for long enough and must return to its
/// caller. The simulator lets nodes pause for the same sums. A factor of two does not matter to either of them.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub struct Costs {
    pub(super) place: Duration,
    pub(super) pair: Duration,
    pub(super) path: Duration,
}

impl Costs {
    /// Creates the costs of a map.
    ///
    /// `place` is paid once for each place that a node has not asked about before, and `pair` for the first
    /// [estimate](super::Travel::estimate) between two places. A later one counts for less, as if it came from a cache.
    /// `path` is paid for each [path](super::Travel::path).
    pub const fn new(place: Duration, pair: Duration, path: Duration) -> Self {
        Costs { place, pair, path }
    }

    /// The costs of a map that keeps a field of distances for each place, which takes a search of these `nanoseconds`.
    /// One field serves both ends of a way, so a place pays for half of a search.
    pub(super) const fn of_fields(nanoseconds: u64) -> Self {
        let half = Duration::from_nanos(nanoseconds / 2);
        Costs::new(half, Duration::from_nanos(10), half)
    }
}
