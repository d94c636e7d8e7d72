//! Ways over floors that are small enough to look at every cell.

use alloc::vec;
use alloc::vec::Vec;

use super::GridMap;
use crate::travel::{CacheStats, FieldCache};

/// Not a free cell, and no way.
const NONE: u32 = u32::MAX;

/// Shortest ways by breadth-first search, the fields of which are kept.
#[derive(Clone)]
pub(super) struct NearWays {
    steps: Steps,
    cache: FieldCache<u32>,
}

/// The free cells as a graph; they are numbered row by row.
#[derive(Clone)]
struct Steps {
    /// For each cell its vertex; `NONE` for obstacles.
    vertices: Vec<u32>,
    /// For each vertex its cell.
    cells: Vec<u32>,
    /// For each vertex those above, right, below and left of it; itself where there is none.
    neighbours: Vec<[u32; 4]>,
    /// Where a search keeps the vertices that it found.
    found: Vec<u32>,
}

impl NearWays {
    pub(super) fn new(map: &GridMap, budget: usize) -> Self {
        let steps = Steps::new(map);
        let cache = FieldCache::new(steps.cells.len(), NONE, budget);
        NearWays { steps, cache }
    }

    pub(super) fn set_budget(&mut self, budget: usize) {
        self.cache.set_budget(budget);
    }

    pub(super) const fn vertices(&self) -> usize {
        self.steps.cells.len()
    }

    pub(super) fn stats(&self) -> CacheStats {
        self.cache.stats()
    }

    /// Steps between two free cells; `NONE` without a way. Steps are the same there and back, so either field serves.
    #[inline]
    pub(super) fn hops(&mut self, from: usize, to: usize) -> u32 {
        let (from, to) = (self.steps.vertices[from], self.steps.vertices[to]);
        if from == to {
            return 0;
        }
        let held = self.cache.distance(to, from);
        let held = held.or_else(|| self.cache.distance(from, to));
        held.unwrap_or_else(|| self.hops_without_field(from, to))
    }

    fn hops_without_field(&mut self, from: u32, to: u32) -> u32 {
        let (low, high) = (from.min(to), from.max(to));
        if let Some(hops) = self.cache.pair(low, high) {
            return hops;
        }
        let hops = field(&mut self.cache, &mut self.steps, to)[from as usize];
        self.cache.keep_pair(low, high, hops);
        hops
    }

    /// The cells of a shortest way, both ends included.
    pub(super) fn path(&mut self, from: usize, to: usize) -> Option<Vec<usize>> {
        let (from, to) = (self.steps.vertices[from], self.steps.vertices[to]);
        let field = field(&mut self.cache, &mut self.steps, to);
        let way = self.steps.descend(from, field)?;
        let cells = way
            .iter()
            .map(|vertex| self.steps.cells[*vertex as usize] as usize);
        Some(cells.collect())
    }

    pub(super) fn prepare(&mut self, place: usize) {
        let vertex = self.steps.vertices[place];
        field(&mut self.cache, &mut self.steps, vertex);
    }
}

/// Steps from every vertex to `anchor`, searched if they are not held.
fn field<'a>(cache: &'a mut FieldCache<u32>, steps: &mut Steps, anchor: u32) -> &'a [u32] {
    if cache.holds(anchor) {
        return cache.field(anchor).unwrap_or_default();
    }
    cache.compute(anchor, |field| steps.search(anchor, field))
}

impl Steps {
    fn new(map: &GridMap) -> Self {
        let free = |index: &usize| map.free[*index];
        let cells: Vec<u32> = (0..map.free.len())
            .filter(free)
            .map(|index| index as u32)
            .collect();
        let mut vertices = vec![NONE; map.free.len()];
        for (vertex, cell) in cells.iter().enumerate() {
            vertices[*cell as usize] = vertex as u32;
        }
        let around = |cell: &u32| {
            let itself = vertices[*cell as usize];
            let sides = map.free_neighbours(*cell as usize);
            sides.map(|side| side.map_or(itself, |cell| vertices[cell]))
        };
        Steps {
            neighbours: cells.iter().map(around).collect(),
            // One more than is ever found: a search writes one ahead.
            found: vec![0; cells.len() + 1],
            vertices,
            cells,
        }
    }

    /// Fills `field` with the steps from every vertex to `anchor`, breadth first. What is not reached stays
    /// as it was: `NONE`.
    fn search(&mut self, anchor: u32, field: &mut [u32]) {
        let found = &mut self.found[..];
        field[anchor as usize] = 0;
        found[0] = anchor;
        let (mut next, mut end) = (0, 1);
        while next < end {
            let at = found[next] as usize;
            next += 1;
            let hops = field[at] + 1;
            for neighbour in self.neighbours[at] {
                // Without a branch, which could not be predicted: the vertex stays in the list only if it is
                // new.
                let known = &mut field[neighbour as usize];
                found[end] = neighbour;
                end += usize::from(*known == NONE);
                *known = hops.min(*known);
            }
        }
    }

    /// From `from` to the anchor of `field`, or `None` if there is no way. It goes straight on where it can,
    /// else takes the first of up, right, down and left.
    fn descend(&self, from: u32, field: &[u32]) -> Option<Vec<u32>> {
        let hops = field[from as usize];
        if hops == NONE {
            return None;
        }
        let (mut way, mut at, mut heading) = (vec![from], from, 0);
        for hops in (0..hops).rev() {
            let next = self.neighbours[at as usize];
            let nearer = |side: &usize| field[next[*side] as usize] == hops;
            heading = Some(heading).filter(nearer).or_else(|| (0..4).find(nearer))?;
            at = next[heading];
            way.push(at);
        }
        Some(way)
    }
}
