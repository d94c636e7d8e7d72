//! The vertices of a level of cells, and the roads between them.
//!
//! Each point where the robot fits belongs to its nearest vertex. Two vertices whose points touch get a road, unless others
//! already make a short way between them. So the roads connect all that the floor connects.

use std::collections::BTreeSet;

use fleet_core::Point;
use fleet_core::graph::{BestFirst, rank_u64};
use fleet_core::movement::VertexUse;
use ordered_float::OrderedFloat;

use super::axis::unit;
use super::clearance::{Clearance, to_line};
use super::shares::{Meeting, Shares};
use crate::plane::bounds;

/// A road is left out if others make a way that is at most this many times as long. A square gets no diagonal.
const STRETCH: f64 = 1.5;
/// A road through a stop that should be a dead end must also save this many steps of the lattice, and so must one that passes close by a vertex.
const THROUGH_STOP: f64 = 12.0;
const CLOSE_BY: f64 = 3.0;
/// How often vertices that are in the way are removed, and the roads chosen anew.
const REPAIRS: usize = 5;
/// Two roads from a vertex that overlaps others lead to different sides if the cosine between them is below this.
const SAME_SIDE: f64 = 0.8;

/// A road for both directions: its vertices, and all its points from the first vertex to the second.
pub(super) type Road = (usize, usize, Vec<Point>);

#[derive(Clone, Copy)]
pub(super) struct Vertex {
    pub(super) point: Point,
    /// The number of a point of the floor beside it.
    pub(super) anchor: usize,
    pub(super) usage: VertexUse,
}

/// The vertices of a level, in the positions of its [`Clearance`].
pub(super) struct Vertices<'a> {
    floor: &'a Clearance<'a>,
    /// The step of the lattice.
    pitch: f64,
    pub(super) all: Vec<Vertex>,
    /// For each square of the lattice, row by row: its last vertex plus 1, or else 0.
    squares: Vec<u32>,
    columns: usize,
    /// For each vertex: the one before it in its square, in the same way.
    before: Vec<u32>,
}

impl<'a> Vertices<'a> {
    pub(super) fn new(floor: &'a Clearance<'a>, pitch: usize) -> Self {
        let (width, height) = (floor.width, floor.fits.len() / floor.width);
        Vertices {
            floor,
            pitch: pitch as f64,
            all: Vec::new(),
            squares: vec![0; width.div_ceil(pitch) * height.div_ceil(pitch)],
            columns: width.div_ceil(pitch),
            before: Vec::new(),
        }
    }

    /// Whether any vertex is nearer than `reach` to `point`.
    pub(super) fn are_near(&self, point: Point, reach: f64) -> bool {
        self.near([point; 2], reach - 1e-6).next().is_some()
    }

    /// Whether the robot can also drive straight to such a vertex.
    pub(super) fn are_in_sight(&self, point: Point, reach: f64) -> bool {
        let mut near = self.near([point; 2], reach);
        near.any(|vertex| self.floor.is_open(point, self.all[vertex].point))
    }

    /// The column and row of the nearest square.
    fn square(&self, x: f64, y: f64) -> (usize, usize) {
        let within = |at: f64, count: usize| ((at / self.pitch) as usize).min(count - 1);
        (
            within(x, self.columns),
            within(y, self.squares.len() / self.columns),
        )
    }

    pub(super) fn add(&mut self, vertex: Vertex) {
        let (x, y) = self.square(vertex.point.x(), vertex.point.y());
        self.all.push(vertex);
        let last = &mut self.squares[y * self.columns + x];
        self.before.push(std::mem::replace(last, self.all.len() as u32));
    }

    /// The vertices that are nearer than `reach` to a line.
    fn near(&self, line: [Point; 2], reach: f64) -> impl Iterator<Item = usize> {
        let [low, high] = bounds(line.into_iter());
        let (left, bottom) = self.square(low.x() - reach, low.y() - reach);
        let (right, top) = self.square(high.x() + reach, high.y() + reach);
        let vertex = |entry: u32| (entry as usize).checked_sub(1);
        (bottom..=top)
            .flat_map(move |y| &self.squares[y * self.columns..][left..=right])
            .flat_map(move |last| std::iter::successors(vertex(*last), move |it| vertex(self.before[*it])))
            .filter(move |vertex| to_line(self.all[*vertex].point, line) < reach)
    }

