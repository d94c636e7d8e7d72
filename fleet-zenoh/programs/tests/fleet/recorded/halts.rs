//! The data of a site whose halts have names, authors and reasons, and of orders with outcomes. `record.py` has recorded it.
//!
//! Anna has locked one robot. Bob has halted the site, and then resumed the other robot.

use serde_json::{Value, json};

use super::answered;
use super::orders::open_recording;
use crate::http::Client;
use crate::processes::{Fleet, Process, err, until, until_ok};
use crate::restores::go_on;

const HALTS: &str = "89a0a581/halts";
const ROBOTS: [&str; 2] = ["locked", "resumed"];

fn start_robots(fleet: &mut Fleet, robots: &[&str]) {
    for robot in robots {
        let process = fleet.command("robot").args(["--id", robot]).spawn();
        fleet.robots.push(Process(process.unwrap()));
    }
    until("the robots are there", || {
        (fleet.alive() == robots.len()).then_some(())
    });
}

/// Waits until exactly these robots are halted.
#[track_caller]
fn until_halted(client: &Client, expected: &[&str]) {
    until_ok("the robots have confirmed", || {
        let answer = client.get("robots");
        let is_right = |robot: &Value| {
            let is_halted = expected.iter().any(|name| robot["robot"] == *name);
            robot["halt"] == if is_halted { "halted" } else { "free" }
        };
        let are_right = answer["robots"].as_array().unwrap().iter().all(is_right);
        are_right.then_some(()).ok_or(answer)
    });
}

fn the_halts_are_whole_and_the_lock_holds(fleet: &mut Fleet, client: &Client) {
    let then = answered(HALTS, "status")["halts"].take();
    start_robots(fleet, &["locked", "resumed", "late"]);
    until_halted(client, &["locked", "late"]);
    assert_eq!(client.get("status")["halts"], then);

    let lock = then[0]["name"].as_str().unwrap();
    let said = err(&fleet.ctl(&["resume", "--all"]));
    assert!(said.contains(&format!("because {lock} is locked")), "{said}");
    until_halted(client, &["locked"]);
    fleet.json(&["resume", "--halt", lock]);
    until_halted(client, &[]);
}

fn repeated_orders_have_their_first_outcome(fleet: &Fleet, client: &Client) {
    let said = err(&fleet.ctl(&[
        "halt",
        "resumed",
        "--as",
        "anna",
        "--why",
        "a test",
        "--order-id",
        "1",
    ]));
    assert!(
        said.contains("a later order has replaced this one for resumed"),
        "{said}"
    );

    // This was refused because the task did not exist yet.
    let change = json!({"id": "weld", "priority": "high"});
    let (_, again) = client.with_order_id("2").answer("POST", "orders/change", &change);
    assert_eq!(again["error"], answered(HALTS, "orders/change")["error"]);
    assert_eq!(client.get("tasks/weld")["priority"], "normal");
}

#[test]
fn an_orchestrator_has_the_records_of_its_halts() {
    let (mut fleet, client) = open_recording(HALTS, "recorded-records", "data", &ROBOTS);
    the_halts_are_whole_and_the_lock_holds(&mut fleet, &client);
}

#[test]
fn the_journal_of_a_robot_keeps_it_locked() {
    let (mut fleet, client) = open_recording(HALTS, "recorded-lock", "data", &["orchestrator-1"]);
    start_robots(&mut fleet, &ROBOTS);
    until_halted(&client, &["locked"]);
    let lock = answered(HALTS, "status")["halts"][0].take();
    until_ok("the orchestrator has learnt of the lock", || {
        let status = client.get("status");
        // A robot does not store who has given a halt, or why.
        let keys = ["name", "locked", "robots"];
        let has_it = keys.iter().all(|key| status["halts"][0][key] == lock[key]);
        has_it.then_some(()).ok_or(status)
    });
}

#[test]
fn an_ended_halt_stays_ended_and_a_refused_order_stays_refused() {
    let (mut fleet, client) = open_recording(HALTS, "recorded-outcomes", "data", &[]);
    repeated_orders_have_their_first_outcome(&fleet, &client);
    the_halts_are_whole_and_the_lock_holds(&mut fleet, &client);
}

#[test]
fn a_backup_has_the_records_of_halts_and_the_outcomes_of_orders() {
    let (mut fleet, client) = open_recording(HALTS, "recorded-records-backup", "backup", &[]);
    go_on(&client);
    repeated_orders_have_their_first_outcome(&fleet, &client);
    the_halts_are_whole_and_the_lock_holds(&mut fleet, &client);
}
