//! All commands and the page use the same words for states, and give the same reason for waiting.

use std::fs;

use serde_json::{Value, json};
use zenoh::Wait;

use crate::events::Trio;
use crate::page::{HOST, post, serve};
use crate::processes::{Fleet, err, free_port, out, program, until, until_ok};
use crate::stock;

const AISLE: &str = "resources = [{ name = 'aisle', kind = 'zone', regions = [[10, -2, 14, 2]] }]\n";

/// What `fleetctl` prints, with one space between the columns.
#[track_caller]
fn ctl(fleet: &Fleet, line: &str) -> String {
    let output = fleet.ctl(&line.split(' ').collect::<Vec<_>>());
    assert!(output.status.success(), "{line}: {}", err(&output));
    let text = out(&output);
    let narrow = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ") + "\n";
    text.lines().map(narrow).collect()
}

#[track_caller]
fn until_says(fleet: &Fleet, line: &str, words: &str) -> String {
    until_ok(&format!("{line} says '{words}'"), || {
        let text = ctl(fleet, line);
        if text.contains(words) { Ok(text) } else { Err(text) }
    })
}

fn submit(fleet: &Fleet, id: &str, robot: &str, x: f64, service: f64) {
    let task = json!({ "id": id, "robot": robot, "stops": [{ "x": x, "y": 0, "service": service }] });
    fleet.submit(&task.to_string());
}

fn line_of<'a>(text: &'a str, name: &str) -> &'a str {
    let mut lines = text.lines();
    lines.find(|line| line.starts_with(&format!("{name} "))).unwrap()
}

fn view(address: &str, query: Value) -> Value {
    post(address, "view", HOST, &query).1
}

#[test]
fn list_explain_status_and_the_page_say_who_holds_the_aisle() {
    for strategy in ["centralized", "distributed", "hybrid"] {
        let settings = format!("strategy = '{strategy}'\n{AISLE}");
        let mut fleet = Fleet::with(&format!("reasons-{strategy}"), 0, &settings);
        let address = serve(&mut fleet);
        let _robot = fleet.start_robot(1);
        ctl(&fleet, "resources hold aisle --for cleaner --seconds 3600");
        submit(&fleet, "far", "robot-1", 20.0, 0.0);
        submit(&fleet, "next", "robot-1", 30.0, 0.0);

        let words = "waits for aisle, held by cleaner";
        let reason = format!("its robot robot-1 {words}");
        for task in ["far", "next"] {
            let explained = until_says(&fleet, &format!("explain {task}"), &format!("because {reason}\n"));
            assert!(explained.starts_with(&format!("{task} is held,")), "{explained}");
            let list = ctl(&fleet, "list");
            let line = line_of(&list, task);
            assert!(
                line.starts_with(&format!("{task} held ")) && line.ends_with(&reason),
                "{list}"
            );
            let page = view(&address, json!({ "task": task }));
            assert_eq!([&page["phase"], &page["waits"]], ["held", &reason], "{page}");
        }
        // The position comes with the next heartbeat, which may be after the request for the aisle.
        let status = until_says(&fleet, "status", " 9.00 m ");
        let line = line_of(&status, "robot-1");
        assert!(
            line.starts_with("robot-1 waiting 9.00 m 0.00 m ") && line.ends_with(words),
            "{status}"
        );
        assert_eq!(
            view(&address, json!("fleet"))["conditions"]["robot-1"],
            json!(["waiting", words])
        );
        assert_eq!(fleet.json(&["status"])[0]["robots"][0]["activity"], "travelling");

        let turn = fleet.json(&["resources"])[0]["waiting"][0]["turn_in"].as_u64();
        assert!(
            turn.is_some_and(|seconds| (3_300..=3_603).contains(&seconds)),
            "{turn:?}"
        );
    }
}

#[test]
fn each_orchestrator_gives_the_reason_and_the_end_of_the_hold() {
    let trio = Trio::start("reasons-trio", AISLE);
    fs::write(
        trio.folder.join("t.json"),
        r#"{"id": "t", "stops": [{"x": 20, "y": 0}]}"#,
    )
    .unwrap();
    for line in [
        "resources hold aisle --for cleaner --seconds 3600",
        "submit t.json",
    ] {
        let output = trio.ctl(line);
        assert!(output.status.success(), "{line}: {}", err(&output));
    }
    trio.until_all(|status| {
        let turn = status["resources"][0]["waiting"][0]["turn_in"].as_u64();
        status["robots"][0]["waits"] == "waits for aisle, held by cleaner"
            && turn.is_some_and(|seconds| (3_300..=3_603).contains(&seconds))
    });
}

