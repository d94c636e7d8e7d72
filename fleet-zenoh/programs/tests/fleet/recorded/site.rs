//! The data of a site with traffic control, whose only robot has died in a bay with a load. `record.py` has recorded it.

use std::fs::{self, File};
use std::process::Stdio;

use serde_json::{Value, json};
use ureq::Agent;

use super::{answered, assert_is_lock, recorded, text, trust_backup};
use crate::processes::{Fleet, LONG, Process, copy, err, folder, program, until, until_ok};

const SITE: &str = "facd32eb/site";
/// This one also has a backup, and its floor is in format 2, with the size of the robot.
const WITH_HISTORY: &str = "0bc8b400/site";
/// The same site, as the last build before 0.1 stores it.
const BEFORE_0_1: &str = "89a0a581/site";
/// The same site in version 0.1. Anna has locked it after the robot's death, and the task `weld` is interruptible.
const LOCKED: &str = "8cea1adc/site";

/// An orchestrator with the recorded data, and without a robot that could tell it anything.
struct Orchestrator {
    _process: Process,
    site: &'static str,
    agent: Agent,
    url: String,
}

impl Orchestrator {
    /// `data` is the recorded folder: `data` or `backup`.
    fn start(site: &'static str, data: &str) -> Self {
        let folder = folder(&format!("recorded-{}-{data}", site.replace('/', "-")));
        copy(&recorded(site), &folder);
        let said = folder.join("said");
        let command = || {
            let mut command = program("orchestrator");
            command
                .current_dir(&folder)
                .args(["--config", "settings.toml", "--map", "hall.toml", "--data", data])
                .args(["--fleet", "recorded", "--id", "orchestrator-1"])
                .args(["--listen", "tcp/127.0.0.1:0", "--http", "127.0.0.1:0"])
                .stdin(Stdio::null());
            command
        };
        if data == "backup" {
            trust_backup(&mut command(), 2);
        }
        let mut process = Process(command().stderr(File::create(&said).unwrap()).spawn().unwrap());
        let url = until("it serves HTTP", || {
            let (ended, said) = (process.0.try_wait().unwrap(), fs::read_to_string(&said).unwrap());
            assert_eq!(ended, None, "{said}");
            let (url, _) = said.split_once("live page: ")?.1.split_once('\n')?;
            Some(url.trim_end_matches('/').to_owned())
        });
        let config = Agent::config_builder()
            .max_idle_connections(0) // the server may close an idle one just as a request sets out
            .http_status_as_error(false)
            .proxy(None)
            .timeout_global(Some(LONG));
        Orchestrator {
            _process: process,
            site,
            agent: config.build().into(),
            url,
        }
    }

    /// Asks again while the answer says so. An `order` is posted.
    #[track_caller]
    fn ask(&self, path: &str, order: Option<&Value>) -> Value {
        let url = format!("{}/v1/{path}", self.url);
        until_ok(path, || {
            let response = match order {
                Some(order) => {
                    let request = self.agent.post(&url).header("content-type", "application/json");
                    request.send(order.to_string())
                }
                None => self.agent.get(&url).call(),
            };
            let text = response.unwrap().body_mut().read_to_string().unwrap();
            let answer: Value = text.parse().unwrap();
            match answer["error"]["again"].as_bool() {
                Some(true) => Err(answer),
                Some(false) => panic!("{path}: {answer}"),
                None => Ok(answer),
            }
        })
    }

    #[track_caller]
    fn get(&self, path: &str) -> Value {
        self.ask(path, None)
    }
}

fn the_floor_is_held_and_closed(orchestrator: &Orchestrator) {
    let (then, now) = (
        answered(orchestrator.site, "traffic"),
        orchestrator.get("traffic"),
    );
    assert_eq!(now["started"], true, "{now}");
    assert_eq!(now["closures"][0]["name"], "spill", "{now}");
    assert_eq!(now["closures"], then["closures"]);
    assert_eq!(now["robots"][0]["robot"], "amr-1", "{now}");
    assert_eq!(now["robots"][0]["way"], then["robots"][0]["way"]);
}

