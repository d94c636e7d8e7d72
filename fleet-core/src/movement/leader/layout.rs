//! What the roadmap says about passing and waiting: where its bottlenecks are, and where a robot stands in nobody's way.

use alloc::vec::Vec;

use petgraph::unionfind::UnionFind;

use crate::computation::Slicer;
use crate::movement::kinds::Kinds;
use crate::movement::roadmap::{Floor, Roadmap, VertexUse, discs_overlap};
use crate::place::Point;
use crate::sorted::{Sort, SortedMap};

/// Floor that robots may have to queue for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Bottleneck {
    /// Vertices on which robots cannot pass each other, named by one of them: a single lane, a dead end, or a zone for one.
    Passage(u32),
    /// Any other vertex, for the robots that work there.
    Stop(u32),
    /// The zone for several robots with this number.
    Zone(u32),
}

/// How much a robot that stands on a vertex hinders others, the least first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Footing {
    /// Others pass on both sides, or have no business there.
    Aside,
    /// They must squeeze by, or it is before a passage.
    Tight,
    /// They cannot pass.
    Blocking,
    /// It keeps them from a whole zone.
    InZone,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Vertex {
    pub(super) bottleneck: Bottleneck,
    pub(super) footing: Footing,
    /// Whether robots can pass each other here, and whether they may also leave the lanes.
    pub(super) is_wide: bool,
    pub(super) is_open: bool,
    /// Whether no robot comes the other way.
    pub(super) is_one_way: bool,
    /// Whether a robot here and one on a neighbour would lock each other in. No robot is sent here to wait.
    pub(super) is_trap: bool,
    /// How many vertices a robot can still drive around on from here.
    pub(super) room: u32,
}

#[derive(Debug)]
pub(super) struct Layout {
    vertices: Vec<Vertex>,
    /// As in a [move](super::booking::Move), for the floor that is in any zone.
    zones: SortedMap<Floor, Vec<(u32, bool)>>,
}

impl core::ops::Index<u32> for Layout {
    type Output = Vertex;

    fn index(&self, vertex: u32) -> &Vertex {
        &self.vertices[vertex as usize]
    }
}

impl Layout {
    pub(super) async fn new(kinds: &Kinds, slicer: &mut Slicer) -> Self {
        let (roadmap, zones) = (&kinds.rules.roadmap, &kinds.zones);
        let all = || 0..roadmap.vertex_count();
        let (mut next, mut is_wide, mut traps) = (Vec::new(), Vec::new(), Vec::new());
        for vertex in all() {
            next.push(neighbours(roadmap, vertex as u32));
            slicer.count(1, 200).await;
        }
        for vertex in all() {
            traps.push(is_trap(kinds, vertex as u32));
            let is_in_a_square = !traps[vertex] && is_in_a_square(&next, vertex);
            is_wide.push(
                !zones.contain(vertex as u32) && (is_in_a_square || has_floor_around(kinds, vertex as u32)),
            );
            slicer.count(1, if is_in_a_square { 300 } else { 5_000 }).await;
        }
        let is_one_way = |vertex: usize| roadmap.lanes_to(vertex as u32).len() < next[vertex].len();
        let is_narrow = |vertex: usize| {
            zones.contain(vertex as u32)
                || (!is_wide[vertex] && next[vertex].len() <= 2 && !is_one_way(vertex))
        };
        let mut passages = UnionFind::<usize>::new(next.len());
        for vertex in all().filter(|vertex| is_narrow(*vertex)) {
            next[vertex]
                .iter()
                .filter(|other| is_narrow(**other))
                .for_each(|other| _ = passages.union(vertex, *other));
        }
        let (passages, mut mouths) = (passages.into_labeling(), alloc::vec![0; next.len()]);
        all().for_each(|vertex| {
            mouths[passages[vertex]] += next[vertex].iter().filter(|other| !is_narrow(**other)).count()
        });
        let leads_through = |vertex: &usize| is_narrow(*vertex) && mouths[passages[*vertex]] != 1;
        slicer.count(next.len(), 100).await;
        let zones = zones.by_floor(slicer).await;
        let footing = |vertex: usize| {
            let mut around = next[vertex].iter().chain([&vertex]);
            if zones.contains_key(&Floor::Vertex(vertex as u32)) {
                Footing::InZone
            } else if leads_through(&vertex) || roadmap.use_of(vertex as u32) != VertexUse::Any {
                Footing::Blocking
            } else if is_narrow(vertex) {
                Footing::Aside
            } else if !is_wide[vertex] || around.clone().any(leads_through) {
                Footing::Blocking
            } else if around.clone().flat_map(|other| &next[*other]).any(leads_through)
                || around.all(|other| next[*other].iter().filter(|it| is_wide[**it]).count() < 4)
            {
                Footing::Tight
            } else {
                Footing::Aside
            }
        };
        let mut vertices = Vec::with_capacity(next.len());
        for (vertex, room) in all().zip(roadmap.room_ahead(slicer).await) {
            vertices.push(Vertex {
                bottleneck: match is_narrow(vertex) {
                    true => Bottleneck::Passage(passages[vertex] as u32),
                    false => Bottleneck::Stop(vertex as u32),
                },
                footing: footing(vertex),
                is_wide: is_wide[vertex],
                is_open: kinds.rules.is_open_at(roadmap.point(vertex as u32)),
                is_one_way: is_one_way(vertex),
                is_trap: traps[vertex],
                room,
            });
            slicer.count(1, 1_000).await;
        }
        Layout { vertices, zones }
    }

