//! The robot of the manual's section "Join a site", with the files and commands that the section shows.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use fleet_core::health::{Level, Status};
use fleet_core::{Body, Place, Pose, Progress, Task, Time};
use serde_json::Value;

use crate::processes::{Process, err, folder, out, outside_of_fleets, path, until, until_ok};
use crate::udp_port::Port;

#[allow(unreachable_pub)]
#[path = "../../../examples/join_site.rs"]
mod example;

const EXAMPLE: &str = include_str!("../../../examples/join_site.rs");

fn checkout() -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    root.canonicalize().unwrap()
}

/// The blocks of code in this `language` that the section has.
fn blocks(language: &str) -> Vec<String> {
    blocks_of("embedding.md", "Join a site", language)
}

/// The same for any section of the manual. The paths in the blocks lead into this checkout.
fn blocks_of(page: &str, heading: &str, language: &str) -> Vec<String> {
    let page = fs::read_to_string(checkout().join("docs/src").join(page)).unwrap();
    let section = page.split("\n## ").find(|part| part.starts_with(heading));
    let fence = format!("```{language}\n");
    let blocks = section.expect("the section").split(&fence).skip(1);
    let here = format!("\"{}/", checkout().display());
    blocks
        .map(|rest| {
            rest.split("```")
                .next()
                .unwrap()
                .replace("\"../fleet-core/", &here)
        })
        .collect()
}

/// A folder with the manual's files and certificates, and a free port for discovery.
struct Site {
    folder: PathBuf,
    port: Port,
}

impl Site {
    fn new(name: &str) -> Self {
        let site = Site {
            folder: folder(name),
            port: Port::new(),
        };
        for (file, text) in ["robot.toml", "fleet.toml"].iter().zip(&blocks("toml")[1..]) {
            let text = format!("link.discovery_port = {}\n{text}", site.port.number());
            fs::write(site.folder.join(file), text).unwrap();
        }
        site.run(&blocks("sh")[0]);
        site
    }

    fn shell(&self, script: &str) -> Command {
        let programs = Path::new(path("fleetctl")).parent().unwrap().display();
        let mut shell = outside_of_fleets(Command::new("sh"));
        shell.env("PATH", format!("{programs}:{}", std::env::var("PATH").unwrap()));
        shell.args(["-ec", script]);
        shell.current_dir(&self.folder).stdin(Stdio::null());
        shell
    }

    /// Repeats `script` until it succeeds, because the orchestrators may not be ready yet. Returns what it printed.
    #[track_caller]
    fn run(&self, script: &str) -> String {
        until_ok(script, || {
            let output = self.shell(script).output().unwrap();
            output
                .status
                .success()
                .then(|| out(&output))
                .ok_or_else(|| err(&output))
        })
    }

    fn ask(&self, question: &str) -> Value {
        let line = format!("fleetctl --config fleet.toml --certs certs/anna --json {question}");
        serde_json::from_str(&self.run(&line)).unwrap()
    }

    fn start(&self, mut command: Command, log: &str) -> Process {
        let log = File::create(self.folder.join(log)).unwrap();
        command.current_dir(&self.folder).stdout(log.try_clone().unwrap());
        Process(command.stderr(log).spawn().unwrap())
    }

    fn start_orchestrators(&self) -> Vec<Process> {
        let start = |(k, line): (usize, &str)| {
            let command = self.shell(&format!("exec {}", line.trim_end_matches('&')));
            self.start(command, &format!("orchestrator-{k}.log"))
        };
        blocks("sh")[1].lines().enumerate().map(start).collect()
    }

    fn start_robot(&self) -> Process {
        let mut command = outside_of_fleets(Command::new(std::env::current_exe().unwrap()));
        command.args(["--exact", "embedded::the_example", "--ignored", "--nocapture"]);
        self.start(command, "robot.log")
    }

    fn robot_said(&self) -> String {
        fs::read_to_string(self.folder.join("robot.log")).unwrap()
    }

    #[track_caller]
    fn until_robot_says(&self, words: &str) {
        until_ok(words, || {
            let said = self.robot_said();
            said.contains(words).then_some(()).ok_or(said)
        });
    }

    fn edit_robot(&self, old: &str, new: &str) {
        let file = self.folder.join("robot.toml");
        fs::write(&file, fs::read_to_string(&file).unwrap().replace(old, new)).unwrap();
    }
}

/// Cargo builds no example of another package for a test. So this program has the example, and starts itself.
#[test]
#[ignore = "other tests start it, as a process of its own"]
fn the_example() {
    example::main().unwrap();
}

