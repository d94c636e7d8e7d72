//! A robot that is retired leaves the answers until it reports again.

use std::fs;

use serde_json::{Value, json};

use crate::http::Client;
use crate::page::post;
use crate::processes::{Fleet, err, free_port, until, until_ok};

/// Robot 1 starts in the bay.
const SITE: &str = "size = 2\nrobot.capacity = [1]\ntiming = { lease = 3.0, heartbeat = 0.5 }\n\
    resources = [{ name = 'bay', kind = 'zone', regions = [[0, -1, 1.5, 1]] }]\n";

fn names(robots: &Value) -> Value {
    robots
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["robot"].clone())
        .collect()
}

#[test]
fn a_dead_robot_is_retired_after_its_load_and_its_task_and_comes_back_when_it_reports() {
    let mut fleet = Fleet::with("retire", 0, SITE);
    let metrics = free_port().to_string();
    let client = Client::of(&mut fleet, &["--metrics", &metrics]);
    let scrape = || {
        let agent = ureq::Agent::from(ureq::Agent::config_builder().proxy(None).build());
        let mut answer = agent
            .get(format!("http://127.0.0.1:{metrics}/metrics"))
            .call()
            .unwrap();
        answer.body_mut().read_to_string().unwrap()
    };
    let view = || {
        let address = client.address();
        post(address, "view", &format!("Host: {address}"), &json!("fleet")).1
    };
    let retire = |robot: &str| client.answer("POST", "orders/retire", &json!({ "robot": robot }));
    let refused = |robot: &str, words: &str| {
        until_ok(words, || {
            let (status, answer) = retire(robot);
            assert_eq!(status, 409, "{answer}");
            answer.to_string().contains(words).then_some(()).ok_or(answer)
        });
    };
    fleet.robots = vec![fleet.start_robot(1), fleet.start_robot(2)];
    let stops = json!([{ "x": 1, "y": 0, "load": [1] }, { "x": 1.2, "y": 0, "load": [-1], "service": 600 }]);
    let task = json!({ "stops": stops, "robot": "robot-1", "on_loss": "ask" });
    client.answer("PUT", "tasks/box", &task);
    until("robot 1 has the load, and its health is known", || {
        let has_load = client.get("tasks/box")["stops_done"] == 1;
        (has_load && fleet.alive() == 2 && scrape().contains("node=\"robot-1\"")).then_some(())
    });
    refused("robot-1", "robot-1 still reports");
    refused("robot-9", "there is no robot robot-9");

    fleet.robots.remove(0);
    refused("robot-1", "still has the load of box");
    fleet.json(&["clear", "robot-1"]);
    refused("robot-1", "box waits for robot-1");
    fleet.json(&["cancel", "box"]);
    assert_eq!(
        names(&client.get("resources")["resources"][0]["holders"]),
        json!(["robot-1"])
    );
    assert!(view()["alerts"].to_string().contains("robot-1"));

    assert_eq!(retire("robot-1"), (200, json!({ "robot": "robot-1" })));
    let status = client.get("status?health=true");
    assert!(!status.to_string().contains("robot-1"), "{status}");
    assert_eq!(
        (names(&status["robots"]), &status["size"]),
        (json!(["robot-2"]), &json!(1))
    );
    let (view, text) = (view(), scrape());
    assert_eq!(
        (view["robots"].as_array().unwrap().len(), &view["retired"]),
        (1, &json!(["robot-1"]))
    );
    for shown in [
        &view["alerts"],
        &view["health"],
        &client.get("settings")["robots"],
    ] {
        assert!(!shown.to_string().contains("robot-1"), "{shown}");
    }
    let is_silent =
        |line: &str| line.starts_with("fleet_robots{") && line.contains("silent") && !line.ends_with(" 0.0");
    assert!(
        !text.contains("robot-1") && !text.lines().any(is_silent),
        "{text}"
    );
    // An order for all must not wait for a robot that has left.
    assert_eq!(
        client.answer("POST", "orders/halt", &json!({ "all": true })).1["robots"],
        json!(["robot-2"])
    );
    let again = fleet.ctl(&["retire", "robot-1"]);
    assert!(again.status.success(), "{}", err(&again));
    until("the audit has the order once", || {
        let audit = fs::read_to_string(fleet.folder.join("data/orchestrator-1.audit.jsonl")).ok()?;
        let is_it = |line: &&str| line.contains(r#""what":"retire""#) && line.contains(r#""allowed":true"#);
        (audit.lines().filter(is_it).count() == 1).then_some(())
    });

    fleet.robots.push(fleet.start_robot(1));
    until("it is back", || (fleet.alive() == 2).then_some(()));
    fleet.robots.pop();
    until("it is missed again", || (fleet.alive() == 1).then_some(()));
    assert_eq!(
        names(&client.get("robots")["robots"]),
        json!(["robot-1", "robot-2"])
    );
    fleet.orchestrator = None;
    fleet.start_orchestrator();
    assert_eq!(fleet.status()["size"], 2);
}
