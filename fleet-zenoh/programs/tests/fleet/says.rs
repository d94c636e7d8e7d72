//! What the programs say on the standard error.

use std::fs::{self, File};

use fleet_core::NodeId;
use fleet_core::transport::{Class, Destination, Outgoing, Transport};
use fleet_deploy::{answers, names};
use fleet_zenoh::{Seat, ZenohSettings, ZenohTransport};
use serde_json::Value;

use crate::processes::{Fleet, Process, err, folder, program, until};

const FLEET: &str = "says";

/// What a program said until it was told to end, and did in good order.
fn said(process: Process) -> String {
    process.signal("TERM");
    let (code, said) = process.end();
    assert_eq!(code, Some(0), "{said}");
    said
}

#[track_caller]
fn has(said: &str, lines: &[&str]) {
    for line in lines {
        assert!(
            said.lines().any(|said| said.contains(line)),
            "no line has '{line}':\n{said}"
        );
    }
}

/// Something on the network of this fleet speaks another version of the wire format.
fn speak_version_9(fleet: &Fleet) {
    let mut settings = ZenohSettings::default();
    settings.connect = vec![fleet.endpoint.clone()];
    let session = settings.open().unwrap();
    let me = NodeId::from_u128(names::id("newcomer").unwrap());
    let mut end = ZenohTransport::join(&session, Seat::node(FLEET.parse().unwrap(), me)).unwrap();
    let to = Destination::Node(NodeId::from_u128(names::id("orchestrator-1").unwrap()));
    until("the frame is counted", || {
        let frame = [9, 0, 0].into();
        let class = Class::Control;
        let _ = end.send(Outgoing { to, class, frame });
        let status = &fleet.json(&["status"])[0];
        let dropped = answers::items(&status["frames_dropped_by"]).next()?.clone();
        assert_eq!(
            (&dropped["cause"], &dropped["latest_from"]),
            (&"version-9".into(), &"newcomer".into())
        );
        (status["frames_dropped"] == dropped["frames"]).then_some(())
    });
}

#[test]
fn an_orchestrator_says_what_an_operator_wants_to_know() {
    let mut fleet = Fleet::new(FLEET, 2);
    let tasks = r#"{"id": "easy", "stops": [{"x": 1, "y": 1}]}
        {"id": "heavy", "stops": [{"x": 1, "y": 1}], "needs": ["lift"]}"#;
    assert!(fleet.ctl_with(&["submit"], tasks).status.success());
    until("it is done", || (fleet.task("easy").0 == "done").then_some(()));
    until("nobody can do it", || {
        let answer = fleet.json(&["explain", "heavy"]);
        (!answer["unsold"].is_null()).then_some(())
    });
    speak_version_9(&fleet);
    fleet.robots.remove(1).signal("KILL");
    until("it is lost", || (fleet.alive() == 1).then_some(()));
    let said = said(fleet.orchestrator.take().unwrap());
    let is_ready = |line: &str| line.starts_with("orchestrator-1: ready, start 1");
    assert!(said.lines().any(is_ready), "{said}");
    assert!(said.ends_with("\norchestrator-1: stopped\n"), "{said}");
    has(
        &said,
        &[
            " INFO this orchestrator leads",
            " INFO robot-1 has joined, start 1",
            " INFO tasks since the last count: ",
            " WARN no robot that is there can do heavy: robot-1 cannot lift, robot-2 cannot lift",
            "ERROR orchestrator-1: newcomer is refused: it speaks wire format 9 of an unknown release",
            " WARN robot-2 is lost",
        ],
    );
    assert_eq!(said.matches("can do heavy").count(), 1, "{said}");
}

#[test]
fn a_robot_says_whom_it_hears_and_whom_not() {
    let mut fleet = Fleet::new("hears", 0);
    let file = fleet.folder.join("robot-1.err");
    let mut command = fleet.command("robot");
    command
        .args(["--id", "robot-1"])
        .stderr(File::create(&file).unwrap());
    let robot = Process(command.spawn().unwrap());
    let says = |line: &str| {
        until(line, || {
            fs::read_to_string(&file).unwrap().contains(line).then_some(())
        });
    };
    says(" INFO orchestrator-1 leads");
    drop(fleet.orchestrator.take());
    says(" WARN orchestrator-1 is silent");
    says(" ERROR no majority of the orchestrators is heard");
    fleet.start_orchestrator();
    says(" INFO orchestrator-1 is heard again");
    says(" INFO a majority of the orchestrators is heard again");
    robot.signal("TERM");
    assert_eq!(robot.end().0, Some(0));
    says("\nrobot-1: drained and stopped\n");
}

#[test]
fn a_robot_that_shares_the_settings_file_reports_no_difference() {
    let door = "resources = [{ name = 'door', kind = 'door', regions = [[10, -2, 14, 2]] }]\n";
    let mut fleet = Fleet::with("same-file", 1, door);
    let said = said(fleet.robots.remove(0));
    has(
        &said,
        &["robot-1 drains before it stops: it has no task to finish"],
    );
    assert!(!said.contains("takes the settings"), "{said}");
}

#[test]
fn a_check_without_a_message_is_logged_without_quotes() {
    let reading = folder("bare-reading").join("belt");
    fs::write(&reading, "WARN").unwrap();
    let mut fleet = Fleet::with(
        "bare-check",
        0,
        &format!("health.checks.belt.file = {reading:?}\n"),
    );
    crate::health::reported(&fleet, "orchestrator-1", "belt", "WARN");
    let said = said(fleet.orchestrator.take().unwrap());
    assert!(said.contains(" health: belt is WARN\n"), "{said}");
}

#[test]
fn a_robot_without_the_name_of_its_fleet_says_which_there_is() {
    let fleet = Fleet::new("store", 0);
    let file = fleet.folder.join("amr-10.err");
    let mut command = program("robot");
    command.args(["--id", "amr-10", "--connect", &fleet.endpoint]);
    command.arg("--data").arg(fleet.folder.join("amr-10"));
    let _robot = Process(command.stderr(File::create(&file).unwrap()).spawn().unwrap());
    let said = until("it names the mistake", || {
        Some(fs::read_to_string(&file).unwrap()).filter(|said| said.contains("Name the fleet with --fleet"))
    });
    has(&said, &[" ERROR wrong fleet: ", "there are some of: store."]);
}

#[test]
fn json_has_one_object_a_line() {
    let mut command = program("robot");
    command.args(["--id", "robot-1", "--log-format", "json"]);
    command.args(["--connect", "udp/127.0.0.1:1"]);
    command.arg("--data").arg(folder("json"));
    let output = command.output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    let lines = err(&output);
    let last: Value = serde_json::from_str(lines.lines().last().unwrap()).unwrap();
    assert_eq!(last["level"], "ERROR", "{last}");
    assert!(last["message"].as_str().unwrap().contains("connect"), "{last}");
}

#[test]
fn a_wrong_level_is_refused_with_what_there_is() {
    for name in ["orchestrator", "robot", "router", "demo"] {
        let output = program(name).args(["--log-level", "loud"]).output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{name}");
        assert!(
            err(&output).contains("'loud'") && err(&output).contains("debug"),
            "{}",
            err(&output)
        );
    }
}
