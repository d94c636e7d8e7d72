//! What a map and the sizes of robots mean for the lanes of a run.

use std::fs;

use super::traffic::summary;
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
