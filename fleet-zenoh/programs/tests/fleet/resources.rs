//! Robot processes take turns at a bay and a charger.

use std::fs;

use fleet_deploy::log;
use serde_json::{Value, json};

use crate::events::Trio;
use crate::processes::{Fleet, err, folder, out, program, until, until_ok};

const BAY: &str = "resources = [{ name = 'bay', kind = 'bay', regions = [[10, -2, 14, 2]] }]\n";

#[track_caller]
fn until_used_by(fleet: &Fleet, holders: usize, waiting: usize) {
    until_ok(&format!("{holders} hold and {waiting} wait"), || {
        let resource = fleet.json(&["resources"])[0].take();
        let count = |key: &str| resource[key].as_array().map(Vec::len);
        let counts = [count("holders"), count("waiting")];
        (counts == [Some(holders), Some(waiting)])
            .then_some(())
            .ok_or(resource)
    });
}

#[test]
fn robots_wait_outside_a_bay_for_a_forklift_and_then_take_turns() {
    let fleet = Fleet::secured_with("bay", 2, BAY);
    let hold = [
        "resources",
        "hold",
        "bay",
        "--for",
        "forklift",
        "--seconds",
        "600",
    ];
    until("the bay is held", || {
        fleet.ctl(&hold).status.success().then_some(())
    });
    let task = |k| json!({ "id": format!("t{k}"), "robot": format!("robot-{k}"), "stops": [{ "x": 12, "y": 0, "service": 0.5 }] });
    let submitted = fleet.ctl_with(&["submit"], &Value::from_iter([1, 2].map(task)).to_string());
    assert!(submitted.status.success(), "{}", err(&submitted));
    until_used_by(&fleet, 1, 2);
    assert!(out(&fleet.ctl(&["resources"])).contains("forklift"));
    for robot in fleet.status()["robots"].as_array().unwrap() {
        assert!(robot["x"].as_f64().unwrap() < 10.0, "{robot}");
    }
    let unknown = fleet.ctl(&["resources", "hold", "bey", "--for", "forklift"]);
    assert!(err(&unknown).contains("resource: names bey"), "{}", err(&unknown));
    let capital = fleet.ctl(&["resources", "hold", "bay", "--for", "Forklift"]);
    assert_eq!(capital.status.code(), Some(1));
    assert!(err(&capital).contains("error: --for: "), "{}", err(&capital));

    fleet.json(&["resources", "release", "bay", "--for", "forklift"]);
    until("both are done", || {
        ["t1", "t2"]
            .iter()
            .all(|id| fleet.task(id).0 == "done")
            .then_some(())
    });
    until_used_by(&fleet, 0, 0);
    let mut lines = log::read(&[fleet.log(1), fleet.log(2)]).unwrap();
    lines.sort_by(|a, b| a.at.total_cmp(&b.at));
    let work = lines
        .iter()
        .map(|line| line.what.as_str())
        .filter(|what| ["begin", "end"].contains(what));
    assert_eq!(work.collect::<Vec<_>>(), ["begin", "end", "begin", "end"]);
}

#[test]
fn holds_outlast_a_killed_leader_and_no_robot_gets_in_between() {
    let settings = "resources = [{ name = 'bay', kind = 'bay', regions = [[10, -2, 14, 2]] }, \
        { name = 'yard', kind = 'zone', capacity = 2, regions = [[20, 20, 24, 24]] }]\nevents.log = true\n";
    let mut trio = Trio::start("holds", settings);
    let json = |trio: &Trio, line: &str| {
        let output = trio.ctl(line);
        assert!(output.status.success(), "{line}: {}", err(&output));
        serde_json::from_slice::<Value>(&output.stdout).unwrap()
    };
    // Epochs rise for each slot, so only both together name a lease.
    let lease = |of: &Value| json!([of["slot"], of["epoch"]]);
    let hold = |name| {
        json(
            &trio,
            &format!("resources hold {name} --for forklift --seconds 600"),
        )
    };
    // Another orchestrator may lead for a moment at the start, and would keep its leases when the first is killed.
    trio.until_all(|status| fleet_deploy::answers::leads(status) == (status["orchestrator"] == "o1"));
    let [_, first] = ["bay", "yard"].map(hold);
    // The bay keeps its lease if a follower was faster than the leader. The yard always gets a new one.
    let are_held = |status: &Value, before: &Value| {
        let holder = |k: usize| match &status["resources"][k]["holders"].as_array()?[..] {
            [one] if one["robot"] == "forklift" => Some(lease(one)),
            _ => None,
        };
        holder(0).is_some() && holder(1).is_some_and(|yard| yard != lease(before))
    };
    // A critical robot is ahead of any request that an orchestrator makes later.
    let task = json!({ "id": "t", "priority": "critical", "stops": [{ "x": 12, "y": 0 }] });
    fs::write(trio.folder.join("t.json"), task.to_string()).unwrap();
    json(&trio, "submit t.json");
    trio.until_all(|status| status["resources"][0]["waiting"][0]["robot"] == "r1");

    trio.processes.remove(0);
    trio.until_all(|status| {
        assert!(status["robots"][0]["x"].as_f64() < Some(10.0), "{status}");
        are_held(status, &first)
    });
    // The first orchestrator leads again, and takes the yard over.
    let inherited = json(&trio, "resources")[1]["holders"][0].take();
    trio.processes.insert(0, trio.orchestrator(0));
    trio.until_all(|status| are_held(status, &inherited));
    assert_ne!(json(&trio, "explain t")["phase"], "done");

    json(&trio, "resources release bay --for forklift");
    trio.until_all(|status| status["tasks"]["done"] == 1);
    crate::events::check_queues(&mut trio);
}

#[test]
fn two_robots_charge_at_one_charger_in_turn() {
    let settings = "resources = [{ name = 'plug', kind = 'charger', stops = [[5, 5]] }]\nrobot.charging_time = 2.0\n\
        robot.battery = { capacity = 1e6, level = 0.1, reserve = 0.0, per_metre = 1.0, per_second = 0.0 }\n";
    let fleet = Fleet::with("plug", 2, settings);
    until_ok("both have charged", || {
        let robots = fleet.status()["robots"].take();
        let is_full = |k: usize| robots[k]["battery"].as_f64() > Some(0.85);
        (is_full(0) && is_full(1)).then_some(()).ok_or(robots)
    });
    until_used_by(&fleet, 0, 0);
}

#[test]
fn an_orchestrator_names_the_mistake_in_a_resource() {
    let folder = folder("bad-resources");
    for (keys, words) in [
        ("name = 'Bay 1', stops = [[1, 1]]", "resources[0].name"),
        (
            "name = 'bay', stops = ['dock']",
            "resources[0].stops[0]: a named place needs a map",
        ),
        ("name = 'bay', stops = [1, 1]", "a stop is"),
        ("name = 'bay', regions = [[1, 1, 1, 5]]", "must have an area"),
    ] {
        fs::write(
            folder.join("bad.toml"),
            format!("resources = [{{ kind = 'bay', {keys} }}]"),
        )
        .unwrap();
        let mut command = program("orchestrator");
        let output = command
            .current_dir(&folder)
            .args(["--id", "orchestrator-1", "--config", "bad.toml"])
            .output()
            .unwrap();
        assert!(
            !output.status.success() && err(&output).contains(words),
            "{}",
            err(&output)
        );
    }
}
