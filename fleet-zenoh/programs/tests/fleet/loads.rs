//! Robots with loads, when the orchestrator is away, when they restart, fail a check or die.

use std::fs;

use serde_json::{Value, json};

use crate::http::Client;
use crate::processes::{Fleet, Process, err, folder, out, until, until_ok};

/// With a short lease, so that outages are short.
const CARRIERS: &str = "robot.capacity = [10]\ntiming = { lease = 3.0, heartbeat = 0.5 }\n";

/// A fleet whose robot-1 stands at the first stop, and is too slow to reach the second, however late the test acts.
/// Robots that start later are fast.
fn with_slow_robot(name: &str, more: &str) -> Fleet {
    let mut fleet = Fleet::with(name, 0, more);
    let mut robot = fleet.command("robot");
    robot.args(["--id", "robot-1", "--at", "1,0", "--speed", "0.1"]);
    robot.arg("--log").arg(fleet.log(1));
    fleet.robots.push(Process(robot.spawn().unwrap()));
    until("the robot is there", || (fleet.alive() == 1).then_some(()));
    fleet
}

/// Submits a delivery that fills a robot, and waits until a robot is on its way with the load.
fn load(fleet: &Fleet, on_loss: Option<&str>) {
    let stops = json!([{"x": 1, "y": 0, "load": [10]}, {"x": 300, "y": 0, "load": [-10]}]);
    let task = json!({"id": "box", "stops": stops, "on_loss": on_loss});
    fleet.submit(&task.to_string());
    until("it has the load", || {
        (listed(fleet)["stops_done"] == 1).then_some(())
    });
}

fn listed(fleet: &Fleet) -> Value {
    fleet.json(&["list"])[0].clone()
}

/// How often robot `k` has begun the first stop.
fn pickups(fleet: &Fleet, k: usize) -> usize {
    let log = fs::read_to_string(fleet.log(k)).unwrap_or_default();
    log.matches("\"begin\"").count()
}

fn until_done(fleet: &Fleet) {
    until("it is done", || (fleet.task("box").0 == "done").then_some(()));
}

fn until_listed(fleet: &Fleet, words: &[&str]) {
    until(&format!("the list says {words:?}"), || {
        let list = out(&fleet.ctl(&["list"]));
        words.iter().all(|words| list.contains(words)).then_some(())
    });
}

fn kill(process: Process) {
    process.signal("KILL");
    process.end();
}

#[test]
fn a_robot_with_a_load_goes_on_after_an_outage_and_after_its_restart() {
    let mut fleet = with_slow_robot("load-outage", CARRIERS);
    load(&fleet, Some("ask"));
    kill(fleet.orchestrator.take().unwrap());
    until("its lease has run out", || {
        let log = fs::read_to_string(fleet.log(1)).ok()?;
        log.contains("\"stop\"").then_some(())
    });
    fleet.start_orchestrator();
    until("it goes on", || {
        let log = fs::read_to_string(fleet.log(1)).ok()?;
        (log.matches("\"start\"").count() > 1).then_some(())
    });
    kill(fleet.robots.remove(0));
    fleet.robots.push(fleet.start_robot(1));
    until_done(&fleet);
    assert_eq!(pickups(&fleet, 1), 1);
}

#[test]
fn a_failed_safety_check_leaves_a_delivery_to_a_person_where_the_site_says_so() {
    let safety = folder("load-safety-check").join("safety");
    fs::write(&safety, "OK\n").unwrap();
    let more =
        format!("{CARRIERS}on_loss_with_load = 'ask'\nhealth.checks.safety = {{ file = {safety:?} }}\n");
    let mut fleet = with_slow_robot("load-safety", &more);
    load(&fleet, None);
    assert_eq!(listed(&fleet)["on_loss"], "ask");
    fs::write(&safety, "ERROR pressed\n").unwrap();
    // The second robot has no such check.
    let settings = fleet.folder.join("fleet.toml");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(&settings, text.split("health.checks").next().unwrap()).unwrap();
    fleet.robots.push(fleet.start_robot(2));
    until("both are there", || (fleet.alive() == 2).then_some(()));
    until_listed(
        &fleet,
        &[
            "it waits for this robot",
            "robot-1 fails the check safety",
            "robot-1 carries the load of box (10), at (",
        ],
    );
    assert_eq!(
        (fleet.task("box").1.as_deref(), pickups(&fleet, 2)),
        (Some("robot-1"), 0)
    );

    let output = fleet.ctl(&["reopen", "box"]);
    let said = out(&output) + &err(&output);
    assert!(
        !output.status.success() && said.contains("robot-1 may still carry its load"),
        "{said}"
    );
    for command in [&["clear", "robot-1", "box"][..], &["reopen", "box"]] {
        let output = fleet.ctl(command);
        assert!(output.status.success(), "{}", err(&output));
    }
    until("the other robot picks", || {
        (pickups(&fleet, 2) == 1).then_some(())
    });
}

