//! What the programs of the first build wrote that fleets were run with, in the hands of this build. `record.sh` in the folder
//! `tests/formats` has recorded it. The modules have what later releases added.

mod ages;
mod archive;
mod body;
mod halts;
mod orders;
mod readings;
mod site;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use fleet_core::{Abilities, Ability, Strategy};
use fleet_deploy::log;
use fleet_deploy::setup::Settings;
use fleet_zenoh::Tls;
use fleet_zenoh::certs::{Authority, Request, Role, State};
use serde_json::Value;

use crate::processes::{Fleet, Process, copy, err, folder, out, until};

pub(crate) fn recorded(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/formats")
        .join(name)
}

pub(crate) fn text(name: &str) -> String {
    fs::read_to_string(recorded(name)).unwrap()
}

/// What the build that made `recording` has answered.
pub(crate) fn answered(recording: &str, path: &str) -> Value {
    let mut answers: Value = text(&format!("{recording}/answers.json")).parse().unwrap();
    answers.get_mut(path).expect(path).take()
}

/// Checks that `halt` is a locked halt of the whole site, with this author and reason.
#[track_caller]
pub(crate) fn assert_is_lock(halt: &Value, author: &str, why: &str) {
    assert!(halt["locked"] == true && halt["all"] == true, "{halt}");
    assert!(halt["by"] == author && halt["why"] == why, "{halt}");
}

/// Checks that `orchestrator` knows its data folder for a backup with these open tasks, and lets it go on from there.
fn trust_backup(orchestrator: &mut Command, open_tasks: usize) {
    let (code, said) = Process(orchestrator.stderr(Stdio::piped()).spawn().unwrap()).end();
    assert!(
        code != Some(0) && said.contains("is a backup of orchestrator-1"),
        "{said}"
    );
    let trusted = orchestrator.arg("--trust-copy").output().unwrap();
    let said = out(&trusted) + &err(&trusted);
    assert!(said.contains(&format!("with {open_tasks} open task")), "{said}");
}

fn settings(name: &str) -> Settings {
    Settings::parse(&text(name)).unwrap()
}

/// Tasks as `fleetctl list` shows them, by id.
fn listed(list: &Value) -> Vec<(&str, &str, Option<&str>)> {
    let tasks = list.as_array().unwrap().iter();
    tasks
        .map(|task| {
            (
                task["id"].as_str().unwrap(),
                task["phase"].as_str().unwrap(),
                task["robot"].as_str(),
            )
        })
        .collect()
}

#[test]
fn a_fleet_goes_on_with_what_it_had_written() {
    let site = folder("recorded-site");
    let more = format!(
        "reports = {{ to = {:?}, every = 0.1 }}\n",
        site.display().to_string()
    );
    let fleet = Fleet::resumed("recorded", 1, &recorded("first/data"), &more);
    let status = fleet.json(&["status"]);
    assert_eq!(status[0]["boot"], 2, "{status}");
    let (then, now) = (
        serde_json::from_str(&text("first/list.json")).unwrap(),
        fleet.json(&["list"]),
    );
    assert_eq!(listed(&now), listed(&then));

    // The same tasks again are the same tasks, so each field is read as it was.
    for file in ["tasks.csv", "tasks.json"] {
        let output = fleet.ctl(&["submit", &recorded(file).display().to_string()]);
        // One of them was cancelled, which people are told.
        let refused = err(&output).contains("error: 1 refused\ncalled-off: id: ");
        assert!(
            output.status.success() || refused,
            "{file}: {}{}",
            out(&output),
            err(&output)
        );
    }
    // The robot had been taken out of service.
    assert_eq!(fleet.json(&["status"])[0]["robots"][0]["drain"], "reassign");
    assert!(fleet.ctl(&["drain", "robot-1", "--undo"]).status.success());
    let task = r#"{"id": "new", "stops": [{"x": 2, "y": 2}]}"#;
    assert!(fleet.ctl_with(&["submit"], task).status.success());
    until("a new task is done", || {
        (fleet.task("new").0 == "done").then_some(())
    });

    // The audit goes on where it ended, and reports that had waited arrive.
    let audit = text("first/data/orchestrator-1.audit.jsonl");
    let path = fleet.folder.join("data/orchestrator-1.audit.jsonl");
    until("the audit has the new task", || {
        let now = fs::read_to_string(&path).unwrap();
        (now.starts_with(&audit) && now[audit.len()..].contains("new")).then_some(())
    });
    for name in ["orchestrator-1", "robot-1"] {
        let waiting = recorded("first/data").join(format!("{name}.reports"));
        let mut items = fs::read_dir(waiting)
            .unwrap()
            .map(|entry| entry.unwrap().file_name());
        let arrived = site.join("recorded").join(name);
        until("all reports have arrived", || {
            items.all(|item| arrived.join(item).exists()).then_some(())
        });
    }
}

