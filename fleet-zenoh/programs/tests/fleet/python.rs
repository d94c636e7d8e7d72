//! The client in `fleet-zenoh/python`, with the package `eclipse-zenoh` from PyPI.
//!
//! With `FLEET_REQUIRE_PYPI=1` it is a failure that the package is missing. `FLEET_PYTHON` names another interpreter than
//! `python3`.

use std::env;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

use crate::processes::{Fleet, Process, err, fed, leave_out, out, outside_of_fleets};

/// Exit code of the client, if the package is missing.
const MISSING: i32 = 4;

pub(crate) fn client() -> Command {
    let python = env::var("FLEET_PYTHON").unwrap_or_else(|_| "python3".into());
    let mut command = outside_of_fleets(Command::new(python));
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../python/fleet.py");
    command.arg(script);
    command
}

fn python(fleet: &str, endpoint: &str) -> Command {
    let mut command = client();
    command.args(["--fleet", fleet, "--connect", endpoint]);
    command
}

/// Whether the package is there; says so if it is not.
pub(crate) fn is_there() -> bool {
    let output = python("none", "tcp/127.0.0.1:1").arg("--help").output();
    if output.is_ok_and(|output| output.status.code() != Some(MISSING)) {
        return true;
    }
    let missing = "Python has no package `eclipse-zenoh`: pip install -r fleet-zenoh/python/requirements.txt";
    leave_out("FLEET_REQUIRE_PYPI", missing);
    false
}

fn json(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}{}", out(output), err(output)))
}

#[test]
fn the_client_can_be_started_by_its_name() {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../python/fleet.py");
    let output = outside_of_fleets(Command::new(script)).arg("--help").output();
    assert!([Some(0), Some(MISSING)].contains(&output.unwrap().status.code()));
}

#[test]
fn a_program_in_python_orders_an_action_and_reads_its_result() {
    if !is_there() {
        return;
    }
    let fleet = Fleet::with("python-action", 1, "robot.actions = ['pick']");
    let ask = |arguments: &[&str], input: &str| {
        let mut command = python("python-action", &fleet.endpoint);
        json(&fed(command.args(["--timeout", "20"]).args(arguments), input))
    };
    let task = r#"{"id": "a", "stops": [{"x": 5, "y": 5, "action": "pick", "parameters": {"count": 2}}], "release": 4e9}"#;
    assert_eq!(ask(&["submit", "-"], task)["accepted"][0], "a");
    let changed = ask(&["change", "a", "priority=high", "release="], "");
    assert_eq!(changed["changed"]["priority"], "high");
    crate::processes::until("it is done", || (fleet.task("a").0 == "done").then_some(()));
    assert_eq!(
        ask(&["explain", "a"], "")["results"][0]["text"],
        "simulated pick count=2"
    );
}

