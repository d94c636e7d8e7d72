//! The settings of a working fleet, from `fleetctl` and from etcd.

mod access;
mod etcd;
mod site;

use std::fs;
use std::process::{Output, Stdio};

use serde_json::{Value, json};

use crate::processes::{Fleet, Process, err, folder, out, program, three_orchestrators, until, until_ok};

const DECLARATIONS: &str =
    "parameter.speed = { default = 1.0, min = 0.1, max = 2 }\nmembers.first = ['robot-1']\n";

/// Where people keep the files of the settings.
trait Source {
    fn put(&self, fleet: &Fleet, name: &str, text: &str);
    /// What people were told of refused files.
    fn errors(&self, fleet: &Fleet) -> String;
}

struct Folder;

impl Folder {
    fn apply(fleet: &Fleet, option: &str) -> Output {
        let folder = fleet.folder.join("git").display().to_string();
        fleet.ctl(&["settings", "apply", &folder, "--why", "a commit", option])
    }
}

impl Source for Folder {
    fn put(&self, fleet: &Fleet, name: &str, text: &str) {
        fs::create_dir_all(fleet.folder.join("git")).unwrap();
        fs::write(fleet.folder.join(format!("git/{name}.toml")), text).unwrap();
        Folder::apply(fleet, "--yes");
    }

    fn errors(&self, fleet: &Fleet) -> String {
        err(&Folder::apply(fleet, "--dry-run"))
    }
}

/// Waits until the robots run these versions with these speeds, and have reported that.
#[track_caller]
fn runs(fleet: &Fleet, wanted: [(u64, f64); 2]) {
    for (k, (version, speed)) in wanted.into_iter().enumerate() {
        let file = fleet.folder.join(format!("data/robot-{}.parameters.json", k + 1));
        until_ok("a robot has the values", || {
            let has: Value = serde_json::from_slice(&fs::read(&file).unwrap_or_default()).unwrap_or_default();
            (has == json!({ "version": version, "values": { "speed": speed } }))
                .then_some(())
                .ok_or(has)
        });
        until("it has reported them", || {
            (fleet.json(&["settings", "status"])[k]["runs"] == version).then_some(())
        });
    }
}

/// What every source must pass. It ends at version 5.
fn layers_stages_and_mistakes(fleet: &Fleet, source: &impl Source) {
    source.put(fleet, "declarations", DECLARATIONS);
    runs(fleet, [(1, 1.0), (1, 1.0)]);
    source.put(
        fleet,
        "values",
        "\u{feff}fleet.speed = 2\r\ngroup.first.speed = 0.5\r\n",
    );
    runs(fleet, [(2, 0.5), (2, 2.0)]);
    for (text, error) in [
        (
            "fleet.speed = 1.1\nrobot.robot-2.speed = 9",
            "robot.robot-2.speed: must be at most 2",
        ),
        ("fleet.sped = 1", "fleet.sped: is unknown"),
        ("\n[fleet", "line 2"),
        ("members.first = []", "another file sets it too"),
    ] {
        source.put(fleet, "values", text);
        until_ok(error, || {
            Some(source.errors(fleet))
                .filter(|said| !said.contains(error))
                .map_or(Ok(()), Err)
        });
    }
    source.put(fleet, "values", "stage = 'first'\nfleet.speed = 1.5");
    runs(fleet, [(3, 1.5), (2, 2.0)]);
    source.put(fleet, "values", "fleet.speed = 1.5");
    runs(fleet, [(4, 1.5), (4, 1.5)]);
    assert_eq!(
        fleet.json(&["settings", "rollback", "--why", "too fast"])["version"],
        5
    );
    runs(fleet, [(5, 0.5), (5, 2.0)]);
}

#[track_caller]
fn fails(output: &Output, code: i32, message: &str) {
    assert!(
        output.status.code() == Some(code) && err(output).contains(message),
        "{output:?}"
    );
}

