//! Robots that are VDA 5050 vehicles.

use std::fs;

use fleet_simulator::simulate::Simulation;
use serde_json::Value;

use crate::program::{Ended, folder, run};

const LOOP: &str = "type octile\nheight 3\nwidth 9\nmap\n.........\n.@@@@@@@.\n.........\n";
/// Two robots that meet head-on.
const HEAD_ON: &str = "map = 'loop.map'
robots = [{ name = 'west', at = [[0, 0]] }, { name = 'east', at = [[8, 0]] }]
task = [{ stops = [[8, 0]], robot = 'west' }, { stops = [[0, 0]], robot = 'east' }]\n";
/// One delivery, 30 m from the first stop to the second.
const DELIVERY: &str = "open_floor = { width = 40, height = 10 }
robots = [{ name = 'agv', at = [{ x = 1, y = 1 }], capacity = [1] }]
task = [{ stops = [{ x = 2, y = 1 }, { x = 32, y = 1 }], load = [1], service = 5 }]\n";

/// Returns how the run has ended, and the data of its report.
fn simulate(test: &str, scenario: &str, options: &[&str]) -> (Ended, Value) {
    let folder = folder(&format!("vehicles-{test}"));
    fs::write(folder.join("loop.map"), LOOP).unwrap();
    fs::write(folder.join("hall.toml"), scenario).unwrap();
    let ended = run("simulate", &folder, &[&["hall.toml", "--json"], options].concat());
    let page = fs::read_to_string(folder.join("fleet-report.html")).unwrap_or_default();
    let data = page
        .split_once(r#"id="data">"#)
        .and_then(|(_, data)| data.split_once("</script>"));
    (
        ended,
        data.map_or(Value::Null, |(data, _)| serde_json::from_str(data).expect("JSON")),
    )
}

fn summary(ended: &Ended) -> Value {
    assert_eq!(ended.code, Some(0), "{ended:?}");
    serde_json::from_str(&ended.out).expect("JSON")
}

fn example_of_the_manual() -> &'static str {
    let page = include_str!("../../../docs/src/simulator.md");
    let (_, section) = page.split_once("## VDA 5050 vehicles").expect("its section");
    let (_, example) = section.split_once("```toml\n").expect("an example");
    example.split_once("```").expect("its end").0
}

#[test]
fn the_example_of_the_manual_keeps_the_promises_and_repeats() {
    let (ended, report) = simulate("manual", example_of_the_manual(), &[]);
    let first = summary(&ended);
    assert_eq!(first["tasks"]["done"], 6);
    assert_eq!(report["robots"].as_array().map(Vec::len), Some(3));
    let file = folder("vehicles-again").join("hall.toml");
    fs::write(&file, example_of_the_manual()).unwrap();
    let again = Simulation::read([file.into()]).unwrap();
    let again = again.run(None, &mut || false).unwrap().unwrap();
    assert_eq!(again.broken, []);
    let again: Value = serde_json::from_str(&again.json).unwrap();
    assert_eq!(
        (&first["travel"], &first["duration"]),
        (&again["travel"], &again["duration"])
    );
}

#[test]
fn a_vehicle_drives_its_base_to_the_end_without_its_gateway() {
    let broken = format!("{DELIVERY}duration = 60\nbreakdown = [{{ robot = 'agv', at = 25 }}]\n");
    let metres = |scenario: &str| {
        let summary = summary(&simulate("base", scenario, &[]).0);
        summary["travel"].as_f64().expect("metres")
    };
    assert!(metres(&broken) < 25.0);
    let of_vehicle = metres(&format!("{broken}[vda5050]"));
    assert!((of_vehicle - 31.0).abs() < 0.01, "{of_vehicle}");
}

#[test]
fn a_vehicle_and_another_robot_pass_each_other() {
    let scenario = format!("{HEAD_ON}bodies = {{}}\nvda5050 = {{ robots = ['west'] }}");
    let summary = summary(&simulate("mixed", &scenario, &["--traffic"]).0);
    assert_eq!(
        (&summary["tasks"]["done"], &summary["overlaps"]),
        (&2.into(), &0.into())
    );
}

#[test]
fn the_overlaps_of_vehicles_are_counted() {
    let scenario = HEAD_ON.replace("map = 'loop.map'", "open_floor = { width = 9, height = 3 }");
    let scenario = scenario
        .replace("[0, 0]", "{ x = 0, y = 0 }")
        .replace("[8, 0]", "{ x = 8, y = 0 }");
    let (ended, _) = simulate("overlaps", &format!("{scenario}[vda5050]"), &["--radius", "0.3"]);
    assert_eq!(summary(&ended)["overlaps"], 1);
}

#[test]
fn what_vehicles_cannot_do_is_refused() {
    let picks = "{ x = 2, y = 1, action = 'pick' }";
    let picks_twice = DELIVERY
        .replace("{ x = 2, y = 1 }", &format!("{picks}, {picks}"))
        .replace("capacity", "actions = ['pick'], capacity");
    for (scenario, keys, says) in [
        (
            HEAD_ON,
            "[vda5050]",
            "vda5050: on a map, vehicles need traffic control",
        ),
        (
            DELIVERY,
            "[bodies]\n[vda5050]",
            "bodies: does not go with [vda5050]",
        ),
        (
            DELIVERY,
            "rescue = 5\n[vda5050]",
            "rescue: does not go with [vda5050]",
        ),
        (
            DELIVERY,
            "pallet = [{ at = { x = 9, y = 1 } }]\n[vda5050]",
            "see no obstacles",
        ),
        (
            DELIVERY,
            "vda5050.robots = ['cart']",
            "vda5050.robots[0]: there is no robot",
        ),
        (
            DELIVERY,
            "vda5050.robots = []",
            "vda5050.robots: must not be empty",
        ),
        (DELIVERY, "vda5050.delay = 6", "vda5050.delay: must be"),
        (
            DELIVERY,
            "vda5050.dialect.version = '1.1'",
            "must be 2.0, 2.1 or 3.0",
        ),
        (
            DELIVERY,
            "vda5050.dialect.poll = -1",
            "vda5050.dialect: poll: must be",
        ),
        (
            &picks_twice,
            "[vda5050]",
            "one load at a time: let task \"task-1\"",
        ),
    ] {
        let (ended, _) = simulate("refused", &format!("{scenario}{keys}"), &[]);
        assert_eq!(ended.code, Some(1), "{keys}");
        assert!(ended.err.contains(says), "{keys}: {}", ended.err);
    }
}
