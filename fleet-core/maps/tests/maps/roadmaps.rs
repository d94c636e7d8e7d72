//! Roadmaps of maps: derived ones against the geometry of their walls, and those of lanes.

use std::collections::BTreeSet;

use fleet_core::Point;
use fleet_core::movement::{Flaw, Floor, Roadmap};
use fleet_maps::{SiteMap, SiteRoadmap};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use crate::reference::Cell;
use crate::{parse, read, sample};

/// The side of a cell, in metres.
const SIZE: f64 = 0.1;

/// An occupancy map with these walls. `site` is the rest of its site file.
pub(super) fn occupancy((width, height): Cell, walls: &BTreeSet<Cell>, site: &str) -> SiteMap {
    let cells = (0..height).rev().flat_map(|y| (0..width).map(move |x| (x, y)));
    let pixels: String = cells
        .map(|cell| if walls.contains(&cell) { "0 " } else { "1 " })
        .collect();
    let yaml = "image: m.pgm\nresolution: 0.1\norigin: [0.0, 0.0, 0.0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.196";
    read(&[
        (
            "site.toml",
            format!("file = 'm.yaml'\nradius = 0\n{site}").as_bytes(),
        ),
        ("m.yaml", yaml.as_bytes()),
        ("m.pgm", format!("P2 {width} {height} 1\n{pixels}").as_bytes()),
    ])
    .unwrap()
}

pub(super) fn places(points: &[Point]) -> String {
    let lines = points.iter().enumerate();
    let lines =
        lines.map(|(k, point)| format!("places.p{k} = {{ x = {:?}, y = {:?} }}\n", point.x(), point.y()));
    lines.collect()
}

/// The metres from `point` to the nearest wall, or to the edge of the map.
fn room((width, height): Cell, walls: &BTreeSet<Cell>, point: Point) -> f64 {
    let (x, y) = (point.x() / SIZE, point.y() / SIZE);
    let edge = x.min(y).min(f64::from(width) - x).min(f64::from(height) - y);
    let beside = |at: f64, cell: i32| ((at - f64::from(cell) - 0.5).abs() - 0.5).max(0.0);
    let squares = walls
        .iter()
        .map(|&(u, v)| beside(x, u).powi(2) + beside(y, v).powi(2));
    squares.fold(f64::INFINITY, f64::min).sqrt().min(edge) * SIZE
}

/// Points of all lanes, at most 3 cm apart.
fn driven(roadmap: &Roadmap) -> Vec<Point> {
    let mut points = Vec::new();
    for k in 0..roadmap.lane_count() as u32 {
        let lane = roadmap.lane(k);
        let way = [
            &[roadmap.point(lane.from)],
            roadmap.bends(k),
            &[roadmap.point(lane.to)],
        ]
        .concat();
        for (a, b) in way.iter().zip(&way[1..]) {
            let steps = (a.distance(*b) / 0.03) as u32 + 1;
            let shares = (0..=steps).map(|step| f64::from(step) / f64::from(steps));
            points
                .extend(shares.map(|s| Point::new(a.x() + s * (b.x() - a.x()), a.y() + s * (b.y() - a.y()))));
        }
    }
    points
}

fn flood<T: Ord + Copy>(start: T, next: impl Fn(T) -> Vec<T>) -> BTreeSet<T> {
    let (mut seen, mut open) = (BTreeSet::from([start]), vec![start]);
    while let Some(at) = open.pop() {
        open.extend(next(at).into_iter().filter(|next| seen.insert(*next)));
    }
    seen
}

fn facts(map: &SiteMap, radius: f64) -> Value {
    serde_json::to_value(map.roadmap(Some(radius)).unwrap().facts()).unwrap()
}

#[test]
fn derived_lanes_keep_from_walls_and_connect_what_the_floor_connects() {
    check_drawn_walls(|map, radius| map.roadmap(Some(radius)).unwrap());
}

#[test]
fn so_do_lanes_that_follow_the_walls() {
    check_drawn_walls(|map, radius| {
        let along_walls = map.roadmap_along_walls(Some(radius));
        assert_eq!(along_walls.is_some(), radius >= 2.0 * SIZE);
        along_walls.unwrap_or_else(|| map.roadmap(Some(radius)).unwrap())
    });
}

