//! The two searches of a graph whose vertices have numbers: by the fewest edges, and by the lowest cost.
//!
//! Both break ties in a fixed way, so that every node finds the same way. This module is public only so that `fleet-maps` can
//! use it, and it is not part of the promised API.
//!
//! A search keeps its own loop only if it is another algorithm (depth first, or over joint states, times, speeds or lines of
//! sight), if its result depends on its own order or count of visits, or if its queue or marks are built for its speed.

use alloc::collections::BinaryHeap;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::iter::successors;

/// A queue begins with room for this many vertices, so that a short search need not grow it.
const SHORT: usize = 128;

/// A search by the fewest edges. The caller [reaches](Self::reach) the neighbours of each vertex that it [pops](Self::pop).
/// Each vertex carries a note, such as its distance or the edge to it.
pub(crate) struct BreadthFirst<T> {
    queue: Vec<(u32, T)>,
    popped: usize,
    /// One bit for each vertex keeps a short search on a large graph cheap.
    seen: Vec<u64>,
}

impl<T: Copy> BreadthFirst<T> {
    pub(crate) fn new(starts: impl IntoIterator<Item = (u32, T)>) -> Self {
        let (queue, popped, seen) = (Vec::with_capacity(SHORT), 0, Vec::new());
        let mut search = BreadthFirst { queue, popped, seen };
        for (vertex, note) in starts {
            search.reach(vertex, note);
        }
        search
    }

    #[inline]
    pub(crate) fn has_reached(&self, vertex: u32) -> bool {
        let word = self.seen.get(vertex as usize / 64);
        word.is_some_and(|bits| bits & 1 << (vertex % 64) != 0)
    }

    /// Queues `vertex` unless it was reached before. Returns whether it is new.
    #[inline]
    pub(crate) fn reach(&mut self, vertex: u32, note: T) -> bool {
        let (word, bit) = (vertex as usize / 64, 1 << (vertex % 64));
        if word >= self.seen.len() {
            self.seen.resize(word + 1, 0);
        }
        let is_new = self.seen[word] & bit == 0;
        if is_new {
            self.seen[word] |= bit;
            self.queue.push((vertex, note));
        }
        is_new
    }

    /// Returns the earliest vertex that has not had its turn, and its note.
    #[inline]
    pub(crate) fn pop(&mut self) -> Option<(u32, T)> {
        let next = *self.queue.get(self.popped)?;
        self.popped += 1;
        Some(next)
    }

    /// Returns the vertices in the order in which they were reached, also those that were popped.
    pub(crate) fn reached(&self) -> &[(u32, T)] {
        &self.queue
    }
}

/// Finds the goal that is the fewest open edges from `start`, and returns these edges from the last to the first.
///
/// `edges` gives those that leave a vertex, each with its other end. Of two ways as short, the one over the earlier edge wins.
/// `is_open` may be costly, so it is not asked about an edge to a vertex that was reached before.
pub(crate) fn breadth_first<E: Copy, I: Iterator<Item = (E, u32)>>(
    start: u32,
    edges: impl Fn(u32) -> I,
    is_open: impl Fn(E) -> bool,
    is_goal: impl Fn(u32) -> bool,
) -> Option<Vec<E>> {
    // A note has the edge to its vertex, and the place in the queue of the vertex before.
    let mut search = BreadthFirst::<Option<(E, usize)>>::new([(start, None)]);
    while let Some((vertex, last)) = search.pop() {
        if is_goal(vertex) {
            let way = successors(last, |(_, before)| search.queue[*before].1);
            return Some(way.map(|(edge, _)| edge).collect());
        }
        for (edge, to) in edges(vertex) {
            if !search.has_reached(to) && is_open(edge) {
                search.reach(to, Some((edge, search.popped - 1)));
            }
        }
    }
    None
}

/// Dijkstra's search, or A*. The caller [reaches](Self::reach) the starts, and then the neighbours of each vertex that it
/// [pops](Self::pop).
///
/// petgraph's own answers in a hash map, from which the costs would have to be copied.
pub struct BestFirst<'a, C, R, F> {
    costs: &'a mut [C],
    open: BinaryHeap<Reverse<R>>,
    rank: F,
}

