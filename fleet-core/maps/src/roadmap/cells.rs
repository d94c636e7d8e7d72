//! Derives vertices and roads for a level of cells.
//!
//! Vertices go to the stops, to a lattice on open floor, and to the centre lines of passages. Each point where the
//! robot fits then belongs to its nearest vertex. Two vertices whose points touch get a road, unless others already
//! make a short way between them. So the roads connect all that the floor connects.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use fleet_core::Point;
use fleet_core::movement::Roadmap;
use ordered_float::OrderedFloat;
use petgraph::unionfind::UnionFind;

use super::clearance::{Clearance, to_line};
use super::shares::{Meeting, Shares};
use crate::grid::Grid;
use crate::plane::bounds;

/// The most vertices with a lattice that had to be widened. The rest is left for the cuts of long roads.
const WIDENED: usize = Roadmap::MAX_VERTICES / 5 * 4;
/// A road is left out if others make a way that is at most this many times as long. A square gets no diagonal.
const STRETCH: f64 = 1.5;
/// A road through a stop that should be a dead end must also save this many steps of the lattice, and so must one that passes close by a vertex.
const THROUGH_STOP: f64 = 12.0;
const CLOSE_BY: f64 = 3.0;
/// How often vertices that are in the way are removed, and the roads chosen anew.
const REPAIRS: usize = 5;

/// A road for both directions: its vertices, and all its points from the first vertex to the second.
pub(super) type Road = (usize, usize, Vec<Point>);

/// Vertices and roads, in the coordinates of their level.
pub(super) struct Derived {
    /// `None` for one that was left out: robots have no business in its part of the level.
    pub(super) points: Vec<Option<Point>>,
    pub(super) roads: Vec<Road>,
    /// The vertex of each stop at which the robot has room.
    pub(super) stops: BTreeMap<Point, usize>,
}

/// Each of the `stops` comes with whether it should be a dead end.
pub(super) fn derive(
    grid: &Grid,
    radius: f64,
    spacing: f64,
    stops: &BTreeMap<Point, bool>,
) -> Result<Derived, String> {
    let (floor, room) = Clearance::new(grid, radius);
    let (mut placed, mut first) = (BTreeMap::new(), Vec::new());
    for stop in stops.keys() {
        let point = floor.of_metres(*stop);
        if let Some(anchor) = floor.anchor(point) {
            placed.insert(*stop, first.len());
            first.push((point, anchor));
        }
    }
    let middles = floor.middles(&room);
    let mut vertices = lattices(grid, radius, spacing, floor.radius)
        .iter()
        .find_map(|lattice| Vertices::place(&floor, &room, lattice, &first, &middles))
        .ok_or_else(|| {
            format!(
                "vertices: has more than the {} allowed: crop the map, or close unused floor with `keep_out`",
                Roadmap::MAX_VERTICES
            )
        })?;
    // The shares of the floor need as much memory again.
    drop((room, middles));
    let mut roads = vertices.connect(&Vec::from_iter(placed.keys().map(|stop| stops[stop])));
    let is_used = used(vertices.all.len(), &roads, placed.len());
    roads.retain(|(from, ..)| is_used[*from]);
    for point in roads.iter_mut().flat_map(|(.., way)| way) {
        *point = floor.in_metres(*point);
    }
    let others = vertices.all[placed.len()..]
        .iter()
        .map(|(point, _)| floor.in_metres(*point));
    let points = placed.keys().copied().chain(others).zip(is_used);
    Ok(Derived {
        points: points.map(|(point, is_used)| is_used.then_some(point)).collect(),
        roads,
        stops: placed,
    })
}

/// Where vertices go on open floor, in the positions of a [`Clearance`].
struct Lattice {
    pitch: usize,
    /// The least room at one of its points.
    open: f64,
    /// The most vertices of the level.
    most: usize,
}

/// The densest lattice, and then wider ones for a floor on which it has too many vertices. `disc` is `radius` in half cells.
fn lattices(grid: &Grid, radius: f64, spacing: f64, disc: f64) -> Vec<Lattice> {
    let most = Roadmap::MAX_VERTICES;
    // Where a robot fits into a cell, the cells are the lattice.
    if 2.0 * radius <= grid.size {
        return vec![Lattice {
            pitch: 2,
            open: 0.0,
            most,
        }];
    }
    let spacing = 2.0 * spacing / grid.size - 1e-9;
    let densest = spacing.ceil() as usize;
    // A road of two spacings would be cut again.
    let wider = |pitch: &usize| Some(pitch + pitch.div_ceil(10)).filter(|it| (*it as f64) < 2.0 * spacing);
    let all = std::iter::successors(Some(densest), wider).map(|pitch| Lattice {
        pitch,
        open: disc + pitch as f64 / 4.0,
        most: if pitch == densest { most } else { WIDENED },
    });
    all.collect()
}

