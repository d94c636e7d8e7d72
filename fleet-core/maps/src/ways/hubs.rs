//! Ways that are nearly the shortest, without a search of the whole graph.
//!
//! Some busy vertices are hubs, and a table has the lengths between them. A place searches only its surroundings. Two near
//! places meet there, and two far ones take the best pair of their hubs. Each length is that of a real way, so none is
//! too short.

use super::graph::{Graph, Search};
use super::{Length, Link, NONE};

/// The most hubs. Their table then has 9 MiB.
const HUBS: usize = 1536;
/// In shares of the graph: what a hub keeps free of others, what it searches for its neighbours, and what a place searches.
const COVERED: usize = 2;
const AROUND_HUB: usize = 12;
const AROUND_PLACE: usize = 6;

/// For a graph whose arcs all lead both ways.
pub(super) struct Hubs {
    /// The nearest hub of each vertex. A small part of the graph may have none.
    nearest: Vec<Link>,
    /// The lengths from each hub to all others.
    table: Vec<Box<[Short]>>,
    /// The work of searching about as many vertices as there are for each hub.
    share: usize,
}

/// What a place knows of its surroundings.
pub(super) struct Label {
    /// The vertices that its search has reached.
    vertices: Box<[(u32, Short)]>,
    /// Up to this length, that search has found all shortest ways.
    radius: Length,
    /// The hubs to which no way over another of them is nearly as short.
    hubs: Box<[(u32, Short)]>,
}

/// A length in half the memory. It is rounded up, so that no sum is too short.
#[derive(Clone, Copy)]
struct Short(f32);

impl Short {
    fn new(length: Length) -> Self {
        Short(if length == NONE {
            f32::INFINITY
        } else {
            (length as f32).next_up()
        })
    }

    fn get(self) -> f64 {
        f64::from(self.0)
    }
}

impl Hubs {
    /// `busiest` has all vertices, in the order in which they are tried as hubs.
    pub(super) fn new(graph: &Graph, busiest: &[u32]) -> Self {
        // The work for the table grows with the square of the hubs. This keeps it at that of a few searches.
        let mut share = graph.work() / (graph.work() / 8).isqrt().clamp(1, HUBS * 2 / 3);
        let mut search = Search::new(graph);
        let hubs = loop {
            match choose(graph, busiest, share, &mut search) {
                Some(hubs) => break hubs,
                None => share *= 2,
            }
        };
        let mut owners = vec![0; graph.vertices()];
        hubs.iter()
            .zip(0..)
            .for_each(|((vertex, _), hub)| owners[*vertex as usize] = hub);
        let field = graph.search(&hubs, |to, over| owners[to as usize] = owners[over as usize]);
        let mut this = Hubs {
            nearest: owners.into_iter().zip(field).collect(),
            table: Vec::new(),
            share,
        };
        let between = this.link(graph, &hubs, &mut search);
        let row = |hub| {
            between
                .search(&[(hub, 0)], |_, _| {})
                .iter()
                .copied()
                .map(Short::new)
                .collect()
        };
        this.table = (0..hubs.len() as u32).map(row).collect();
        this
    }

    /// The graph of the `hubs` alone.
    fn link(&self, graph: &Graph, hubs: &[Link], search: &mut Search) -> Graph {
        let mut lengths = Vec::new();
        for hub in hubs {
            search.spread(graph, &[*hub], AROUND_HUB * self.share, |_, _| {});
            lengths.push(self.reached(search, hubs.len()));
        }
        // The arcs between the vertices of two hubs make sure that whatever is connected stays so.
        for (from, &(a, before)) in self.nearest.iter().enumerate().filter(|(_, link)| link.1 != NONE) {
            for &(to, length) in graph.links_of(from) {
                let (b, after) = self.nearest[to as usize];
                let best = &mut lengths[a as usize][b as usize];
                *best = before.saturating_add(length).saturating_add(after).min(*best);
            }
        }
        let mut arcs = Vec::new();
        for (row, a) in lengths.iter().zip(0..) {
            for (&length, b) in row.iter().zip(0..).filter(|(length, _)| **length != NONE) {
                arcs.extend([(a, b, length), (b, a, length)]);
            }
        }
        Graph::new(hubs.len(), arcs)
    }

