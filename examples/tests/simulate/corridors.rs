//! Traffic on occupancy maps: corridors at any angle, single lanes, and stops that are hard to reach.

use std::fs;
use std::path::PathBuf;

use serde_json::Value;

use super::sizes::{files, json};
use crate::effort::pick;

const TRAFFIC: &str = "map = 'site.toml'\ntraffic = { radius = 0.3, tolerance = 0.15 }\nbodies = {}\n";

/// A folder with `scenario`, on a map of `size` metres whose floor `is_free` at some points. It has these named `places`.
fn site(
    test: &str,
    size: [u32; 2],
    is_free: impl Fn(f64, f64) -> bool,
    places: &str,
    scenario: &str,
) -> PathBuf {
    let yaml = "image: m.pgm\nresolution: 0.1\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.196";
    let folder = files(
        &format!("corridors-{test}"),
        &[
            ("m.yaml", yaml),
            ("site.toml", &format!("file = 'm.yaml'\n[places]\n{places}")),
            ("s.toml", &format!("{TRAFFIC}{scenario}")),
        ],
    );
    let ([width, height], metres) = (size.map(|metres| 10 * metres), |pixel| {
        (f64::from(pixel) + 0.5) / 10.0
    });
    let mut picture = format!("P5\n{width} {height}\n255\n").into_bytes();
    for y in (0..height).rev() {
        picture.extend((0..width).map(|x| if is_free(metres(x), metres(y)) { 254 } else { 0 }));
    }
    fs::write(folder.join("m.pgm"), picture).unwrap();
    folder
}

/// Two halls of 10 by 12 m with a corridor of 20 m between them, turned by `angle`. Robots carry loads from one to the other.
fn two_halls(test: &str, width: f64, angle: f64, robots: &str) -> PathBuf {
    let (sin, cos) = angle.sin_cos();
    let is_free = |x: f64, y: f64| {
        let (along, across) = (
            cos * (x - 22.0) + sin * (y - 22.0),
            cos * (y - 22.0) - sin * (x - 22.0),
        );
        along.abs() < 20.0 && across.abs() < if along.abs() > 10.0 { 6.0 } else { width / 2.0 }
    };
    let zone = |along: f64| {
        let (x, y) = (22.0 + cos * along, 22.0 + sin * along);
        format!(
            "[[{:.1}, {:.1}, {:.1}, {:.1}]]",
            x - 2.5,
            y - 2.5,
            x + 2.5,
            y + 2.5
        )
    };
    let scenario = format!(
        "duration = 400\npool = 24\nzones = {{ west = {}, east = {} }}\nrobots = [{robots}]
         tasks = [{{ count = 200, kind = 'delivery', from = 'west', to = 'east', load = [1], service = 3 }}]",
        zone(-15.5),
        zone(15.5)
    );
    site(test, [44, 44], is_free, "", &scenario)
}

fn done(summary: &Value) -> u64 {
    assert_eq!(
        (&summary["overlaps"], &summary["tasks"]["failed"]),
        (&0.into(), &0.into())
    );
    summary["tasks"]["done"].as_u64().unwrap()
}

#[test]
fn a_corridor_for_two_carries_both_directions_at_any_angle() {
    let robots = "{ count = 10, at = 'west', speed = 1.2, capacity = [1] }";
    for (test, angle) in [("turned", 0.6), ("upright", 0.0)].into_iter().take(pick(1, 2)) {
        let folder = two_halls(test, 2.3, angle, robots);
        let [fleet, ghosts] = ["s.toml", "s.toml --no-traffic"].map(|run| json(&folder, run));
        let ghosts = ghosts["tasks"]["done"].as_u64().unwrap();
        // Robots that take turns in the corridor deliver about half as much as ghosts.
        assert!(
            100 * done(&fleet) >= 60 * ghosts,
            "{test}: {} of {ghosts}",
            done(&fleet)
        );
    }
}