#[test]
fn a_program_in_python_submits_and_watches() {
    if !is_there() {
        return;
    }
    let fleet = Fleet::new("python", 2);
    let ask = |arguments: &[&str], input: &str| {
        let mut command = python("python", &fleet.endpoint);
        fed(command.args(["--timeout", "20"]).args(arguments), input)
    };
    let mut watching = python("python", &fleet.endpoint);
    watching.args(["--timeout", "20", "watch"]).stdout(Stdio::piped());
    let mut watching = Process(watching.spawn().unwrap());
    let mut heard = BufReader::new(watching.0.stdout.take().unwrap());
    let mut first = String::new();
    heard.read_line(&mut first).unwrap();
    assert!(
        first.contains("orchestrator-1"),
        "it listens when it has said how the fleet is: {first}"
    );
    let tasks = r#"[{"id": "a", "stops": [{"x": 5, "y": 5}]}, {"id": "b", "stops": [{"x": 1, "y": 5}]}]"#;
    let output = ask(&["submit", "-"], tasks);
    assert_eq!(json(&output)["accepted"].as_array().unwrap().len(), 2);
    assert_eq!(
        ask(&["submit", "-"], tasks).status.code(),
        Some(0),
        "again is harmless"
    );

    // What is another task's id, what is no task and what is no JSON.
    let output = ask(&["submit", "-"], r#"{"id": "a", "stops": [{"x": 6, "y": 5}]}"#);
    assert_eq!(
        (output.status.code(), &json(&output)["refused"][0]["field"]),
        (Some(1), &"id".into())
    );
    let output = ask(&["submit", "-"], r#"{"id": "c", "stops": []}"#);
    assert!(
        output.status.code() == Some(1) && err(&output).contains("stops"),
        "{}",
        err(&output)
    );
    let output = ask(&["submit", "-"], "{\"id\": \"c\",\n");
    assert!(
        output.status.code() == Some(2) && err(&output).contains("line 1: no JSON"),
        "{}",
        err(&output)
    );

    let output = ask(&["watch", "--until-done"], "");
    assert!(output.status.success(), "{}", err(&output));
    let status = json(&ask(&["status"], ""));
    assert_eq!(
        (&status["tasks"]["done"], &status["leads"]),
        (&2.into(), &true.into())
    );
    let listed = json(&ask(&["list"], ""));
    let ids: Vec<&str> = listed
        .as_array()
        .unwrap()
        .iter()
        .filter_map(|task| task["id"].as_str())
        .collect();
    assert_eq!(ids, ["a", "b"]);
    let output = ask(&["cancel", "a", "nobody"], "");
    assert_eq!(json(&output)["done"][0], "a", "{}", out(&output));

    // It knows the other verbs too, and reads files of Windows.
    let lines = "\u{feff}{\"id\": \"c\", \"stops\": [{\"x\": 1, \"y\": 1}], \"after\": [\"d\"]}\r\n\r\n{\"id\": \"d\", \"stops\": [{\"x\": 1, \"y\": 1}]}\r\n";
    let answer = json(&ask(&["halt", "--all"], ""));
    assert_eq!(
        (
            &answer["robots"].as_array().unwrap().len(),
            &answer["unconfirmed"]
        ),
        (&2, &serde_json::json!([])),
        "{answer}"
    );
    let answer = json(&ask(&["submit", "-"], lines));
    assert_eq!(answer["accepted"], serde_json::json!(["c", "d"]), "{answer}");
    let answer = json(&ask(&["explain", "c"], ""));
    assert!(
        answer["waits"].as_str().unwrap().contains("it comes after d"),
        "{answer}"
    );
    assert!(
        ask(&["resume", "--robot", "robot-1", "--robot", "robot-2"], "")
            .status
            .success()
    );
    assert!(
        ask(&["--timeout", "60", "watch", "--until-done"], "")
            .status
            .success()
    );

    // Who watched all the time ends when it is told to, and has heard of both ends.
    watching.signal("TERM");
    let mut news = String::new();
    heard.read_to_string(&mut news).unwrap();
    for task in ["a", "b"] {
        let ended = |line: &str| line.contains(&format!("\"task\": \"{task}\"")) && line.contains("\"done\"");
        assert!(news.lines().any(ended), "{news}");
    }
}

#[test]
fn a_program_in_python_has_a_certificate() {
    if !is_there() {
        return;
    }
    let fleet = Fleet::secured("python-tls", 1);
    let ask = |holder: &str, arguments: &[&str], input: &str| {
        let mut command = python("python-tls", &fleet.endpoint);
        command.args(["--name", holder, "--certs", &fleet.certs(holder)]);
        fed(command.args(arguments), input)
    };
    let task = r#"{"id": "a", "stops": [{"x": 5, "y": 5}]}"#;
    let output = ask("anna", &["--timeout", "20", "submit", "-"], task);
    assert_eq!(json(&output)["accepted"][0], "a");
    let output = ask("bob", &["--timeout", "20", "status"], "");
    assert_eq!(json(&output)["leads"], true);
    // Who observes does not submit: Zenoh lets nothing of it through.
    let output = ask(
        "bob",
        &["--timeout", "2", "submit", "-"],
        r#"{"id": "b", "stops": [{"x": 5, "y": 5}]}"#,
    );
    assert_eq!(output.status.code(), Some(3), "{}", out(&output));
}

#[test]
fn python_reads_moments_and_lists_as_fleetctl_does() {
    if !is_there() {
        return;
    }
    let fleet = Fleet::with("python-moments", 0, "zone = 'America/New_York'");
    let client = || {
        let mut command = python("python-moments", &fleet.endpoint);
        command.args(["--timeout", "20", "submit"]);
        command
    };
    let submit = |k: usize, due: &str| {
        let task = |id| format!(r#"{{"id": "{id}{k}", "stops": [{{"x": 1, "y": 1}}], "due": {due}}}"#);
        [
            fed(client().arg("-"), &task("p")),
            fleet.ctl_with(&["submit"], &task("f")),
        ]
    };
    let same = [
        r#""2100-01-01T01:00+01:00""#,
        r#""2099-12-31T19:00""#,
        r#""31.12.2099 19:00""#,
        "4102444800",
        r#""19:00""#,
    ];
    for (k, due) in same.into_iter().enumerate() {
        assert!(
            submit(k, due).iter().all(|output| output.status.success()),
            "{due}"
        );
        for id in ["p", "f"] {
            let read = fleet.json(&["explain", &format!("{id}{k}")])["due"]
                .as_f64()
                .unwrap();
            match due {
                // Today, in winter or in summer.
                r#""19:00""# => assert!([0.0, 23.0].contains(&(read % 86_400.0 / 3_600.0)), "{read}"),
                _ => assert_eq!(read, 4_102_444_800.0, "{due}"),
            }
        }
    }
    for (due, cause) in [
        ("900", "year 1970"),
        ("46374.75", "spreadsheet"),
        ("1797602400000", "year 58933"),
        (r#""2099-12-31""#, "add the time"),
        (r#""2026-11-01T01:30""#, "there twice"),
    ] {
        for output in submit(9, due) {
            assert!(
                !output.status.success() && err(&output).contains(cause),
                "{due}: {}",
                err(&output)
            );
        }
    }

    // The list as PowerShell's `>` saves it.
    let (listed, file) = (
        format!("\u{feff}{}", fleet.json(&["list"])),
        fleet.folder.join("listed.json"),
    );
    std::fs::write(
        &file,
        listed
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect::<Vec<_>>(),
    )
    .unwrap();
    let answer = json(&client().arg(file).output().unwrap());
    assert_eq!(
        answer["accepted"].as_array().unwrap().len(),
        2 * same.len(),
        "{answer}"
    );
}

#[test]
fn the_client_finds_ids_by_name_and_names_by_id() {
    if !is_there() {
        return;
    }
    let (fleet, long) = (Fleet::new("python-names", 0), "WMS-2026-12-26-000417");
    let script = format!(
        "from fleet import *\n\
         with Fleet('python-names', ['{}'], within=20) as fleet:\n \
          answer = fleet.submit([{{'id': name, 'stops': [{{'x': 1, 'y': 1}}]}} for name in ('{long}', 'short')])\n \
          assert sorted(answer['accepted']) == sorted(map(id_of, ('{long}', 'short'))), answer\n \
          print(id_of('{long}'), name_of(answer, id_of('{long}')), sorted(task['name'] for task in fleet.tasks()))",
        fleet.endpoint
    );
    let mut command = Command::new(env::var("FLEET_PYTHON").unwrap_or_else(|_| "python3".into()));
    command.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../python"));
    let output = command.args(["-B", "-c", &script]).output().unwrap();
    let id = fleet_deploy::names::name(fleet_deploy::names::id(long).unwrap());
    assert_eq!(
        out(&output),
        format!("{id} {long} ['{long}', 'short']\n"),
        "{}",
        err(&output)
    );
}

#[test]
fn a_program_in_python_ends_a_locked_halt_only_by_its_name() {
    if !is_there() {
        return;
    }
    let fleet = Fleet::new("python-lock", 1);
    let ask = |line: &str| {
        let mut command = python("python-lock", &fleet.endpoint);
        fed(command.args(["--timeout", "20"]).args(line.split(' ')), "")
    };
    let halt = json(&ask("halt --all --why wheel --lock"))["halt"].take();
    assert_eq!(halt["why"], "wheel");
    let (name, refused) = (halt["name"].as_str().unwrap(), ask("resume --all"));
    assert_eq!(refused.status.code(), Some(1));
    assert!(err(&refused).contains(name), "{}", err(&refused));
    assert!(ask(&format!("resume --halt {name}")).status.success());
    assert_eq!(fleet.status()["robots"][0]["halt"], "free");
}
