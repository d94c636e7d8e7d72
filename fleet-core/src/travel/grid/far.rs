//! Ways over large floors.

use alloc::vec::Vec;
use core::mem::size_of;

use super::corners::{Corners, apart};
use super::{Cell, GridMap};
use crate::graph::{BestFirst, rank_u32};
use crate::sorted::SortedMap;
use crate::travel::CacheStats;
use crate::travel::pairs::Pairs;

const NONE: u32 = u32::MAX;
/// What is around this many places is kept.
const PLACES: usize = 1 << 14;

/// Shortest ways from corner to corner: what they take grows with the corners of a floor, not with its cells.
#[derive(Clone)]
pub(super) struct FarWays {
    width: u32,
    corners: Corners,
    /// For each corner where the corners around it begin in `around`, and how many there are; none as long as nobody asked.
    links: Vec<Option<(u32, u32)>>,
    around: Vec<u32>,
    places: SortedMap<Cell, Vec<u32>>,
    /// Of a place the steps to each corner, and when they were last used.
    fields: SortedMap<Cell, (u64, Vec<u32>)>,
    pairs: Pairs<u32>,
    room: usize,
    clock: u64,
    stats: CacheStats,
}

impl FarWays {
    pub(super) fn new(map: &GridMap, budget: usize) -> Self {
        let corners = Corners::new(map);
        let mut ways = FarWays {
            width: map.width(),
            links: alloc::vec![None; corners.spots().len()],
            corners,
            around: Vec::new(),
            places: SortedMap::new(),
            fields: SortedMap::new(),
            pairs: Pairs::within(0, NONE),
            room: 1,
            clock: 0,
            stats: CacheStats::default(),
        };
        ways.set_budget(budget);
        ways
    }

    /// Changes the budget for fields and pairs; what was held is forgotten.
    pub(super) fn set_budget(&mut self, budget: usize) {
        self.fields.clear();
        self.pairs = Pairs::within(budget / 16, NONE);
        let field = size_of::<u32>() * self.corners.spots().len().max(1);
        self.room = ((budget - self.pairs.most_bytes()) / field).max(1);
    }

    pub(super) const fn vertices(&self) -> usize {
        self.links.len()
    }

    pub(super) fn stats(&self) -> CacheStats {
        CacheStats {
            fields: self.fields.len(),
            bytes: self.fields.len() * self.corners.spots().len() * size_of::<u32>() + self.pairs.bytes(),
            ..self.stats
        }
    }

    /// Steps from one cell to another; `NONE` without a way.
    pub(super) fn hops(&mut self, from: Cell, to: Cell) -> u32 {
        if from == to {
            return 0;
        }
        let number = |cell: Cell| cell.row * self.width + cell.column;
        let (low, high) = (number(from).min(number(to)), number(from).max(number(to)));
        if let Some(hops) = self.pairs.get(low, high) {
            self.stats.pair_hits += 1;
            return hops;
        }
        // Steps are the same there and back.
        let (from, to) = match self.fields.contains_key(&from) && !self.fields.contains_key(&to) {
            true => (to, from),
            false => (from, to),
        };
        let over = self.next(from, to).map_or(NONE, |(hops, _)| hops);
        let least = apart(from, to);
        let hops = if over > least && self.corners.is_straight(from, to) {
            least
        } else {
            over
        };
        self.pairs.put(low, high, hops);
        hops
    }

    /// The steps over corners, and the first of these.
    fn next(&mut self, from: Cell, to: Cell) -> Option<(u32, u32)> {
        self.prepare(to);
        self.look_around(from);
        let (_, field) = self.fields.get(&to)?;
        let over = self.places[&from]
            .iter()
            .filter(|corner| field[**corner as usize] != NONE);
        let over = over.map(|corner| {
            (
                field[*corner as usize] + apart(from, self.corners.spots()[*corner as usize]),
                *corner,
            )
        });
        over.min()
    }

    /// The cells of a shortest way, both ends included.
    pub(super) fn path(&mut self, from: Cell, to: Cell) -> Option<Vec<Cell>> {
        let (mut way, mut at) = (alloc::vec![from], from);
        let mut go = |stairs: Vec<Cell>| stairs.into_iter().for_each(|turn| go_straight(&mut way, turn));
        loop {
            if let Some(stairs) = self.corners.stairs(at, to) {
                go(stairs);
                return Some(way);
            }
            let (_, corner) = self.next(at, to)?;
            let next = self.corners.spots()[corner as usize];
            go(self.corners.stairs(at, next)?);
            at = next;
        }
    }

    /// Has the field of a place ready.
    pub(super) fn prepare(&mut self, place: Cell) {
        self.clock += 1;
        if let Some((used, _)) = self.fields.get_mut(&place) {
            *used = self.clock;
            self.stats.hits += 1;
            return;
        }
        let oldest = self
            .fields
            .iter()
            .min_by_key(|(_, (used, _))| *used)
            .map(|(place, _)| *place);
        let spare = oldest.filter(|_| self.fields.len() >= self.room);
        let spare = spare.and_then(|oldest| self.fields.remove(&oldest));
        self.stats.evictions += u64::from(spare.is_some());
        self.stats.computed += 1;
        let mut field = spare.map(|(_, field)| field).unwrap_or_default();
        field.clear();
        field.resize(self.corners.spots().len(), NONE);
        self.search(place, &mut field);
        self.fields.insert(place, (self.clock, field));
    }

    fn look_around(&mut self, place: Cell) {
        if self.places.contains_key(&place) {
            return;
        }
        if self.places.len() >= PLACES {
            self.places.clear();
        }
        let mut around = Vec::new();
        self.corners.around(place, &mut around);
        self.places.insert(place, around);
    }

    /// Dijkstra 1959, from a place over the corners around it.
    fn search(&mut self, place: Cell, field: &mut [u32]) {
        self.look_around(place);
        let mut search = BestFirst::new(field, rank_u32);
        for corner in &self.places[&place] {
            search.reach(*corner, apart(place, self.corners.spots()[*corner as usize]));
        }
        let mut found = Vec::new();
        while let Some((corner, hops, _)) = search.pop() {
            let spot = self.corners.spots()[corner as usize];
            let (first, count) = *self.links[corner as usize].get_or_insert_with(|| {
                self.corners.around(spot, &mut found);
                self.around.extend(&found);
                ((self.around.len() - found.len()) as u32, found.len() as u32)
            });
            for next in &self.around[first as usize..(first + count) as usize] {
                search.reach(*next, hops + apart(spot, self.corners.spots()[*next as usize]));
            }
        }
    }
}

/// Adds all cells up to `to`, which is in the row or the column of the last one.
fn go_straight(way: &mut Vec<Cell>, to: Cell) {
    let toward = |from: u32, to: u32| match from.cmp(&to) {
        core::cmp::Ordering::Less => from + 1,
        core::cmp::Ordering::Equal => from,
        core::cmp::Ordering::Greater => from - 1,
    };
    while let Some(last) = way.last().copied().filter(|last| *last != to) {
        way.push(Cell {
            column: toward(last.column, to.column),
            row: toward(last.row, to.row),
        });
    }
}
