//! VDA 5050 vehicles through the programs. `.ci/release vehicles` has a real broker and vehicles of another maker.

use std::fs;

use crate::processes::{err, folder, out, program};

/// What `robot --body vda5050` says to these settings.
fn refusal(settings: &str, more: &[&str]) -> String {
    let folder = folder("vehicles-refused");
    fs::write(folder.join("gateway.toml"), settings).unwrap();
    let mut command = program("robot");
    command
        .current_dir(&folder)
        .args(["--config", "gateway.toml", "--body", "vda5050"]);
    let output = command.args(more).output().unwrap();
    assert_eq!(output.status.code(), Some(1), "{settings}");
    err(&output)
}

#[test]
fn mistakes_in_the_settings_of_a_gateway_are_named() {
    let group = "[[vda5050.vehicles]]\nmanufacturer = 'acme'\nserials = ['a1', 'a2']\n";
    let with = |broker: &str, more: &str| format!("[vda5050]\n{broker}\n{group}{more}");
    let simulated = "broker = 'simulated'";
    for (settings, told) in [
        (with("", ""), "vda5050.broker: is missing"),
        (with("broker = 'tcp/127.0.0.1:1'", ""), "must be mqtt://HOST:PORT"),
        (
            with("broker = 'mqtts://127.0.0.1:1'", ""),
            "vda5050.authority: is missing",
        ),
        (
            with("broker = 'mqtt://127.0.0.1:1'\nauthority = 'a.pem'", ""),
            "must begin with mqtts://",
        ),
        (
            with("broker = 'mqtt://127.0.0.1:1'\npassword_file = 'none'", ""),
            "vda5050.password_file: none",
        ),
        (format!("vda5050.{simulated}"), "vda5050.vehicles: is missing"),
        (
            with(simulated, "dialect.version = '1.1'"),
            "must be 2.0, 2.1 or 3.0",
        ),
        (
            with(simulated, "dialect.silence = 1.0"),
            "silence: must be from 2",
        ),
        (
            with(simulated, "dialect.prefix = 'uagv/#'"),
            "cannot be part of a topic",
        ),
        (with(simulated, "names = ['one']"), "one name for each"),
        (with(simulated, "speed = -1.0"), "speed"),
        (with(simulated, group), "\"a1\" is there twice"),
        (
            format!("metrics = '1'\n{}", with(simulated, "")),
            "metrics: is for one robot",
        ),
    ] {
        let said = refusal(&settings, &[]);
        assert!(said.contains(told), "{settings}: {said}");
    }
    assert!(refusal(&with(simulated, ""), &["--id", "a3"]).contains("is none of vda5050.vehicles"));
    let said = refusal(&with("broker = 'mqtt://anna:secret@127.0.0.1:1'", ""), &[]);
    assert!(!said.contains("secret"), "{said}");
}

#[test]
fn simulated_vehicles_work_beside_robots_in_the_demo() {
    let mut demo = program("demo");
    demo.args([
        "--size",
        "3",
        "--vehicles",
        "2",
        "--tasks",
        "12",
        "--side",
        "8",
        "--keep",
    ]);
    let folder = folder("vehicles-demo");
    let output = demo.arg(&folder).output().unwrap();
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
    let log = |name: &str| fs::read_to_string(folder.join(name)).unwrap();
    assert!(log("logs/robot-1").contains("vehicle{name=robot-1}"));
    assert!((log("work/robot-1.jsonl") + &log("work/robot-2.jsonl")).contains("\"end\""));
}

#[test]
fn who_forgets_the_body_is_told_of_it() {
    let folder = folder("vehicles-without-body");
    let text = "[[vda5050.vehicles]]\nmanufacturer = 'acme'\nserials = ['a1']\n";
    fs::write(folder.join("gateway.toml"), text).unwrap();
    let mut robot = program("robot");
    robot.current_dir(folder).args(["--config", "gateway.toml"]);
    let said = err(&robot.output().unwrap());
    assert!(said.contains("give --body vda5050"), "{said}");
}
