//! The passages of a roadmap: the stretches and junctions at which one robot stops all others.

use std::collections::BTreeSet;

use fleet_core::Point;
use fleet_core::movement::{Floor, Roadmap};

use super::buckets::Buckets;

/// A way around a robot counts if it stays within this many steps of it.
const AROUND: f64 = 3.0;

/// Passages are found when a robot first comes there, since most of a large map is never visited.
pub(super) struct Passages {
    roadmap: Roadmap,
    step: f64,
    vertices: Buckets,
    /// By vertex: its [sides](Self::sides), and its passage.
    sides: Vec<Option<usize>>,
    numbers: Vec<Option<usize>>,
    points: Vec<Vec<Point>>,
}

impl Passages {
    pub(super) fn new(roadmap: &Roadmap) -> Self {
        let lanes = (0..roadmap.lane_count() as u32).map(|lane| roadmap.lane(lane));
        let mut lengths: Vec<f64> = lanes
            .filter(|lane| !lane.by_lift)
            .map(|lane| roadmap.point(lane.from).distance(roadmap.point(lane.to)))
            .collect();
        lengths.sort_by(f64::total_cmp);
        let usual = lengths.get(lengths.len() / 2).copied().unwrap_or(0.0);
        let (step, count) = (usual.max(2.0 * roadmap.radius()), roadmap.vertex_count());
        Passages {
            vertices: Buckets::new(
                step,
                (0..count).map(|vertex| (vertex, roadmap.point(vertex as u32))),
            ),
            roadmap: roadmap.clone(),
            step,
            sides: vec![None; count],
            numbers: vec![None; count],
            points: Vec::new(),
        }
    }

    /// The usual metres between two robots that stand in a line.
    pub(super) const fn step(&self) -> f64 {
        self.step
    }

    /// The vertices of a passage.
    pub(super) fn points(&self, passage: usize) -> &[Point] {
        &self.points[passage]
    }

    /// The number of the passage that a robot `here` is in.
    pub(super) fn at(&mut self, here: Point) -> Option<usize> {
        let vertex = self.vertices.nearest(here)?;
        if self.numbers[vertex].is_none() && self.sides(vertex as u32) >= 2 {
            self.add(vertex as u32);
        }
        self.numbers[vertex]
    }

    /// A stretch ends at a junction. Otherwise a graph of single lanes would be one passage.
    fn add(&mut self, first: u32) {
        let (sides, number) = (self.sides(first), Some(self.points.len()));
        let (mut open, mut points) = (vec![first], Vec::new());
        while let Some(vertex) = open.pop() {
            if self.numbers[vertex as usize].is_none() && self.sides(vertex) == sides {
                self.numbers[vertex as usize] = number;
                points.push(self.roadmap.point(vertex));
                open.extend(neighbours(&self.roadmap, vertex).map(|(_, next)| next));
            }
        }
        self.points.push(points);
    }

    /// Into how many parts a robot on `vertex` cuts the floor around it: 2 on a stretch, and 3 at any junction.
    fn sides(&mut self, vertex: u32) -> usize {
        *self.sides[vertex as usize]
            .get_or_insert_with(|| count_sides(&self.roadmap, vertex, AROUND * self.step).min(3))
    }
}

fn count_sides(roadmap: &Roadmap, centre: u32, metres: f64) -> usize {
    let held = [roadmap.conflicts(Floor::Vertex(centre)), &[Floor::Vertex(centre)]].concat();
    let (mut seen, mut border) = (BTreeSet::new(), Vec::new());
    for floor in &held {
        if let Floor::Vertex(vertex) = *floor {
            seen.insert(vertex);
            border.extend(neighbours(roadmap, vertex).map(|(_, next)| next));
        }
    }
    let is_near = |vertex: u32| roadmap.point(vertex).distance(roadmap.point(centre)) <= metres;
    let mut sides = 0;
    for first in border {
        let mut open = Vec::from_iter(seen.insert(first).then_some(first));
        // A nook in which the floor ends is no side: nobody passes through it.
        let mut leads_on = false;
        while let Some(vertex) = open.pop() {
            leads_on |= !is_near(vertex);
            let free = neighbours(roadmap, vertex)
                .filter(|(lane, _)| is_near(vertex) && !held.contains(&Floor::Lane(*lane)));
            open.extend(free.map(|(_, next)| next).filter(|next| seen.insert(*next)));
        }
        sides += usize::from(leads_on);
    }
    sides
}

/// The lanes from and to `vertex`, each with its other end.
fn neighbours(roadmap: &Roadmap, vertex: u32) -> impl Iterator<Item = (u32, u32)> {
    let out = roadmap
        .lanes_from(vertex)
        .iter()
        .map(|lane| (*lane, roadmap.lane(*lane).to));
    out.chain(
        roadmap
            .lanes_to(vertex)
            .iter()
            .map(|lane| (*lane, roadmap.lane(*lane).from)),
    )
}