    /// Returns the roads, and removes vertices that are in their way, but no stops. Those are the first vertices, and
    /// `dead_ends` says of each whether it should be one.
    pub(super) fn connect(&mut self, dead_ends: &[bool]) -> Vec<Road> {
        let mut shares = Shares::new(&self.floor.fits, self.floor.width);
        let mut anchors: Vec<_> = self.all.iter().map(|vertex| Some(vertex.anchor)).collect();
        // A road for each two vertices whose shares touch.
        let (mut possible, mut repairs) = (Vec::new(), 0);
        loop {
            let meetings = shares.grow(&anchors);
            possible.extend(meetings.into_iter().map(|meeting| self.road(&shares, meeting)));
            let (chosen, in_the_way) = self.choose(&possible, dead_ends);
            if repairs == REPAIRS || !in_the_way.contains(&true) {
                drop(shares);
                return chosen.into_iter().cloned().collect();
            }
            anchors = self.remove(&in_the_way, &mut shares, &mut possible);
            repairs += 1;
        }
    }

    /// Returns the roads of the vertices from `first` on, which overlap the others. Each gets a straight road to the nearest
    /// vertex on every open side, within `reach`.
    pub(super) fn connect_overlapping(&self, first: usize, reach: f64) -> Vec<Road> {
        let mut ends = BTreeSet::new();
        for from in first..self.all.len() {
            let (here, mut sides) = (self.all[from].point, Vec::<([f64; 2], usize)>::new());
            let mut near: Vec<usize> = self
                .near([here; 2], reach)
                .filter(|to| self.all[*to].point != here)
                .collect();
            near.sort_by_key(|to| (OrderedFloat(here.distance(self.all[*to].point)), *to));
            for to in near {
                let there = self.all[to].point;
                let [x, y] = unit([there.x() - here.x(), there.y() - here.y()]);
                // A large robot may not fit the nearer vertex, so the middles of two corridors always get their road.
                let hides = |([u, v], nearer): &([f64; 2], usize)| {
                    x * u + y * v > SAME_SIDE && (to < first || *nearer >= first)
                };
                if !sides.iter().any(hides) && self.floor.is_open(here, there) {
                    sides.push(([x, y], to));
                    ends.insert([from.min(to), from.max(to)]);
                }
            }
        }
        let road = |[from, to]: [usize; 2]| (from, to, vec![self.all[from].point, self.all[to].point]);
        ends.into_iter().map(road).collect()
    }

    fn road(&self, shares: &Shares, ([from, to], [a, b]): Meeting) -> Road {
        let way_to_vertex = |vertex: usize, start: usize| {
            let Vertex { point, anchor, .. } = self.all[vertex];
            shares
                .way(start, anchor)
                .map(|k| self.floor.point(k))
                .chain([point])
        };
        let mut way: Vec<_> = way_to_vertex(from, a).collect();
        way.reverse();
        way.extend(way_to_vertex(to, b));
        (from, to, self.straighten(&way))
    }

    /// Keeps the ends of `way`, and the few points between them without which it would touch a wall.
    fn straighten(&self, way: &[Point]) -> Vec<Point> {
        let (mut kept, mut at, mut ahead) = (vec![way[0]], 0, vec![way.len() - 1]);
        while let Some(&goal) = ahead.last() {
            let line = [way[at], way[goal]];
            if goal == at + 1 || self.floor.is_open(line[0], line[1]) {
                kept.push(way[goal]);
                at = goal;
                ahead.pop();
            } else {
                ahead.extend((at + 1..goal).max_by_key(|k| OrderedFloat(to_line(way[*k], line))));
            }
        }
        kept
    }

    /// The other vertices on which a robot would block `road`.
    fn blocking(&self, (from, to, way): &Road) -> impl Iterator<Item = usize> {
        way.windows(2)
            .flat_map(|pair| self.near([pair[0], pair[1]], 2.0 * self.floor.radius))
            .filter(move |vertex| vertex != from && vertex != to)
    }

