//! Lanes that are closed only to robots from some size on.

use alloc::vec::Vec;

use crate::sorted::Sort;

/// Lanes in their order, each with the least size class that may not take it.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub(in crate::movement) struct Bars(Vec<(u32, u8)>);

impl Bars {
    pub(in crate::movement) fn new(mut lanes: Vec<(u32, u8)>) -> Self {
        lanes.order();
        lanes.dedup_by_key(|(lane, _)| *lane);
        Bars(lanes)
    }

    #[inline]
    pub(in crate::movement) fn has(&self, lane: u32, size: u8) -> bool {
        let found = self.0.binary_search_by_key(&lane, |(lane, _)| *lane);
        found.is_ok_and(|k| self.0[k].1 <= size)
    }

    pub(in crate::movement) fn all(&self) -> &[(u32, u8)] {
        &self.0
    }

    /// The lanes that are closed to robots of this `size`.
    pub(in crate::movement) fn lanes(&self, size: u8) -> impl Iterator<Item = u32> {
        let closed = self.0.iter().filter(move |(_, least)| *least <= size);
        closed.map(|(lane, _)| *lane)
    }
}
