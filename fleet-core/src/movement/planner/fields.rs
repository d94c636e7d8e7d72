//! Each robot's distances to its goal, within a limit on memory and on the work of a step.

use alloc::vec;
use alloc::vec::Vec;

use super::bars::Bars;
use super::distances::Distances;
use super::graph::{Graph, Link, NONE};
use super::moves::{Aim, Mover};
use crate::graph::BreadthFirst;
use crate::movement::Floor;
use crate::sorted::SortedMap;

/// A step searches this many states, or a field for one robot in `SHARE` if that is more.
const STATES_A_STEP: usize = 1_500_000;
const SHARE: usize = 16;
/// The vertices that a strip may have whatever the limit on memory.
const SMALLEST_STRIP: usize = 256;

/// The costs of the ways to one goal: on the whole map, or in a strip along one robot's way.
#[derive(Clone, Debug)]
pub(super) struct Field {
    /// The goal, and the kind of robot.
    key: (u32, u8),
    /// Which closed lanes it knows.
    revision: u64,
    /// The vertices of a strip, in order; empty for the whole map.
    vertices: Vec<u32>,
    costs: Vec<u32>,
}

impl Field {
    /// The costs from `vertex`, by heading; `None` outside a strip.
    #[inline]
    pub(super) fn at(&self, graph: &Graph, vertex: u32) -> Option<&[u32]> {
        let place = if self.vertices.is_empty() {
            vertex as usize
        } else {
            self.vertices.binary_search(&vertex).ok()?
        };
        Some(&self.costs[place * graph.headings..][..graph.headings])
    }

    /// The least cost from `vertex`, or `NONE`.
    pub(super) fn least(&self, graph: &Graph, vertex: u32) -> u32 {
        let costs = self.at(graph, vertex).unwrap_or_default();
        costs.iter().copied().min().unwrap_or(NONE)
    }

    /// The first lane of the way from `vertex`.
    pub(super) fn next_link<'a>(&self, graph: &'a Graph, vertex: u32) -> Option<&'a Link> {
        let here = Some(self.least(graph, vertex)).filter(|here| *here != NONE)?;
        let nearer = graph.out.of(vertex).iter();
        nearer
            .filter(|link| self.least(graph, link.vertex) < here)
            .min_by_key(|link| {
                let costs = self.at(graph, link.vertex).unwrap_or_default();
                let further = costs.get(usize::from(link.heading)).copied().unwrap_or(NONE);
                (
                    further.saturating_add(graph.prices[link.lane as usize]),
                    link.lane,
                )
            })
    }

    fn covers(&self, graph: &Graph, vertex: u32) -> bool {
        let has = |vertex: u32| self.at(graph, vertex).is_some();
        let around = || graph.out.of(vertex).iter().all(|link| has(link.vertex));
        self.vertices.is_empty() || (has(vertex) && around())
    }
}

#[derive(Clone, Debug)]
pub(super) struct Fields {
    bytes: usize,
    /// By goal and kind, while there is room for a whole field for each robot.
    whole: SortedMap<(u32, u8), Field>,
    /// By robot, otherwise.
    strips: Vec<Option<Field>>,
    /// By robot: its kind in the last step.
    kinds: Vec<u8>,
    /// The vertices and size classes of the robots that ways lead around.
    obstacles: Vec<(u32, u8)>,
    /// By kind and lane: whether no way leads over it.
    pub(super) closed: Vec<Vec<bool>>,
    /// The lanes that robots may not take, and whether `closed` lacks a change of them.
    barred: Bars,
    is_stale: bool,
    /// The lanes that robots may not take for the moment. Ways still lead over them.
    pub(super) kept_clear: Bars,
    revision: u64,
    /// The robot that is served first in the next step.
    first: usize,
    distances: Distances,
    /// The costs that were searched.
    pub(super) work: usize,
}

impl Fields {
    pub(super) fn new(graph: &Graph, bytes: usize) -> Self {
        Fields {
            bytes,
            whole: SortedMap::new(),
            strips: Vec::new(),
            obstacles: Vec::new(),
            kinds: Vec::new(),
            closed: vec![vec![false; graph.prices.len()]],
            barred: Bars::default(),
            kept_clear: Bars::default(),
            is_stale: false,
            revision: 0,
            first: 0,
            distances: Distances::new(),
            work: 0,
        }
    }

    /// The field of `robot`, if it has a goal and has been served.
    pub(super) fn of(&self, robot: usize, aim: Aim) -> Option<&Field> {
        let Aim::Goal(goal) = aim else { return None };
        let key = (goal, self.kinds.get(robot).copied().unwrap_or(0));
        match self.strips.get(robot) {
            Some(strip) => strip.as_ref().filter(|strip| strip.key == key),
            None => self.whole.get(&key),
        }
    }

    /// Forgets all fields, because the graph has other kinds.
    pub(super) fn forget(&mut self) {
        self.is_stale = true;
        self.whole.clear();
        self.strips.clear();
    }

    /// The lanes that some robots may not take now.
    pub(super) fn barred(&self) -> impl Iterator<Item = u32> {
        self.barred.lanes(u8::MAX).chain(self.kept_clear.lanes(u8::MAX))
    }

    /// Bars these lanes, and no others.
    pub(super) fn close(&mut self, lanes: &Bars) {
        if *lanes != self.barred {
            (self.barred, self.is_stale) = (lanes.clone(), true);
        }
    }

