//! The parts into which closures, robots that will not move and one-way lanes divide a roadmap.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};

use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};

use super::kinds::Kinds;
use super::order::Closure;
use super::roadmap::{Line, Roadmap};
use super::rules::Rules;
use super::table::Base;
use super::ways::fewest_lanes;
use crate::condition::Blockage;
use crate::ids::RobotId;
use crate::load::Load;
use crate::place::{Place, Point};
use crate::sorted::{Sort, SortedMap};
use crate::task::Stop;

/// A part of up to this many vertices is so small that its places all lie at its edge.
const POCKET: usize = 8;

/// For each robot that may not take all lanes: its kind, and the vertex that stands for its part of that kind's lanes.
pub(super) type Fits = SortedMap<RobotId, (u8, u32)>;

/// Within a *part*, open lanes lead from each vertex to each other. Between parts, they lead only to lower numbers.
#[derive(Debug)]
pub(crate) struct Division {
    /// Tells the divisions of one leader apart.
    number: u64,
    kinds: Arc<Kinds>,
    fits: Fits,
    /// By vertex.
    parts: Vec<u32>,
    /// By part: the number of its vertices.
    sizes: Vec<usize>,
    main: u32,
    /// The pairs of parts with an open lane from the first to the second, in order.
    links: Vec<[u32; 2]>,
    /// By part: a barred lane on the way from the main part, and one on the way back. The last part has no vertices. It
    /// stands for the places that no robot can serve.
    bars: [Vec<Option<u32>>; 2],
    barred: SortedMap<u32, Blockage>,
    obstacles: Obstacles,
}

/// What bars the lanes of a division, and straight lines over open floor too.
#[derive(Clone, Default, PartialEq, Debug)]
pub(super) struct Obstacles {
    pub(super) closures: Vec<Closure>,
    /// The robots that will not move.
    pub(super) fixed: Vec<(RobotId, Base)>,
}

impl Obstacles {
    fn bar(&self, line: Line, radius: f64) -> bool {
        self.closures
            .iter()
            .any(|closure| closure.bars_line(line, radius))
            || self.fixed.iter().any(|(_, base)| base.touches(line, radius))
    }
}

impl PartialEq for Division {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}

impl Eq for Division {}

impl Hash for Division {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.number.hash(state);
    }
}

impl Division {
    /// Divides the roadmap without the `barred` lanes. It takes three searches of the roadmap.
    pub(super) fn new(
        number: u64,
        kinds: Arc<Kinds>,
        fits: Fits,
        (barred, obstacles): (SortedMap<u32, Blockage>, Obstacles),
    ) -> Self {
        let roadmap = &kinds.rules.roadmap;
        let open = (0..roadmap.lane_count() as u32).filter(|lane| !barred.contains_key(lane));
        let open = open.map(|lane| [roadmap.lane(lane).from, roadmap.lane(lane).to]);
        let mut graph = DiGraph::<(), (), u32>::with_capacity(roadmap.vertex_count(), roadmap.lane_count());
        for _ in 0..roadmap.vertex_count() {
            graph.add_node(());
        }
        for [from, to] in open.clone() {
            graph.add_edge(NodeIndex::from(from), NodeIndex::from(to), ());
        }
        let (groups, mut parts) = (kosaraju_scc(&graph), vec![0; roadmap.vertex_count()]);
        for (group, part) in groups.iter().zip(0..) {
            group.iter().for_each(|vertex| parts[vertex.index()] = part);
        }
        let main = (0..groups.len())
            .max_by_key(|part| groups[*part].len())
            .unwrap_or(0);
        let links = open.map(|ends| ends.map(|end| parts[end as usize]));
        let mut links: Vec<[u32; 2]> = links.filter(|[from, to]| from != to).collect();
        links.order();
        links.dedup();
        let bars = [true, false].map(|is_outward| {
            let bars = first_bars(roadmap, groups[main][0].index() as u32, is_outward, &barred);
            groups
                .iter()
                .map(|group| bars[group[0].index()])
                .chain([None])
                .collect()
        });
        Division {
            number,
            kinds,
            fits,
            parts,
            sizes: groups.iter().map(Vec::len).collect(),
            main: main as u32,
            links,
            bars,
            barred,
            obstacles,
        }
    }

    pub(crate) fn rules(&self) -> &Rules {
        &self.kinds.rules
    }

    /// The metres that a moving robot loses by turning back. It brakes within the floor ahead of it, and returns over that.
    pub(crate) fn turning_way(&self) -> f64 {
        2.0 * self.rules().ahead
    }

    pub(super) fn is_for(&self, kinds: &Arc<Kinds>) -> bool {
        Arc::ptr_eq(&self.kinds, kinds)
    }

    /// Whether all robots may take all lanes.
    pub(crate) fn fits_all(&self) -> bool {
        self.fits.is_empty()
    }

    /// The robots that are too large for the way to one of `stops`, or may not take a lane or enter a zone on it. Each has the
    /// number of the first such stop.
    pub(crate) fn misfits(&self, stops: &[Stop]) -> SortedMap<RobotId, usize> {
        let mut known = SortedMap::new();
        let misfit = |(robot, &(kind, part)): (&RobotId, &(u8, u32))| {
            let lacks_way = |&k: &usize| {
                self.served(kind, &stops[k]).map_or_else(
                    || self.served(0, &stops[k]).is_some(),
                    |goal| self.kinds.separates(kind, [part, goal]) || self.is_closed_to_load(kind, stops, k),
                )
            };
            let first = known
                .entry((kind, part))
                .or_insert_with(|| (0..stops.len()).find(lacks_way));
            Some((*robot, (*first)?))
        };
        self.fits.iter().filter_map(misfit).collect()
    }

