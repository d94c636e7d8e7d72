use std::fs;

use serde_json::Value;

use crate::effort::is_left_to_long_run;
use crate::program::{Ended, folder, run};

/// A wall with one door, in column 5.
const MAP: &str = "type octile\nheight 3\nwidth 11\nmap\n.....@.....\n...........\n.....@.....\n";
const SCENARIO: &str = r#"
map = "wall.map"
robots = [{ name = "near", at = [[3, 1]] }, { name = "far", at = [[0, 1]], speed = 0.1 }]
task = [{ stops = [[10, 1]] }]
[[resources]]
name = "gate"
"#;

fn with_gate(test: &str, keys: &str, choice: &str) -> Ended {
    let folder = folder(test);
    fs::write(folder.join("wall.map"), MAP).unwrap();
    fs::write(folder.join("wall.toml"), format!("{SCENARIO}{keys}")).unwrap();
    run(
        "simulate",
        &folder,
        &["wall.toml", "--json", "--no-report", choice],
    )
}

#[test]
fn fifty_robots_share_two_lifts_a_bay_and_four_chargers() {
    if is_left_to_long_run() {
        return;
    }
    let folder = folder("lifts");
    let ended = run("simulate", &folder, &["--scenario", "lifts", "--json"]);
    let summary: Value = serde_json::from_str(&ended.out).expect(&ended.err);
    assert_eq!(summary["tasks"]["done"], 250);
    let resources = summary["resources"].as_array().unwrap();
    assert_eq!(resources.len(), 7);
    for resource in resources {
        assert!(
            (0.2..=1.0).contains(&resource["utilisation"].as_f64().unwrap()),
            "{resource}"
        );
    }
    let report = fs::read_to_string(folder.join("fleet-report.html")).unwrap();
    assert!(report.contains(r#""wanted":["lift-north"]"#));
}

#[test]
fn a_task_goes_to_the_robot_that_may_pass_the_door() {
    for choice in [
        "--algorithm=auction-based",
        "--algorithm=plan-based",
        "--strategy=distributed",
    ] {
        for (robots, seconds) in [("", 7.0..20.0), ("'far'", 100.0..120.0)] {
            let keys = format!("kind = 'door'\nregions = [[5, 1, 5, 1]]\nrobots = [{robots}]");
            let ended = with_gate("gate", &keys, choice);
            let summary: Value = serde_json::from_str(&ended.out).expect(&ended.err);
            assert_eq!(summary["resources"][0]["grants"], 1, "{choice}");
            assert!(
                seconds.contains(&summary["duration"].as_f64().unwrap()),
                "{summary}"
            );
        }
    }
}

#[test]
fn mistakes_in_a_resource_name_their_key() {
    for (keys, words) in [
        ("kind = 'gate'", "`door`"),
        ("kind = 'door'", "give regions or stops"),
        ("kind = 'door'\nstops = [[5, 0]]", "resources[0].stops[0]"),
        (
            "kind = 'door'\nregions = [[5, 1, 50, 1]]",
            "resources[0].regions[0]",
        ),
        (
            "kind = 'door'\nstops = [[5, 1]]\ncapacity = 0",
            "resources[0].capacity",
        ),
        (
            "kind = 'door'\nstops = [[5, 1]]\nrobots = ['nobody']",
            "there is no robot",
        ),
        ("kind = 'charger'\nstops = [[1, 1], [2, 2]]", "name each charger"),
    ] {
        let ended = with_gate("bad-gate", keys, "--seed=1");
        assert!(
            ended.code == Some(1) && ended.err.contains(words),
            "{keys}: {}",
            ended.err
        );
    }
}

#[test]
fn the_door_refuses_a_former_holder() {
    let ended = run("door", &folder("door"), &[]);
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    assert!(
        ended.out.contains("robot 1, epoch 1: close: refused"),
        "{}",
        ended.out
    );
}
