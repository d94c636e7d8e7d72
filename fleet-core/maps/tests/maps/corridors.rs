//! Roadmaps that follow the walls of a corridor, wherever it lies.

use fleet_core::Point;
use fleet_core::movement::{Roadmap, VertexUse};
use fleet_maps::SiteMap;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::roadmaps::{occupancy, places};

const RADIUS: f64 = 0.45;

/// A corridor of 12 m between two halls, at any angle and with ragged walls. It has a named place in its middle.
struct Building {
    centre: Point,
    angle: f64,
    map: SiteMap,
}

impl Building {
    fn draw(seed: u64, width: f64) -> Self {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let centre = Point::new(rng.random_range(12.0..13.0), rng.random_range(12.0..13.0));
        let angle = rng.random_range(0.0..std::f64::consts::PI);
        let is_wall = |&(x, y): &(i32, i32)| {
            let [x, y] = [x, y].map(|cell| (f64::from(cell) + rng.random_range(0.1..0.9)) / 10.0);
            let [along, left] = turned(Point::new(x, y), centre, angle);
            along.abs() > 11.0 || left.abs() > if along.abs() > 6.0 { 4.0 } else { width / 2.0 }
        };
        let cells = (0..250).flat_map(|x| (0..250).map(move |y| (x, y)));
        let map = occupancy((250, 250), &cells.filter(is_wall).collect(), &places(&[centre]));
        Building { centre, angle, map }
    }

    /// The vertices well within the corridor, each with its distance to the left of the centre line.
    fn inside(&self, roadmap: &Roadmap) -> Vec<(u32, f64)> {
        let inside = |vertex: u32| {
            let [along, left] = turned(roadmap.point(vertex), self.centre, self.angle);
            (along.abs() < 5.0).then_some((vertex, left))
        };
        (0..roadmap.vertex_count() as u32).filter_map(inside).collect()
    }
}

/// How far `point` lies along the corridor, and to its left.
fn turned(point: Point, centre: Point, angle: f64) -> [f64; 2] {
    let ((sin, cos), x, y) = (angle.sin_cos(), point.x() - centre.x(), point.y() - centre.y());
    [cos * x + sin * y, cos * y - sin * x]
}

#[test]
fn a_corridor_in_which_two_just_fit_has_a_lane_on_the_right_for_each_direction() {
    for seed in 0..12 {
        let building = Building::draw(seed, 4.0 * RADIUS + 0.35);
        let site = building.map.roadmap_along_walls(Some(RADIUS)).unwrap();
        // The vertices of the two sides, and those of the centre line for large robots.
        let (roadmap, mut rows) = (site.roadmap(), [0; 3]);
        for (vertex, left) in building.inside(roadmap) {
            match roadmap.use_of(vertex) {
                VertexUse::OneDirection([x, y]) => {
                    let forward = x * building.angle.cos() + y * building.angle.sin();
                    assert!(
                        forward * left < 0.1 - RADIUS,
                        "seed {seed}: {left} m left, heading {forward}"
                    );
                    rows[usize::from(left > 0.0)] += 1;
                }
                VertexUse::Overlapping => rows[2] += usize::from(left.abs() < 0.15),
                usage => panic!("seed {seed}: {usage:?} at {left} m"),
            }
        }
        assert!(rows.iter().all(|count| *count >= 8), "seed {seed}: {rows:?}");
        // The place in the middle overlaps both lanes, and is reached from either.
        assert!(
            roadmap.lanes_to(site.vertex_of("p0").unwrap()).len() >= 4,
            "seed {seed}"
        );
        assert_eq!(roadmap.capacity().flaws, [], "seed {seed}");
    }
}

#[test]
fn a_corridor_for_one_has_a_single_lane_in_its_middle() {
    for seed in 0..6 {
        let building = Building::draw(seed, 4.0 * RADIUS - 0.3);
        let site = building.map.roadmap_along_walls(Some(RADIUS)).unwrap();
        let inside = building.inside(site.roadmap());
        let is_plain = |(vertex, left): &(u32, f64)| {
            site.roadmap().use_of(*vertex) == VertexUse::Any && left.abs() < 0.15
        };
        assert!(
            inside.len() >= 6 && inside.iter().all(is_plain),
            "seed {seed}: {inside:?}"
        );
        assert_eq!(site.roadmap().capacity().flaws, [], "seed {seed}");
    }
}

#[test]
fn the_corners_of_a_room_are_no_corridors() {
    let room = occupancy((90, 70), &[].into(), "");
    for radius in [0.2, 0.3, RADIUS] {
        let sites = [
            room.roadmap_along_walls(Some(radius)),
            room.roadmap(Some(radius)).ok(),
        ];
        let [along_walls, plain] = sites.map(|site| site.unwrap().facts());
        assert_eq!(along_walls, plain, "{radius}");
    }
}
