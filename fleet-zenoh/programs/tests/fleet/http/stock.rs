//! The events of loads, and the history of a task. `tests/http/stock.py` has the long run with faults.

use std::fs;

use serde_json::{Value, json};

use super::{CARRIES, Client};
use crate::processes::{Fleet, Process, err, out, until, until_ok};

/// A fleet whose robot-1 stands at the first stop of each delivery, and is too slow to reach the second.
fn site(name: &str) -> (Fleet, Client) {
    let more = format!(
        "{CARRIES}\non_loss_with_load = 'ask'\ntiming = {{ lease = 3.0, heartbeat = 0.5, keep = 6.0 }}\n"
    );
    let mut fleet = Fleet::with(name, 0, &more);
    let client = Client::of(&mut fleet, &[]);
    start_robot(&mut fleet);
    (fleet, client)
}

fn start_robot(fleet: &mut Fleet) {
    let mut robot = fleet.command("robot");
    robot.args(["--id", "robot-1", "--at", "1,0", "--speed", "0.1"]);
    fleet.robots.push(Process(robot.spawn().unwrap()));
    until("the robot is there", || (fleet.alive() == 1).then_some(()));
}

fn kill_robot(fleet: &mut Fleet) {
    let robot = fleet.robots.remove(0);
    robot.signal("KILL");
    robot.end();
    until("its load is stranded", || {
        fleet.status()["stranded"].get(0).map(drop)
    });
}

fn submit(client: &Client, task: &str, load: f64) {
    let stops = json!([{ "x": 1, "y": 0, "load": [load] }, { "x": 300, "y": 0, "load": [-load] }]);
    let (status, answer) = client.answer("PUT", &format!("tasks/{task}"), &json!({ "stops": stops }));
    assert!(status < 300, "{answer}");
}

fn ctl(fleet: &Fleet, arguments: &[&str]) -> String {
    let output = fleet.ctl(arguments);
    assert!(output.status.success(), "{}", err(&output));
    out(&output)
}

/// Waits until the events at `path` are those `expected`, each as its values of these `keys`.
fn until_events(client: &Client, path: &str, keys: &[&str], expected: &Value) {
    until_ok(&format!("{path} gives {expected}"), || {
        let events = client.get(path)["events"].take();
        let values = |event: &Value| Value::from_iter(keys.iter().map(|key| event[key].clone()));
        let events = Value::from_iter(events.as_array().unwrap().iter().map(values));
        if events == *expected { Ok(()) } else { Err(events) }
    });
}

fn until_loads(client: &Client, expected: &Value) {
    until_events(client, "events?what=load", &["load", "reason", "by"], expected);
}

