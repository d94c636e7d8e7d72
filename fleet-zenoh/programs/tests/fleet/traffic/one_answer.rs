//! `map check`, `simulate` and the orchestrator make the same of one settings file.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use serde_json::{Value, json};

use super::hall::{Hall, rooms};
use crate::processes::{err, folder, out, outside_of_fleets, program, until_ok};

/// A ring of lanes with a spur at each corner. The last parking place has no way back.
const MARKED: &str = "levels:
  L1:
    vertices:
      - [0, 0, {}]
      - [4, 0, {}]
      - [4, 4, {}]
      - [0, 4, {}]
      - [-2, 0, {name: dock}]
      - [6, 0, {name: bay, is_parking_spot: true}]
      - [6, 4, {name: plug, is_charger: true}]
      - [-2, 4, {name: shelf}]
      - [0, -2, {name: trap, is_parking_spot: true}]
    lanes:
      - [0, 1, {is_bidirectional: true}]
      - [1, 2, {is_bidirectional: true}]
      - [2, 3, {is_bidirectional: true}]
      - [3, 0, {is_bidirectional: true}]
      - [0, 4, {is_bidirectional: true}]
      - [1, 5, {is_bidirectional: true}]
      - [2, 6, {is_bidirectional: true}]
      - [3, 7, {is_bidirectional: true}]
      - [0, 8, {}]
";
const LOW: &str = "{ capacity = 2e3, level = 0.2, reserve = 0.0, per_metre = 1.0, per_second = 0.0 }";

fn marked(folder: &Path) -> PathBuf {
    fs::write(folder.join("marked.yaml"), MARKED).unwrap();
    folder.join("marked.yaml")
}

fn fleetctl(folder: &Path, line: &str) -> Output {
    let mut command = program("fleetctl");
    command
        .current_dir(folder)
        .args(line.split(' '))
        .output()
        .unwrap()
}

#[track_caller]
fn facts(folder: &Path, line: &str) -> Value {
    let output = fleetctl(folder, &format!("--json {line} --roadmap --no-picture"));
    assert!(output.status.success(), "{}", err(&output));
    serde_json::from_slice(&output.stdout).unwrap()
}

/// The summary and the notes of a run.
#[track_caller]
fn simulate(folder: &Path, line: &str) -> (Value, String) {
    let mut command = outside_of_fleets(Command::new(env!("CARGO_BIN_EXE_simulate")));
    command.current_dir(folder).args(["--json", "--no-report"]);
    let output = command.args(line.split(' ')).output().unwrap();
    let summary = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", err(&output)));
    (summary, err(&output))
}

#[test]
fn three_programs_name_the_same_roadmap_and_give_the_same_warnings() {
    let hall = Hall::open("one-answer", marked, "[traffic]\nradius = 0.2\nrobots = 500\n");
    let facts = facts(&hall.folder, "map check fleet.toml");
    assert_eq!(facts["roadmap"]["radius"], 0.45);
    let size = format!(
        "the roadmap has {} vertices, for robots with a radius of 0.2 m and a tolerance of 0.25 m",
        facts["roadmap"]["vertices"]
    );
    let warnings = facts["traffic"]["warnings"].as_array().unwrap();
    assert_eq!(warnings.len(), 2, "a flaw, and too many robots: {warnings:?}");

    fs::write(hall.folder.join("tasks.csv"), "id,x,y\nbeside,2,1\n").unwrap();
    let checked = out(&fleetctl(
        &hall.folder,
        "map check fleet.toml --roadmap --no-picture",
    ));
    let (_, simulated) = simulate(&hall.folder, "fleet.toml --robots 1 --tasks tasks.csv");
    for said in [&checked, &simulated, &hall.said("o1")] {
        let warnings = warnings.iter().filter_map(Value::as_str);
        for words in warnings.chain([size.as_str()]) {
            assert!(said.contains(words), "'{words}' is not in: {said}");
        }
    }
    let refusal = "is farther than traffic.reach";
    assert!(err(&hall.ctl(&format!("submit {}", hall.folder.join("tasks.csv").display()))).contains(refusal));
    assert!(simulated.contains(&format!("beside {refusal}")), "{simulated}");
}

