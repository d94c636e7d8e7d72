//! A directed graph, and searches from several vertices at once: Dijkstra's, and A*.

use fleet_core::graph::{BestFirst, rank_u64};

use super::{Length, Link, NONE};

/// About how many nanoseconds a search spends on a vertex, and on an arc.
const VERTEX_WORK: usize = 60;
const ARC_WORK: usize = 5;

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

    pub(super) fn arcs(&self) -> usize {
        self.links.len()
    }

    #[inline]
    pub(super) fn links_of(&self, vertex: usize) -> &[Link] {
        &self.links[self.starts[vertex]..self.starts[vertex + 1]]
    }

    /// About how many nanoseconds a search of the whole graph takes.
    pub(super) fn work(&self) -> usize {
        self.vertices() * VERTEX_WORK + self.arcs() * ARC_WORK
    }

    /// The length from the nearest of `sources` to every vertex. `improved(vertex, before)` tells of each better way.
    pub(super) fn search(&self, sources: &[Link], improved: impl FnMut(u32, u32)) -> Vec<Length> {
        let mut search = Search::new(self);
        search.run(self, sources, |_| 0, |_, _, _| true, improved);
        search.field
    }
}

/// A search that may end early. The next one reuses its field, and so pays only for the vertices that it reaches.
pub(super) struct Search {
    /// The length of the best way that was found to each vertex.
    pub(super) field: Vec<Length>,
    /// The vertices to which a way was found.
    pub(super) reached: Vec<u32>,
}

impl Search {
    pub(super) fn new(graph: &Graph) -> Self {
        Search {
            field: vec![NONE; graph.vertices()],
            reached: Vec::new(),
        }
    }

    /// Visits vertices in the order of their length plus `ahead`, which is a lower bound of the rest of the way.
    /// `goes_on(vertex, length, sum)` is asked before each visit.
    pub(super) fn run(
        &mut self,
        graph: &Graph,
        sources: &[Link],
        ahead: impl Fn(u32) -> Length,
        mut goes_on: impl FnMut(u32, Length, Length) -> bool,
        mut improved: impl FnMut(u32, u32),
    ) {
        let Search { field, reached } = self;
        reached.drain(..).for_each(|vertex| field[vertex as usize] = NONE);
        // Many ways on cells are equally long, so the one that is nearest to its goal goes first.
        let mut search = BestFirst::new(field, |vertex, length: Length| {
            let rest = ahead(vertex);
            rank_u64(vertex, length.saturating_add(rest)) | u128::from(rest >> 20 << 32)
        });
        for &(vertex, length) in sources {
            let is_new = search.cost(vertex) == NONE;
            if search.reach(vertex, length) && is_new {
                reached.push(vertex);
            }
        }
        while let Some((at, length, rank)) = search.pop()
            && goes_on(at, length, (rank >> 64) as Length)
        {
            for &(to, more) in graph.links_of(at as usize) {
                let is_new = search.cost(to) == NONE;
                if search.reach(to, length.saturating_add(more)) {
                    improved(to, at);
                    if is_new {
                        reached.push(to);
                    }
                }
            }
        }
    }

    /// Visits the vertices nearest to `sources` until it has done that much [`work`](Graph::work). Returns whether it ran
    /// out of vertices before.
    pub(super) fn spread(
        &mut self,
        graph: &Graph,
        sources: &[Link],
        mut work: usize,
        mut visit: impl FnMut(u32, Length),
    ) -> bool {
        let goes_on = |vertex: u32, length, _| {
            visit(vertex, length);
            let has_time = work > 0;
            work = work.saturating_sub(VERTEX_WORK + graph.links_of(vertex as usize).len() * ARC_WORK);
            has_time
        };
        self.run(graph, sources, |_| 0, goes_on, |_, _| {});
        work > 0
    }
}

/// The best of `links` by which to end a way from the sources of `field`, with the whole length.
pub(super) fn best(field: &[Length], links: &[Link]) -> Link {
    let whole = links
        .iter()
        .map(|&(vertex, more)| (vertex, field[vertex as usize].saturating_add(more)));
    whole.min_by_key(|(_, length)| *length).unwrap_or((0, NONE))
}
