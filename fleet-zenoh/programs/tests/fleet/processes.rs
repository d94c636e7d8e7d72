//! Processes that end with the test, whatever becomes of it.

use std::fmt::Display;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::OnceLock;
use std::thread;
use std::time::{Duration, Instant};

use fleet_deploy::answers;
use fleet_deploy::ask::Client;
use fleet_site::protocol::Explain;
use fleet_zenoh::ZenohSettings;
use serde_json::Value;

pub(crate) use crate::left_out::leave_out;
pub(crate) use crate::ports::free_port;

/// Nothing here takes longer, however busy the machine is.
pub(crate) const LONG: Duration = Duration::from_secs(120);

/// The least and the most time between two looks of a wait.
const PAUSES: [Duration; 2] = [Duration::from_millis(20), Duration::from_millis(200)];

/// A new orchestrator grants nothing for one lease, so a [`Fleet`] has a short one unless its settings name another.
const SHORT_LEASE: &str = "timing.lease = 3.0\n";

const PROGRAMS: [(&str, &str); 5] = [
    ("orchestrator", env!("CARGO_BIN_EXE_orchestrator")),
    ("robot", env!("CARGO_BIN_EXE_robot")),
    ("router", env!("CARGO_BIN_EXE_router")),
    ("fleetctl", env!("CARGO_BIN_EXE_fleetctl")),
    ("demo", env!("CARGO_BIN_EXE_demo")),
];

/// A program, without what the environment of the test says of fleets.
pub(crate) fn program(name: &str) -> Command {
    outside_of_fleets(Command::new(path(name)))
}

/// Where a program is.
pub(crate) fn path(name: &str) -> &'static str {
    let (_, path) = PROGRAMS.into_iter().find(|(known, _)| *known == name).unwrap();
    path
}

/// A command without what the environment of the test says of fleets.
pub(crate) fn outside_of_fleets(mut command: Command) -> Command {
    for (variable, _) in std::env::vars_os() {
        let text = variable.to_string_lossy();
        if ["FLEET_", "ROBOT_", "OTEL_"]
            .iter()
            .any(|prefix| text.starts_with(prefix))
            || text.ends_with("_ID")
        {
            command.env_remove(&variable);
        }
    }
    command
}

/// An empty folder for this test.
pub(crate) fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}-{}", std::process::id()));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    folder
}

/// Waits until it is so.
#[track_caller]
pub(crate) fn until<T>(what: &str, mut found: impl FnMut() -> Option<T>) -> T {
    until_ok(what, || found().ok_or(""))
}

/// The same, which says why it was not so at last.
#[track_caller]
pub(crate) fn until_ok<T, E: Display>(what: &str, mut found: impl FnMut() -> Result<T, E>) -> T {
    let end = Instant::now() + LONG;
    loop {
        let begun = Instant::now();
        let why = match found() {
            Ok(found) => return found,
            Err(why) => why,
        };
        assert!(Instant::now() < end, "waited in vain until {what} {why}");
        // A look that starts a program would otherwise take a core from those that it waits for.
        thread::sleep((3 * begun.elapsed()).clamp(PAUSES[0], PAUSES[1]));
    }
}

