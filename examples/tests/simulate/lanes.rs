//! What a map and the sizes of robots mean for the lanes of a run.

use std::fs;

use super::traffic::{simulate, summary};
use crate::program::folder;

/// The seconds that `scenario` takes on a navigation graph with this `level`.
fn seconds(test: &str, level: &str, scenario: &str) -> f64 {
    let folder = folder(&format!("lanes-{test}"));
    fs::write(
        folder.join("graph.yaml"),
        format!("levels:\n  ground: {{{level}}}"),
    )
    .unwrap();
    fs::write(folder.join("run.toml"), format!("map = 'graph.yaml'\n{scenario}")).unwrap();
    let summary = summary(&folder, "run.toml --traffic");
    assert_eq!(
        summary["tasks"]["done"],
        scenario.matches("stops").count(),
        "{summary}"
    );
    assert_eq!(summary["overlaps"], 0);
    summary["makespan"].as_f64().expect("a time")
}

#[test]
fn each_kind_of_body_is_slow_only_on_the_slow_lane() {
    let level = "vertices: [[0, 0, {name: in}], [20, 0, {}], [28, 0, {}], [48, 0, {name: out}]], \
        lanes: [[0, 1, {}], [1, 2, {speed_limit: 0.2}], [2, 3, {}], [3, 2, {}], [2, 1, {}], [1, 0, {}]]";
    for bodies in ["", "[bodies]", "[bodies]\ngrowing_drives = false", "[vda5050]"] {
        let scenario =
            format!("robots = [{{ at = ['in'], speed = 1 }}]\ntask = [{{ stops = ['out'] }}]\n{bodies}");
        let taken = seconds("slow", level, &scenario);
        assert!((79.0..95.0).contains(&taken), "{bodies}: {taken}");
    }
}

#[test]
fn robots_take_turns_in_one_mutex_group_and_not_in_two() {
    let scenario = "robots = [{ name = 'cart', at = ['p', 'q'], speed = 1 }]
task = [
  { robot = 'cart-1', stops = [{ site = 'saw', service = 40 }, 'p'] },
  { robot = 'cart-2', stops = [{ site = 'mill', service = 40 }, 'q'] },
]";
    // Each lane is 10 m long. The groups are those of the two machines, and of the lanes to them.
    for ([saw, mill, left, right], least) in [
        (["x", "y", "x", "y"], 59.0),
        (["x", "x", "", ""], 99.0),
        (["", "", "x", "x"], 69.0),
        (["x", "x", "x", "x"], 119.0),
    ] {
        let level = format!(
            "vertices: [[5, 5, {{name: p}}], [7, 5, {{name: q}}], \
             [11, 13, {{name: saw, mutex: '{saw}'}}], [13, 13, {{name: mill, mutex: '{mill}'}}]], \
             lanes: [[0, 1, {{is_bidirectional: true}}], [0, 2, {{is_bidirectional: true, mutex: '{left}'}}], \
             [1, 3, {{is_bidirectional: true, mutex: '{right}'}}]]"
        );
        let taken = seconds("mutex", &level, scenario);
        assert!((least..least + 20.0).contains(&taken), "{level}: {taken}");
    }
}

#[test]
fn a_robot_passes_each_door_that_its_room_fits_and_a_note_names_the_others() {
    let folder = folder("lanes-door");
    // Two rooms, with a door of 1.2 m between them.
    let cell = |k: usize| {
        if (60..63).contains(&(k % 100)) && !(13..25).contains(&(k / 100)) {
            0
        } else {
            254
        }
    };
    let image: Vec<u8> = b"P5\n100 60\n255\n"
        .iter()
        .copied()
        .chain((0..6000).map(cell))
        .collect();
    fs::write(folder.join("rooms.pgm"), image).unwrap();
    let keys = "image: rooms.pgm\nresolution: 0.1\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.196";
    fs::write(folder.join("rooms.yaml"), keys).unwrap();
    let places = "file = 'rooms.yaml'\nplaces = { home = { x = 2, y = 2 }, store = { x = 8, y = 2 } }";
    fs::write(folder.join("places.toml"), places).unwrap();
    // With the second robot, the roadmap is made for a smaller one.
    for (error, other, fits) in [
        (0.05, "", true),
        (0.09, "", true),
        (0.12, "", false),
        (0.12, "{ at = [{ x = 1, y = 5 }] }", false),
    ] {
        let scenario = format!(
            "map = 'places.toml'\nduration = 60\ntraffic = {{ radius = 0.3, tolerance = 0.1 }}\n\
             robots = [{{ name = 'cart', at = ['home'], pose_error = {error} }}, {other}]\n\
             task = [{{ robot = 'cart', stops = ['store'] }}]"
        );
        fs::write(folder.join("run.toml"), scenario).unwrap();
        let ended = simulate(&folder, "run.toml --json");
        let summary: serde_json::Value = serde_json::from_str(&ended.out).expect("JSON");
        assert_eq!(summary["tasks"]["done"] == 1, fits, "{error}: {ended:?}");
        let is_noted = ended.err.contains("(store) are too narrow for robots that need");
        assert_eq!(is_noted, !fits, "{error}: {ended:?}");
    }
}