#[test]
fn recorded_settings_mean_what_they_meant() {
    let orchestrator = settings("orchestrator.toml");
    assert_eq!(orchestrator.fleet.to_string(), "warehouse-7");
    assert_eq!(orchestrator.as_orchestrator().unwrap().0, 1);
    let config = &orchestrator.config;
    assert_eq!(config.strategy, Strategy::Hybrid);
    assert_eq!((config.chargers.len(), config.refuges.len()), (2, 1));
    assert_eq!(config.lease.length(), Duration::from_secs(6));
    assert_eq!(
        (config.heartbeat, config.remember),
        (Duration::from_millis(400), Duration::from_secs(600))
    );

    let robot = settings("robot.toml");
    let body = robot.as_robot().unwrap();
    let abilities: Abilities = [Ability::new("lift-20kg").unwrap()].into();
    assert_eq!((body.speed(), body.abilities()), (1.5, &abilities));
    assert_eq!(body.battery().unwrap().joules(), 3.6e6);
    assert_eq!(robot.drain_within().unwrap(), Duration::from_secs(20));
    assert_eq!(robot.charging_time().unwrap(), Duration::from_secs(1_200));
}

#[test]
fn a_recorded_log_is_judged() {
    let lines = log::read(&[recorded("first/robot-1.jsonl")]).unwrap();
    let verdict = log::judge(&lines);
    assert!(
        verdict.finished.keys().eq(["all", "delivery", "first", "plain"]),
        "{verdict:?}"
    );
    assert_eq!(verdict.overlaps, [""; 0]);
}

#[test]
fn a_fleet_goes_on_with_its_certificates() {
    let folder = folder("recorded-certificates");
    for (holder, from) in [
        ("orchestrator-1", "orchestrator-1"),
        ("robot-1", "robot-1-again"),
        ("anna", "anna"),
    ] {
        copy(
            &recorded("first/certs").join(from),
            &folder.join("certs").join(holder),
        );
    }
    let fleet = Fleet::begin("recorded", 1, &folder, "tls", "");
    fleet.submit("id,x,y\nnew,2,2\n");
    until("the task is done", || {
        (fleet.task("new").0 == "done").then_some(())
    });
}

#[test]
fn a_recorded_authority_goes_on_and_its_certificates_hold() {
    let folder = folder("recorded-authority");
    copy(&recorded("first/authority"), &folder.join("authority"));
    let mut authority = Authority::open(&folder.join("authority")).unwrap();
    let issued = authority.list().to_vec();
    let now = issued[0].issued + Duration::from_secs(60);
    let states: Vec<State> = issued.iter().map(|issued| issued.state(now)).collect();
    assert_eq!(
        states,
        [
            State::Live,
            State::Superseded,
            State::Live,
            State::Live,
            State::Revoked
        ]
    );
    for (name, place) in [
        ("orchestrator-1", 0),
        ("robot-1", 1),
        ("robot-1-again", 2),
        ("anna", 3),
    ] {
        let tls = Tls::open(&recorded("first/certs").join(name), now).unwrap();
        assert_eq!(tls.identity(), &issued[place].identity, "{name}");
        assert_eq!(tls.access, authority.access(now));
    }
    let into = folder.join("eve");
    let next = authority
        .issue(&Request::new(Role::Observer, "eve"), now, &into)
        .unwrap();
    assert_eq!(next.identity.serial(), 6);
    assert_eq!(Tls::open(&into, now).unwrap().identity(), &next.identity);
}