#[test]
fn a_robot_that_is_too_large_for_either_lane_passes_in_the_middle() {
    let robots = "{ name = 'small', count = 2, at = 'west', capacity = [1] },
                  { name = 'large', at = 'east', capacity = [1], radius = 0.85, abilities = ['lift'] }";
    let folder = two_halls("large", 2.3, 0.3, robots);
    let scenario = fs::read_to_string(folder.join("s.toml")).unwrap();
    fs::write(
        folder.join("s.toml"),
        scenario.replace("count = 200,", "count = 2, needs = ['lift'],"),
    )
    .unwrap();
    assert_eq!(done(&json(&folder, "s.toml")), 2);
}

#[test]
fn a_stop_is_reached_from_the_side_that_a_dead_robot_leaves_open() {
    for (x, y) in [(7.3, 6.2), (5.0, 6.2), (6.2, 7.4), (6.2, 5.0)] {
        let scenario = format!(
            "duration = 300\nbreakdown = [{{ robot = 'dead', at = 5 }}]
             robots = [{{ name = 'dead', at = [{{ x = {x}, y = {y} }}] }}, {{ name = 'cart', at = [{{ x = 2, y = 2 }}] }}]
             task = [{{ at = 60, stops = ['pack'] }}, {{ at = 120, stops = [{{ x = 2, y = 2 }}] }}]"
        );
        let folder = site(
            "beside",
            [12, 12],
            |_, _| true,
            "pack = { x = 6.2, y = 6.2 }",
            &scenario,
        );
        assert_eq!(done(&json(&folder, "s.toml")), 2, "({x}, {y})");
    }
}

#[test]
fn no_load_is_picked_up_for_a_room_whose_door_is_too_narrow() {
    let is_free = |x: f64, y: f64| !(10.0..10.2).contains(&x) || (3.6..4.3).contains(&y);
    let scenario =
        "duration = 200\nrobots = [{ count = 2, at = [{ x = 2, y = 2 }, { x = 2, y = 6 }], capacity = [1] }]
        task = [{ stops = [{ x = 2, y = 2 }, { x = 12, y = 4 }], load = [1] },
                { at = 60, stops = [{ x = 3, y = 3 }, { x = 8, y = 6 }], load = [1] }]";
    let folder = site("narrow", [14, 8], is_free, "", scenario);
    for strategy in ["centralized", "distributed", "hybrid"] {
        let summary = json(&folder, &format!("s.toml --strategy {strategy}"));
        assert_eq!(done(&summary), 1, "{strategy}");
        assert!(
            summary.to_string().contains("no robot can reach its stop"),
            "{summary}"
        );
    }
}

#[test]
fn no_robot_waits_on_the_only_way_out_of_a_station() {
    // The lane from 10 to 11 only leads in. The way out leads from 12 straight back to 10, over 11.
    let hall = (0..9).map(|k| (1.5 * f64::from(k / 3), 1.5 * f64::from(k % 3)));
    let points = hall.chain([(4.5, 1.5), (6.0, 1.5), (6.0, 3.0), (6.0, 4.5)]);
    let vertices = Vec::from_iter(points.map(|(x, y)| format!("[{x}, {y}, {{}}]")));
    let in_hall = (0..9)
        .flat_map(|k| [(k, k + 3), (k, k + 1)])
        .filter(|(a, b)| *b < 9 && (b - a == 3 || b % 3 > 0));
    let two_way = in_hall
        .chain([(7, 9), (9, 10), (11, 12), (10, 12)])
        .flat_map(|(a, b)| [(a, b), (b, a)]);
    let lanes = Vec::from_iter(
        two_way
            .chain([(10, 11)])
            .map(|(a, b)| format!("[{a}, {b}, {{}}]")),
    );
    let map = format!(
        "levels:\n  L1:\n    vertices: [{}]\n    lanes: [{}]",
        vertices.join(", "),
        lanes.join(", ")
    );
    let scenario = "map = 'm.yaml'\nduration = 600\ntraffic = { radius = 0.3, tolerance = 0.2 }\nbodies = {}
        zones = { hall = [[0, 0, 3, 3]], press = [[5.5, 4, 6.5, 5]] }\nrobots = [{ count = 4, at = 'hall', capacity = [1] }]
        tasks = [{ count = 8, kind = 'delivery', from = 'hall', to = 'press', load = [1], service = 10 }]";
    let folder = files("corridors-trap", &[("m.yaml", &map), ("s.toml", scenario)]);
    assert_eq!(done(&json(&folder, "s.toml")), 8);
}