fn the_bay_is_occupied(orchestrator: &Orchestrator) {
    // A witness that starts may count a stored lease as running, so only a holder without a slot shows the body.
    until_ok("the robot holds the bay without a lease", || {
        let bay = orchestrator.get("resources")["resources"][0].take();
        let holders = bay["holders"].as_array().unwrap().iter();
        let holders: Value = holders.map(|one| json!([one["robot"], one["slot"]])).collect();
        let is_held = bay["name"] == "bay" && holders == json!([["amr-1", null]]);
        is_held.then_some(()).ok_or(bay)
    });
}

fn the_load_is_on_its_robot(orchestrator: &Orchestrator) {
    let task = until_ok("the load is stranded", || {
        let task = orchestrator.get("tasks/pallet");
        match task["stranded"][0].is_object() {
            true => Ok(task),
            false => Err(task),
        }
    });
    let load = &task["stranded"][0];
    assert_eq!(
        json!([load["robot"], load["load"], load["certain"]]),
        json!(["amr-1", [5.0], true])
    );
    assert_eq!(
        task["stranded"],
        answered(orchestrator.site, "tasks/pallet")["stranded"]
    );
}

fn the_feed_goes_on_from_its_cursors(orchestrator: &Orchestrator) {
    let (all, first_two) = (
        answered(orchestrator.site, "events"),
        answered(orchestrator.site, "events?limit=2"),
    );
    let events = all["events"].as_array().unwrap();
    let steps = events.iter().map(|event| json!([event["task"], event["what"]]));
    assert_eq!(
        steps.collect::<Value>(),
        json!([
            ["box", "stop"],
            ["box", "stop"],
            ["box", "done"],
            ["pallet", "stop"],
            ["pallet", "stranded"]
        ])
    );
    // With a limit, because events that are older than a day may be derived once more, and follow these.
    for (cursor, rest) in [
        ("", &events[..]),
        (first_two["cursor"].as_str().unwrap(), &events[2..]),
    ] {
        let page = orchestrator.get(&format!("events?after={cursor}&limit={}", rest.len()));
        assert_eq!(page["events"], json!(rest), "after {cursor:?}");
    }

    orchestrator.ask("orders/cancel", Some(&json!({"tasks": ["weld"]})));
    until_ok("a new event follows the last cursor", || {
        let page = orchestrator.get(&format!("events?after={}", all["cursor"].as_str().unwrap()));
        let later = page["events"].as_array().unwrap();
        assert!(later.iter().all(|event| !events.contains(event)), "{page}");
        match later.iter().any(|event| event["task"] == "weld") {
            true => Ok(()),
            false => Err(page),
        }
    });
}

fn the_alert_is_acknowledged(orchestrator: &Orchestrator) {
    // An alert that is acknowledged already keeps its first moment.
    let now = orchestrator.ask("orders/acknowledge", Some(&json!({"alert": "impossible"})));
    assert_eq!(now["total"], 1, "{now}");
    assert_eq!(now, answered(orchestrator.site, "orders/acknowledge"));
}

fn the_robot_has_its_size(orchestrator: &Orchestrator) {
    let (then, now) = (
        answered(orchestrator.site, "traffic"),
        orchestrator.get("traffic"),
    );
    assert_eq!(now["robots"][0]["radius"], 0.35, "{now}");
    assert_eq!(now["robots"][0]["room"], then["robots"][0]["room"]);
}

fn the_history_is_whole(orchestrator: &Orchestrator) {
    let then = answered(orchestrator.site, "history");
    let events = then["events"].as_array().unwrap();
    // No journal of tasks tells who has given an order.
    assert!(events.iter().any(|event| event["what"] == "order"));
    // Events may be derived once more, with today's date.
    let now = orchestrator.get("history");
    let kept = now["events"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|event| events.contains(event));
    assert_eq!(kept.cloned().collect::<Value>(), then["events"], "{now}");
}

fn the_site_is_as_it_was(orchestrator: &Orchestrator) {
    the_alert_is_acknowledged(orchestrator);
    the_floor_is_held_and_closed(orchestrator);
    the_bay_is_occupied(orchestrator);
    the_load_is_on_its_robot(orchestrator);
    the_feed_goes_on_from_its_cursors(orchestrator);
}

