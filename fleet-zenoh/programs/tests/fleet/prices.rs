//! Own prices of robots, and estimates, through the programs.

use std::fs;
use std::process::Stdio;

use serde_json::{Value, json};

use crate::bodies::start_robot;
use crate::http::Client;
use crate::processes::{Fleet, Process, err, fed, out, program, until, until_ok};

const PRICES: &str = "robot.prices = { actions = { pick.time = 60, drop.decline = 'the lid is stuck' } }";

fn task(id: &str, action: &str) -> Value {
    json!({ "id": id, "stops": [{ "x": 1, "y": 0, "action": action }] })
}

/// The robot `worn` stands at the tasks and has `PRICES`. The robot `sound` stands 2 m away.
fn two_robots(fleet: &Fleet) -> [Process; 2] {
    let settings = fleet.folder.join("worn.toml");
    let shared = fs::read_to_string(fleet.folder.join("fleet.toml")).unwrap();
    fs::write(&settings, format!("{PRICES}\n{shared}")).unwrap();
    let mut worn = program("robot");
    worn.arg("--config")
        .arg(settings)
        .arg("--data")
        .arg(fleet.folder.join("data"));
    worn.args(["--id", "worn", "--actions", "pick,drop", "--at", "1,0"]);
    worn.args(["--connect", &fleet.endpoint]).stderr(Stdio::null());
    let robots = [
        Process(worn.spawn().unwrap()),
        start_robot(fleet, "sound", None, &["--at", "3,0"]),
    ];
    until("both have joined", || (fleet.alive() == 2).then_some(()));
    robots
}

/// Waits until `robots` robots have answered in time.
pub(crate) fn estimate(fleet: &Fleet, task: &Value, robots: usize) -> Value {
    until_ok("all robots answer", || {
        let output = fleet.ctl_with(&["estimate", "--json"], &task.to_string());
        let answer = serde_json::from_slice::<Value>(&output.stdout).map_err(|_| err(&output))?[0].take();
        let count = |key: &str| answer[key].as_array().unwrap().len();
        match count("bids") + count("declined") == robots {
            true => Ok(answer),
            false => Err(answer.to_string()),
        }
    })
}

#[test]
fn an_estimate_foretells_the_robot_that_gets_the_task_by_the_prices_in_the_settings() {
    for strategy in ["centralized", "distributed", "hybrid"] {
        let fleet = Fleet::with(
            &format!("prices-{strategy}"),
            0,
            &format!("strategy = '{strategy}'\n"),
        );
        let _robots = two_robots(&fleet);
        let answer = estimate(&fleet, &task("box", "pick"), 2);
        assert_eq!(
            (&answer["task"], &answer["robot"]),
            (&json!("box"), &json!("sound")),
            "{answer}"
        );
        assert_eq!(answer["bids"][1]["own"]["time"], 60.0, "{answer}");
        let span = |bid: usize| answer["bids"][bid]["end"].as_f64().unwrap() - answer["at"].as_f64().unwrap();
        assert!(span(0) < 10.0 && span(1) > 50.0, "{answer}");
        until_ok("the reason shows", || {
            let said = out(&fleet.ctl_with(&["estimate"], &task("lid", "drop").to_string()));
            let is_right =
                said.starts_with("lid: sound would finish it in ") && said.contains("the lid is stuck");
            is_right.then_some(()).ok_or(said)
        });
        assert_eq!(fleet.json(&["list"]), json!([]));

        let mut pinned = task("lid", "drop");
        pinned["robot"] = "worn".into();
        fleet.submit(&json!([pinned, task("box", "pick")]).to_string());
        until("the box is picked", || {
            (fleet.task("box").0 == "done").then_some(())
        });
        assert_eq!(fleet.task("lid").0, "open", "{strategy}");
        if strategy != "distributed" {
            until_ok("explain has the reason", || {
                let said = out(&fleet.ctl(&["explain", "lid"]));
                said.contains("the lid is stuck").then_some(()).ok_or(said)
            });
        }
    }
}

#[test]
fn explain_shows_the_own_price_of_the_winner() {
    let fleet = Fleet::with(
        "prices-explained",
        1,
        "robot.prices = { cost = 30, slowness = 2 }\n",
    );
    fleet.submit(r#"{"id": "box", "stops": [{"x": 1, "y": 0}]}"#);
    until("it is done", || (fleet.task("box").0 == "done").then_some(()));
    let said = out(&fleet.ctl(&["explain", "box"]));
    assert!(said.contains("with its own price (cost 30"), "{said}");
    assert!(said.contains("drives 2"), "{said}");
}

#[test]
fn an_estimate_over_http_needs_no_id_and_names_the_wrong_field() {
    let mut fleet = Fleet::with("prices-http", 0, "");
    let client = Client::of(&mut fleet, &[]);
    let ask = |task: Value| client.answer("POST", "estimates", &task);
    let near = json!({ "stops": [{ "x": 4, "y": 0 }] });
    let (status, nobody) = ask(near.clone());
    assert_eq!((status, &nobody["robot"]), (200, &Value::Null), "{nobody}");
    let _robot = fleet.start_robot(1);
    until("the robot bids", || {
        (ask(near.clone()).1["robot"] == "robot-1").then_some(())
    });
    let (status, refusal) = ask(json!({ "stops": [{ "site": "nowhere" }] }));
    assert!((400..500).contains(&status), "{refusal}");
    assert!(
        refusal["error"]["field"]
            .as_str()
            .unwrap()
            .starts_with("stops[0]"),
        "{refusal}"
    );
    assert_eq!(client.get("tasks")["tasks"], json!([]));
}

#[test]
fn an_observer_may_ask_for_an_estimate() {
    let fleet = Fleet::secured("prices-observer", 1);
    until_ok("the robot bids", || {
        let mut command = fleet.command("fleetctl");
        command.env("FLEET_CERTS", fleet.certs("bob"));
        command.args(["--connect", &fleet.endpoint, "estimate"]);
        let output = fed(&mut command, r#"{"stops": [{"x": 4, "y": 0}]}"#);
        let said = out(&output) + &err(&output);
        said.contains("robot-1 would finish it").then_some(()).ok_or(said)
    });
}

#[test]
fn a_robot_with_a_wrong_price_does_not_start() {
    let fleet = Fleet::with("prices-wrong", 0, "");
    for (prices, key) in [
        ("slowness = 0.5", "robot.prices.slowness"),
        ("time = -1", "robot.prices.time"),
        ("actions.pikc.cost = 1", "robot.prices.actions.pikc"),
        ("actions.pick.cost = nan", "robot.prices.actions.pick.cost"),
    ] {
        let file = fleet.folder.join("wrong.toml");
        let robot = "[robot]\nid = 'worn'\nactions = ['pick']";
        fs::write(&file, format!("{robot}\n[robot.prices]\n{prices}\n")).unwrap();
        let mut command = program("robot");
        command
            .arg("--config")
            .arg(file)
            .args(["--connect", &fleet.endpoint]);
        command.current_dir(&fleet.folder).stderr(Stdio::piped());
        let (code, said) = Process(command.spawn().unwrap()).end();
        assert!(code == Some(1) && said.contains(key), "{code:?}: {said}");
    }
}
