//! Places, resources and rounds change while the fleet works.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use super::fails;
use crate::effort::is_left_to_long_run;
use crate::processes::{Fleet, out, until, until_ok};

const DOOR: &str = "resource.door = { kind = 'door', regions = [[-0.25, 1, 0.75, 3]] }";
const ROUND: &str = "round.look = { when = '*/2 * * * * *', tasks = [{ id = 'gate', priority = 'critical', stops = [{ site = 'gate' }] }] }";

/// A hall whose wall at x = 0 has a gap above y = 1. The robots start to the right of it.
fn hall(name: &str, robots: usize) -> Fleet {
    let map = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fleet-core/maps/tests/data/hall.yaml");
    Fleet::with(name, robots, &format!("map = {map:?}\n"))
}

#[track_caller]
fn submit(fleet: &Fleet, tasks: impl IntoIterator<Item = Value>) {
    fleet.submit(&Value::from_iter(tasks).to_string());
}

#[test]
fn a_place_a_door_and_a_round_come_and_go_while_500_tasks_are_done() {
    if is_left_to_long_run() {
        return;
    }
    let mut fleet = hall("site-changes", 3);
    let set = |what: &str| fleet.json(&["settings", "set", what, "--why", "a test"]);
    // Each change meets robots at work. Every 25th task leads through the gap.
    let mut ids = 0..500;
    let mut feed = || {
        let task = |k: i32| {
            let x = if k % 25 == 0 {
                -1.0
            } else {
                1.0 + f64::from(k % 3) / 2.0
            };
            json!({ "id": format!("t{k}"), "stops": [{ "x": x, "y": -1 }, { "x": 1.5, "y": 0 }] })
        };
        submit(&fleet, ids.by_ref().take(100).map(task));
    };
    feed();
    set("place.gate = { x = -3, y = -2 }");
    feed();
    set(DOOR);
    fleet.json(&[
        "resources",
        "hold",
        "door",
        "--for",
        "forklift",
        "--seconds",
        "600",
    ]);
    submit(
        &fleet,
        [
            json!({ "id": "behind", "priority": "critical", "stops": [{ "site": "gate" }, { "x": 1.5, "y": 0 }] }),
        ],
    );
    until("a robot waits at the door", || {
        fleet.json(&["resources"])[0]["waiting"][0].as_object().map(drop)
    });
    fails(
        &fleet.ctl(&["settings", "rollback", "--why", "a test"]),
        1,
        "resource.door: is held for forklift",
    );
    fleet.json(&["resources", "release", "door", "--for", "forklift"]);
    feed();
    set(ROUND);
    let rounds = || {
        out(&fleet.ctl(&["list", "--phase", "done"]))
            .matches("look.")
            .count()
    };
    until("a round is done", || (rounds() > 0).then_some(()));
    feed();
    let diff = out(&fleet.ctl(&["settings", "diff", "0"]));
    assert_eq!(diff.lines().count(), 3, "{diff}");
    assert!(diff.contains("+ place.gate = { x = -3.0, y = -2.0 }"), "{diff}");
    fleet.json(&["settings", "rollback", "0", "--why", "a test"]);
    feed();
    // This ends only if the round has ended.
    until_ok("all is done", || {
        let tasks = fleet.status()["tasks"].take();
        (tasks["done"] == 501 + rounds()).then_some(()).ok_or(tasks)
    });
    assert_eq!(fleet.json(&["resources"]), json!([]));
    fails(
        &fleet.ctl_with(&["submit"], "id,site\nlate,gate"),
        2,
        "no place 'gate'",
    );

    let logs = [1, 2, 3]
        .map(|k| fs::read_to_string(fleet.log(k)).unwrap())
        .concat();
    let lines: Vec<Value> = logs
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    // Robots swap tasks, and turn to nearer ones, whatever the settings do.
    let is_planned = |line: &Value| line["why"] == "Later" || line["why"] == "Lost(Displaced)";
    let count = |what: &str| {
        lines
            .iter()
            .filter(|line| line["what"] == what && !is_planned(line))
            .count()
    };
    assert_eq!(["up", "stop", "back", "failed"].map(count), [3, 0, 0, 0]);
    assert_eq!(count("end"), 501 + rounds());
    for process in fleet.robots.drain(..).chain(fleet.orchestrator.take()) {
        process.signal("TERM");
        let (code, said) = process.end();
        assert_eq!(
            (code, said.matches("takes part in the fleet").count()),
            (Some(0), 1),
            "{said}"
        );
    }
}

#[test]
fn a_part_that_does_not_fit_is_refused_and_resources_follow_a_new_map() {
    let mut fleet = hall("site-parts", 0);
    let set = |fleet: &Fleet, what: &str| fleet.ctl(&["settings", "set", what, "--why", "a test"]);
    for (what, words) in [
        (
            "place.far = { x = 30, y = 0 }",
            "place.far: (30, 0) is outside the map",
        ),
        (
            "resource.bay = { kind = 'bay', stops = ['dock'] }",
            "resource.bay.stops[0]: the map has no place",
        ),
        (
            "resource.bay = { kind = 'bay', regions = [[1, 1, 1, 2]] }",
            "resource.bay.regions[0]: must have an area",
        ),
        (
            "resource.door = { kind = 'door', regions = [[-250, 1000, 750, 3000]] }",
            "resource.door.regions[0]: is outside the map",
        ),
        (ROUND, "round.look.tasks"),
    ] {
        fails(&set(&fleet, what), 1, words);
    }
    fleet.json(&[
        "settings",
        "set",
        "place.gate = { x = -3, y = -2 }",
        ROUND,
        "--why",
        "a test",
    ]);
    fails(
        &fleet.ctl(&["settings", "set", "--unset", "place.gate", "--why", "a test"]),
        1,
        "round.look",
    );

    let (file, site) = (fleet.folder.join("fleet.toml"), fleet.folder.join("hall.toml"));
    let text = fs::read_to_string(&file).unwrap();
    let (rest, map) = text.rsplit_once("map = ").unwrap();
    fs::write(&file, format!("{rest}map = {site:?}\n")).unwrap();
    let restart = |fleet: &mut Fleet, x: f64| {
        fs::write(
            &site,
            format!("file = {map}places.dock = {{ x = {x}, y = -1 }}\n"),
        )
        .unwrap();
        fleet.orchestrator = None;
        fleet.start_orchestrator();
    };
    restart(&mut fleet, 1.0);
    assert!(
        set(&fleet, "resource.bay = { kind = 'bay', stops = ['dock'] }")
            .status
            .success()
    );
    restart(&mut fleet, 2.0);
    until("the bay has moved", || {
        out(&fleet.ctl(&["settings", "history"])).find("the resources follow the map")
    });
}