/// Whether each vertex is in the largest connected part, or in one with a stop. Stops are the first vertices.
fn used(count: usize, roads: &[Road], stops: usize) -> Vec<bool> {
    let mut parts = UnionFind::new(count);
    for (from, to, _) in roads {
        parts.union(*from, *to);
    }
    let (parts, mut sizes) = (parts.into_labeling(), vec![0_usize; count]);
    parts.iter().for_each(|part| sizes[*part] += 1);
    let largest = (0..count).max_by_key(|part| sizes[*part]);
    let kept: BTreeSet<_> = parts[..stops].iter().copied().chain(largest).collect();
    parts.iter().map(|part| kept.contains(part)).collect()
}

/// The vertices of a level, in the positions of its [`Clearance`].
struct Vertices<'a> {
    floor: &'a Clearance<'a>,
    /// The step of the lattice.
    pitch: f64,
    /// Each with the number of a point of the floor beside it.
    all: Vec<(Point, usize)>,
    /// For each square of the lattice, row by row: its last vertex plus 1, or else 0.
    squares: Vec<u32>,
    columns: usize,
    /// For each vertex: the one before it in its square, in the same way.
    before: Vec<u32>,
}

impl<'a> Vertices<'a> {
    /// The `stops`, then the lattice, then the `middles` of passages. `None` if they are too many.
    fn place(
        floor: &'a Clearance<'a>,
        room: &[f32],
        &Lattice { pitch, open, most }: &Lattice,
        stops: &[(Point, usize)],
        middles: &[usize],
    ) -> Option<Self> {
        let (width, height) = (floor.width, room.len() / floor.width);
        let mut vertices = Vertices {
            floor,
            pitch: pitch as f64,
            all: Vec::new(),
            squares: vec![0; width.div_ceil(pitch) * height.div_ceil(pitch)],
            columns: width.div_ceil(pitch),
            before: Vec::new(),
        };
        for &(point, anchor) in stops {
            vertices.add(point, anchor);
        }
        let along = |points: usize| (pitch / 2..points).step_by(pitch);
        let lattice = along(height).flat_map(|y| along(width).map(move |x| y * width + x));
        let lattice = lattice.filter(|k| floor.fits[*k] && f64::from(room[*k]) >= open);
        for k in lattice.chain(middles.iter().copied()) {
            let point = floor.point(k);
            if vertices.near([point; 2], vertices.pitch - 1e-6).next().is_none() {
                vertices.add(point, k);
            }
            if vertices.all.len() > most {
                return None;
            }
        }
        Some(vertices)
    }

    /// The column and row of the nearest square.
    fn square(&self, x: f64, y: f64) -> (usize, usize) {
        let within = |at: f64, count: usize| ((at / self.pitch) as usize).min(count - 1);
        (
            within(x, self.columns),
            within(y, self.squares.len() / self.columns),
        )
    }

    fn add(&mut self, point: Point, anchor: usize) {
        let (x, y) = self.square(point.x(), point.y());
        self.all.push((point, anchor));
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
            .filter(move |vertex| to_line(self.all[*vertex].0, line) < reach)
    }

    /// Returns the roads, and removes vertices that are in their way, but no stops. Those are the first vertices, and
    /// `dead_ends` says of each whether it should be one.
    fn connect(&mut self, dead_ends: &[bool]) -> Vec<Road> {
        let mut shares = Shares::new(&self.floor.fits, self.floor.width);
        let mut anchors: Vec<_> = self.all.iter().map(|(_, anchor)| Some(*anchor)).collect();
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

    fn road(&self, shares: &Shares, ([from, to], [a, b]): Meeting) -> Road {
        let way_to_vertex = |vertex: usize, start: usize| {
            let (point, anchor) = self.all[vertex];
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
        for (vertex, (point, anchor)) in std::mem::take(&mut self.all).into_iter().enumerate() {
            numbers.push(self.all.len());
            if !gone[vertex] {
                self.add(point, anchor);
                anchors.push(changes[vertex].then_some(anchor));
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
        for (rank, OrderedFloat(length), road @ &(from, to, _)) in ranked {
            let steps = match rank {
                (false, 0) => 0.0,
                (true, 0) => CLOSE_BY,
                _ => THROUGH_STOP,
            };
            if !is_within(&links, from, to, STRETCH * length + steps * self.pitch) {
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
fn is_within(links: &[Vec<(usize, f64)>], from: usize, to: usize, most: f64) -> bool {
    let (mut open, mut seen) = (
        BinaryHeap::from([(Reverse(OrderedFloat(0.0)), from)]),
        BTreeSet::new(),
    );
    while let Some((Reverse(OrderedFloat(behind)), at)) = open.pop() {
        if !seen.insert(at) {
            continue;
        }
        for &(next, more) in links[at].iter().filter(|(_, more)| behind + more <= most) {
            if next == to {
                return true;
            }
            open.push((Reverse(OrderedFloat(behind + more)), next));
        }
    }
    false
}
