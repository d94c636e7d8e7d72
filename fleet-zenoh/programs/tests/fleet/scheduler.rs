//! Schedulers beside an orchestrator: used, hung, killed, and set up wrongly.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::{fs, thread};

use serde_json::{Value, json};

use crate::processes::{Fleet, Process, err, outside_of_fleets, until};

fn scheduler(fleet: &Fleet, certificate: &str) -> Command {
    let mut command = outside_of_fleets(Command::new(env!("CARGO_BIN_EXE_scheduler")));
    command.arg("--config").arg(fleet.folder.join("fleet.toml"));
    command.args(["--certs", &fleet.certs(certificate)]);
    command
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::piped());
    command
}

/// What the orchestrator says, line by line.
pub(crate) struct Log(Receiver<String>);

impl Log {
    pub(crate) fn of(fleet: &mut Fleet) -> Self {
        let stderr = fleet.orchestrator.as_mut().unwrap().0.stderr.take().unwrap();
        let (sender, lines) = channel();
        thread::spawn(move || {
            BufReader::new(stderr)
                .lines()
                .map_while(Result::ok)
                .try_for_each(|line| sender.send(line))
        });
        Log(lines)
    }

    #[track_caller]
    pub(crate) fn wait_for(&self, text: &str) {
        until(text, || self.0.try_iter().find(|line| line.contains(text)));
    }
}

/// Submits the next ten tasks, and waits until all are done.
#[track_caller]
fn work(fleet: &Fleet, round: u64) {
    let task = |k: u64| json!({ "id": format!("t{round}-{k}"), "stops": [{ "x": k * 7 % 10, "y": k }] });
    let tasks: Value = (0..10).map(task).collect();
    assert!(fleet.ctl_with(&["submit"], &tasks.to_string()).status.success());
    until("all tasks are done", || {
        (fleet.status()["tasks"]["done"] == round * 10).then_some(())
    });
}

#[test]
fn the_fleet_uses_a_scheduler_and_outlives_it() {
    let mut fleet = Fleet::secured_with("scheduler", 2, "algorithm = 'plan-based'\nevents.record = true");
    let log = Log::of(&mut fleet);
    let first = Process(scheduler(&fleet, "scheduler").spawn().unwrap());
    log.wait_for("searches the plans");
    let file = fleet.folder.join("second.err");
    let mut second = scheduler(&fleet, "scheduler");
    second.args(["--log-level", "info,fleet_deploy::scheduler=debug"]);
    let second = Process(second.stderr(fs::File::create(&file).unwrap()).spawn().unwrap());
    let said = || fs::read_to_string(&file).unwrap();
    first.signal("STOP");
    work(&fleet, 1);
    log.wait_for("searches by itself");

    log.wait_for("searches the plans");
    // On a busy machine the orchestrator may run out of patience, and search a round by itself.
    let mut rounds = 2..;
    until("the second one has searched", || {
        work(&fleet, rounds.next().unwrap());
        said().contains("searched a plan").then_some(())
    });
    second.signal("TERM");
    let (code, said) = (second.end().0, said());
    assert_eq!(code, Some(0), "{said}");
    assert!(
        said.contains("stopped after") && !said.contains("after 0 "),
        "{said}"
    );
    work(&fleet, rounds.start);

    crate::reports::stopped(fleet.orchestrator.take().unwrap());
    let replayed = fleet.json(&["replay", fleet.folder.join("data").to_str().unwrap()]);
    assert!(replayed["awards"].as_u64() >= Some(30), "{replayed}");
}

#[test]
fn a_scheduler_with_another_map_or_role_is_refused() {
    let mut fleet = Fleet::secured("wrong-scheduler", 0);
    let log = Log::of(&mut fleet);
    let output = scheduler(&fleet, "anna").output().unwrap();
    assert!(
        err(&output).contains("certs issue orchestrator scheduler"),
        "{}",
        err(&output)
    );

    let map = fleet.folder.join("other.map");
    fs::write(&map, "type octile\nheight 1\nwidth 2\nmap\n..\n").unwrap();
    let _other = Process(
        scheduler(&fleet, "scheduler")
            .arg("--map")
            .arg(map)
            .spawn()
            .unwrap(),
    );
    log.wait_for("has another map");
}