impl<'a, C: Copy + PartialOrd, R: Copy + Ord + Into<u128>, F: Fn(u32, C) -> R> BestFirst<'a, C, R, F> {
    /// Begins a search that leaves the lowest cost of each vertex in `costs`. These must begin above that of any way.
    ///
    /// `rank` packs a vertex and its cost into one number, which compares faster than a tuple. Its lowest 32 bits must be the
    /// vertex. Dijkstra's search takes [`rank_u32`] or [`rank_u64`], and A* first adds its estimate to the cost.
    pub fn new(costs: &'a mut [C], rank: F) -> Self {
        let open = BinaryHeap::with_capacity(SHORT);
        BestFirst { costs, open, rank }
    }

    /// Returns the lowest cost of `vertex` so far.
    #[inline]
    pub fn cost(&self, vertex: u32) -> C {
        self.costs[vertex as usize]
    }

    /// Notes a way to `vertex`. Returns whether it is cheaper than all before.
    #[inline]
    pub fn reach(&mut self, vertex: u32, cost: C) -> bool {
        let is_cheaper = cost < self.cost(vertex);
        if is_cheaper {
            self.costs[vertex as usize] = cost;
            self.open.push(Reverse((self.rank)(vertex, cost)));
        }
        is_cheaper
    }

    /// Returns the vertex of the lowest rank that has not had its turn, with its cost and that rank.
    #[inline]
    pub fn pop(&mut self) -> Option<(u32, C, R)> {
        loop {
            let Reverse(rank) = self.open.pop()?;
            let vertex = rank.into() as u32;
            if rank == (self.rank)(vertex, self.cost(vertex)) {
                return Some((vertex, self.cost(vertex), rank));
            }
        }
    }
}

/// Ranks the cheaper vertex first, and of two as cheap the lower number.
#[inline]
pub fn rank_u32(vertex: u32, cost: u32) -> u64 {
    u64::from(cost) << 32 | u64::from(vertex)
}

/// The same for a cost of 64 bits, which fills the upper half.
#[inline]
pub fn rank_u64(vertex: u32, cost: u64) -> u128 {
    u128::from(cost) << 64 | u128::from(vertex)
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;

    /// Each edge has its two ends and a cost. Two ways of two edges lead from 0 to 200, and none leads to 3.
    const EDGES: [(u32, u32, u32); 6] = [
        (0, 2, 5),
        (0, 1, 1),
        (1, 200, 4),
        (2, 200, 1),
        (1, 2, 4),
        (200, 0, 1),
    ];

    fn way(goal: u32, closed: &[usize]) -> Option<Vec<usize>> {
        let edges = |from| {
            (0..EDGES.len())
                .filter(move |k| EDGES[*k].0 == from)
                .map(|k| (k, EDGES[k].1))
        };
        breadth_first(0, edges, |edge| !closed.contains(&edge), |vertex| vertex == goal)
    }

    #[test]
    fn the_earlier_edge_wins_unless_it_is_closed() {
        assert_eq!(way(200, &[]), Some(vec![3, 0]));
        assert_eq!(way(200, &[0]), Some(vec![2, 1]));
        assert_eq!(way(200, &[0, 2]), Some(vec![3, 4, 1]));
    }

    #[test]
    fn the_start_needs_no_edge_and_a_circle_ends() {
        assert_eq!(way(0, &[]), Some(vec![]));
        assert_eq!(way(3, &[]), None);
    }

    #[test]
    fn a_vertex_keeps_its_first_place_and_note() {
        let mut search = BreadthFirst::new([(200, 'a'), (0, 'b'), (200, 'c')]);
        assert_eq!(search.pop(), Some((200, 'a')));
        assert!(!search.reach(200, 'd') && search.reach(8, 'e'));
        assert_eq!(search.reached(), [(200, 'a'), (0, 'b'), (8, 'e')]);
    }

    #[test]
    fn each_vertex_is_popped_once_by_cost_and_then_by_number() {
        let (mut costs, mut popped) = ([u32::MAX; 201], Vec::new());
        let mut search = BestFirst::new(&mut costs, rank_u32);
        assert!(search.reach(200, 9) && search.reach(0, 0) && !search.reach(0, 0));
        while let Some((vertex, cost, _)) = search.pop() {
            popped.push((vertex, cost));
            for (_, to, more) in EDGES.into_iter().filter(|edge| edge.0 == vertex) {
                search.reach(to, cost + more);
            }
        }
        assert_eq!(popped, [(0, 0), (1, 1), (2, 5), (200, 5)]);
        assert_eq!((costs[200], costs[3]), (5, u32::MAX));
    }
}
