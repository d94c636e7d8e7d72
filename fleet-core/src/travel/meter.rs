//! Counts the work of a node, so that no call computes for long.
//!
//! Work is counted and never timed, because the same inputs must give the same run. Its unit is the processor time of
//! the machine on which the constants were calibrated. What a distance costs follows only from what the node has asked
//! before, and not from the cache of the map, which other nodes of a simulation or the application may have filled.

use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use core::time::Duration;

use super::{PlaceError, Travel};
use crate::place::{Place, Point};

/// A call begins no further step of a long computation after this much work.
pub(crate) const SLICE: Duration = Duration::from_millis(8);

/// A node that has more to compute asks to be called again after this time. Its clock goes on, so a loop that runs
/// until nothing is due comes to an end.
pub(crate) const AT_ONCE: Duration = Duration::from_micros(1);

/// The nanoseconds that a planner spends on what it does with one distance.
const USE_OF_DISTANCE: u64 = 15;

/// A meter remembers the places that were asked about in this many bits, and forgets them when a quarter are set.
const BITS: usize = 1 << 16;

/// The work that a node or a job has done. It decides only where a computation pauses, so all meters count as equal.
#[derive(Clone, Default, Debug)]
pub(crate) struct Meter {
    nanoseconds: u64,
    /// A bit for the hash of each known place. This stays empty on maps for which a new place costs nothing.
    known: Vec<u64>,
    places: usize,
}

impl PartialEq for Meter {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Meter {}

impl Hash for Meter {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Meter {
    pub(crate) const fn total(&self) -> Duration {
        Duration::from_nanos(self.nanoseconds)
    }

    #[inline]
    pub(crate) const fn charge(&mut self, work: Duration) {
        self.nanoseconds += work.as_nanos() as u64;
    }

    /// Notes a place, and returns whether it is new.
    #[inline]
    fn learn(&mut self, place: Place) -> bool {
        let key = match place {
            Place::Point(point) => point.x().to_bits().rotate_right(40) ^ point.y().to_bits().rotate_right(20),
            Place::Site(number) => u64::from(number),
        };
        let bit = (key.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (64 - BITS.ilog2())) as usize;
        let is_new = self.known.get(bit / 64).is_none_or(|word| word >> (bit % 64) & 1 == 0);
        if is_new {
            self.remember(bit);
        }
        is_new
    }

    #[cold]
    fn remember(&mut self, bit: usize) {
        if self.places.is_multiple_of(BITS / 4) {
            self.known = alloc::vec![0; BITS / 64];
        }
        self.places += 1;
        self.known[bit / 64] |= 1 << (bit % 64);
    }
}

/// A map that is lent to one call: it answers with [estimates](Travel::estimate), and charges them to a meter.
pub(crate) struct Metered<'a, T: ?Sized = dyn Travel + 'a> {
    map: &'a mut T,
    meter: &'a mut Meter,
    /// The nanoseconds of a new place and of a distance.
    place: u64,
    pair: u64,
    /// The reading of the meter at which this call has had its slice.
    end: u64,
}

impl<'a, T: Travel + ?Sized> Metered<'a, T> {
    pub(crate) fn new(map: &'a mut T, meter: &'a mut Meter) -> Self {
        let costs = map.costs();
        // A map that states absurd costs only gets the shortest slices.
        let nanoseconds = |cost: Duration| cost.min(Duration::from_secs(1)).as_nanos() as u64;
        Metered {
            place: nanoseconds(costs.place),
            pair: nanoseconds(costs.pair) + USE_OF_DISTANCE,
            end: meter.nanoseconds + SLICE.as_nanos() as u64,
            map,
            meter,
        }
    }

    pub(crate) const fn charge(&mut self, work: Duration) {
        self.meter.charge(work);
    }

    pub(crate) const fn is_spent(&self) -> bool {
        self.meter.nanoseconds >= self.end
    }

    #[inline]
    pub(super) fn expect(&mut self, place: Place) {
        if self.place > 0 && self.meter.learn(place) {
            self.meter.nanoseconds += self.place;
        }
    }

    fn charge_path(&mut self) {
        self.charge(self.map.costs().path.min(Duration::from_secs(1)));
    }
}

impl<T: Travel + ?Sized> Travel for Metered<'_, T> {
    #[inline]
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        self.meter.nanoseconds += self.pair;
        self.expect(from);
 self.expect(to);
        self.map.estimate(from, to)
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        self.map.check(place)
    }

    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        self.charge_path();
        self.map.path(from, to)
    }

    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        self.charge_path();
        self.map.paths(from, to)
    }

    fn prepare(&mut self, place: Place) {
        self.map.prepare(place);
    }
}