/// A process that is killed when the test is over.
pub(crate) struct Process(pub(crate) Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Process {
    /// As `kill` does.
    pub(crate) fn signal(&self, signal: &str) {
        let sent = Command::new("kill")
            .arg(format!("-{signal}"))
            .arg(self.0.id().to_string())
            .status();
        assert!(sent.unwrap().success());
    }

    /// Waits for its end; its exit code and what it said on the standard error.
    pub(crate) fn end(mut self) -> (Option<i32>, String) {
        let status = until("a process ends", || self.0.try_wait().unwrap());
        let mut said = String::new();
        if let Some(mut stderr) = self.0.stderr.take() {
            stderr.read_to_string(&mut said).unwrap();
        }
        (status.code(), said)
    }
}

/// One orchestrator and some robots.
pub(crate) struct Fleet {
    pub(crate) folder: PathBuf,
    pub(crate) orchestrator: Option<Process>,
    pub(crate) robots: Vec<Process>,
    pub(crate) endpoint: String,
    is_secured: bool,
    name: String,
    client: OnceLock<Client>,
}

impl Fleet {
    pub(crate) fn new(name: &str, robots: usize) -> Self {
        Fleet::with(name, robots, "")
    }

    /// With `more` at the end of its settings file.
    pub(crate) fn with(name: &str, robots: usize, more: &str) -> Self {
        Fleet::begin(name, robots, &folder(name), "tcp", more)
    }

    /// One that goes on with the data folder `data` of another, under its name, and with `more` at the end of its settings file.
    pub(crate) fn resumed(name: &str, robots: usize, data: &Path, more: &str) -> Self {
        let folder = folder(name);
        copy(data, &folder.join("data"));
        Fleet::begin(name, robots, &folder, "tcp", more)
    }

    /// With certificates for all; `fleetctl` has that of the operator anna, unless it is told to take bob's, who observes.
    pub(crate) fn secured(name: &str, robots: usize) -> Self {
        Fleet::secured_with(name, robots, "")
    }

    /// The same, with `more` at the end of its settings file.
    pub(crate) fn secured_with(name: &str, robots: usize, more: &str) -> Self {
        let folder = folder(name);
        let certs = |arguments: &[&str]| {
            let mut command = program("fleetctl");
            command.args(["certs", "--fleet", name, "--authority"]);
            let output = command
                .arg(folder.join("authority"))
                .args(arguments)
                .output()
                .unwrap();
            assert!(output.status.success(), "{arguments:?}: {}", err(&output));
        };
        certs(&["init"]);
        let robots_named: Vec<String> = (1..=robots).map(|k| format!("robot-{k}")).collect();
        let nodes = robots_named.iter().map(|name| ("robot", name.as_str(), ""));
        let others = [
            ("orchestrator", "orchestrator-1", "--host=127.0.0.1"),
            ("orchestrator", "scheduler", ""),
            ("operator", "anna", ""),
            ("observer", "bob", ""),
        ];
        let all: Vec<_> = nodes.chain(others).collect();
        let into = |name: &str| folder.join("certs").join(name);
        for (role, name, host) in &all {
            let path = into(name).display().to_string();
            let mut arguments = vec!["issue", role, name, "--into", &path];
            arguments.extend(Some(*host).filter(|host| !host.is_empty()));
            certs(&arguments);
        }
        for (_, name, _) in &all {
            fs::copy(
                folder.join("authority/access.json"),
                into(name).join("access.json"),
            )
            .unwrap();
        }
        Fleet::begin(name, robots, &folder, "tls", more)
    }

    /// One in a `folder` that already has what it needs, such as the certificates for the `protocol` `tls`.
    pub(crate) fn begin(name: &str, robots: usize, folder: &Path, protocol: &str, more: &str) -> Self {
        let endpoint = format!("{protocol}/127.0.0.1:{}", free_port());
        let has_lease = more.contains("timing.lease") || more.contains("timing = {");
        let lease = if has_lease { "" } else { SHORT_LEASE };
        let speed = if more.contains("robot.speed") {
            ""
        } else {
            "robot.speed = 50.0\n"
        };
        let text = format!("fleet = {name:?}\nlink.connect = [{endpoint:?}]\n{speed}{lease}{more}");
        fs::write(folder.join("fleet.toml"), text).unwrap();
        let mut fleet = Fleet {
            folder: folder.to_owned(),
            orchestrator: None,
            robots: Vec::new(),
            endpoint,
            is_secured: protocol == "tls",
            name: name.to_owned(),
            client: OnceLock::new(),
        };
        fleet.start_orchestrator();
        if !fleet.is_up() {
            let (code, said) = fleet.orchestrator.take().unwrap().end();
            panic!("the orchestrator has ended with {code:?}: {said}");
        }
        fleet.robots = (1..=robots).map(|k| fleet.start_robot(k)).collect();
        until("the robots are there", || (fleet.alive() == robots).then_some(()));
        fleet
    }

    pub(crate) fn start_orchestrator(&mut self) {
        // A new client need not wait for its next try to connect.
        self.client.take();
        let process = self
            .command_of("orchestrator", "orchestrator-1")
            .args(["--id", "orchestrator-1", "--listen", &self.endpoint])
            .spawn();
        self.orchestrator = Some(Process(process.unwrap()));
    }

    fn is_up(&mut self) -> bool {
        until("it listens, or has ended", || {
            let child = &mut self.orchestrator.as_mut().unwrap().0;
            match child.try_wait().unwrap() {
                Some(_) => Some(false),
                None => TcpStream::connect(&self.endpoint["tcp/".len()..])
                    .ok()
                    .map(|_| true),
            }
        })
    }

    pub(crate) fn start_robot(&self, k: usize) -> Process {
        self.start_robot_over(k, &self.endpoint)
    }

    /// What a robot writes down.
    pub(crate) fn log(&self, k: usize) -> PathBuf {
        self.folder.join(format!("robot-{k}.jsonl"))
    }

    /// A robot that is linked with what listens at this endpoint.
    pub(crate) fn start_robot_over(&self, k: usize, endpoint: &str) -> Process {
        let mut command = self.command_of("robot", &format!("robot-{k}"));
        // By the environment, as a container is told.
        command
            .env("ROBOT_ID", format!("robot-{k}"))
            .env("ROBOT_LOG", self.log(k));
        command.args(["--connect", endpoint, "--body", "simulated"]);
        Process(command.args(["--at", &format!("{k},0")]).spawn().unwrap())
    }

    /// A program with this fleet's settings; with certificates it has anna's.
    pub(crate) fn command(&self, name: &str) -> Command {
        self.command_of(name, "anna")
    }

    /// Where the certificate of `holder` is.
    pub(crate) fn certs(&self, holder: &str) -> String {
        self.folder.join("certs").join(holder).display().to_string()
    }

    fn command_of(&self, name: &str, holder: &str) -> Command {
        let mut command = program(name);
        if self.is_secured {
            command.env("FLEET_CERTS", self.certs(holder));
        }
        command.arg("--config").arg(self.folder.join("fleet.toml"));
        if name != "fleetctl" {
            command
                .arg("--data")
                .arg(self.folder.join("data"))
                .stdin(Stdio::null());
        }
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    /// What `fleetctl` does with these arguments.
    pub(crate) fn ctl(&self, arguments: &[&str]) -> Output {
        self.command("fleetctl")
            .args(["--timeout", "20"])
            .args(arguments)
            .stdin(Stdio::null())
            .output()
            .unwrap()
    }

    /// The same with something on its standard input.
    pub(crate) fn ctl_with(&self, arguments: &[&str], input: &str) -> Output {
        let mut command = self.command("fleetctl");
        fed(command.args(["--timeout", "20"]).args(arguments), input)
    }

    /// Submits these tasks, in JSON or CSV. The fleet must accept them.
    #[track_caller]
    pub(crate) fn submit(&self, tasks: &str) {
        let output = self.ctl_with(&["submit"], tasks);
        assert!(output.status.success(), "{}", err(&output));
    }

    /// The JSON that it prints.
    #[track_caller]
    pub(crate) fn json(&self, arguments: &[&str]) -> Value {
        let output = self.ctl(&[arguments, &["--json"]].concat());
        assert!(output.status.success(), "{arguments:?}: {}", err(&output));
        serde_json::from_slice(&output.stdout).unwrap()
    }

    /// A client in this process, so that a wait starts no program for each look. A fleet with certificates has none: its
    /// tests revoke them, and count who connects.
    fn client(&self) -> Option<&Client> {
        let open = || {
            let mut link = ZenohSettings::default();
            link.connect = vec![self.endpoint.clone()];
            link.retry = Duration::from_millis(200);
            Client {
                session: link.open().unwrap(),
                fleet: self.name.parse().unwrap(),
                caller: "tests".into(),
                within: LONG,
            }
        };
        (!self.is_secured).then(|| self.client.get_or_init(open))
    }

    /// What the orchestrator says of the fleet.
    #[track_caller]
    pub(crate) fn status(&self) -> Value {
        match self.client() {
            Some(client) => client.status().unwrap(),
            None => self.json(&["status"])[0].take(),
        }
    }

    pub(crate) fn alive(&self) -> usize {
        answers::alive(&self.status())
    }

    /// The phase and the robot of a task.
    pub(crate) fn task(&self, id: &str) -> (String, Option<String>) {
        let answer = match self.client() {
            Some(client) => client.request(&Explain::new(id)).unwrap().into_json(),
            None => self.json(&["explain", id]),
        };
        (
            answer["phase"].as_str().unwrap().to_owned(),
            answer["robot"].as_str().map(str::to_owned),
        )
    }
}

/// Where three orchestrators listen, and the settings of their fleet, with its data in `folder`.
pub(crate) fn three_orchestrators(fleet: &str, folder: &Path) -> (Vec<String>, String) {
    let endpoints: Vec<String> = (0..3).map(|_| format!("tcp/127.0.0.1:{}", free_port())).collect();
    let text = format!(
        "fleet = {fleet:?}\norchestrators = ['o1', 'o2', 'o3']\nlink.connect = {endpoints:?}\ndata = {:?}\n",
        folder.join("data")
    );
    (endpoints, text)
}

/// Copies a folder.
pub(crate) fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let (path, copied) = (entry.path(), to.join(entry.file_name()));
        match path.is_dir() {
            true => copy(&path, &copied),
            false => drop(fs::copy(&path, &copied).unwrap()),
        }
    }
}

/// What a command makes of this on its standard input.
pub(crate) fn fed(command: &mut Command, input: &str) -> Output {
    let piped = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = piped.spawn().unwrap();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    child.wait_with_output().unwrap()
}

pub(crate) fn out(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

pub(crate) fn err(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}
