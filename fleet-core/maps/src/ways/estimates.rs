//! Estimates of the distances between places, and the labels that are kept for them.

use std::collections::BTreeMap;
use std::sync::Arc;

use fleet_core::Point;

use super::Length;
use super::graph::Search;
use super::hubs::{Hubs, Label};
use super::network::{Access, Network};

type Key = (u64, u64);

pub(super) struct Estimates {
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
            ends: BTreeMap::new(),
            bytes: 0,
            budget,
            hand: (0, 0),
            search: Search::new(&network.forwards),
            marks: vec![f32::INFINITY; network.forwards.vertices()],
        }
    }

    /// The length of a short way between two places that differ.
    pub(super) fn length(
        &mut self,
        network: &Network,
        hubs: &Hubs,
        from: Point,
        to: Point,
    ) -> Option<Length> {
        let (from, to) = (self.end(network, hubs, from)?, self.end(network, hubs, to)?);
        to.access.usable.ok()?;
        let over = hubs.between(&from.label, &to.label, &mut self.marks);
        Some(network.whole(&from.access, &to.access, over))
    }

    fn end(&mut self, network: &Network, hubs: &Hubs, point: Point) -> Option<Arc<End>> {
        let key = (point.x().to_bits(), point.y().to_bits());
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