#[test]
fn a_halted_robot_is_not_idle_and_nobody_knows_the_turn_behind_it() {
    let mut fleet = Fleet::with("reasons-halt", 0, AISLE);
    let address = serve(&mut fleet);
    let _robots = [1, 2].map(|k| fleet.start_robot(k));
    until("both are there", || (fleet.alive() == 2).then_some(()));
    submit(&fleet, "inside", "robot-1", 12.0, 600.0);
    until_says(&fleet, "status", "robot-1 working ");
    ctl(&fleet, "halt robot-1");
    submit(&fleet, "through", "robot-2", 20.0, 0.0);
    until_says(
        &fleet,
        "list",
        "its robot robot-2 waits for aisle, held by robot-1 (halted)\n",
    );
    assert_eq!(
        fleet.json(&["resources"])[0]["waiting"][0]["turn_in"],
        Value::Null
    );
    assert!(ctl(&fleet, "status").contains("robot-1 halted "));
    let page = view(&address, json!("fleet"));
    assert_eq!(page["conditions"]["robot-1"][0], "halted");
    let is_halt = |alert: &Value| alert["text"] == "Halted robots" && alert["names"] == json!(["robot-1"]);
    assert!(page["alerts"].as_array().unwrap().iter().any(is_halt), "{page}");
}

#[test]
fn a_task_for_another_robot_says_so_once() {
    let fleet = Fleet::new("reasons-only", 2);
    submit(&fleet, "absent", "robot-9", 5.0, 0.0);
    submit(&fleet, "present", "robot-2", 5.0, 600.0);
    for (task, robot, words) in [
        ("absent", 9, "which has not reported"),
        ("present", 2, "got it for"),
    ] {
        let text = until_says(&fleet, &format!("explain {task}"), words);
        let only = format!("the task is only for robot-{robot}");
        assert!(
            text.matches(&only).count() == 1 && !text.contains("robot-1"),
            "{text}"
        );
    }
}

#[test]
fn status_tells_charging_from_waiting_for_a_charger() {
    let settings = "resources = [{ name = 'plug', kind = 'charger', stops = [[5, 5]] }]\nrobot.charging_time = 9000.0\n\
        robot.battery = { capacity = 1e6, level = 0.1, reserve = 0.0, per_metre = 1.0, per_second = 0.0 }\n";
    let fleet = Fleet::with("reasons-plug", 1, settings);
    until_says(&fleet, "status", "robot-1 charging 5.00 m 5.00 m 10 % ");
    let _second = fleet.start_robot(2);
    let status = until_says(&fleet, "status", "robot-2 waiting for a charger ");
    assert!(
        line_of(&status, "robot-2").ends_with("waits for plug, held by robot-1"),
        "{status}"
    );
}

#[test]
fn a_halt_is_confirmed_by_a_status_with_values_of_a_later_build() {
    let (session, endpoint) = stock::router(free_port);
    let mut robot =
        json!({ "robot": "r1", "halt": "halted", "heard": 0.1, "drain": "later", "battery": [0.5] });
    robot["stands_still"] = true.into();
    let status = json!({ "leads": true, "strategy": "later", "robots": [robot] });
    for (verb, answer) in [
        ("halt", json!({ "how": "halt", "robots": ["r1"] })),
        ("status", status),
    ] {
        let queryable = session.declare_queryable(format!("fleet/later/ask/{verb}/*"));
        let reply = move |query: zenoh::query::Query| {
            query
                .reply(query.key_expr().clone(), answer.to_string())
                .attachment(fleet_core::wire::VERSION.to_string())
                .wait()
                .unwrap();
        };
        queryable.callback(reply).background().wait().unwrap();
    }
    let mut command = program("fleetctl");
    command.args([
        "--fleet",
        "later",
        "--connect",
        &endpoint,
        "--timeout",
        "20",
        "halt",
        "r1",
    ]);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", err(&output));
    assert_eq!(out(&output), "r1 stands still\n");
}
