//! Counts the work of a node, so that no call computes for long.
//!
//! Work is counted and never timed, because the same inputs must give the same run. Its unit is the processor time of
//! the machine on which the constants were calibrated. What a distance costs follows only from what the node has asked
//! before, and not from the cache of the map, which other nodes of a simulation or the application may have filled.

use alloc::vec::Vec;
use core::fmt;
use core::hash::{Hash, Hasher};
use core::time::Duration;

use super::{PlaceError, Travel};
use crate::panics::catch;
use crate::place::{Place, Point};

/// A call begins no further step of a long computation after this much work.
pub(crate) const SLICE: Duration = Duration::from_millis(8);

/// A node that has more to compute asks to be called again after this time. Its clock goes on, so a loop that runs
/// until nothing is due comes to an end.
pub(crate) const AT_ONCE: Duration = Duration::from_micros(1);

/// The nanoseconds that a planner spends on what it does with one distance.
const USE_OF_DISTANCE: u64 = 15;

/// A pair of places that costs less than this many nanoseconds is not worth remembering, and is charged each time.
const CHEAP_PAIR: u64 = 30;

/// The work that a node or a job has done. It decides only where a computation pauses, so all meters count as equal.
#[derive(Clone, Default, Debug)]
pub(crate) struct Meter {
    nanoseconds: u64,
    /// What was asked about before, and so costs little or nothing.
    places: Known<16>,
    pairs: Known<19>,
}

/// A bit for each hash of `BITS` bits that was seen. It takes no memory before the first one, and forgets all of them
/// when a quarter of its bits are set, as the cache of a map forgets.
#[derive(Clone, Default)]
struct Known<const BITS: u32> {
    words: Vec<u64>,
    count: usize,
}

impl<const BITS: u32> Known<BITS> {
    /// Notes a hash, and returns whether it is new.
    #[inline]
    fn learn(&mut self, hash: u64) -> bool {
        let bit = (hash >> (64 - BITS)) as usize;
        let is_new = self
            .words
            .get(bit / 64)
            .is_none_or(|word| word >> (bit % 64) & 1 == 0);
        if is_new {
            if self.count.is_multiple_of(1 << (BITS - 2)) {
                self.words = alloc::vec![0; 1 << (BITS - 6)];
            }
            self.count += 1;
            self.words[bit / 64] |= 1 << (bit % 64);
        }
        is_new
    }
}

impl<const BITS: u32> fmt::Debug for Known<BITS> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.count.fmt(f)
    }
}

/// Fibonacci hashing: the high bits depend on all bits of the key.
#[inline]
const fn spread(key: u64) -> u64 {
    key.wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

#[inline]
fn hash(place: Place) -> u64 {
    spread(match place {
        // Round coordinates differ only in their high bits, which a product would lose.
        Place::Point(point) => point.x().to_bits().rotate_right(40) ^ point.y().to_bits().rotate_right(20),
        Place::Site(number) => u64::from(number),
    })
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
}

/// A map that is lent to one call: it answers with [estimates](Travel::estimate), and charges them to a meter. If the
/// map panics, there is no way.
pub(crate) struct Metered<'a, T: ?Sized = dyn Travel + 'a> {
    map: &'a mut T,
    meter: &'a mut Meter,
    /// The nanoseconds of a new place and of a new pair.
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
            pair: nanoseconds(costs.pair),
            end: meter.nanoseconds + SLICE.as_nanos() as u64,
            map,
            meter,
        }
    }

    pub(crate) const fn charge(&mut self, work: Duration) {
        self.meter.charge(work);
    }

    pub(super) const fn work(&self) -> Duration {
        self.meter.total()
    }

    pub(crate) const fn is_spent(&self) -> bool {
        self.meter.nanoseconds >= self.end
    }

    #[inline]
    pub(super) fn expect(&mut self, place: Place) {
        if self.place > 0 && self.meter.places.learn(hash(place)) {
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
        self.meter.nanoseconds += USE_OF_DISTANCE;
        let pair = spread(hash(from).rotate_left(29) ^ hash(to));
        self.meter.nanoseconds += match self.pair < CHEAP_PAIR || self.meter.pairs.learn(pair) {
            true => self.pair,
            // A map with costly pairs has a large cache, in which a look takes its time too.
            false => self.pair / 2,
        };
        self.expect(from);
        self.expect(to);
        catch(|| self.map.estimate(from, to)).unwrap_or_default()
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        // Such a place has no ways either, so its task waits.
        catch(|| self.map.check(place)).unwrap_or(Ok(()))
    }

    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        self.charge_path();
        catch(|| self.map.path(from, to)).unwrap_or_default()
    }

    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        self.charge_path();
        catch(|| self.map.paths(from, to)).unwrap_or_default()
    }

    fn prepare(&mut self, place: Place) {
        let _ = catch(|| self.map.prepare(place));
    }
}
