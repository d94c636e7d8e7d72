use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::left_out;
use crate::program::{folder, run};

fn data(name: &str) -> String {
    let path: PathBuf = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/data")
        .join(name);
    path.to_str().expect("a path of text").to_owned()
}

fn summary(test: &str, arguments: &[&str]) -> Value {
    let ended = run(
        "simulate",
        &folder(test),
        &[arguments, &["--json", "--quiet"]].concat(),
    );
    assert_eq!((ended.code, ended.err.as_str()), (Some(0), ""));
    serde_json::from_str(&ended.out).expect("JSON")
}

#[test]
fn a_small_problem_of_the_league_runs_to_its_end() {
    let all = summary("lorr", &[&data("lorr/yard_3.json")]);
    assert_eq!((&all["tasks"]["done"], &all["robots"]), (&5.into(), &3.into()));
    assert_eq!(all["complete"], true);
    let some = summary(
        "lorr-some",
        &[&data("lorr/yard_3.json"), "--tasks", "3", "--robots", "2"],
    );
    assert_eq!((&some["tasks"]["done"], &some["robots"]), (&3.into(), &2.into()));
}

#[test]
fn what_a_problem_says_and_we_ignore_is_noted() {
    let ended = run("simulate", &folder("note"), &[&data("lorr/yard_3.json")]);
    let note = ended.err.lines().next().expect("a line");
    assert!(note.starts_with("note: "), "{note}");
    assert!(
        note.contains("yard_3.json") && note.contains("delayConfig"),
        "{note}"
    );
}

#[test]
fn a_map_runs_to_its_end() {
    for kind in ["visit", "delivery", "errands"] {
        let arguments = [
            &data("island.map"),
            "--robots",
            "3",
            "--tasks",
            "30",
            "--kind",
            kind,
        ];
        let all = summary(&format!("map-{kind}"), &arguments);
        assert_eq!(all["tasks"]["done"], 30, "{kind}");
    }
}

/// A published problem, where a machine has them: `FLEET_DATA` names the folder.
#[test]
fn a_problem_for_400_robots() {
    let Some(folder) = std::env::var_os("FLEET_DATA") else {
        return left_out::say("FLEET_DATA names no folder with LoRR problems");
    };
    let problem = Path::new(&folder).join("lorr/example_problems/random.domain/random-example_400.json");
    let problem = problem.to_str().expect("a path of text");
    let all = summary("random", &[problem, "--duration", "200"]);
    assert_eq!(all["robots"], 400);
    assert!(all["tasks"]["done"].as_u64() > Some(400), "{}", all["tasks"]);
    assert_eq!(all["tasks"]["failed"], 0);
}

#[test]
fn tasks_are_drawn_and_done_on_each_kind_of_map() {
    for name in [
        "hall.yaml",
        "floors.toml",
        "ring.geojson",
        "roads.json",
        "curve.lif.json",
        "tower.building.yaml",
        "tower.graph.yaml",
    ] {
        let all = summary(
            name,
            &[
                &data(&format!("../../../fleet-core/maps/tests/data/{name}")),
                "--tasks",
                "12",
            ],
        );
        assert_eq!(all["tasks"]["done"], 12, "{name}");
    }
}

#[test]
fn a_scenario_names_the_places_of_its_map_and_rides_the_lift() {
    let all = summary("upstairs", &[&data("upstairs.toml")]);
    assert_eq!(all["tasks"]["done"], 1);
    // At 1 m/s: 1 m to the dock, 2 m to the lift, a ride of 7 m, and 3 m to the office.
    let seconds = all["duration"].as_f64().expect("seconds");
    assert!((13.0..16.0).contains(&seconds), "{all}");
}
