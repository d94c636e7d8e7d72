//! The ways of robots without traffic control. `benches/ghosts.py` compares them on all maps.

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::program::{folder, run};

const HALL: &str = "../fleet-core/maps/tests/data/hall.yaml";

fn summary(test: &str, map: &str, keys: &str, option: &str) -> Value {
    let (folder, map) = (folder(test), Path::new(env!("CARGO_MANIFEST_DIR")).join(map));
    fs::write(folder.join("tour.toml"), format!("map = {map:?}\n{keys}")).unwrap();
    let ended = run(
        "simulate",
        &folder,
        &["tour.toml", "--json", "--no-report", option],
    );
    let summary: Value = serde_json::from_str(&ended.out).expect(&ended.err);
    assert_eq!(summary["tasks"]["done"], summary["tasks"]["total"]);
    summary
}

#[test]
fn a_lone_ghost_is_no_slower_than_a_robot_under_traffic_control() {
    for map in [
        HALL,
        "../docs/src/tutorial/depot.yaml",
        "scenarios/depot/floor.toml",
        "scenarios/warehouse.map",
    ] {
        for bodies in ["", "[bodies]"] {
            let keys =
                format!("robots = [{{}}]\ntasks = [{{ count = 1, kind = 'errands', stops = 12 }}]\n{bodies}");
            let seconds = |option| {
                summary("ghost-tour", map, &keys, option)["makespan"]
                    .as_f64()
                    .unwrap()
            };
            let [ghost, led] = ["--no-traffic", "--traffic"].map(seconds);
            assert!(ghost <= 1.02 * led, "{map} {bodies}: {ghost} s for {led} s");
        }
    }
}

#[test]
fn ghosts_take_turns_at_a_door_of_an_occupancy_map() {
    let keys = "bodies = {}
robots = [{ count = 4, at = 'west' }]
zones = { west = [[-5, -3, -3, 3]], east = [[3, -3, 5, 0]] }
tasks = [{ count = 16, kind = 'delivery', from = 'west', to = 'east', due = 10 }]
resources = [{ name = 'gap', kind = 'door', regions = [[0, 1, 0.5, 3]] }]";
    let summary = summary("ghost-door", HALL, keys, "--no-traffic");
    let door = &summary["resources"][0];
    assert!(
        door["grants"].as_u64() >= Some(4) && door["longest_wait"].as_f64() > Some(1.0),
        "{door}"
    );
    assert_eq!(summary["broken"], Value::Null);
}

#[test]
fn a_ghost_with_a_noisy_pose_is_not_doubted_after_a_ride() {
    let maps = folder("ghost-levels");
    let site = "lifts = [['below', 'above']]
levels = [{ name = 'ground', file = 'lane.map' }, { name = 'upper', file = 'lane.map' }]
[places]
below = { x = 0.5, y = 0.5 }
above = { x = 0.5, y = 0.5, level = 'upper' }
dock = { x = 5.5, y = 0.5 }
desk = { x = 5.5, y = 0.5, level = 'upper' }";
    fs::write(maps.join("site.toml"), site).unwrap();
    fs::write(
        maps.join("lane.map"),
        "type octile\nheight 1\nwidth 6\nmap\n......\n",
    )
    .unwrap();
    let keys = "bodies.pose_noise = 0.05\nrobots = [{ at = ['dock'] }]\ntask = [{ stops = ['desk', 'dock'] }]
resources = [{ name = 'lift', kind = 'lift', stops = ['below', 'above'] }]";
    let summary = summary(
        "ghost-ride",
        maps.join("site.toml").to_str().unwrap(),
        keys,
        "--no-traffic",
    );
    assert_eq!(summary["tasks"]["done"], 1);
}
