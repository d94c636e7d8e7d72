//! A directed graph, and Dijkstra's search from several vertices at once.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::{Length, Link, NONE};

#[derive(PartialEq)]
pub(super) struct Graph {
    /// Where the links of each vertex begin, and where the last ones end.
    starts: Vec<usize>,
    links: Vec<Link>,
}

impl Graph {
    pub(super) fn new(vertices: usize, mut arcs: Vec<(u32, u32, Length)>) -> Self {
        arcs.sort_unstable();
        arcs.dedup_by_key(|(from, to, _)| (*from, *to));
        Graph {
            starts: (0..=vertices as u32)
                .map(|vertex| arcs.partition_point(|arc| arc.0 < vertex))
                .collect(),
            links: arcs.iter().map(|(_, to, length)| (*to, *length)).collect(),
        }
    }

    pub(super) fn vertices(&self) -> usize {
        self.starts.len() - 1
    }

    #[inline]
    pub(super) fn links_of(&self, vertex: usize) -> &[Link] {
        &self.links[self.starts[vertex]..self.starts[vertex + 1]]
    }

    /// The length from the nearest of `sources` to every vertex. `improved(vertex, before)` tells of each better way.
    pub(super) fn search(&self, sources: &[Link], mut improved: impl FnMut(u32, u32)) -> Vec<Length> {
        let mut field = vec![NONE; self.vertices()];
        // One number compares faster than a pair.
        let entry = |vertex: u32, length: Length| Reverse(u128::from(length) << 64 | u128::from(vertex));
        let mut open = BinaryHeap::new();
        for &(vertex, length) in sources {
            field[vertex as usize] = field[vertex as usize].min(length);
            open.push(entry(vertex, length));
        }
        while let Some(Reverse(next)) = open.pop() {
            let (at, length) = (next as u32 as usize, (next >> 64) as Length);
            if length > field[at] {
                continue;
            }
            for &(to, more) in self.links_of(at) {
                let length = length.saturating_add(more);
                if length < field[to as usize] {
                    field[to as usize] = length;
                    improved(to, at as u32);
                    open.push(entry(to, length));
                }
            }
        }
        field
    }
}

/// The best of `links` by which to end a way from the sources of `field`, with the whole length.
pub(super) fn best(field: &[Length], links: &[Link]) -> Link {
    let whole = links
        .iter()
        .map(|&(vertex, more)| (vertex, field[vertex as usize].saturating_add(more)));
    whole.min_by_key(|(_, length)| *length).unwrap_or((0, NONE))
}