fn check_drawn_walls(derive: fn(&SiteMap, f64) -> SiteRoadmap) {
    let (mut joined, mut parted, mut flawed) = (0, 0, 0);
    for seed in 0..60 {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let size = (rng.random_range(25..50), rng.random_range(20..35));
        let radius = [0.05, 0.13, 0.2, 0.25, 0.31][seed as usize % 5];
        let mut walls = BTreeSet::new();
        for _ in 0..rng.random_range(3..12) {
            let (x, y) = (rng.random_range(0..size.0), rng.random_range(0..size.1));
            let (dx, dy) = [(1, 0), (0, 1), (1, 1), (1, -1)][rng.random_range(0..4)];
            let line = (0..rng.random_range(1..25)).map(|k| (x + k * dx, y + k * dy));
            walls.extend(line.filter(|&(x, y)| x < size.0 && (0..size.1).contains(&y)));
        }
        // In steps of half a cell.
        let at = |(x, y): Cell| Point::new(f64::from(x) * SIZE / 2.0, f64::from(y) * SIZE / 2.0);
        let all = (0..2 * size.0).flat_map(|x| (0..2 * size.1).map(move |y| (x, y)));
        let fits: Vec<Cell> = all
            .filter(|step| room(size, &walls, at(*step)) > radius - 1e-9)
            .collect();
        let stops: Vec<Cell> = (0..3).map(|_| fits[rng.random_range(0..fits.len())]).collect();
        let points: Vec<Point> = stops.iter().copied().map(at).collect();
        let site = derive(&occupancy(size, &walls, &places(&points)), radius);
        let roadmap = site.roadmap();
        for point in driven(roadmap) {
            assert!(
                room(size, &walls, point) > radius - 1e-6,
                "seed {seed}: {point:?}"
            );
        }
        let vertices = [0, 1, 2].map(|k| site.vertex_of(&format!("p{k}")).unwrap());
        let floor = flood(stops[0], |(x, y)| {
            let around = [(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)].into_iter();
            around.filter(|step| fits.binary_search(step).is_ok()).collect()
        });
        let reached = flood(vertices[0], |at| {
            roadmap
                .lanes_from(at)
                .iter()
                .map(|lane| roadmap.lane(*lane).to)
                .collect()
        });
        for k in 1..3 {
            assert!(roadmap.point(vertices[k]).distance(points[k]) < 1e-5);
            assert_eq!(
                reached.contains(&vertices[k]),
                floor.contains(&stops[k]),
                "seed {seed}"
            );
            *(if floor.contains(&stops[k]) {
                &mut joined
            } else {
                &mut parted
            }) += 1;
        }
        let are_apart = (0..3).all(|k| points[k].distance(points[(k + 1) % 3]) > 2.0 * radius);
        let is_in_the_way = |flaw: &Flaw| matches!(flaw, Flaw::InTheWay(..));
        flawed += usize::from(are_apart && roadmap.capacity().flaws.iter().any(is_in_the_way));
    }
    assert!(
        joined > 30 && parted > 15 && flawed <= 2,
        "{joined} {parted} {flawed}"
    );
}

#[test]
fn each_doorway_that_is_as_wide_as_the_robot_gets_a_lane() {
    let stops = places(&[Point::new(1.0, 1.0), Point::new(5.0, 1.0)]);
    for (cells, first) in (4..8).flat_map(|cells| (3..10).map(move |first| (cells, first))) {
        let is_door = |y: &i32| (first..first + cells).contains(y) || (30..30 + cells).contains(y);
        let walls = (0..40)
            .filter(|y| !is_door(y))
            .flat_map(|y| [(30, y), (31, y)])
            .collect();
        let (map, radius) = (occupancy((60, 40), &walls, &stops), f64::from(cells) * SIZE / 2.0);
        let site = map.roadmap(Some(radius)).unwrap();
        let in_wall = driven(site.roadmap())
            .into_iter()
            .filter(|point| (3.0..3.2).contains(&point.x()));
        let doors: BTreeSet<_> = in_wall.map(|point| point.y() > 2.0).collect();
        assert_eq!(doors.len(), 2, "{cells} cells from {first}");
        assert_eq!(facts(&map, radius)["unreached"], json!([]));
        assert_eq!(
            facts(&map, radius + 0.001)["unreached"][0]["why"],
            "no way leads there and back"
        );
    }
}

#[test]
fn a_place_is_a_dead_end_on_open_floor_and_stays_passable_in_a_corridor() {
    // A hall, and a corridor of 0.6 m that leaves it.
    let walls = (50..90).flat_map(|x| (6..50).map(move |y| (x, y))).collect();
    let points = [(2.52, 2.47), (7.0, 0.3), (8.6, 0.3), (0.1, 2.0)].map(|(x, y)| Point::new(x, y));
    let map = occupancy((90, 50), &walls, &places(&points));
    let site = map.roadmap(Some(0.25)).unwrap();
    let (roadmap, vertex) = (site.roadmap(), |name| site.vertex_of(name).unwrap());
    assert_eq!(roadmap.point(vertex("p0")), points[0]);
    assert_eq!(
        ["p0", "p1", "p2"].map(|name| roadmap.lanes_from(vertex(name)).len()),
        [1, 2, 1]
    );
    assert!(roadmap.dead_end(vertex("p0")).is_some() && roadmap.dead_end(vertex("p2")).is_some());
    let mut in_corridor = driven(roadmap).into_iter().filter(|point| point.x() > 5.6);
    assert!(in_corridor.all(|point| (point.y() - 0.3).abs() < 1e-9));
    assert_eq!(roadmap.capacity().flaws, []);
    assert_eq!(site.vertex_of("p3"), None);
    assert_eq!(
        facts(&map, 0.25)["unreached"],
        json!([{ "name": "p3", "why": "the robot has no room there" }])
    );
}

