//! Lengths between places.

use alloc::vec::Vec;

use super::spec::wrong;
use crate::invalid::Invalid;
use crate::place::Point;

/// Straight ways between more places than this are reckoned each time: a table of them would not fit into the
/// processor's caches, and for 20,000 places it would have 3 GB.
const TABLE: usize = 2_048;

/// The lengths of the ways between places, in metres. Places have numbers, from 0 on.
#[derive(Clone, Debug)]
pub struct Ways {
    pub(super) places: usize,
    /// From the first to all, from the second to all, ...; empty where the points tell.
    from: Vec<f64>,
    /// To the first from all, ...; empty if that is the same.
    to: Vec<f64>,
    /// Where the places are, if all ways are straight.
    points: Vec<(f64, f64)>,
    /// Whether a route may get longer when it loses a stop.
    pub(super) shorter_detours: bool,
}

/// The lengths of the ways from one place to all, or from all to it.
pub(super) trait Row<'a>: Copy {
    fn from(ways: &'a Ways, place: u32) -> Self;
    fn to(ways: &'a Ways, place: u32) -> Self;
    fn way(self, place: u32) -> f64;
}

impl<'a> Row<'a> for &'a [f64] {
    #[inline]
    fn from(ways: &'a Ways, place: u32) -> Self {
        &ways.from[place as usize * ways.places..][..ways.places]
    }

    #[inline]
    fn to(ways: &'a Ways, place: u32) -> Self {
        if ways.to.is_empty() {
            return Row::from(ways, place);
        }
        &ways.to[place as usize * ways.places..][..ways.places]
    }

    #[inline]
    fn way(self, place: u32) -> f64 {
        self[place as usize]
    }
}

/// Straight ways, which are reckoned.
#[derive(Clone, Copy)]
pub(super) struct Lines<'a> {
    points: &'a [(f64, f64)],
    own: (f64, f64),
}

impl<'a> Row<'a> for Lines<'a> {
    fn from(ways: &'a Ways, place: u32) -> Self {
        Lines {
            points: &ways.points,
            own: ways.points[place as usize],
        }
    }

    fn to(ways: &'a Ways, place: u32) -> Self {
        Row::from(ways, place)
    }

    #[inline]
    fn way(self, place: u32) -> f64 {
        straight(self.own, self.points[place as usize])
    }
}

/// How far two points are from each other.
#[inline]
fn straight(a: (f64, f64), b: (f64, f64)) -> f64 {
    let (x, y) = (a.0 - b.0, a.1 - b.1);
    libm::sqrt(x * x + y * y)
}

impl Ways {
    /// Creates ways from a table: `lengths[a * places + b]` is the length of the way from place `a` to place `b`. Where
    /// there is no way it is `f64::INFINITY`.
    ///
    /// # Errors
    /// If the number of lengths is not `places` squared, or if a length is negative or NaN.
    pub fn new(places: usize, lengths: Vec<f64>) -> Result<Self, Invalid> {
        if lengths.len() != places * places {
            return Err(wrong("ways", "must be as many as places squared"));
        }
        if lengths.iter().any(|length| length.is_nan() || *length < 0.0) {
            return Err(wrong("ways", "must not be negative, or no number"));
        }
        let turned = || (0..places).flat_map(|b| (0..places).map(move |a| (a, b)));
        let symmetric = turned().all(|(a, b)| lengths[a * places + b] == lengths[b * places + a]);
        let to = if symmetric {
            Vec::new()
        } else {
            turned().map(|(a, b)| lengths[a * places + b]).collect()
        };
        Ok(Ways {
            places,
            from: lengths,
            to,
            points: Vec::new(),
            shorter_detours: false,
        })
    }

    /// Says that the way over a third place may be shorter than the direct one, as with rounded or measured lengths.
    ///
    /// The search then checks the limits of a route also after it has taken stops out. Without this it relies on the
    /// triangle inequality, which shortest paths keep.
    #[must_use]
    pub const fn with_shorter_detours(mut self) -> Self {
        self.shorter_detours = true;
        self
    }

    /// Creates straight ways between points, given as `(x, y)` in metres. Places have the numbers of the points.
    pub fn straight(points: &[(f64, f64)]) -> Self {
        let mut from = Vec::new();
        if points.len() <= TABLE {
            from.reserve_exact(points.len() * points.len());
            for a in points {
                from.extend(points.iter().map(|b| straight(*a, *b)));
            }
        }
        Ways {
            places: points.len(),
            from,
            to: Vec::new(),
            points: points.to_vec(),
            shorter_detours: false,
        }
    }

    pub(super) const fn are_straight(&self) -> bool {
        !self.points.is_empty()
    }

    /// Whether each way is as long as the way back.
    pub(super) const fn are_symmetric(&self) -> bool {
        self.to.is_empty()
    }

    /// Where a place is, if all ways are straight.
    pub(super) fn point(&self, place: u32) -> Point {
        let (x, y) = self.points[place as usize];
        Point::new(x, y)
    }

    /// Between these places only, in this order.
    pub(super) fn part(&self, places: &[u32]) -> Ways {
        if !self.points.is_empty() {
            let points: Vec<(f64, f64)> = places.iter().map(|place| self.points[*place as usize]).collect();
            return Ways::straight(&points);
        }
        let table = |table: &[f64]| -> Vec<f64> {
            let row = |place: &u32| &table[*place as usize * self.places..][..self.places];
            let rows = places.iter().filter(|_| !table.is_empty()).map(row);
            rows.flat_map(|row| places.iter().map(|place| row[*place as usize]))
                .collect()
        };
        Ways {
            places: places.len(),
            from: table(&self.from),
            to: table(&self.to),
            points: Vec::new(),
            shorter_detours: self.shorter_detours,
        }
    }

    #[inline]
    pub(crate) fn length(&self, a: u32, b: u32) -> f64 {
        match self.from.get(a as usize * self.places + b as usize) {
            Some(length) => *length,
            None => self.reckon(a, b),
        }
    }

    /// Apart, so that a table is read without delay.
    #[inline(never)]
    fn reckon(&self, a: u32, b: u32) -> f64 {
        straight(self.points[a as usize], self.points[b as usize])
    }

    /// Whether the lengths are in a table.
    pub(super) fn has_table(&self) -> bool {
        !self.from.is_empty()
    }
}