#[test]
fn a_load_that_is_cleared_and_picked_again_adds_up_and_the_story_names_who_did_it() {
    let (mut fleet, client) = site("stock-clear");
    submit(&client, "box", 1.0);
    until_loads(&client, &json!([[[1.0], "stop", null]]));
    kill_robot(&mut fleet);
    ctl(&fleet, &["clear", "robot-1", "box", "--as", "anna"]);
    ctl(&fleet, &["reopen", "box", "--as", "ben"]);
    start_robot(&mut fleet);
    let loads = json!([
        [[1.0], "stop", null],
        [[-1.0], "cleared", "anna"],
        [[1.0], "stop", null]
    ]);
    until_loads(&client, &loads);
    ctl(&fleet, &["cancel", "box", "--as", "ben"]);

    // The story outlasts the task, and a crash.
    until("the task is forgotten", || {
        (client.answer("GET", "tasks/box", &Value::Null).0 == 404).then_some(())
    });
    let client = Client::of(&mut fleet, &[]);
    until_loads(&client, &loads);
    let story = client.get("history?task=box")["events"].take();
    let line = |event: &Value| {
        let words = ["what", "action", "by"]
            .into_iter()
            .filter_map(|key| event[key].as_str());
        Vec::from_iter(words).join(" ")
    };
    let mut lines = Vec::from_iter(story.as_array().unwrap().iter().map(line));
    // The leader tells of a stranded load only after some heartbeats.
    lines.retain(|line| line != "stranded");
    let expected = "order submit page, submitted, awarded, started, load, stop, order clear anna, load anna, order reopen ben, \
                    reopened, awarded, load, order cancel ben, cancelled";
    let sorted = |mut lines: Vec<String>| {
        lines.sort();
        lines
    };
    assert_eq!(
        sorted(lines.clone()),
        sorted(expected.split(", ").map(String::from).collect())
    );
    lines.retain(|line| line.starts_with("order") || ["awarded", "cancelled"].contains(&line.as_str()));
    let order = "order submit page, awarded, order clear anna, order reopen ben, awarded, order cancel ben, cancelled";
    assert_eq!(lines.join(", "), order);

    let (mut paged, mut after) = (Vec::new(), Some(String::new()));
    while let Some(next) = after {
        let page = client.get(&format!("history?task=box&limit=1&after={next}"));
        paged.extend(page["events"].as_array().unwrap().clone());
        after = page["next"].as_str().map(String::from);
    }
    assert_eq!(
        paged[..story.as_array().unwrap().len()],
        story.as_array().unwrap()[..]
    );
    assert_eq!(
        client.get("history?until=2020-01-01T00:00:00+01:00")["events"],
        json!([])
    );
    let mut csv = client
        .agent
        .get(format!("{}history.csv?robot=robot-1", client.url))
        .call()
        .unwrap();
    let csv = csv.body_mut().read_to_string().unwrap();
    assert!(
        csv.contains(r#"Z,"box","load","robot-1","anna",,,,"cleared",,1,"#),
        "{csv}"
    );

    // A reader who names no kind gets no new one.
    for event in client.get("events")["events"].as_array().unwrap() {
        assert!(
            ["stop", "stranded", "cancelled"].contains(&event["what"].as_str().unwrap()),
            "{event}"
        );
    }
}

#[test]
fn a_pick_that_may_not_have_happened_is_cleared_with_a_load_of_0() {
    let (mut fleet, client) = site("stock-zero");
    let stops = json!([{ "x": 1, "y": 0, "load": [1], "service": 600 }, { "x": 300, "y": 0, "load": [-1] }]);
    assert!(client.answer("PUT", "tasks/box", &json!({ "stops": stops })).0 < 300);
    until("it picks", || {
        (fleet.status()["robots"][0]["activity"] == "working").then_some(())
    });
    kill_robot(&mut fleet);
    ctl(&fleet, &["clear", "robot-1", "box", "--as", "anna"]);
    until_loads(&client, &json!([[[0.0], "cleared", "anna"]]));
}

#[test]
fn a_stranded_load_is_put_down_elsewhere_by_its_robot_or_delivered_by_hand() {
    let (mut fleet, client) = site("stock-unload");
    submit(&client, "heavy", 50.0);
    let impossible = json!([["heavy", "no robot can carry that much"]]);
    until_events(
        &client,
        "events?what=impossible",
        &["task", "reason"],
        &impossible,
    );

    submit(&client, "first", 1.0);
    let mut loads = vec![json!([[1.0], "stop", null])];
    until_loads(&client, &json!(loads));
    let refused = fleet.ctl(&["unload", "robot-1", "--to", "1,0"]);
    assert!(
        err(&refused).contains("robot-1 has no stranded load"),
        "{}",
        err(&refused)
    );
    kill_robot(&mut fleet);
    let said = ctl(&fleet, &["unload", "robot-1", "--to", "1,0"]);
    assert!(said.contains("takes the load of first to 1,0"), "{said}");
    assert_eq!(fleet.task("first").0, "cancelled");
    let elsewhere = client.answer(
        "POST",
        "orders/unload",
        &json!({ "robot": "robot-1", "x": 2, "y": 0 }),
    );
    assert!(
        elsewhere
            .1
            .to_string()
            .contains("takes this load elsewhere already"),
        "{elsewhere:?}"
    );
    start_robot(&mut fleet);
    loads.push(json!([[-1.0], "stop", null]));
    until_loads(&client, &json!(loads));

    submit(&client, "second", 1.0);
    loads.push(json!([[1.0], "stop", null]));
    until_loads(&client, &json!(loads));
    submit(&client, "third", 1.0);
    until("the robot has it too", || {
        (fleet.task("third").0 == "held").then_some(())
    });
    kill_robot(&mut fleet);
    until("the incident names the task that has not begun", || {
        let alerts = client.get("alerts").to_string();
        alerts.contains("Give third to another robot").then_some(())
    });
    ctl(
        &fleet,
        &["clear", "robot-1", "second", "--delivered", "--as", "anna"],
    );
    assert_eq!(fleet.task("second").0, "done");
    loads.push(json!([[-1.0], "delivered", "anna"]));
    until_loads(&client, &json!(loads));
    assert_eq!(fleet.status()["stranded"].get(0), None);
}

#[test]
fn only_the_order_unload_makes_an_unloading() {
    let (mut fleet, client) = site("stock-forged");
    let puts_down = json!([{ "x": 2, "y": 0, "load": [-1.0] }]);
    let is_refused = |fleet: &Fleet, name: &str, stops: &Value| {
        let uuid = fleet_site::names::task_id(name).unwrap().to_string();
        for id in [name, &uuid] {
            let task = json!({ "id": id, "stops": stops });
            let (host, order) = (client.address(), json!({ "tasks": [task] }));
            let headers = format!("Host: {host}\r\nOrigin: http://{host}");
            for said in [
                err(&fleet.ctl_with(&["submit"], &task.to_string())),
                client
                    .answer("PUT", &format!("tasks/{id}"), &json!({ "stops": stops }))
                    .1
                    .to_string(),
                crate::page::post(host, "order/submit", &headers, &order)
                    .1
                    .to_string(),
            ] {
                assert!(
                    said.contains("is reserved for the order `unload`"),
                    "{id}: {said}"
                );
            }
        }
    };
    is_refused(&fleet, "unload-5c01e7a0", &puts_down); // before there is any load
    submit(&client, "unload-20270101", 1.0);
    until_loads(&client, &json!([[[1.0], "stop", null]]));
    kill_robot(&mut fleet);

    let order = json!({ "robot": "robot-1", "x": 1, "y": 0 });
    let unload = || client.answer("POST", "orders/unload", &order).1["task"].take();
    let first = unload();
    let first = first.as_str().unwrap();
    let said = err(&fleet.ctl(&["change", first, "priority=low"]));
    assert!(said.contains("is an unloading"), "{said}");
    ctl(&fleet, &["cancel", first]);
    let second = format!("{}1", first.strip_suffix('0').unwrap());
    is_refused(&fleet, &second, &puts_down);
    is_refused(&fleet, &second, &json!([{ "x": 2, "y": 0 }]));
    assert_eq!(unload(), second);

    for id in ["unload", "unload-1", "unload-truck-12", "unload-5c01e7a01"] {
        let (status, answer) = client.answer("PUT", &format!("tasks/{id}"), &json!({ "stops": puts_down }));
        assert!(status < 300, "{id}: {answer}");
    }
}

#[test]
fn a_task_that_unloads_ends_when_a_person_clears_its_load() {
    let (mut fleet, client) = site("stock-cut-short");
    let pick = json!({ "x": 1, "y": 0, "load": [1.0] });
    let drop = json!({ "x": 300, "y": 0, "load": [-1.0], "service": 600 });
    client.answer("PUT", "tasks/box", &json!({ "stops": [pick, drop] }));
    until_loads(&client, &json!([[[1.0], "stop", null]]));
    kill_robot(&mut fleet);
    let order = json!({ "robot": "robot-1", "x": 1, "y": 0 });
    let (_, answer) = client.answer("POST", "orders/unload", &order);
    let task = answer["task"].as_str().unwrap();
    start_robot(&mut fleet);
    until("the robot puts the load down", || {
        (fleet.task(task).0 == "running").then_some(())
    });
    kill_robot(&mut fleet);
    ctl(&fleet, &["clear", "robot-1", task, "--as", "anna"]);
    until("the task ends", || {
        (fleet.task(task).0 == "cancelled").then_some(())
    });
    let loads = json!([[[1.0], "stop", null], [[-1.0], "cleared", "anna"]]);
    until_loads(&client, &loads);
}

#[test]
fn a_webhook_gets_the_kinds_that_it_names_and_warns_while_it_cannot_deliver() {
    let (port, secret) = (super::free_port(), super::folder("stock-secret").join("secret"));
    fs::write(&secret, "A".repeat(32)).unwrap();
    let hook =
        format!("[[webhook]]\nurl = 'http://127.0.0.1:{port}/'\nsecret_file = {secret:?}\nwhat = ['load']");
    let fleet = Fleet::with("stock-webhook", 1, &format!("{CARRIES}\n{hook}"));
    let mut task = super::delivery();
    task["id"] = "t".into();
    assert!(fleet.ctl_with(&["submit"], &task.to_string()).status.success());
    let warns = || out(&fleet.ctl(&["health"])).contains("its events wait");
    until("it warns", || warns().then_some(()));

    let (to, got) = std::sync::mpsc::channel();
    let listener = std::net::TcpListener::bind(("127.0.0.1", port)).unwrap();
    std::thread::spawn(move || super::receive(&listener, std::iter::empty(), &to));
    for load in [1.0, -1.0] {
        let (_, event) = got.recv_timeout(std::time::Duration::from_secs(60)).unwrap();
        assert_eq!((&event["what"], &event["load"]), (&json!("load"), &json!([load])));
    }
    until("the warning ends", || (!warns()).then_some(()));
}