    fn served(&self, kind: u8, stop: &Stop) -> Option<u32> {
        self.kinds.position_for(kind, stop.place.point()?)?.vertex
    }

    /// Whether no way leads to the stop `k` from the one before, with what the robot carries there for the task.
    fn is_closed_to_load(&self, kind: u8, stops: &[Stop], k: usize) -> bool {
        if k == 0 || !self.kinds.has_load_limits(kind) {
            return false;
        }
        let to_come = stops[k..].iter().fold(Load::ZERO, |sum, stop| sum + stop.load);
        let is_open = self.kinds.lanes_of(kind, Some(!Load::ZERO.fits(&to_come)));
        let ends = self.served(kind, &stops[k - 1]).zip(self.served(kind, &stops[k]));
        ends.is_some_and(|ends| fewest_lanes(&self.rules().roadmap, ends.into(), is_open).is_none())
    }

    /// The largest part.
    pub(crate) const fn main(&self) -> u32 {
        self.main
    }

    /// The part of a `point` that is served from `vertex`. If barred lanes leave that vertex in a small pocket, a straight line over
    /// open floor may still join the point to a larger part.
    pub(super) fn part_at(&self, point: Point, vertex: u32) -> u32 {
        let (own, roadmap) = (self.parts[vertex as usize], &self.rules().roadmap);
        let size = |part: &u32| self.sizes[*part as usize];
        if own == self.main || size(&own) > POCKET || !self.has_bars() {
            return own;
        }
        let is_clear = |anchor: &u32| {
            !self
                .obstacles
                .bar([roadmap.point(*anchor), point], roadmap.radius())
        };
        let joined = self.kinds.anchors(0, point).filter(is_clear);
        let parts = joined.map(|anchor| self.parts[anchor as usize]);
        parts.chain([own]).max_by_key(size).unwrap_or(own)
    }

    /// The part from which a stop is served, unless that is the main one. If the stop `needs_vertex` and has none, it is in a part
    /// to which no way leads.
    pub(crate) fn side_part(&self, stop: Place, needs_vertex: bool) -> Option<u32> {
        let (point, rules) = (stop.point()?, self.rules());
        // To find the vertex of a stop takes a while, and most roadmaps have one part.
        if self.nowhere() == 1 && (!needs_vertex || rules.roadmap.vertex_at(point).is_some()) {
            return None;
        }
        match rules.vertex_for(point) {
            Some(vertex) => Some(self.part_at(point, vertex)).filter(|part| *part != self.main),
            None => needs_vertex.then(|| self.nowhere()),
        }
    }

    /// The last part, which has no vertices.
    fn nowhere(&self) -> u32 {
        self.bars[0].len() as u32 - 1
    }

    /// Each of up to 128 `parts`, with a bit for each of them to which a way leads from it.
    pub(crate) fn ways(&self, parts: &[u32]) -> Vec<(u32, u128)> {
        let mut reached = vec![0_u128; self.bars[0].len()];
        for (k, part) in parts.iter().enumerate() {
            reached[*part as usize] = 1 << k;
        }
        // A link leads to a lower number, so what that part reaches is complete by then.
        for [from, to] in &self.links {
            reached[*from as usize] |= reached[*to as usize];
        }
        parts
            .iter()
            .map(|part| (*part, reached[*part as usize]))
            .collect()
    }

    /// Whether any lane is barred.
    pub(crate) fn has_bars(&self) -> bool {
        !self.barred.is_empty()
    }

    pub(crate) fn vertex_count(&self) -> usize {
        self.parts.len()
    }

    /// The vertex at which the way of a robot at `place` begins. A robot that drives is between two of them.
    pub(crate) fn vertex_near(&self, place: Place) -> Option<u32> {
        let near = self
            .rules()
            .roadmap
            .vertices_near(place.point()?, 2.0 * self.rules().usual_lane);
        near.first().copied()
    }

    pub(super) fn bars(&self, lane: u32) -> bool {
        self.barred.contains_key(&lane)
    }

    /// Why no way leads from one part to another.
    pub(crate) fn cause(&self, [from, to]: [u32; 2]) -> Blockage {
        if to == self.nowhere() {
            return Blockage::NoWay;
        }
        let lane = self.bars[0][to as usize].or(self.bars[1][from as usize]);
        lane.map_or(Blockage::NoWay, |lane| self.barred[&lane].clone())
    }
}

/// For each vertex, the barred lane that is nearest to `start` on a way from there, or on one back. A way takes such a lane
/// only where no open one is left.
fn first_bars(
    roadmap: &Roadmap,
    start: u32,
    is_outward: bool,
    barred: &SortedMap<u32, Blockage>,
) -> Vec<Option<u32>> {
    let (mut bars, mut is_seen) = (
        vec![None; roadmap.vertex_count()],
        vec![false; roadmap.vertex_count()],
    );
    let mut queue = VecDeque::from([(start, None)]);
    while let Some((vertex, bar)) = queue.pop_front() {
        if core::mem::replace(&mut is_seen[vertex as usize], true) {
            continue;
        }
        bars[vertex as usize] = bar;
        let lanes = match is_outward {
            true => roadmap.lanes_from(vertex),
            false => roadmap.lanes_to(vertex),
        };
        for &lane in lanes {
            let ends = roadmap.lane(lane);
            let next = if is_outward { ends.to } else { ends.from };
            match barred.contains_key(&lane) {
                true => queue.push_back((next, bar.or(Some(lane)))),
                false => queue.push_front((next, bar)),
            }
        }
    }
    bars
}
