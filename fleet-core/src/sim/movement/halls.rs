//! Draws the halls of storms: open floor with pillars, two roadmaps for it, and robots of three sizes.

use super::maps::{RADIUS, TOLERANCE};
use crate::movement::{Footprint, Ground, Roadmap, RoadmapBuilder, Walls};
use crate::place::Point;
use crate::sim::draw::Random;

/// The side of a cell, in metres.
const CELL: f64 = 0.5;
/// The radii of bodies: a small one, the usual one, and one that is wider than the lattice allows for.
const RADII: [f64; 3] = [0.15, RADIUS - TOLERANCE, 0.5];

pub(super) struct Hall {
    pub(super) walls: Walls,
    /// The roadmap at the start, and the one that people change to.
    pub(super) roadmaps: [Roadmap; 2],
    size: [f64; 2],
}

impl Hall {
    pub(super) fn draw(robots: usize, random: &mut Random) -> Self {
        let least = 10 + 2 * robots.isqrt() as u32;
        let cells = [least + 2 + random.below(6), least + random.below(4)];
        let pillars: Vec<[u32; 2]> = (0..random.below(4))
            .map(|_| cells.map(|count| 3 + random.below(count - 6)))
            .collect();
        let ground = |x, y| {
            if pillars.contains(&[x, y]) {
                Ground::Wall
            } else {
                Ground::Open
            }
        };
        let walls = Walls::new()
            .with_level(Point::default(), CELL, cells, ground)
            .expect("in range");
        let size = cells.map(|count| f64::from(count) * CELL);
        Hall {
            roadmaps: [1.0, 0.85].map(|pitch| lattice(&walls, size, pitch)),
            walls,
            size,
        }
    }

    /// A point at which a disc of `radius` has room.
    pub(super) fn point(&self, radius: f64, random: &mut Random) -> Point {
        let points = core::iter::repeat_with(|| self.size.map(|metres| random.between(0.0, metres)));
        let mut points = points.map(|[x, y]| Point::new(x, y));
        points
            .find(|point| self.walls.is_open([*point; 2], radius))
            .expect("the hall has room")
    }

    /// The start and the footprint of each robot. No two start too near.
    pub(super) fn robots(&self, count: usize, random: &mut Random) -> Vec<(Point, Footprint)> {
        let (mut robots, first) = (Vec::<(Point, Footprint)>::new(), random.below(3) as usize);
        while robots.len() < count {
            let radius = RADII[(first + robots.len()) % 3];
            let start = self.point(radius + TOLERANCE, random);
            let is_apart = |(other, its): &(Point, Footprint)| {
                other.distance(start) > radius + its.radius().unwrap_or(0.0) + 2.0 * TOLERANCE
            };
            if robots.iter().all(is_apart) {
                let footprint = Footprint::new()
                    .with_radius(radius)
                    .and_then(|it| it.with_leeway(random.corner(0.0, 1.2)))
                    .and_then(|it| it.with_dock(if random.chance(0.2) { 0.3 } else { 0.0 }));
                robots.push((start, footprint.expect("in range")));
            }
        }
        robots
    }
}

/// A square lattice with this `pitch`, wherever the usual robot has room.
fn lattice(walls: &Walls, size: [f64; 2], pitch: f64) -> Roadmap {
    let mut builder = RoadmapBuilder::new(RADIUS).expect("in range");
    let [columns, rows] = size.map(|metres| (metres / pitch) as usize);
    let point = |k: usize| {
        Point::new(
            0.6 + (k % columns) as f64 * pitch,
            0.6 + (k / columns) as f64 * pitch,
        )
    };
    let vertex = |k| {
        walls
            .is_open([point(k); 2], RADIUS)
            .then(|| builder.vertex(point(k)).expect("in range"))
    };
    let vertices: Vec<Option<u32>> = (0..columns * rows).map(vertex).collect();
    for k in 0..vertices.len() {
        let right = ((k + 1) % columns > 0).then_some(k + 1);
        for next in right.into_iter().chain([k + columns]) {
            let ends = vertices[k].zip(vertices.get(next).copied().flatten());
            if let Some((a, b)) = ends.filter(|_| walls.is_open([point(k), point(next)], RADIUS)) {
                builder
                    .road(a, b, &[], pitch)
                    .and(builder.road(b, a, &[], pitch))
                    .expect("in range");
            }
        }
    }
    builder.build().expect("small")
}
