//! Health and metrics.

mod crowds;
#[cfg(target_os = "linux")]
mod disks;
mod faults;
mod incidents;
#[cfg(target_os = "linux")]
mod jetson;
mod metrics;
mod settings;

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

use fleet_deploy::answers::items;
use serde_json::{Value, json};

use crate::processes::{Fleet, Process, until, until_ok};

/// A program that serves HTTP.
struct Served {
    process: Process,
    address: String,
}

impl Served {
    fn start(command: &mut Command, log: &Path) -> Self {
        Served::listening(command.env("FLEET_METRICS", "0"), log, "metrics: at http://")
    }

    /// Takes the address from the log, where it follows `prefix`.
    fn listening(command: &mut Command, log: &Path, prefix: &str) -> Self {
        let process = Process(command.stderr(fs::File::create(log).unwrap()).spawn().unwrap());
        let address = until_ok("the program listens", || {
            let said = fs::read_to_string(log).unwrap();
            let found = said
                .split_once(prefix)
                .and_then(|(_, rest)| rest.split_once(['/', '\n']));
            found.map(|(address, _)| address.to_owned()).ok_or(said)
        });
        Served { process, address }
    }

    fn get(&self, path: &str) -> (u16, String) {
        let (mut stream, mut answer) = (TcpStream::connect(&self.address).unwrap(), String::new());
        stream
            .write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes())
            .unwrap();
        stream.read_to_string(&mut answer).unwrap();
        (
            answer[9..12].parse().unwrap(),
            answer.split_once("\r\n\r\n").unwrap().1.to_owned(),
        )
    }

    /// Waits until the series with this name and these label values is `expected`.
    #[track_caller]
    fn shows(&self, name: &str, labels: &[&str], expected: f64) {
        let (began, start) = (Instant::now(), format!("fleet_{name}{{"));
        until_ok(&format!("{name}{labels:?} is {expected}"), || {
            let text = self.get("/metrics").1;
            let mut lines = text.lines().filter(|line| line.starts_with(&start));
            let line = lines.find(|line| labels.iter().all(|label| line.contains(&format!("={label:?}"))));
            let value = line.and_then(|line| line.rsplit(' ').next()?.parse().ok());
            (value == Some(expected)).then_some(()).ok_or(text)
        });
        println!("{name}{labels:?} is {expected} after {:.1?}", began.elapsed());
    }
}

/// An orchestrator with metrics, and the robot `far`, which gets tasks only if the robot `near` cannot take them.
struct Site {
    _far: Process,
    orchestrator: Served,
    fleet: Fleet,
}

impl Site {
    /// `checks` are further settings of `near`.
    fn new(name: &str, checks: &str) -> Self {
        let mut fleet = Fleet::with(name, 0, "robot.abilities = ['gpu']\nsize = 2\n");
        fleet.orchestrator = None;
        fs::remove_dir_all(fleet.folder.join("data")).unwrap();
        let mut command = fleet.command("orchestrator");
        command.args(["--id", "orchestrator-1", "--listen", &fleet.endpoint]);
        let orchestrator = Served::start(&mut command, &fleet.folder.join("orchestrator.err"));
        let far = fleet
            .command("robot")
            .args(["--id", "far", "--at", "500,0", "--speed", "0.1"])
            .spawn();
        let _far = Process(far.unwrap());
        orchestrator.shows("robots", &["idle"], 1.0);
        let file = fleet.folder.join("fleet.toml");
        fs::write(&file, fs::read_to_string(&file).unwrap() + checks).unwrap();
        Site {
            _far,
            orchestrator,
            fleet,
        }
    }

    fn start(&self, near: &mut Command) -> Served {
        near.args(["--id", "near"]).current_dir(&self.fleet.folder);
        let near = Served::start(near, &self.fleet.folder.join("near.err"));
        self.orchestrator.shows("robots", &["idle"], 2.0);
        near
    }

    fn write(&self, file: &str, text: &str) {
        fs::write(self.fleet.folder.join(file), text).unwrap();
    }

    fn submit(&self, id: &str, needs: &[&str], service: f64) {
        let task = json!({ "id": id, "needs": needs, "stops": [{ "x": 0, "y": 0, "service": service }] });
        self.fleet.submit(&task.to_string());
    }

    #[track_caller]
    fn expect(&self, task: &str, phase: &str, robot: &str) {
        until_ok(&format!("{task} is {phase} at {robot}"), || {
            let found = self.fleet.task(task);
            (found == (phase.to_owned(), Some(robot.to_owned())))
                .then_some(())
                .ok_or(format!("{found:?}"))
        });
    }
}

/// Waits until `fleetctl health` has a check at `level`, and returns its message.
#[track_caller]
pub(crate) fn reported(fleet: &Fleet, node: &str, check: &str, level: &str) -> String {
    until(&format!("{check} of {node} is {level}"), || {
        let health: Value = serde_json::from_slice(&fleet.ctl(&["health", node, "--json"]).stdout).ok()?;
        let found =
            items(&health["checks"]).find(|found| found["name"] == check && found["level"] == level)?;
        found["message"].as_str().map(str::to_owned)
    })
}
