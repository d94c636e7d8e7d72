//! The kinds of robots that one planner moves. Robots of a kind have the same size, and may take the same lanes.

use alloc::vec;
use alloc::vec::Vec;

use crate::movement::Roadmap;

/// The most kinds.
pub(in crate::movement) const KINDS: usize = u32::BITS as usize;

#[derive(Clone, Debug)]
pub(in crate::movement) struct Mix {
    /// By kind: its size class. A larger robot has a higher one.
    pub(in crate::movement) sizes: Vec<u8>,
    /// By lane: a bit for each kind that may not take it. Empty if all may take all.
    pub(in crate::movement) shut: Vec<u32>,
    /// By [pair](pair) of size classes: the roadmap with the conflicts between two such robots.
    pub(in crate::movement) roadmaps: Vec<Roadmap>,
}

/// The number of a pair of size classes, whatever their order.
#[inline]
pub(in crate::movement) fn pair(one: u8, other: u8) -> usize {
    let (low, high) = (usize::from(one.min(other)), usize::from(one.max(other)));
    high * (high + 1) / 2 + low
}

impl Mix {
    /// All robots are discs of the roadmap's radius.
    pub(in crate::movement) fn uniform(roadmap: &Roadmap) -> Self {
        Mix {
            sizes: vec![0],
            shut: Vec::new(),
            roadmaps: vec![roadmap.clone()],
        }
    }

    #[inline]
    pub(in crate::movement) fn size(&self, kind: u8) -> u8 {
        self.sizes[usize::from(kind)]
    }

    /// The highest size class.
    #[inline]
    pub(in crate::movement) const fn largest(&self) -> u8 {
        (2 * self.roadmaps.len()).isqrt() as u8 - 1
    }

    /// The roadmap with the conflicts between robots of these size classes.
    pub(in crate::movement) fn between(&self, one: u8, other: u8) -> &Roadmap {
        &self.roadmaps[pair(one, other)]
    }

    #[inline]
    pub(in crate::movement) fn is_shut(&self, lane: u32, kind: u8) -> bool {
        self.shut
            .get(lane as usize)
            .is_some_and(|kinds| kinds >> kind & 1 == 1)
    }
}