    /// The lengths to all hubs, over the vertices that `search` has reached. Its fringe lies in every direction in which a
    /// way can leave, even where the next hub is far.
    fn reached(&self, search: &Search, hubs: usize) -> Vec<Length> {
        let mut lengths = vec![NONE; hubs];
        for &vertex in &search.reached {
            let (hub, more) = self.nearest[vertex as usize];
            if let Some(best) = lengths.get_mut(hub as usize) {
                *best = search.field[vertex as usize].saturating_add(more).min(*best);
            }
        }
        lengths
    }

    /// About how many nanoseconds the search for a label takes.
    pub(super) fn work(&self) -> usize {
        AROUND_PLACE * self.share
    }

    /// The label of a place with these `links`.
    pub(super) fn label(&self, graph: &Graph, links: &[Link], search: &mut Search) -> Label {
        let mut radius = 0;
        search.spread(graph, links, self.work(), |_, length| radius = length);
        let lengths = self.reached(search, self.table.len()).into_iter().zip(0..);
        let mut near: Vec<(Length, u32)> = lengths.filter(|(length, _)| *length != NONE).collect();
        near.sort_unstable();
        let mut hubs: Vec<(u32, Short)> = Vec::new();
        for (length, hub) in near {
            let over =
                |(other, first): &(u32, Short)| first.get() + self.table[*other as usize][hub as usize].get();
            // A pair costs the product of its hubs, so one that saves next to nothing is left out.
            if hubs.iter().all(|other| over(other) > length as f64 * 1.02) {
                hubs.push((hub, Short::new(length)));
            }
        }
        let vertices = search
            .reached
            .iter()
            .map(|vertex| (*vertex, Short::new(search.field[*vertex as usize])));
        Label {
            vertices: vertices.collect(),
            radius,
            hubs: hubs.into(),
        }
    }

    /// The length of a short way between two places that passes a vertex. `marks` is infinite for each vertex, before and
    /// after the call.
    pub(super) fn between(&self, from: &Label, to: &Label, marks: &mut [f32]) -> Length {
        let least = |a: f64, b: f64| if b < a { b } else { a };
        let mut best = f64::INFINITY;
        for (hub, first) in &from.hubs {
            let row = &self.table[*hub as usize];
            let rest = to
                .hubs
                .iter()
                .map(|(hub, last)| row[*hub as usize].get() + last.get());
            best = least(best, first.get() + rest.fold(f64::INFINITY, least));
        }
        // The detour to a hub matters on a short way, and there the two searches meet.
        if from.hubs.is_empty() || best <= 2.0 * (from.radius as f64 + to.radius as f64) {
            from.vertices
                .iter()
                .for_each(|(vertex, first)| marks[*vertex as usize] = first.0);
            let ways = to
                .vertices
                .iter()
                .map(|(vertex, last)| f64::from(marks[*vertex as usize]) + last.get());
            best = ways.fold(best, least);
            from.vertices
                .iter()
                .for_each(|(vertex, _)| marks[*vertex as usize] = f32::INFINITY);
        }
        // Infinity becomes `NONE`.
        best as Length
    }
}

/// Makes each of the `busiest` a hub that is not near one yet. Returns `None` if those are too many.
fn choose(graph: &Graph, busiest: &[u32], share: usize, search: &mut Search) -> Option<Vec<Link>> {
    let (mut hubs, mut is_covered) = (Vec::new(), vec![false; graph.vertices()]);
    for &vertex in busiest {
        if is_covered[vertex as usize] {
            continue;
        }
        let cover = |vertex: u32, _| is_covered[vertex as usize] = true;
        // A part that ends so soon needs no hub, because each place in it searches all of it.
        if !search.spread(graph, &[(vertex, 0)], COVERED * share, cover) {
            hubs.push((vertex, 0));
        }
        if hubs.len() > HUBS {
            return None;
        }
    }
    Some(hubs)
}

impl Label {
    pub(super) fn bytes(&self) -> usize {
        size_of_val(&*self.vertices) + size_of_val(&*self.hubs)
    }
}
