//! Estimates of the distances between places, and the labels that are kept for them.

use std::collections::BTreeMap;
use std::sync::Arc;

use fleet_core::Point;

use super::graph::Search;
use super::hubs::{Hubs, Label};
use super::network::{Access, Network};
use super::{Length, NONE};

type Key = (u64, u64);

/// The most pairs that are kept, in 5 MiB. Each pair has one slot, which holds the pair that came last.
const PAIRS: usize = 1 << 17;

fn key(point: Point) -> Key {
    (point.x().to_bits(), point.y().to_bits())
}

pub(super) struct Estimates {
    /// The keys of two places, and the length between them.
    pairs: Vec<[u64; 5]>,
    ends: BTreeMap<Key, Arc<End>>,
    /// What the ends take, and may take.
    bytes: usize,
    budget: usize,
    /// The ends leave in turn by their keys, and this one left last. If the oldest left, a planner that goes round a few
    /// more places than fit would miss each of them.
    hand: Key,
    search: Search,
    marks: Vec<f32>,
}

struct End {
    access: Access,
    label: Label,
}

impl End {
    fn bytes(&self) -> usize {
        size_of::<(Key, End)>() + self.label.bytes()
    }
}

impl Estimates {
    pub(super) fn new(network: &Network, budget: usize) -> Self {
        Estimates {
            pairs: vec![[0; 5]; (budget / 8 / size_of::<[u64; 5]>()).clamp(1, PAIRS)],
            ends: BTreeMap::new(),
            bytes: 0,
            budget,
            hand: (0, 0),
            search: Search::new(&network.forwards),
            marks: vec![f32::INFINITY; network.forwards.vertices()],
        }
    }

    /// The length of a short way between two places that differ, or [`NONE`].
    pub(super) fn length(&mut self, network: &Network, hubs: &Hubs, from: Point, to: Point) -> Length {
        let ((a, b), (c, d)) = (key(from), key(to));
        let mix = |sum: u64, bits: &u64| {
            (sum.rotate_left(29) ^ bits.rotate_right(32)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
        };
        let slot = ((([a, b, c, d].iter().fold(0, mix) >> 32) * self.pairs.len() as u64) >> 32) as usize;
        // An empty slot looks like the way from the origin to itself, which is 0 long.
        if self.pairs[slot][..4] != [a, b, c, d] {
            self.pairs[slot] = [a, b, c, d, self.measure(network, hubs, from, to).unwrap_or(NONE)];
        }
        self.pairs[slot][4]
    }

    fn measure(&mut self, network: &Network, hubs: &Hubs, from: Point, to: Point) -> Option<Length> {
        let (from, to) = (self.end(network, hubs, from)?, self.end(network, hubs, to)?);
        to.access.usable.ok()?;
        let over = hubs.between(&from.label, &to.label, &mut self.marks);
        Some(network.whole(&from.access, &to.access, over))
    }

    fn end(&mut self, network: &Network, hubs: &Hubs, point: Point) -> Option<Arc<End>> {
        let key = key(point);
        if let Some(end) = self.ends.get(&key) {
            return Some(end.clone());
        }
        let access = network.access(point).ok()?;
        let [links, _] = network.links(&access);
        let label = hubs.label(&network.forwards, &links, &mut self.search);
        let end = Arc::new(End { access, label });
        self.bytes += end.bytes();
        while self.bytes > self.budget
            && let Some((&key, old)) = self.ends.range(self.hand..).chain(&self.ends).next()
        {
            (self.bytes, self.hand) = (self.bytes - old.bytes(), key);
            self.ends.remove(&key);
        }
        self.ends.insert(key, end.clone());
        Some(end)
    }
}
