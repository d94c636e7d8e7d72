//! Each robot's distances to its goal, within a limit on memory and on the work of a step.

use alloc::collections::VecDeque;
use alloc::vec;
use alloc::vec::Vec;

use super::distances::Distances;
use super::graph::{Graph, Link, NONE};
use super::moves::{Aim, Mover};
use crate::movement::Floor;
use crate::sorted::SortedMap;

/// A step searches so many states, or a field for one robot in `SHARE` if that is more.
const STATES_A_STEP: usize = 1_500_000;
const SHARE: usize = 16;
/// The vertices that a strip may have whatever the limit on memory.
const SMALLEST_STRIP: usize = 256;

/// The costs of the ways to one goal: on the whole map, or in a strip along one robot's way.
#[derive(Clone, Debug)]
pub(super) struct Field {
    goal: u32,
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
    /// By goal, while there is room for a whole field for each robot.
    whole: SortedMap<u32, Field>,
    /// By robot, otherwise.
    strips: Vec<Option<Field>>,
    /// The vertices of robots that ways lead around, and the lanes that they close.
    obstacles: Vec<u32>,
    pub(super) closed: Vec<bool>,
    /// The lanes that no robot may take, in order, and whether `closed` lacks a change of them.
    barred: Vec<u32>,
    is_stale: bool,
    revision: u64,
    /// The robot that is served first in the next step.
    first: usize,
    distances: Distances,
}

impl Fields {
    pub(super) fn new(graph: &Graph, bytes: usize) -> Self {
        Fields {
            bytes,
            whole: SortedMap::new(),
            strips: Vec::new(),
            obstacles: Vec::new(),
            closed: vec![false; graph.prices.len()],
            barred: Vec::new(),
            is_stale: false,
            revision: 0,
            first: 0,
            distances: Distances::new(),
        }
    }

    /// The field of `robot`, if it has a goal and has been served.
    pub(super) fn of(&self, robot: usize, aim: Aim) -> Option<&Field> {
        let Aim::Goal(goal) = aim else { return None };
        match self.strips.get(robot) {
            Some(strip) => strip.as_ref().filter(|strip| strip.goal == goal),
            None => self.whole.get(&goal),
        }
    }

    /// Forgets all fields, because the graph has other prices.
    pub(super) fn forget(&mut self) {
        self.whole.clear();
        self.strips.clear();
    }

    /// Finds all fields again, as the work of the next steps allows.
    pub(super) const fn renew(&mut self) {
        self.revision += 1;
    }

    /// The lanes that no robot may take, in order.
    pub(super) fn barred(&self) -> &[u32] {
        &self.barred
    }

    /// Bars these lanes, which are in order, and no others.
    pub(super) fn close(&mut self, lanes: &[u32]) {
        if lanes != self.barred {
            (self.barred, self.is_stale) = (lanes.to_vec(), true);
        }
    }

    #[inline]
    pub(super) fn is_barred(&self, lane: u32) -> bool {
        !self.barred.is_empty() && self.barred.binary_search(&lane).is_ok()
    }

    /// Lets ways lead around these vertices, and no others. Old fields serve until they are found again.
    pub(super) fn avoid(&mut self, graph: &Graph, obstacles: Vec<u32>) {
        if !core::mem::take(&mut self.is_stale) && obstacles == self.obstacles {
            return;
        }
        self.closed.fill(false);
        for &lane in &self.barred {
            self.closed[lane as usize] = true;
        }
        for &vertex in &obstacles {
            for floor in graph.roadmap.conflicts(Floor::Vertex(vertex)) {
                if let Floor::Lane(lane) = *floor {
                    self.closed[lane as usize] = true;
                }
            }
        }
        self.obstacles = obstacles;
        self.revision += 1;
    }

    /// Finds the fields that are missing, then those that are out of date, as far as the work of a step allows.
    pub(super) fn serve(&mut self, graph: &Graph, robots: &[Mover]) {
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
                Some(goal)
            } else {
                None
            }
        };
        let mut goals: Vec<u32> = robots.iter().filter_map(goal).collect();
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
        self.distances.find(graph, goal, &self.closed);
        let mut field = Field {
            goal,
            revision: self.revision,
            vertices: Vec::new(),
            costs: Vec::new(),
        };
        if self.strips.is_empty() {
            field.costs = core::mem::take(&mut self.distances.costs);
            self.whole.insert(goal, field);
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
        let mut open: VecDeque<u32> = way.map(|state| state / headings).collect();
        let (mut strip, mut taken) = (
            Vec::with_capacity(size.min(graph.vertices())),
            vec![false; graph.vertices()],
        );
        while let Some(vertex) = open.pop_front().filter(|_| strip.len() < size) {
            if !core::mem::replace(&mut taken[vertex as usize], true) {
                strip.push(vertex);
                open.extend(graph.out.of(vertex).iter().map(|link| link.vertex));
            }
        }
        strip.sort_unstable();
        strip
    }
}
