//! A table of the distances between the places that were asked for lately.

use fleet_core::Place;

/// The most places in the table, which then has 128 MiB.
const PLACES: usize = 4096;
const BUCKETS: usize = 4 * PLACES;
/// How many places leave a full table at once. Each costs a write in every row, so more would make a long pause.
const LEAVING: usize = 32;
/// A place was used lately if the table has not been thinned this often since.
const LATELY: u64 = (PLACES / 4 / LEAVING) as u64;
const EMPTY: u16 = u16::MAX;

type Key = [u64; 2];

/// Places have numbers in the order in which they were added, until they take over those of places that have left.
pub(super) struct DistanceCache {
    /// The numbers of the places, by hash and with linear probing.
    buckets: Box<[u16; BUCKETS]>,
    rows: Vec<Row>,
    /// The numbers of the places that have left.
    vacant: Vec<usize>,
    /// How often the table was thinned.
    round: u64,
}

struct Row {
    key: Key,
    /// The first round in which the place no longer counts as used lately.
    stale: u64,
    /// To the other places, by their numbers. NaN is unknown, and infinity is no way.
    metres: Vec<f64>,
}

#[inline]
fn key(place: Place) -> Key {
    match place {
        Place::Point(point) => [point.x().to_bits(), point.y().to_bits()],
        Place::Site(number) => [u64::MAX, u64::from(number)],
    }
}

#[inline]
fn first_bucket([x, y]: Key) -> usize {
    // Round coordinates differ only in their high bits, which a product would lose.
    let mixed = x.rotate_right(40) ^ y.rotate_right(20);
    (mixed.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (64 - BUCKETS.ilog2())) as usize
}

impl DistanceCache {
    pub(super) fn new() -> Self {
        DistanceCache {
            buckets: Box::new([EMPTY; BUCKETS]),
            rows: Vec::new(),
            vacant: Vec::new(),
            round: 0,
        }
    }

    #[inline]
    pub(super) fn number(&mut self, place: Place) -> Option<usize> {
        let key = key(place);
        let mut bucket = first_bucket(key);
        loop {
            let number = usize::from(self.buckets[bucket % BUCKETS]);
            let row = self.rows.get_mut(number)?;
            if row.key[0] == key[0] && row.key[1] == key[1] {
                row.stale = self.round + LATELY;
                return Some(number);
            }
            bucket += 1;
        }
    }

    #[inline]
    pub(super) fn get(&mut self, from: Place, to: Place) -> Option<f64> {
        let (from, to) = (self.number(from)?, self.number(to)?);
        self.rows[from]
            .metres
            .get(to)
            .copied()
            .filter(|metres| !metres.is_nan())
    }

    pub(super) fn set(&mut self, from: usize, to: usize, metres: f64) {
        let row = &mut self.rows[from].metres;
        if row.len() <= to {
            let length = (to + 1).next_multiple_of(64);
            row.reserve_exact(length - row.len());
            row.resize(length, f64::NAN);
        }
        row[to] = metres;
    }

    pub(super) fn add(&mut self, place: Place) -> usize {
        let row = Row {
            key: key(place),
            stale: 0,
            metres: Vec::new(),
        };
        let number = self.vacant.pop().unwrap_or(self.rows.len());
        put(&mut self.rows, number, row);
        self.enter(number);
        number
    }

    fn enter(&mut self, number: usize) {
        let mut bucket = first_bucket(self.rows[number].key);
        while self.buckets[bucket] != EMPTY {
            bucket = (bucket + 1) % BUCKETS;
        }
        self.buckets[bucket] = number as u16;
    }

    /// Makes sure that two more places fit. Those that were not used lately leave first.
    pub(super) fn thin(&mut self) {
        if self.rows.len() + 2 <= PLACES + self.vacant.len() {
            return;
        }
        // Old places that are still used are stations. New ones are mostly where a robot happened to be.
        let (mut order, stale): (Vec<usize>, Vec<usize>) = (0..self.rows.len())
            .filter(|number| !self.vacant.contains(number))
            .partition(|number| self.rows[*number].stale > self.round);
        order.extend(stale);
        self.vacant.extend(order.drain(order.len() - LEAVING..));
        self.round += 1;
        self.buckets.fill(EMPTY);
        for number in order {
            self.enter(number);
            for gone in &self.vacant {
                if let Some(metres) = self.rows[number].metres.get_mut(*gone) {
                    *metres = f64::NAN;
                }
            }
        }
    }
}

/// Replaces the item with this number, or appends it if it is the next one.
pub(super) fn put<T>(items: &mut Vec<T>, number: usize, item: T) {
    match items.get_mut(number) {
        Some(old) => *old = item,
        None => items.push(item),
    }
}
