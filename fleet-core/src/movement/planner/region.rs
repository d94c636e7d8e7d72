//! The floor around a stuck robot, with small numbers for its vertices, and what it takes to get past one other robot there.

use alloc::collections::VecDeque;
use alloc::vec;
use alloc::vec::Vec;

use super::graph::Graph;
use super::mix::pair;
use crate::graph::BreadthFirst;
use crate::movement::{Floor, Roadmap};
use crate::sorted::SortedMap;

/// The most vertices of a region.
pub(super) const LARGEST: usize = 512;
/// No number of moves is enough.
pub(super) const NEVER: u16 = u16::MAX;

/// An open lane between two vertices of a region.
pub(super) struct Edge {
    pub(super) lane: u32,
    pub(super) from: u16,
    pub(super) to: u16,
    /// Whether only a robot on its way to its goal may take it.
    pub(super) is_trap: bool,
    /// A bit for each kind of robot that may take it.
    kinds: u32,
    /// By pair of size classes: a bit for each vertex on which another robot is in the way.
    near: Vec<[u64; LARGEST / 64]>,
}

impl Edge {
    #[inline]
    pub(super) const fn is_open_to(&self, kind: u8) -> bool {
        self.kinds >> kind & 1 == 1
    }

    /// `sizes` is the number of the pair of the two robots.
    #[inline]
    pub(super) fn is_blocked_by(&self, vertex: u16, sizes: usize) -> bool {
        self.near[sizes][vertex as usize / 64] >> (vertex % 64) & 1 == 1
    }
}

pub(super) struct Region {
    /// The number here of each vertex of the roadmap. The nearer a vertex is to the centre, the lower is its number.
    numbers: SortedMap<u32, u16>,
    /// Whether no lane leads in or out, or passes close by.
    pub(super) is_whole: bool,
    pub(super) edges: Vec<Edge>,
    /// By kind of robot: its size class.
    sizes: Vec<u8>,
    /// By vertex: the places in `edges` of those that begin there, and of those that end there.
    pub(super) out: Vec<Vec<usize>>,
    into: Vec<Vec<usize>>,
}

impl Region {
    /// Up to `size` vertices around `centre`, which gets the number 0, and the lanes between them that are open to
    /// some kind of robot. `is_open` also learns which vertices are in the region.
    pub(super) fn around(
        graph: &Graph,
        centre: u32,
        size: usize,
        mut is_open: impl FnMut(u32, u8, &dyn Fn(u32) -> bool) -> bool,
    ) -> Self {
        let mut search = BreadthFirst::new([(centre, 0)]);
        let (mut is_whole, widest) = (true, &graph.mix.roadmaps[graph.mix.roadmaps.len() - 1]);
        while let Some((vertex, _)) = search.pop() {
            // A lane that runs alongside belongs to the region, also if no lane leads to it from here.
            let links = graph.out.of(vertex).iter().chain(graph.into.of(vertex));
            for next in links.flat_map(|link| vertices_near(widest, link.lane)) {
                let count = search.reached().len();
                is_whole &= count < size.min(LARGEST) || search.has_reached(next);
                if is_whole {
                    search.reach(next, count as u16);
                }
            }
        }
        let numbers: SortedMap<u32, u16> = search.reached().iter().copied().collect();
        let (mut edges, mut out) = (Vec::new(), vec![Vec::new(); numbers.len()]);
        let (mut into, is_inside) = (out.clone(), |vertex| numbers.contains_key(&vertex));
        for (&vertex, &from) in &numbers {
            for link in graph.out.of(vertex) {
                let Some(&to) = numbers.get(&link.vertex) else {
                    continue;
                };
                let open =
                    (0..graph.mix.sizes.len() as u8).filter(|kind| is_open(link.lane, *kind, &is_inside));
                let kinds = open.fold(0, |kinds, kind| kinds | 1 << kind);
                if kinds == 0 {
                    continue;
                }
                let near = |roadmap| {
                    let mut near = [0; LARGEST / 64];
                    for vertex in vertices_near(roadmap, link.lane).filter_map(|vertex| numbers.get(&vertex))
                    {
                        near[usize::from(vertex / 64)] |= 1 << (vertex % 64);
                    }
                    near
                };
                out[usize::from(from)].push(edges.len());
                into[usize::from(to)].push(edges.len());
                edges.push(Edge {
                    lane: link.lane,
                    from,
                    to,
                    is_trap: graph.traps[link.lane as usize],
                    kinds,
                    near: graph.mix.roadmaps.iter().map(near).collect(),
                });
            }
        }
        Region {
            numbers,
            is_whole,
            edges,
            sizes: graph.mix.sizes.clone(),
            out,
            into,
        }
    }

    pub(super) fn len(&self) -> usize {
        self.numbers.len()
    }

    pub(super) fn number(&self, vertex: u32) -> Option<u16> {
        self.numbers.get(&vertex).copied()
    }

    /// The number of the pair of size classes that robots of these kinds have.
    #[inline]
    pub(super) fn sizes(&self, kinds: [u8; 2]) -> usize {
        let [one, other] = kinds.map(|kind| self.sizes[usize::from(kind)]);
        pair(one, other)
    }

    fn edges_into(&self, vertex: usize, kind: u8) -> impl Iterator<Item = &Edge> {
        let edges = self.into[vertex].iter().map(|edge| &self.edges[*edge]);
        edges.filter(move |edge| edge.is_open_to(kind))
    }

    /// By vertex: the moves that bring a robot of this `kind` from there to `goal`, if it is alone.
    pub(super) fn moves_alone(&self, goal: u16, kind: u8) -> Vec<u16> {
        let mut moves = vec![NEVER; self.len()];
        let mut search = BreadthFirst::new([(goal.into(), 0)]);
        while let Some((vertex, count)) = search.pop() {
            moves[vertex as usize] = count;
            for edge in self.edges_into(vertex as usize, kind) {
                search.reach(edge.from.into(), count + 1);
            }
        }
        moves
    }

    /// The same with one other robot, whose moves count too. The index is `vertex * len + vertex of the other`.
    pub(super) fn moves_with_one(&self, goal: u16, kinds: [u8; 2]) -> Vec<u16> {
        let (count, goal, sizes) = (self.len(), usize::from(goal), self.sizes(kinds));
        let mut moves = vec![NEVER; count * count];
        let mut queue: VecDeque<_> = (0..count).map(|other| (goal, other)).collect();
        moves[goal * count..][..count].fill(0);
        while let Some((own, other)) = queue.pop_front() {
            let more = moves[own * count + other].saturating_add(1).min(NEVER - 1);
            let own_moves = self
                .edges_into(own, kinds[0])
                .filter(|edge| !edge.is_blocked_by(other as u16, sizes));
            let its_moves = self
                .edges_into(other, kinds[1])
                .filter(|edge| !edge.is_trap && !edge.is_blocked_by(own as u16, sizes));
            let before = own_moves.map(|edge| (usize::from(edge.from), other));
            for (own, other) in before.chain(its_moves.map(|edge| (own, usize::from(edge.from)))) {
                if moves[own * count + other] == NEVER {
                    moves[own * count + other] = more;
                    queue.push_back((own, other));
                }
            }
        }
        moves
    }
}

/// The vertices on which a robot keeps all others from `lane`.
pub(super) fn vertices_near(roadmap: &Roadmap, lane: u32) -> impl Iterator<Item = u32> {
    let conflicts = roadmap.conflicts(Floor::Lane(lane)).iter();
    let vertices = conflicts.map_while(|floor| floor.vertex());
    let lane = roadmap.lane(lane);
    vertices.chain([lane.from, lane.to])
}