    /// Removes the vertices that are `gone`. Only their neighbours can gain floor, so only these lose their shares and the
    /// `roads` between them. Returns the anchors from which they grow anew.
    fn remove(&mut self, gone: &[bool], shares: &mut Shares, roads: &mut Vec<Road>) -> Vec<Option<usize>> {
        let mut changes = gone.to_vec();
        for &(from, to, _) in roads.iter().filter(|(from, to, _)| gone[*from] || gone[*to]) {
            (changes[from], changes[to]) = (true, true);
        }
        self.squares.fill(0);
        self.before.clear();
        let (mut numbers, mut anchors) = (Vec::new(), Vec::new());
        for (vertex, kept) in std::mem::take(&mut self.all).into_iter().enumerate() {
            numbers.push(self.all.len());
            if !gone[vertex] {
                self.add(kept);
                anchors.push(changes[vertex].then_some(kept.anchor));
            }
        }
        roads.retain(|(from, to, _)| !changes[*from] || !changes[*to]);
        for (from, to, _) in roads {
            (*from, *to) = (numbers[*from], numbers[*to]);
        }
        let kept = numbers.into_iter().zip(changes);
        shares.renumber(&Vec::from_iter(
            kept.map(|(number, changes)| (!changes).then_some(number)),
        ));
        anchors
    }

    /// The roads that are needed. Those that avoid the `dead_ends` go first.
    ///
    /// Also says of each vertex whether it should go. Of one that blocks a road and the ends of that road, it is the one
    /// that was added last, but no stop.
    fn choose<'r>(&self, roads: &'r [Road], dead_ends: &[bool]) -> (Vec<&'r Road>, Vec<bool>) {
        let avoided = |vertex: usize| usize::from(dead_ends.get(vertex) == Some(&true));
        let ranked = roads.iter().map(|road| {
            let is_blocked = self.blocking(road).next().is_some();
            let rank = (is_blocked, avoided(road.0) + avoided(road.1));
            let length: f64 = road.2.windows(2).map(|pair| pair[0].distance(pair[1])).sum();
            (rank, OrderedFloat(length), road)
        });
        let mut ranked: Vec<_> = ranked.collect();
        ranked.sort_unstable();
        let (mut chosen, mut links) = (Vec::new(), vec![Vec::new(); self.all.len()]);
        let mut in_the_way = vec![false; self.all.len()];
        let mut metres = vec![f64::INFINITY; self.all.len()];
        for (rank, OrderedFloat(length), road @ &(from, to, _)) in ranked {
            let steps = match rank {
                (false, 0) => 0.0,
                (true, 0) => CLOSE_BY,
                _ => THROUGH_STOP,
            };
            let most = STRETCH * length + steps * self.pitch;
            if !is_within(&links, from, to, most, &mut metres) {
                links[from].push((to, length));
                links[to].push((from, length));
                chosen.push(road);
                if rank.0 {
                    for last in self.blocking(road).map(|vertex| vertex.max(from).max(to)) {
                        in_the_way[last] = last >= dead_ends.len();
                    }
                }
            }
        }
        (chosen, in_the_way)
    }
}

/// Whether `links` make a way between two vertices that is no longer than `most`.
///
/// All searches share `metres`, so that each pays only for the vertices that it reaches. They are infinite before and after.
fn is_within(links: &[Vec<(usize, f64)>], from: usize, to: usize, most: f64, metres: &mut [f64]) -> bool {
    // The bits of a positive number sort as it does.
    let mut search = BestFirst::new(metres, |vertex, metres: f64| rank_u64(vertex, metres.to_bits()));
    let (mut reached, mut is_found) = (vec![from], false);
    search.reach(from as u32, 0.0);
    while !is_found && let Some((at, behind, _)) = search.pop() {
        let ahead = links[at as usize].iter();
        for &(next, more) in ahead.filter(|(_, more)| behind + more <= most) {
            is_found |= next == to;
            search.reach(next as u32, behind + more);
            reached.push(next);
        }
    }
    reached.iter().for_each(|vertex| metres[*vertex] = f64::INFINITY);
    is_found
}
