//! Fleets of robots without a server.

mod examples;
mod founding;
mod handle;
mod handover;
mod laptop;
mod recorded;
mod replacement;
mod spawned;

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

use crate::processes::{Process, err, fed, folder, free_port, program, until_ok};

/// The files of a fleet of the robots `r1`, `r2` and so on, and of a laptop. Each robot connects to those before it.
struct Site {
    folder: PathBuf,
    /// The laptop's comes first.
    addresses: Vec<String>,
    is_secured: bool,
    shared: String,
}

impl Site {
    fn new(name: &str, robots: usize, is_secured: bool, more: &str) -> Self {
        let protocol = if is_secured { "tls" } else { "tcp" };
        let site = Site {
            folder: folder(name),
            addresses: (0..=robots)
                .map(|_| format!("{protocol}/127.0.0.1:{}", free_port()))
                .collect(),
            is_secured,
            shared: format!("fleet = 'alone'\nwitnesses = ['r1', 'r2', 'r3']\ntiming.lease = 3.0\n{more}\n"),
        };
        if is_secured {
            site.issue_certificates(robots);
        }
        for k in 1..=robots {
            let own = format!(
                "robot.id = 'r{k}'\nrobot.speed = 50.0\nlink.listen = [{:?}]",
                site.addresses[k]
            );
            site.write(&format!("r{k}"), &site.addresses[1..k], &own);
        }
        site.write(
            "laptop",
            &site.addresses[1..],
            &format!("link.listen = [{:?}]", site.addresses[0]),
        );
        site.write("anna", &site.addresses[..1], "");
        site
    }

    fn issue_certificates(&self, robots: usize) {
        let certs = |arguments: &[&str]| {
            let mut command = program("fleetctl");
            command
                .current_dir(&self.folder)
                .args(["certs", "--fleet", "alone"]);
            let output = command.args(arguments).output().unwrap();
            assert!(output.status.success(), "{arguments:?}: {}", err(&output));
        };
        certs(&["init"]);
        for k in 1..=robots {
            certs(&["issue", "robot", &format!("r{k}"), "--host=127.0.0.1"]);
        }
        certs(&["issue", "orchestrator", "laptop", "--host=127.0.0.1"]);
        certs(&["issue", "router", "hub", "--host=127.0.0.1"]);
        certs(&["issue", "operator", "anna"]);
        for holder in fs::read_dir(self.folder.join("certs")).unwrap() {
            let list = self.folder.join("authority/access.json");
            fs::copy(list, holder.unwrap().path().join("access.json")).unwrap();
        }
    }

    fn write(&self, name: &str, connect: &[String], own: &str) {
        let (data, certs) = (self.folder.join("data"), self.folder.join("certs").join(name));
        let tls = if self.is_secured {
            format!("tls.folder = {certs:?}")
        } else {
            String::new()
        };
        let text = format!(
            "{}data = {data:?}\nlink.connect = {connect:?}\n{tls}\n{own}",
            self.shared
        );
        fs::write(self.file(name, "toml"), text).unwrap();
    }

    fn file(&self, name: &str, extension: &str) -> PathBuf {
        self.folder.join(format!("{name}.{extension}"))
    }

    fn command(&self, called: &str, name: &str) -> Command {
        let mut command = program(called);
        command.arg("--config").arg(self.file(name, "toml"));
        command
    }

    fn start(&self, name: &str, command: &mut Command) -> Process {
        let log = File::create(self.file(name, "log")).unwrap();
        command
            .current_dir(&self.folder)
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap());
        Process(command.stderr(log).spawn().unwrap())
    }

    fn start_robot(&self, k: usize) -> Process {
        let name = format!("r{k}");
        self.start(
            &name,
            self.command("robot", &name)
                .args(["--body", "simulated", "--log"])
                .arg(self.file(&name, "jsonl")),
        )
    }

    fn start_laptop(&self, more: &[&str]) -> Process {
        let mut command = self.command("orchestrator", "laptop");
        self.start(
            "laptop",
            command.args(["--id", "laptop", "--observer"]).args(more),
        )
    }

    fn said(&self, name: &str) -> String {
        fs::read_to_string(self.file(name, "log")).unwrap()
    }

    #[track_caller]
    fn until_says(&self, name: &str, words: &str) {
        until_ok(words, || {
            Some(self.said(name))
                .filter(|said| !said.contains(words))
                .map_or(Ok(()), Err)
        });
    }

    /// Runs `fleetctl` once, with enough time for a busy machine.
    fn try_ctl(&self, arguments: &[&str], input: &str) -> Output {
        let mut command = self.command("fleetctl", "anna");
        fed(command.args(["--timeout", "20"]).args(arguments), input)
    }

    /// Repeats a command of `fleetctl` until it succeeds.
    #[track_caller]
    fn ctl(&self, arguments: &[&str], input: &str) -> Output {
        until_ok(arguments[0], || {
            let output = self.try_ctl(arguments, input);
            let why = err(&output);
            Some(output).filter(|output| output.status.success()).ok_or(why)
        })
    }

    #[track_caller]
    fn json(&self, arguments: &[&str]) -> Value {
        serde_json::from_slice(&self.ctl(&[arguments, &["--json"]].concat(), "").stdout).unwrap()
    }

    /// Waits until the laptop's status is as `is_so` wants it.
    #[track_caller]
    fn until_status(&self, what: &str, is_so: impl Fn(&Value) -> bool) -> Value {
        until_ok(what, || {
            let status = self.json(&["status"])[0].take();
            if is_so(&status) { Ok(status) } else { Err(status) }
        })
    }
}