#[test]
fn an_orchestrator_has_the_floor_bay_load_alert_and_feed_that_were_stored() {
    the_site_is_as_it_was(&Orchestrator::start(SITE, "data"));
}

fn has_sizes_and_history_too(site: &'static str, data: &str) -> Orchestrator {
    let orchestrator = Orchestrator::start(site, data);
    let checks = &orchestrator.get("status")["restore"];
    assert_eq!(checks.is_object(), data == "backup", "{checks}");
    if data == "backup" {
        assert_eq!(checks["silent_robots"], json!(["amr-1"]));
        assert_eq!(checks["loads"][0]["task"], "pallet");
        assert_eq!(checks["tasks"], json!(["pallet", "weld"]));
    }
    the_site_is_as_it_was(&orchestrator);
    the_robot_has_its_size(&orchestrator);
    the_history_is_whole(&orchestrator);
    orchestrator
}

#[test]
fn an_orchestrator_also_has_the_sizes_and_the_history_that_were_stored() {
    for site in [WITH_HISTORY, BEFORE_0_1] {
        has_sizes_and_history_too(site, "data");
    }
}

#[test]
fn a_backup_brings_the_whole_site_back() {
    for site in [WITH_HISTORY, BEFORE_0_1] {
        has_sizes_and_history_too(site, "backup");
    }
}

#[test]
fn a_site_and_its_backup_have_the_locked_halt_and_the_interruptible_task() {
    for data in ["data", "backup"] {
        let orchestrator = has_sizes_and_history_too(LOCKED, data);
        let halts = orchestrator.get("status")["halts"].take();
        let halts = halts.as_array().unwrap();
        // A restored site has one more.
        assert_eq!(halts.len(), 1 + usize::from(data == "backup"), "{halts:?}");
        let lock = halts.iter().find(|halt| halt["by"] == "anna").unwrap();
        assert_is_lock(lock, "anna", "a robot has died");
        assert_eq!(*lock, answered(LOCKED, "status")["halts"][0]);
        assert_eq!(orchestrator.get("tasks/box")["phase"], "done");
        assert_eq!(orchestrator.get("tasks/weld")["interruptible"], 1);
    }
}

fn delivers_the_load(name: &str, site: &str) {
    let settings = text(&format!("{site}/settings.toml"));
    let lock = (site == LOCKED).then(|| answered(site, "status")["halts"][0].take());
    let site = recorded(site);
    let more = format!("map = {:?}\n{settings}", site.join("hall.toml"));
    let fleet = Fleet::resumed(name, 0, &site.join("data"), &more);
    let opened = fleet.ctl(&["traffic", "open", "spill"]);
    assert!(opened.status.success(), "{}", err(&opened));
    let mut command = fleet.command("robot");
    command.args(["--id", "amr-1", "--body=simulated", "--site", "scales", "--log"]);
    let _robot = Process(command.arg(fleet.log(1)).spawn().unwrap());
    if let Some(lock) = lock {
        until_ok("the robot obeys the lock", || {
            let status = fleet.status();
            (status["robots"][0]["halt"] == "halted")
                .then_some(())
                .ok_or(status)
        });
        fleet.json(&["resume", "--halt", lock["name"].as_str().unwrap()]);
    }
    until("it is done", || (fleet.task("pallet").0 == "done").then_some(()));
    let log = fs::read_to_string(fleet.log(1)).unwrap();
    assert!(
        log.contains("\"start\"") && !log.contains("\"begin\""),
        "it must go on, and not begin at the first stop: {log}"
    );
}

#[test]
fn a_robot_delivers_the_load_that_it_had_picked_up() {
    delivers_the_load("recorded-robot", SITE);
}

#[test]
fn a_robot_delivers_its_load_from_floor_that_is_stored_in_format_2() {
    delivers_the_load("recorded-floor-2", WITH_HISTORY);
}

#[test]
fn a_robot_of_the_last_build_before_0_1_delivers_its_load() {
    delivers_the_load("recorded-before-0-1", BEFORE_0_1);
}

#[test]
fn a_robot_delivers_its_load_once_the_lock_has_ended() {
    delivers_the_load("recorded-locked", LOCKED);
}
