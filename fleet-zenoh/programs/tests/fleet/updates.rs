//! Staged updates, through the programs.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::Command;

use serde_json::Value;

use crate::effort::is_left_to_long_run;
use crate::processes::{Fleet, Process, err, folder, out, outside_of_fleets, path, program, until};

/// A signing key and files to install. The name of the folder has a space.
struct Releases(PathBuf);

impl Releases {
    fn new(name: &str) -> Self {
        let releases = Releases(folder(&format!("{name} releases")));
        releases.write("plan", "\u{feff}healthy_for = 0\r\n");
        releases
    }

    fn path(&self, name: &str) -> String {
        self.0.join(name).display().to_string()
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).unwrap();
    }

    fn ctl(&self, arguments: &str) -> (Option<i32>, String) {
        let output = program("fleetctl")
            .current_dir(&self.0)
            .arg("rollout")
            .args(arguments.split(' '))
            .output()
            .unwrap();
        (output.status.code(), out(&output) + &err(&output))
    }

    fn table(&self, rest: &str) -> String {
        format!(
            "[update]\nkeys = ['{}']\n{}\n",
            self.ctl("key trusted").1.trim(),
            rest.replace('@', &self.path(""))
        )
    }

    fn sign(&self, version: &str, key: &str, content: &str) {
        self.write(version, content);
        self.ctl(&format!("key {key}"));
        assert_eq!(
            self.ctl(&format!("sign {version} --version {version} --key {key}"))
                .0,
            Some(0)
        );
    }

    fn roll_out(&self, fleet: &Fleet, version: &str) -> (Option<i32>, Value) {
        fleet.json(&[
            "rollout",
            "start",
            &self.path(&format!("{version}.manifest")),
            "--plan",
            &self.path("plan"),
            "--timeout=100",
        ]);
        end(fleet)
    }
}

/// The exit code of waiting, and the first robot.
fn end(fleet: &Fleet) -> (Option<i32>, Value) {
    let output = fleet.ctl(&["rollout", "status", "--wait", "--json", "--timeout=100"]);
    (
        output.status.code(),
        serde_json::from_slice::<Value>(&output.stdout).unwrap()["robots"][0].take(),
    )
}

#[test]
fn a_robot_installs_only_what_a_trusted_key_has_signed() {
    let releases = Releases::new("hooks");
    releases.write("running", "v1\n");
    let table = releases.table(
        r#"fetch = ['cp', '@{name}', '{file}']
           version = ['cat', '@running']
           install = ['sh', '{file}', '@running']
           revert = ['sh', '-c', 'echo $0 > "$1"', '{version}', '@running']"#,
    );
    let fleet = Fleet::secured_with("update-hooks", 1, &table);
    let script = r#"basename "$0" > "$1""#;
    releases.sign("foreign", "other", script);
    releases.sign("changed", "trusted", "true");
    releases.write("changed", script);
    releases.sign("broken", "trusted", "echo no space >&2; exit 3");
    releases.sign("v2", "trusted", script);
    let manifest = fs::read_to_string(releases.path("v2.manifest")).unwrap();
    releases.write("renamed.manifest", &manifest.replacen("v2", "v3", 1));
    for (version, outcome, error) in [
        ("foreign", "refused", "no key in update.keys"),
        ("changed", "refused", "its hash differs"),
        ("renamed", "refused", "no key in update.keys"),
        ("broken", "failed: installer", "3: no space"),
    ] {
        let (code, robot) = releases.roll_out(&fleet, version);
        let is_told = robot["outcome"] == outcome && robot["error"].to_string().contains(error);
        assert!(
            code == Some(1) && is_told && robot["version"] == "v1",
            "{version}: {robot}"
        );
    }
    let (code, robot) = releases.roll_out(&fleet, "v2");
    assert!(code == Some(0) && robot["version"] == "v2", "{robot}");
    let observer = |verb| fleet.ctl(&["--certs", &fleet.certs("bob"), "rollout", verb]);
    assert!(err(&observer("abort")).contains("not allowed"));
    assert!(out(&observer("status")).starts_with("version v2: completed"));
    fleet.json(&["rollout", "abort"]);
    assert_eq!(end(&fleet).1["version"], "v1");
    let audit = fs::read_to_string(fleet.folder.join("data/orchestrator-1.audit.jsonl")).unwrap();
    assert_eq!(
        audit
            .lines()
            .filter(|line| line.contains("operator.anna") && line.contains("start v2"))
            .count(),
        1
    );
}