#[test]
fn the_robot_of_the_manual_joins_gets_the_map_and_waits_at_a_held_door() {
    let site = Site::new("embedded");
    site.run("fleetctl keys new keys.txt");
    site.edit_robot(
        "robot.id",
        "key_file = 'keys.txt'\nhealth.cell = 'north'\nrobot.id",
    );
    let (_orchestrators, robot) = (site.start_orchestrators(), site.start_robot());
    let orders = blocks("sh").remove(2);
    let [hold, submit, release] = orders.lines().collect::<Vec<_>>()[..] else {
        panic!("{orders}")
    };
    site.until_robot_says("map: plans by the orchestrators' map");
    site.until_robot_says("health: has no effect here");
    site.run(hold);
    site.run(submit);

    // The straight line to the stop misses the door. Only the way on the map leads through it.
    site.until_robot_says("cart-1 stands still: the robot waits for a resource");
    until("the orchestrators see it wait", || {
        (site.ask("resources")[0]["waiting"][0]["robot"] == "cart-1").then_some(())
    });
    let said = site.robot_said();
    let goals = said
        .lines()
        .filter_map(|line| line.split_once("drives to Point(("));
    let xs = Vec::from_iter(goals.map(|(_, goal)| goal.split(',').next().unwrap().parse::<f64>().unwrap()));
    assert!(!xs.is_empty() && xs.iter().all(|x| *x < -0.5), "{said}");
    assert!(!said.contains("works at"), "{said}");

    site.run(release);
    until("it is done", || {
        (site.ask("explain behind")["phase"] == "done").then_some(())
    });
    site.until_robot_says("works at Point((3, -2))");
    robot.signal("INT");
    assert_eq!(robot.end().0, Some(0), "{}", site.robot_said());
    site.until_robot_says("cart-1: drained and stopped");

    site.edit_robot("key_file = 'keys.txt'", "");
    assert_ne!(site.start_robot().end().0, Some(0));
    site.until_robot_says("to --key-file or FLEET_KEY"); // the journal is encrypted
}

#[test]
fn the_robot_of_the_manual_says_when_it_loses_the_orchestrators_and_when_they_are_back() {
    let site = Site::new("embedded-cut-off");
    let (orchestrators, _robot) = (site.start_orchestrators(), site.start_robot());
    let until_latest_is = |words: &str| {
        until_ok(words, || {
            let said = site.robot_said();
            let latest = said
                .lines()
                .rfind(|line| line.contains("a majority of the witnesses"));
            latest
                .is_some_and(|line| line.contains(words))
                .then_some(())
                .ok_or(said)
        })
    };
    site.until_robot_says("map: plans by the orchestrators' map");
    drop(orchestrators);
    until_latest_is("cart-1 does not hear");
    let _orchestrators = site.start_orchestrators();
    until_latest_is("cart-1 hears");
}

/// A body that never arrives.
#[derive(Clone, Default)]
struct Treadmill {
    drives: Arc<AtomicBool>,
    is_unsafe: Arc<AtomicBool>,
}

impl Body for Treadmill {
    fn stops_by_itself(&self) -> bool {
        true
    }

    fn drive(&mut self, _: Place) {
        self.drives.store(true, Relaxed);
    }

    fn work(&mut self, _: &Task, _: usize) {}

    fn halt(&mut self) {
        self.drives.store(false, Relaxed);
    }

    fn look(&mut self, _: Time) -> Progress {
        match self.drives.load(Relaxed) {
            true => Progress::Busy,
            false => Progress::Finished,
        }
    }

    fn pose(&self) -> Pose {
        Place::at(-3.0, -2.0).into()
    }

    fn health(&mut self) -> Vec<Status> {
        let level = if self.is_unsafe.load(Relaxed) {
            Level::Error
        } else {
            Level::Ok
        };
        vec![Status::new("safety", level, "")]
    }
}

#[test]
fn a_body_is_halted_also_if_its_robot_cannot_start() {
    let body = Treadmill::default();
    body.drives.store(true, Relaxed);
    let missing = folder("embedded-missing").join("robot.toml");
    assert!(fleet_zenoh::site::join_until(missing, body.clone(), &AtomicBool::new(false)).is_err());
    assert!(!body.drives.load(Relaxed));
}