#[track_caller]
fn until_events(client: &Client, what: &str, stops_and_robots: &Value) {
    until_ok(what, || {
        let (_, answer) = client.answer("GET", &format!("events?what={what}"), &Value::Null);
        let events = answer["events"].as_array().into_iter().flatten();
        let found = Value::from_iter(events.map(|event| json!([event["stop"], event["robot"]])));
        (found == *stops_and_robots).then_some(()).ok_or(answer)
    });
}

#[test]
fn a_pick_that_another_robot_repeats_after_a_clearing_has_an_event_of_its_own() {
    let mut fleet = with_slow_robot("load-repeated", CARRIERS);
    let client = Client::of(&mut fleet, &[]);
    load(&fleet, None);
    kill(fleet.robots.remove(0));
    fleet.robots.push(fleet.start_robot(2));
    for command in [&["clear", "robot-1", "box"][..], &["reopen", "box"]] {
        until(command[0], || fleet.ctl(command).status.success().then_some(()));
    }
    until_done(&fleet);
    until_events(
        &client,
        "stop",
        &json!([[0, "robot-1"], [0, "robot-2"], [1, "robot-2"]]),
    );
}

#[test]
fn by_default_another_robot_goes_on_after_the_last_drop_and_each_stop_is_booked_once() {
    let mut fleet = with_slow_robot("load-resumed", CARRIERS);
    let client = Client::of(&mut fleet, &[]);
    let stops = [(1, 10), (1, -10), (300, 10), (301, -10)];
    let stops = stops.map(|(x, load)| json!({"x": x, "y": 0, "load": [load]}));
    fleet.submit(&json!({"id": "box", "stops": stops}).to_string());
    until("it has put the load down", || {
        (listed(&fleet)["stops_done"] == 2).then_some(())
    });
    kill(fleet.robots.remove(0));
    fleet.robots.push(fleet.start_robot(2));
    until_done(&fleet);
    let expected = json!([[0, "robot-1"], [1, "robot-1"], [2, "robot-2"], [3, "robot-2"]]);
    for what in ["stop", "load"] {
        until_events(&client, what, &expected);
    }
}

#[test]
fn the_incident_of_a_silent_robot_names_its_load_before_the_robot_is_lost() {
    let more = "robot.capacity = [10]\ntiming = { lease = 15.0, heartbeat = 0.5 }\n";
    let mut fleet = with_slow_robot("load-incident", more);
    let client = Client::of(&mut fleet, &[]);
    load(&fleet, None);
    kill(fleet.robots.remove(0));
    let first = until("the robot is silent", || {
        let incidents = client.answer("GET", "alerts", &Value::Null).1.to_string();
        incidents.contains("\"silent\"").then_some(incidents)
    });
    assert!(first.contains("\"stranded\""), "{first}");
}

#[test]
fn a_load_on_a_dead_robot_is_named_until_a_person_clears_it() {
    let mut fleet = with_slow_robot("load-stranded", &format!("{CARRIERS}on_loss_with_load = 'ask'\n"));
    load(&fleet, Some("retry"));
    kill(fleet.robots.remove(0));
    fleet.robots.push(fleet.start_robot(2));
    until_done(&fleet);
    until_listed(
        &fleet,
        &[
            "robot-1 carries the load of box (10), at (",
            "`fleetctl clear robot-1 box`",
        ],
    );
    let stranded = &fleet.json(&["explain", "box"])["stranded"][0];
    assert_eq!(
        (&stranded["robot"], &stranded["load"]),
        (&json!("robot-1"), &json!([10.0]))
    );

    kill(fleet.orchestrator.take().unwrap());
    fleet.start_orchestrator();
    until("the other robot is back", || (fleet.alive() == 1).then_some(()));
    let lost = fleet.json(&["status"])[0]["robots"][0].take();
    assert!(
        lost["robot"] == "robot-1" && lost["condition"] == "silent" && lost["x"].is_f64(),
        "{lost}"
    );

    let output = fleet.ctl(&["clear", "robot-2"]);
    assert!(output.status.code() == Some(1) && err(&output).contains("robot-2 has no stranded load"));
    assert_eq!(
        out(&fleet.ctl(&["clear", "robot-1", "box"])),
        "the load of box is off robot-1\n"
    );
    assert!(!out(&fleet.ctl(&["list"])).contains("stranded"));
}