#[test]
fn a_robot_restarts_with_a_new_settings_file() {
    let (releases, fleet) = (Releases::new("file"), Fleet::new("update-file", 1));
    let shared = fs::read_to_string(fleet.folder.join("fleet.toml")).unwrap();
    let table = releases.table("source = '@'\nfile = '@robot.toml'\ncheck = ['grep', 'keys', '{file}']");
    releases.write("first.toml", &format!("{shared}{table}"));
    symlink("first.toml", releases.path("robot.toml")).unwrap();
    let arguments = ["--config", "robot.toml", "--id", "robot-0"];
    let _robot = Process(
        program("robot")
            .current_dir(&releases.0)
            .args(arguments)
            .spawn()
            .unwrap(),
    );
    releases.sign("empty", "trusted", "");
    assert!(
        releases.roll_out(&fleet, "empty").1["error"]
            .to_string()
            .contains("fails its check")
    );
    releases.sign(
        "v2",
        "trusted",
        &format!("{shared}robot.abilities = ['weld']\n{table}"),
    );
    assert_eq!(releases.roll_out(&fleet, "v2").0, Some(0));
    assert_eq!(
        fleet.json(&["rollout", "status"])["robots"][1]["step"],
        "no installer"
    );
    fleet.ctl_with(
        &["submit"],
        r#"{"id": "seam", "needs": ["weld"], "stops": [{"x": 1, "y": 0}]}"#,
    );
    until("the robot welds", || {
        (fleet.task("seam").0 == "done").then_some(())
    });
}

#[test]
fn the_unit_starts_the_program_that_a_rollout_has_installed() {
    let (releases, fleet) = (Releases::new("unit"), Fleet::new("update-unit", 0));
    let root = fleet.folder.display().to_string();
    let moved = |text: &str| {
        text.replace("/var/lib/fleet", &root)
            .replace("/etc/fleet", &root)
            .replace("/usr/bin/robot", path("robot"))
    };
    let unit = moved(include_str!("../../packaging/debian/updates.conf"));
    let command = |key: &str| {
        let line = unit.lines().rev().find_map(|line| line.strip_prefix(key));
        let mut shell = outside_of_fleets(Command::new("sh"));
        shell
            .args(["-c", &format!("exec {}", line.unwrap())])
            .env("ROBOT_ID", "robot-1");
        shell
    };
    let start = || {
        assert!(command("ExecStartPre=").status().unwrap().success());
        Process(command("ExecStart=").spawn().unwrap())
    };
    // The unit lets the program write to this folder only.
    fs::create_dir(fleet.folder.join("robot")).unwrap();
    let table = releases.table(&moved("source = '@'\nprogram = '/var/lib/fleet/robot/robot'"));
    let shared = fs::read_to_string(fleet.folder.join("fleet.toml")).unwrap();
    fs::write(fleet.folder.join("robot.toml"), shared + &table).unwrap();
    let robot = start();
    until("the robot is there", || (fleet.alive() == 1).then_some(()));
    releases.sign(
        "v2",
        "trusted",
        &moved("#!/bin/sh\ntouch /etc/fleet/ran\nexec /usr/bin/robot \"$@\"\n"),
    );
    assert_eq!(releases.roll_out(&fleet, "v2").0, Some(0));
    drop(robot);
    fs::remove_file(fleet.folder.join("ran")).unwrap();
    let _robot = start();
    until("the new program runs again", || {
        fleet.folder.join("ran").exists().then_some(())
    });
    // Otherwise `systemctl stop` also ends the health checks, and the robot drops its task.
    assert!(include_str!("../../packaging/debian/service.in").contains("\nKillMode=mixed\n"));
}

#[test]
fn mistakes_are_named_before_anything_changes() {
    let releases = Releases::new("mistakes");
    releases.sign("v2", "trusted", "");
    releases.write("typo", "atonce = 2");
    releases.write("falling", "groups = [{percent = 50}, {percent = 50}]");
    for (arguments, message) in [
        ("sign v2 --version ../v2 --key trusted", "version: must begin"),
        ("sign v2 --version 2 --key plan", "no private Ed25519 key"),
        ("start v2", "give the manifest"),
        ("start v2.manifest --plan typo", "at_once"),
        ("start v2.manifest --plan falling", "must be higher"),
        ("start v2.manifest --window night", "22:00-05:00"),
    ] {
        let (code, text) = releases.ctl(arguments);
        assert!(code == Some(2) && text.contains(message), "{arguments}: {text}");
    }
    for (table, message) in [
        ("[update]\nsource = '.'\nfile = 'plan'".to_owned(), "update.keys"),
        (releases.table("source = '.'"), "name one installer"),
        (releases.table("source = '.'\nprogram = 'plan'"), "symbolic link"),
    ] {
        releases.write("robot.toml", &table);
        let output = program("robot")
            .current_dir(&releases.0)
            .args(["--config=robot.toml", "--id=r"])
            .output()
            .unwrap();
        assert!(err(&output).contains(message), "{}", err(&output));
    }
}

#[test]
fn the_demo_rolls_a_bad_version_back_and_a_good_one_out() {
    if is_left_to_long_run() {
        return;
    }
    let folder = folder("demo-update");
    let output = program("demo")
        .args("--update --json --size 3 --tasks 30 --side 4 --keep".split(' '))
        .arg(&folder)
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", err(&output));
    let result: Value = serde_json::from_slice(&output.stdout).unwrap();
    let each = |key: &str| [0, 1].map(|k| result["rollouts"][k][key].as_u64().unwrap());
    assert_eq!(each("robots"), [1, 3]);
    let [bad, good] = each("tasks_meanwhile");
    assert!(bad > 0 && good > 0 && bad + good >= 30, "{result}");
    assert_eq!(result["phases"]["done"], result["tasks"]);
    crate::events::check_health_and_rollouts(&folder);
}