#[test]
fn a_robot_stands_while_its_body_reports_an_error_of_safety() {
    let site = Site::new("embedded-safety");
    // This robot runs in the test's process, whose working folder is another one.
    let (data, certs) = (site.folder.join("robot-data"), site.folder.join("certs/cart-1"));
    site.edit_robot("\"certs/cart-1\"", &format!("{certs:?}"));
    site.edit_robot(
        "robot.id",
        &format!("data = {data:?}\nrobot.drain_within = 0.1\nrobot.id"),
    );
    let _orchestrators = site.start_orchestrators();
    let (body, stop) = (Treadmill::default(), Arc::new(AtomicBool::new(false)));
    let (file, lent, seen) = (site.folder.join("robot.toml"), body.clone(), stop.clone());
    let robot = std::thread::spawn(move || fleet_zenoh::site::join_until(file, lent, &seen));
    site.run(blocks("sh")[2].lines().nth(1).unwrap());
    until("it drives", || body.drives.load(Relaxed).then_some(()));
    body.is_unsafe.store(true, Relaxed);
    until("it stands", || (!body.drives.load(Relaxed)).then_some(()));
    until("it has given up its task", || {
        (site.ask("explain behind")["phase"] == "open").then_some(())
    });
    assert!(!body.drives.load(Relaxed));
    body.is_unsafe.store(false, Relaxed);
    until("it drives again", || body.drives.load(Relaxed).then_some(()));
    stop.store(true, Relaxed);
    robot.join().unwrap().unwrap();
}

#[test]
fn a_robot_that_cannot_join_names_the_setting() {
    let site = Site::new("embedded-wrong");
    for (old, new, words) in [
        ("robot.id =", "robot.name =", "unknown field `name`"),
        ("robot.id =", "# robot.id =", "robot.id: is missing"),
        ("link.seeds", "# link.seeds", "link.connect: is missing"),
        ("certs/cart-1", "certs/anna", "fleetctl certs issue robot cart-1"),
        ("\"hall\"", "\"yard\"", "tls.folder: is of the fleet hall"),
    ] {
        site.edit_robot(old, new);
        assert_ne!(site.start_robot().end().0, Some(0), "{new}");
        assert!(site.robot_said().contains(words), "{}", site.robot_said());
        site.edit_robot(new, old);
    }
}

#[test]
fn the_manual_and_the_readme_show_the_whole_robot_in_40_lines() {
    assert!(EXAMPLE.lines().count() <= 40);
    assert_eq!(blocks("rust,ignore"), [EXAMPLE]);
    let (_, code) = EXAMPLE.split_once("\n\n").unwrap();
    let readme = fs::read_to_string(checkout().join("README.md")).unwrap();
    assert!(readme.contains(code), "copy the example into README.md");
}

#[test]
fn the_robot_depends_on_no_web_server_telemetry_nvml_or_simulator() {
    let folder = folder("embedded-crate");
    let head = "[workspace]\n[package]\nname = 'cart'\nedition = '2024'\n";
    // This robot needs no patch. It gets those of the manual here, to show that they take effect.
    let patches = &blocks_of("embedding.md", "Patch Zenoh", "toml")[0];
    let manifest = format!("{head}{}{patches}", blocks("toml")[0]);
    fs::write(folder.join("Cargo.toml"), manifest).unwrap();
    fs::copy(checkout().join("Cargo.lock"), folder.join("Cargo.lock")).unwrap();
    fs::create_dir(folder.join("src")).unwrap();
    fs::write(folder.join("src/main.rs"), EXAMPLE).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--offline", "--prefix=none", "--format={p} [{f}]"]);
    let output = cargo.current_dir(&folder).output().unwrap();
    assert!(output.status.success(), "{}", err(&output));
    let tree = out(&output);
    let line = |name: &str| tree.lines().find(|line| line.starts_with(name));
    assert!(line("fleet-site ").is_some(), "{tree}");
    for patch in ["link-tcp", "link-tls"] {
        let mut lines = tree
            .lines()
            .filter(|line| line.starts_with(&format!("zenoh-{patch} ")));
        let is_ours = |line: &str| line.contains(&format!("{patch})"));
        assert!(
            lines.clone().count() > 0 && lines.all(is_ours),
            "{patch} is not used"
        );
    }
    for name in [
        "axum",
        "hyper",
        "opentelemetry",
        "prometheus",
        "nvml",
        "sysinfo",
        "clap",
        "fleet-live",
        "fleet-examples",
        "fleet-simulator",
        "fleet-deploy",
    ] {
        assert_eq!(line(name), None);
    }
    let core = line("fleet-core ").unwrap();
    let mut features = core.rsplit_once('[').unwrap().1.split([',', ']']);
    assert!(!features.any(|feature| feature == "sim"), "{core}");
}
