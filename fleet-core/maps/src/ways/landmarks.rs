//! Lower bounds that lead a search to its goal.
//!
//! No way between two vertices is shorter than the difference of their distances from a third: the landmarks of Goldberg
//! and Harrelson. Unlike a straight line, this bound knows of walls, lanes and lifts.

use std::cmp::Reverse;

use petgraph::unionfind::UnionFind;

use super::graph::{Graph, Search};
use super::{Length, Link, NONE};

const LANDMARKS: usize = 8;

/// For a graph whose arcs all lead both ways.
pub(super) struct Landmarks {
    /// For each vertex, the lengths from the landmarks of its own part of the graph.
    lengths: Vec<[Length; LANDMARKS]>,
}

impl Landmarks {
    /// Also returns all vertices, first those that many of the ways from the landmarks pass.
    pub(super) fn new(graph: &Graph) -> (Self, Vec<u32>) {
        let count = graph.vertices();
        let mut parts = UnionFind::new(count);
        for from in 0..count {
            for &(to, _) in graph.links_of(from) {
                parts.union(from as u32, to);
            }
        }
        let parts = parts.into_labeling();
        let (mut lengths, mut traffic) = (vec![[NONE; LANDMARKS]; count], vec![0; count]);
        for k in 0..LANDMARKS {
            // Landmarks work best behind the ends of a way, so each is as far as it can be from those before.
            let mut farthest = vec![None; count];
            for ((part, lengths), vertex) in parts.iter().zip(&lengths).zip(0_u32..) {
                let best = &mut farthest[*part as usize];
                *best = Some((lengths.iter().min(), vertex)).max(*best);
            }
            let sources = Vec::from_iter(farthest.iter().flatten().map(|(_, vertex)| (*vertex, 0)));
            let (mut search, mut before, mut order) = (Search::new(graph), vec![None; count], Vec::new());
            let visit = |vertex: u32, length, _| {
                lengths[vertex as usize][k] = length;
                order.push(vertex as usize);
                true
            };
            search.run(
                graph,
                &sources,
                |_| 0,
                visit,
                |to, over| before[to as usize] = Some(over),
            );
            let mut behind = vec![1_u32; count];
            for &vertex in order.iter().rev() {
                // The square root lets a vertex that serves all landmarks win over one that lies next to a single one.
                traffic[vertex] += behind[vertex].isqrt();
                if let Some(over) = before[vertex] {
                    behind[over as usize] += behind[vertex];
                }
            }
        }
        let mut busiest = Vec::from_iter(0..count as u32);
        busiest.sort_by_key(|vertex| Reverse(traffic[*vertex as usize]));
        (Landmarks { lengths }, busiest)
    }

    /// Returns a lower bound of the way from any vertex to a goal that is reached over `links`.
    pub(super) fn towards(&self, links: &[Link]) -> impl Fn(u32) -> Length {
        let (mut low, mut high) = ([NONE; LANDMARKS], [0; LANDMARKS]);
        for &(vertex, more) in links {
            for (k, length) in self.lengths[vertex as usize].iter().enumerate() {
                low[k] = low[k].min(length.saturating_add(more));
                high[k] = high[k].max(length.saturating_sub(more));
            }
        }
        move |vertex| {
            let lengths = &self.lengths[vertex as usize];
            let bound = |k: usize| {
                low[k]
                    .saturating_sub(lengths[k])
                    .max(lengths[k].saturating_sub(high[k]))
            };
            (0..LANDMARKS).map(bound).fold(0, Length::max)
        }
    }
}