#[test]
fn lanes_stay_out_of_closed_cells() {
    let mask = "image: k.pgm\nresolution: 2.0\norigin: [-4.0, -2.0, 0.0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.196";
    let map = read(&[
        ("site.toml", b"file = 'hall.yaml'\nkeep_out = 'k.yaml'"),
        ("k.yaml", mask.as_bytes()),
        ("k.pgm", b"P2 1 1 1\n0"),
    ]);
    let is_closed = |point: &Point| (point.x() + 3.0).abs() < 1.0 && (point.y() + 1.0).abs() < 1.0;
    let enters = |map: &SiteMap, radius| {
        driven(map.roadmap(Some(radius)).unwrap().roadmap())
            .iter()
            .any(is_closed)
    };
    let (closed, open) = (map.unwrap(), SiteMap::open(sample("hall.yaml")).unwrap());
    for radius in [0.2, 0.3] {
        assert_eq!([enters(&closed, radius), enters(&open, radius)], [false, true]);
    }
}

#[test]
fn a_grid_of_large_cells_has_a_vertex_in_each() {
    let map = parse("type octile\nheight 3\nwidth 4\nmap\n....\n.@.@\n...@\n");
    let text = "roadmap for robots with a radius of 0.22 m
  vertices: 9, lanes (each direction counts): 18
  vertices in the core: 8
  dead ends: 1, vertices in them: 1
  places that it does not reach: 0
  robots that can always make way for each other: 7";
    let site = map.roadmap(None).unwrap();
    assert_eq!(site.facts().to_string(), text);
    assert_eq!(
        site.roadmap().dead_end(site.vertex_of("3").unwrap()),
        site.vertex_of("2")
    );
}

#[test]
fn a_lift_joins_levels_and_takes_no_floor_between_them() {
    let map = SiteMap::open(sample("floors.toml")).unwrap();
    let site = map.roadmap(None).unwrap();
    let (roadmap, vertex) = (site.roadmap(), |name| site.vertex_of(name).unwrap());
    assert_eq!(roadmap.radius(), 0.5);
    assert!(roadmap.is_connected(vertex("dock")) && roadmap.is_connected(vertex("Büro")));
    let mut leaving = roadmap.lanes_from(vertex("lift-0")).iter();
    let ride = *leaving.find(|lane| roadmap.lane(**lane).by_lift).unwrap();
    assert_eq!(
        (roadmap.lane(ride).to, roadmap.lane(ride).length),
        (vertex("lift-1"), 7.0)
    );
    // The dock lies on the straight line between the two stops.
    assert!(
        !roadmap
            .conflicts(Floor::Lane(ride))
            .contains(&Floor::Vertex(vertex("dock")))
    );
    assert!(
        map.without_lifts()
            .roadmap(None)
            .unwrap()
            .facts()
            .to_string()
            .contains("no way leads there and back")
    );
}