    pub(super) fn zones(&self, floor: Floor) -> &[(u32, bool)] {
        self.zones.get(&floor).map_or(&[], Vec::as_slice)
    }

    /// Whether a robot on `vertex` has left `bottleneck` behind, and can go on while others come.
    pub(super) fn is_clear_of(&self, bottleneck: Bottleneck, vertex: u32, roadmap: &Roadmap) -> bool {
        let mut next = roadmap.next_vertices(vertex);
        let own = &self[vertex];
        (own.is_wide || own.is_one_way)
            && matches!(own.bottleneck, Bottleneck::Stop(_))
            && next.all(|next| self[next].bottleneck != bottleneck)
    }
}

/// The other ends of all lanes at `vertex`.
fn neighbours(roadmap: &Roadmap, vertex: u32) -> Vec<usize> {
    let lanes = roadmap.lanes_from(vertex).iter().chain(roadmap.lanes_to(vertex));
    let ends = lanes.flat_map(|lane| [roadmap.lane(*lane).from, roadmap.lane(*lane).to]);
    let mut ends: Vec<usize> = ends
        .filter(|end| *end != vertex)
        .map(|end| end as usize)
        .collect();
    ends.order();
    ends.dedup();
    ends
}

/// Whether robots on `vertex` and on a neighbour would each stand on all lanes by which the other could leave. That happens where
/// the way out of a dead end leads over a lane that only leads in.
fn is_trap(kinds: &Kinds, vertex: u32) -> bool {
    let (rules, roadmap) = (&kinds.rules, &kinds.rules.roadmap);
    let bars_all = |standing: u32, leaving: u32| {
        let here = [roadmap.point(standing); 2];
        let mut lanes = roadmap.lanes_from(leaving).iter();
        lanes.all(|lane| {
            roadmap
                .lines(Floor::Lane(*lane))
                .any(|line| discs_overlap(line, here, roadmap.radius()))
        })
    };
    let mut next = roadmap.next_vertices(vertex);
    next.any(|other| bars_all(other, vertex) && bars_all(vertex, other))
        && !rules.is_open_at(roadmap.point(vertex))
}

/// Whether two lanes from `vertex` meet again after at most one more each, as in a lattice.
fn is_in_a_square(next: &[Vec<usize>], vertex: usize) -> bool {
    let further = next[vertex]
        .iter()
        .flat_map(|other| &next[*other])
        .filter(|other| **other != vertex);
    let mut reached: Vec<usize> = further.chain(&next[vertex]).copied().collect();
    reached.order();
    reached.windows(2).any(|pair| pair[0] == pair[1])
}

/// Whether a robot can leave `vertex` to several sides over open floor, also where no lanes lead.
fn has_floor_around(kinds: &Kinds, vertex: u32) -> bool {
    let (rules, here) = (&kinds.rules, kinds.rules.roadmap.point(vertex));
    let (radius, diagonal) = (rules.roadmap.radius(), core::f64::consts::FRAC_1_SQRT_2);
    let directions = [
        (1.0, 0.0),
        (0.0, 1.0),
        (diagonal, diagonal),
        (diagonal, -diagonal),
    ];
    let lines = [-2.0 * radius, 2.0 * radius].map(|metres| {
        directions.map(|(x, y)| [here, Point::new(here.x() + metres * x, here.y() + metres * y)])
    });
    // A crossing of two single aisles has four.
    lines
        .into_iter()
        .flatten()
        .filter(|line| rules.walls.is_open(*line, radius))
        .count()
        > 4
}
