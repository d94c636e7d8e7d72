//! The data of a site with halted robots, a retired one, and orders with ids. `record.py` has recorded it.
//!
//! Orchestrators and robots tell each other of halts. So the tests of halts give only one side its recorded files.

use std::fs;

use serde_json::json;

use super::{answered, recorded, text, trust_backup};
use crate::http::Client;
use crate::operator_errors::{says, start};
use crate::processes::{Fleet, Process, copy, err, until, until_ok};
use crate::restores::go_on;

const ORDERS: &str = "0bc8b400/orders";
const HALTED: [&str; 2] = ["halted-by-name", "halted-with-all"];
/// It was halted with all, and then resumed by name.
const RESUMED: &str = "resumed";
const ROBOTS: [&str; 3] = [HALTED[0], HALTED[1], RESUMED];

fn open(name: &str, from: &str, new: &[&str]) -> (Fleet, Client) {
    open_recording(ORDERS, name, from, new)
}

/// Starts an orchestrator on the folder `from` of a `recording`, without the files of the programs that are `new`.
pub(super) fn open_recording(recording: &str, name: &str, from: &str, new: &[&str]) -> (Fleet, Client) {
    let mut fleet = Fleet::with(name, 0, &text(&format!("{recording}/settings.toml")));
    fleet.orchestrator = None;
    let data = fleet.folder.join("data");
    fs::remove_dir_all(&data).unwrap();
    copy(&recorded(recording).join(from), &data);
    for entry in fs::read_dir(&data).unwrap() {
        let path = entry.unwrap().path();
        if new.contains(&path.file_stem().unwrap().to_str().unwrap()) {
            fs::remove_file(path).unwrap();
        }
    }
    if from == "backup" {
        trust_backup(fleet.command("orchestrator").args(["--id", "orchestrator-1"]), 1);
    }
    let client = Client::of(&mut fleet, &[]);
    (fleet, client)
}

fn start_robots(fleet: &mut Fleet) {
    for robot in ROBOTS {
        let process = fleet.command("robot").args(["--id", robot]).spawn();
        fleet.robots.push(Process(process.unwrap()));
    }
    until("the robots are there", || {
        (fleet.alive() == ROBOTS.len()).then_some(())
    });
}

fn the_halts_hold_until_a_person_ends_them(fleet: &Fleet) {
    // Each task has the name of its robot.
    let tasks = ROBOTS.map(|robot| json!({"id": robot, "robot": robot, "stops": [{"x": 2, "y": 2}]}));
    let submitted = fleet.ctl_with(&["submit"], &json!(tasks).to_string());
    assert!(submitted.status.success(), "{}", err(&submitted));
    let works = |robot: &str| {
        until(&format!("{robot} has worked"), || {
            (fleet.task(robot).0 == "done").then_some(())
        })
    };
    works(RESUMED);
    for robot in HALTED {
        let state = until_ok(&format!("{robot} is halted"), || {
            assert_eq!(fleet.task(robot).0, "open", "{robot}");
            let status = fleet.status();
            let mut robots = status["robots"].as_array().unwrap().iter();
            let state = robots.find(|one| one["robot"] == robot && one["halt"] == "halted");
            state.cloned().ok_or(status)
        });
        assert_eq!(json!([state["x"], state["y"]]), json!([0.0, 0.0]), "{state}");
    }
    fleet.json(&["resume", "--robot", HALTED[0]]);
    works(HALTED[0]);
    fleet.json(&["resume", "--all"]);
    works(HALTED[1]);
}

/// A later order has undone each of these.
fn repeated_orders_have_no_effect(fleet: &Fleet, client: &Client) {
    for (line, words) in [
        (
            "halt --all --order-id 1",
            "a later order has replaced this one for resumed",
        ),
        (
            "resume --robot halted-by-name --order-id 2",
            "a later order has replaced this one for halted-by-name",
        ),
        ("resume --all --order-id 2", "another order has had this id"),
    ] {
        let said = err(&fleet.ctl(&Vec::from_iter(line.split(' ').chain(["--as", "anna"]))));
        assert!(said.contains(words), "{line}: {said}");
    }
    let change = json!({"id": "weld", "priority": "high"});
    let (_, again) = client.with_order_id("3").answer("POST", "orders/change", &change);
    assert_eq!(again["repeated"], true, "{again}");
    assert_eq!(again["changed"], answered(ORDERS, "orders/change")["changed"]);
    assert_eq!(client.get("tasks/weld")["priority"], "low");
}

fn one_of_four_robots_is_retired(client: &Client) {
    assert_eq!(client.get("status")["size"], 3);
    // This would be refused for a robot that nobody knows.
    let (status, answer) = client.answer("POST", "orders/retire", &json!({"robot": "retired"}));
    assert_eq!(status, 200, "{answer}");
}

#[test]
fn the_halts_in_the_journal_of_an_orchestrator_hold() {
    let (mut fleet, _) = open("recorded-halts", "data", &ROBOTS);
    start_robots(&mut fleet);
    the_halts_hold_until_a_person_ends_them(&fleet);
}

#[test]
fn the_halts_in_the_journals_of_robots_hold() {
    let (mut fleet, _) = open("recorded-halted", "data", &["orchestrator-1"]);
    start_robots(&mut fleet);
    the_halts_hold_until_a_person_ends_them(&fleet);
}

#[test]
fn an_order_from_before_the_upgrade_takes_effect_only_once() {
    let (mut fleet, client) = open("recorded-ids", "data", &[]);
    start_robots(&mut fleet);
    repeated_orders_have_no_effect(&fleet, &client);
    the_halts_hold_until_a_person_ends_them(&fleet);
}

#[test]
fn a_retired_robot_stays_retired() {
    let (_fleet, client) = open("recorded-retired", "data", &[]);
    one_of_four_robots_is_retired(&client);
}

#[test]
fn a_site_keeps_the_lease_that_covers_the_time_to_reconnect() {
    for from in ["data", "backup"] {
        let (fleet, _) = open("recorded-lease", from, &[]);
        // A robot with another lease says which one it takes over.
        let settings = format!(
            "fleet = 'recorded-lease'\nlink.connect = [{:?}]\ntiming.lease = 3.0\n",
            fleet.endpoint
        );
        let (_robot, said) = start("robot", &fleet.folder, "new", &settings, &["--id", "new"]);
        says(&said, "timing.lease is 4.975s");
    }
}

#[test]
fn a_backup_has_the_halts_the_ids_of_orders_and_the_retired_robot() {
    let (mut fleet, client) = open("recorded-backup", "backup", &[]);
    go_on(&client);
    one_of_four_robots_is_retired(&client);
    start_robots(&mut fleet);
    repeated_orders_have_no_effect(&fleet, &client);
    the_halts_hold_until_a_person_ends_them(&fleet);
}