#[test]
fn flags_and_defaults_for_the_size_keep_their_meaning() {
    let folder = folder("one-answer-sizes");
    let site = format!("fleet = 'hall'\nmap = {:?}\n", rooms(&folder));
    let table = "traffic = { radius = 0.2, tolerance = 0.1 }";
    fs::write(folder.join("with.toml"), format!("{site}{table}")).unwrap();
    fs::write(folder.join("without.toml"), site).unwrap();
    for (line, radius) in [
        ("map check with.toml", 0.3),
        ("--config with.toml map check", 0.3),
        ("--config with.toml map check site.toml", 0.3),
        ("--config with.toml map check --robot-radius 0.4", 0.4),
        ("--config without.toml map check", 0.22),
        ("map check site.toml", 0.22),
    ] {
        assert_eq!(facts(&folder, line)["roadmap"]["radius"], radius, "{line}");
    }
    for (line, size) in [
        ("with.toml --radius 0.3", "0.3 m and a tolerance of 0.1 m"),
        ("without.toml --traffic", "0.22 m and a tolerance of 0.05 m"),
        ("rooms.map --traffic", "0.35 m and a tolerance of 0.05 m"),
    ] {
        let (_, notes) = simulate(&folder, &format!("{line} --robots 1 --tasks 1"));
        assert!(notes.contains(size), "{line}: {notes}");
    }
}

#[test]
fn map_check_draws_the_roadmap_of_settings_that_an_orchestrator_refuses() {
    let folder = folder("one-answer-refused");
    let settings = format!("map = {:?}\ntraffic.parking = ['nowhere']", rooms(&folder));
    fs::write(folder.join("fleet.toml"), settings).unwrap();
    let output = fleetctl(&folder, "map check fleet.toml --roadmap");
    assert_eq!(output.status.code(), Some(2));
    assert!(err(&output).contains("traffic.parking[0]"), "{}", err(&output));
    assert!(folder.join("fleet-map.svg").exists());
}

#[test]
fn a_robot_charges_and_parks_where_the_map_says_and_the_run_replays() {
    let robot = format!("robot.speed = 4.0\nrobot.charging_time = 2\nrobot.battery = {LOW}\n");
    let settings = format!("{robot}events.record = true\ntraffic.robots = 1\n");
    let mut hall = Hall::open("one-answer-marks", marked, &settings);
    hall.start_robot("r1", "dock", &[]);
    until_ok("the robot has charged, and has parked", || {
        let robot = json!(hall.status().robots.first());
        let is_charged = robot["battery"].as_f64().is_some_and(|level| level > 0.8);
        (is_charged && robot["site"] == "bay").then_some(()).ok_or(robot)
    });
    let replayed = hall.prints("replay data");
    assert_eq!(replayed.matches(": the same ").count(), 3, "{replayed}");
}

#[test]
fn the_marks_of_a_map_count_unless_the_files_name_others() {
    let folder = folder("one-answer-simulated");
    marked(&folder);
    fs::write(folder.join("bare.toml"), "file = 'marked.yaml'\nmarks = false").unwrap();
    fs::write(folder.join("tasks.csv"), "id,site\nlook,dock\n").unwrap();
    let metres = |text: String, flags: &str| {
        fs::write(folder.join("run.toml"), text).unwrap();
        let (summary, _) = simulate(&folder, &format!("run.toml --duration 100{flags}"));
        summary["travel"].as_f64().unwrap().round()
    };
    let low = format!("battery = {LOW}");
    let resource = "resources = [{ name = 'own', kind = 'charger', stops = ['shelf'] }]";
    // From the dock it is 8 m to the bay and to the shelf, and 12 m to the plug. A robot that has parked comes back for its task.
    for (map, keys, robot, right) in [
        ("marked.yaml", "[traffic]", "speed = 1.0", 16.0),
        ("marked.yaml", "traffic.parking = ['dock']", "speed = 1.0", 0.0),
        ("marked.yaml", "", &low, 12.0),
        ("marked.yaml", resource, &low, 8.0),
        ("bare.toml", "", &low, 0.0),
    ] {
        let site = format!(
            "fleet = 'hall'\nzone = 'UTC'\nmap = '{map}'\nrobot = {{ site = 'dock', {robot} }}\n{keys}"
        );
        let rounds = "\n[[round]]\nname = 'late'\nwhen = '1 6 * * *'\ntasks = 'tasks.csv'";
        let flags = " --robots 1 --start 2026-12-18T06:00";
        assert_eq!(metres(site + rounds, flags), right, "{map} {keys} {robot}");
        let task = "task = [{ at = 60, stops = ['dock'] }]";
        let scenario = format!("map = '{map}'\nrobots = [{{ at = ['dock'], {robot} }}]\n{task}\n{keys}");
        assert_eq!(metres(scenario, ""), right, "scenario: {map} {keys} {robot}");
    }
}