#[test]
fn settings_come_from_a_folder_and_from_the_command_line() {
    let fleet = Fleet::new("settings-folder", 2);
    layers_stages_and_mistakes(&fleet, &Folder);
    let unconfirmed = Folder::apply(&fleet, "--expect=5");
    fails(&unconfirmed, 2, "--yes");
    assert_eq!(
        out(&unconfirmed),
        "- fleet.speed = 2\n+ fleet.speed = 1.5\n- group.first.speed = 0.5\n"
    );

    let set = |more: &[&str]| {
        fleet.ctl(&[&["settings", "set", "--why", "wet floor", "--as", "anna"], more].concat())
    };
    fails(&set(&["speed=1", "--expect", "4"]), 1, "version 5, not 4");
    fails(&set(&["speed=1,5"]), 2, "must be a number");
    fails(&set(&["charge_below=0.95"]), 1, "charge_to");
    fails(&set(&["speed=1", "--stage", "frist"]), 2, "no such group");
    fails(
        &set(&["robot.a.b.speed=1", "--stage", "first"]),
        2,
        "robot.a.b.speed: no robot of first",
    );
    fails(
        &set(&["auction=3600", "--stage", "first"]),
        2,
        "is for the orchestrators",
    );
    let staged = set(&["robot.robot-1.speed=1.0", "--unset", "speed", "--stage", "first"]);
    assert!(staged.status.success(), "{staged:?}");
    runs(&fleet, [(6, 1.0), (5, 2.0)]);
    fails(&set(&["speed=1"]), 1, "staged to first");
    fleet.json(&["settings", "promote", "--why", "works"]);
    runs(&fleet, [(7, 1.0), (7, 1.0)]);

    let revision = &fleet.json(&["settings", "history"])[5];
    assert_eq!([&revision["who"], &revision["why"]], ["anna", "wet floor"]);
    assert_eq!(
        fleet.json(&["settings", "diff"])[0],
        json!({ "key": "fleet.speed", "before": 2, "after": null })
    );
    let export = fleet.folder.join("export.toml").display().to_string();
    fs::write(&export, fleet.ctl(&["settings", "get"]).stdout).unwrap();
    assert_eq!(
        fleet.json(&["settings", "apply", &export, "--why", "again"])["changed"],
        false
    );
}

#[test]
fn one_of_several_writers_wins_and_its_change_outlives_the_leader() {
    let folder = folder("settings-three");
    let (endpoints, text) = three_orchestrators("settings-three", &folder);
    fs::write(folder.join("fleet.toml"), text).unwrap();
    let start = |name: &str, arguments: String| {
        let mut command = program(name);
        command
            .arg("--config")
            .arg(folder.join("fleet.toml"))
            .args(arguments.split(' '));
        command
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap()
    };
    let orchestrator = |k: usize| {
        Process(start(
            "orchestrator",
            format!("--id o{} --listen {}", k + 1, endpoints[k]),
        ))
    };
    let [leader, _second, _third] = [0, 1, 2].map(orchestrator);
    let set = |value: String| {
        start(
            "fleetctl",
            format!("--timeout 90 settings set --why test {value}"),
        )
    };
    let writers = [1, 2, 3].map(|k| set(format!("attempts={k} --expect 0")));
    let codes = writers.map(|writer| Process(writer).end().0.unwrap());
    assert_eq!(codes.iter().filter(|code| **code == 1).count(), 2, "{codes:?}");
    let winner = codes.iter().position(|code| *code == 0).unwrap() + 1;
    // A witness that is still starting needs all the others.
    until("all are ready", || {
        let output = start("fleetctl", "status --json".into())
            .wait_with_output()
            .unwrap();
        let status: Vec<Value> = serde_json::from_slice(&output.stdout).ok()?;
        (status.iter().filter(|one| one["ready"] == true).count() == 3).then_some(())
    });
    drop(leader);
    let output = until("another one takes a change", || {
        Some(set("attempts=9".into()).wait_with_output().unwrap()).filter(|output| output.status.success())
    });
    assert_eq!(
        out(&output),
        format!("- fleet.attempts = {winner}\n+ fleet.attempts = 9\nstored: version 2\n")
    );
}