    #[inline]
    pub(super) fn is_barred(&self, graph: &Graph, lane: u32, kind: u8) -> bool {
        let size = graph.mix.size(kind);
        self.barred.has(lane, size) || self.kept_clear.has(lane, size) || graph.mix.is_shut(lane, kind)
    }

    /// Lets ways lead around these robots, and no others. Old fields serve until they are found again.
    pub(super) fn avoid(&mut self, graph: &Graph, obstacles: Vec<(u32, u8)>) {
        if !core::mem::take(&mut self.is_stale) && obstacles == self.obstacles {
            return;
        }
        let closed = |(&size, kind): (&u8, u8)| {
            let lanes = 0..graph.prices.len() as u32;
            let mut closed: Vec<bool> = lanes.map(|lane| graph.mix.is_shut(lane, kind)).collect();
            let near = obstacles
                .iter()
                .flat_map(|(vertex, its)| graph.mix.between(size, *its).conflicts(Floor::Vertex(*vertex)));
            for lane in self
                .barred
                .lanes(size)
                .chain(near.filter_map(|floor| floor.lane()))
            {
                closed[lane as usize] = true;
            }
            closed
        };
        self.closed = graph.mix.sizes.iter().zip(0..).map(closed).collect();
        self.obstacles = obstacles;
        self.revision += 1;
    }

    /// Finds the fields that are missing, then those that are out of date, as far as the work of a step allows.
    pub(super) fn serve(&mut self, graph: &Graph, robots: &[Mover]) {
        self.kinds = robots.iter().map(|robot| robot.kind).collect();
        let states = (graph.vertices() * graph.headings).max(1);
        let room = self.bytes / (4 * states);
        if room >= robots.len() {
            self.strips.clear();
            self.make_room(room, robots);
        } else {
            self.whole.clear();
            self.strips.resize(robots.len(), None);
        }
        let mut left = (STATES_A_STEP / states).max(robots.len().div_ceil(SHARE));
        let first = self.first;
        for renew in [false, true] {
            for robot in (0..robots.len()).map(|k| (first + k) % robots.len()) {
                let Mover { vertex, aim, .. } = robots[robot];
                let Aim::Goal(goal) = aim else { continue };
                let serves = |field: &Field| {
                    field.covers(graph, vertex) && (!renew || field.revision == self.revision)
                };
                if self.of(robot, aim).is_some_and(serves) {
                    continue;
                }
                if left == 0 {
                    self.first = robot;
                    return;
                }
                left -= 1;
                self.find(graph, robot, vertex, goal);
            }
        }
    }

    /// Forgets fields that nobody needs, until those that are missing fit.
    fn make_room(&mut self, room: usize, robots: &[Mover]) {
        if self.whole.len() + robots.len() <= room {
            return;
        }
        let goal = |robot: &Mover| {
            if let Aim::Goal(goal) = robot.aim {
                Some((goal, robot.kind))
            } else {
                None
            }
        };
        let mut goals: Vec<(u32, u8)> = robots.iter().filter_map(goal).collect();
        goals.sort_unstable();
        goals.dedup();
        let missing = goals.iter().filter(|goal| !self.whole.contains_key(goal)).count();
        let mut excess = (self.whole.len() + missing).saturating_sub(room);
        self.whole.retain(|goal, _| {
            let forget = excess > 0 && goals.binary_search(goal).is_err();
            excess -= usize::from(forget);
            !forget
        });
    }

    fn find(&mut self, graph: &Graph, robot: usize, vertex: u32, goal: u32) {
        let key = (goal, self.kinds[robot]);
        self.distances.find(graph, goal, &self.closed[usize::from(key.1)]);
        self.work = self.work.saturating_add(self.distances.costs.len());
        let mut field = Field {
            key,
            revision: self.revision,
            vertices: Vec::new(),
            costs: Vec::new(),
        };
        if self.strips.is_empty() {
            field.costs = core::mem::take(&mut self.distances.costs);
            self.whole.insert(key, field);
            return;
        }
        let size = self.bytes / self.strips.len() / (4 + 4 * graph.headings);
        field.vertices = self.strip(graph, vertex, size.max(SMALLEST_STRIP));
        field.costs.reserve_exact(field.vertices.len() * graph.headings);
        for &vertex in &field.vertices {
            let costs = &self.distances.costs[vertex as usize * graph.headings..];
            field.costs.extend_from_slice(&costs[..graph.headings]);
        }
        self.strips[robot] = Some(field);
    }

    /// Up to `size` vertices, in order: the beginning of the way from `start`, and what is nearest to it.
    fn strip(&self, graph: &Graph, start: u32, size: usize) -> Vec<u32> {
        let headings = graph.headings as u32;
        let next = |state: &u32| self.distances.next(graph, *state).map(|(next, _)| next);
        // An eighth leaves about four vertices on each side.
        let way = core::iter::successors(Some(start * headings), next).take(size / 8);
        let mut search = BreadthFirst::new(way.map(|state| (state / headings, ())));
        while search.reached().len() < size
            && let Some((vertex, ())) = search.pop()
        {
            for link in graph.out.of(vertex) {
                search.reach(link.vertex, ());
            }
        }
        let mut strip = Vec::from_iter(search.reached().iter().take(size).map(|(vertex, ())| *vertex));
        strip.sort_unstable();
        strip
    }
}