#[test]
fn places_beside_lanes_become_dead_ends_and_close_vertices_are_named() {
    let roads = json!({
        "vertices": [{"x": 0, "y": 0}, {"x": 6, "y": 0}, {"x": 6, "y": 6}, {"x": 0, "y": 6}],
        "edges": [{"from": 0, "to": 1}, {"from": 1, "to": 2, "one_way": true}, {"from": 2, "to": 3}, {"from": 3, "to": 0}],
    });
    let points = [(2.0, -1.5), (4.0, 0.05), (6.6, 3.0)].map(|(x, y)| Point::new(x, y));
    let site = format!("file = 'roads.json'\n{}", places(&points));
    let map = read(&[
        ("site.toml", site.as_bytes()),
        ("roads.json", roads.to_string().as_bytes()),
    ])
    .unwrap();
    let site = map.roadmap(Some(0.25)).unwrap();
    let (roadmap, vertex) = (site.roadmap(), |name| site.vertex_of(name).unwrap());
    let mouth = roadmap.dead_end(vertex("p0")).unwrap();
    assert!(roadmap.point(mouth).distance(Point::new(2.0, 0.0)) < 1e-9);
    assert!(roadmap.is_core(vertex("p1")));
    // Who drives the wrong way round ends at the exit of the one-way road.
    let facts = facts(&map, 0.25);
    assert_eq!((&facts["robots"], &facts["dead_ends"]), (&json!(1), &json!(2)));
    assert_eq!(facts["bottleneck"][1]["place"], "2");

    let wide = map.roadmap(Some(0.35)).unwrap();
    let text = wide.facts().to_string();
    assert!(text.contains("each other: not known;"), "{text}");
    assert!(
        text.ends_with("another vertex or lane: 2\n    (6.00, 3.00)\n    p2 (6.60, 3.00)"),
        "{text}"
    );
    let picture = map.survey().svg_with(0, &[], Some(&wide));
    assert_eq!(picture.matches(r##"stroke="#d61f1f""##).count(), 2);
    assert!(picture.contains(r##"stroke="#17a2a2""##) && picture.contains(r##"stroke="#8a5a2b""##));
    assert!(!map.survey().svg(0, &[]).contains("dead end"));
}

#[test]
fn the_points_of_a_curve_become_bends() {
    let site = SiteMap::open(sample("curve.lif.json"))
        .unwrap()
        .roadmap(Some(1.0))
        .unwrap();
    let roadmap = site.roadmap();
    assert!((0..roadmap.lane_count() as u32).any(|lane| roadmap.bends(lane).len() > 1));
    assert!(
        !roadmap
            .capacity()
            .flaws
            .iter()
            .any(|flaw| matches!(flaw, Flaw::InTheWay(..)))
    );
}

#[test]
fn lanes_have_the_speed_limits_of_their_files_also_in_a_packed_map() {
    let limits = |map: &SiteMap| {
        let site = map.roadmap(Some(0.25)).unwrap();
        let lanes = (0..site.roadmap().lane_count() as u32).map(|lane| site.roadmap().lane(lane));
        let limited = lanes.filter(|lane| lane.least_time > 0.0);
        BTreeSet::from_iter(limited.map(|lane| (1000.0 * lane.length / lane.least_time).round() as u32))
    };
    let with = |name: &str, old: &str, new: &str| crate::text(name).replace(old, new);
    for (file, millimetres_a_second) in [
        (crate::text("plant.xml"), &[500, 900, 1000][..]),
        (crate::text("yard.geojson"), &[500]),
        (crate::text("tower.site.json"), &[500]),
        (
            with("tower.graph.yaml", "&plain {}", "&plain {speed_limit: 0.3}"),
            &[300],
        ),
        (
            with(
                "tower.building.yaml",
                "graph_idx",
                "speed_limit: [3, 0.4], graph_idx",
            ),
            &[400],
        ),
        (
            with(
                "tower.building.yaml",
                "graph_idx",
                "speed_limit: [3, 0], graph_idx",
            ),
            &[],
        ),
        (
            with(
                "curve.lif.json",
                "\"trajectory\"",
                "\"maxSpeed\": 0.2, \"trajectory\"",
            ),
            &[200],
        ),
    ] {
        let map = parse(&file);
        assert_eq!(Vec::from_iter(limits(&map)), millimetres_a_second, "{file}");
        let unpacked = SiteMap::unpack(&map.pack()).unwrap();
        assert_eq!((limits(&unpacked), unpacked.hash()), (limits(&map), map.hash()));
    }
}

#[test]
fn every_sample_has_a_roadmap() {
    for name in [
        "hall.yaml",
        "plant.xml",
        "ring.geojson",
        "roads.json",
        "tower.building.yaml",
        "tower.graph.yaml",
        "tower.site.json",
        "yard.geojson",
    ] {
        let map = SiteMap::open(sample(name)).unwrap();
        let site = map.roadmap(None).unwrap();
        for (place, point) in map.places() {
            let vertex = site.vertex_of(place).unwrap();
            assert!(
                site.roadmap().point(vertex).distance(point) < 1e-9,
                "{name}: {place}"
            );
        }
    }
}

#[test]
fn a_robot_that_fits_nowhere_and_too_large_a_map_are_refused() {
    let hall = SiteMap::open(sample("hall.yaml")).unwrap();
    let refusal = |map: &SiteMap, radius| map.roadmap(Some(radius)).unwrap_err();
    assert_eq!(
        refusal(&hall, -1.0),
        "radius: must be from 0.01 to 100, but is -1"
    );
    assert_eq!(
        refusal(&hall, 5.0),
        "the map gives no roadmap for a radius of 5 m: such a robot fits nowhere"
    );
    let long =
        parse(r#"{"vertices": [{"x": 0, "y": 0}, {"x": 9e5, "y": 0}], "edges": [{"from": 0, "to": 1}]}"#);
    assert!(refusal(&long, 0.2).ends_with("more than the 250000 allowed"));
}
