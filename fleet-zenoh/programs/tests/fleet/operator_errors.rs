//! What people do to a site: a copied file, a lost folder, settings that differ. Each broke a promise once.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use fleet_deploy::log::{self, Line};
use serde_json::{Value, json};

use crate::processes::{
    Fleet, Process, copy, err, fed, folder, free_port, program, three_orchestrators, until, until_ok,
};

/// What a program wrote on its standard error.
fn said(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_default()
}

#[track_caller]
pub(crate) fn says(path: &Path, words: &str) {
    until_ok(&format!("{} says '{words}'", path.display()), || {
        let said = said(path);
        said.contains(words).then_some(()).ok_or(said)
    });
}

/// Starts a program that is set up by a file with this text; what it says is in the file beside.
pub(crate) fn start(name: &str, folder: &Path, file: &str, text: &str, more: &[&str]) -> (Process, PathBuf) {
    let (config, said) = (
        folder.join(format!("{file}.toml")),
        folder.join(format!("{file}.err")),
    );
    fs::write(&config, text).unwrap();
    let mut command = program(name);
    command.arg("--config").arg(&config).args(more);
    command.arg("--data").arg(folder.join(format!("{file}.data")));
    let command = command.stdin(Stdio::null()).stdout(Stdio::null());
    let child = command.stderr(fs::File::create(&said).unwrap()).spawn().unwrap();
    (Process(child), said)
}

/// All that these logs say, where each stands for a process of its own.
fn lines(logs: &[PathBuf]) -> Vec<Line> {
    let mut all = Vec::new();
    for (k, path) in logs.iter().enumerate() {
        let mut lines = log::read(std::slice::from_ref(path)).unwrap_or_default();
        lines
            .iter_mut()
            .for_each(|line| line.robot = format!("{} {k}", line.robot));
        all.append(&mut lines);
    }
    all
}

fn tasks(count: usize, seconds: f64) -> String {
    let task = |k| json!({ "id": format!("t{k}"), "stops": [{ "x": k, "y": 1, "service": seconds }] });
    (0..count).map(task).collect::<Value>().to_string()
}

#[test]
fn a_copied_robot_is_kept_out_and_says_so() {
    let fleet = Fleet::new("copied", 1);
    let text = fs::read_to_string(fleet.folder.join("fleet.toml")).unwrap();
    assert!(fleet.ctl_with(&["submit"], &tasks(4, 1.5)).status.success());
    let log = fleet.folder.join("copy.jsonl");
    let log_path = log.display().to_string();
    let more = ["--id", "robot-1", "--at", "20,0", "--log", &log_path];
    // With a battery, the program calls its node also while that is kept out.
    let text = text + "robot.battery = { capacity = 1e6 }\n";
    let (_copy, heard) = start("robot", &fleet.folder, "copy", &text, &more);
    says(
        &heard,
        "kept out of the fleet: another process works under this name",
    );
    until("all is done", || {
        (0..4)
            .all(|k| fleet.task(&format!("t{k}")).0 == "done")
            .then_some(())
    });
    let lines = lines(&[fleet.log(1), log]);
    assert_eq!(log::judge(&lines).overlaps, [""; 0]);
    assert!(
        !lines
            .iter()
            .any(|line| line.what == "start" && line.robot.ends_with('1')),
        "it did nothing"
    );
    assert!(!said(&heard).contains("no majority"), "{}", said(&heard));
}

#[test]
fn an_orchestrator_that_lost_its_folder_learns_its_tasks_from_the_robots() {
    let mut fleet = Fleet::new("forgetful", 2);
    assert!(fleet.ctl_with(&["submit"], &tasks(13, 1.0)).status.success());
    let count = |phase| fleet.json(&["list", "--phase", phase]).as_array().unwrap().len();
    let has_begun = |k| lines(&[fleet.log(k)]).iter().any(|line| line.what == "begin");
    until("they work", || (has_begun(1) && has_begun(2)).then_some(()));
    // A robot gets only its next few tasks, and knows no others.
    until("they have all tasks", || (count("open") == 0).then_some(()));
    fleet.orchestrator = None; // as kill -9 does
    fs::remove_file(fleet.folder.join("data/orchestrator-1.journal")).unwrap();
    fleet.start_orchestrator();
    let judged = || log::judge(&lines(&[fleet.log(1), fleet.log(2)]));
    until("all tasks are done", || {
        (judged().finished.len() == 13).then_some(())
    });
    let verdict = judged();
    assert_eq!((verdict.overlaps, verdict.repeated), (vec![], vec![]));
}

#[test]
fn a_robot_takes_over_the_lease_of_its_fleet() {
    let fleet = Fleet::with("lease", 1, "timing.lease = 5");
    let text = fs::read_to_string(fleet.folder.join("fleet.toml")).unwrap();
    let text = text.replace("timing.lease = 5", "timing.lease = 30");
    let (_robot, heard) = start("robot", &fleet.folder, "robot-2", &text, &["--id", "robot-2"]);
    says(&heard, "timing.lease is 5s (drift 0.001), not 30s (drift 0.001)");
    until("both are there", || (fleet.alive() == 2).then_some(()));
}

#[test]
fn a_robot_that_lost_its_folder_after_its_third_start_works_at_once() {
    let mut fleet = Fleet::new("folder", 1);
    for _ in 0..2 {
        fleet.robots.clear();
        fleet.robots.push(fleet.start_robot(1));
        until("it is back", || (fleet.alive() == 1).then_some(()));
    }
    fleet.robots.clear();
    fs::remove_file(fleet.folder.join("data/robot-1.journal")).unwrap();
    fleet.robots.push(fleet.start_robot(1));
    assert!(fleet.ctl_with(&["submit"], &tasks(1, 0.1)).status.success());
    until("it works", || (fleet.task("t0").0 == "done").then_some(()));
}

#[test]
fn an_orchestrator_with_another_order_is_kept_out_until_its_file_is_mended() {
    let folder = folder("order");
    let ports = [free_port(), free_port(), free_port()];
    let endpoints = ports.map(|port| format!("tcp/127.0.0.1:{port}"));
    let file =
        |order: &str| format!("fleet = 'order'\norchestrators = {order}\nlink.connect = {endpoints:?}\n");
    let (right, wrong) = (file("['one', 'two', 'three']"), file("['one', 'three', 'two']"));
    let begin = |name: &str, k: usize, text: &str| {
        let listen = ["--id", name, "--listen", &endpoints[k]];
        start("orchestrator", &folder, name, text, &listen)
    };
    let (one, _) = begin("one", 0, &right);
    let (_two, _) = begin("two", 1, &right);
    let (three, heard) = begin("three", 2, &wrong);
    says(
        &heard,
        "orchestrators is [one, three, two] in three, [one, two, three] in",
    );
    // The file is mended; it learns what the others know.
    drop(three);
    let (_three, heard) = begin("three", 2, &right);
    says(&heard, "It has learned of");
    let robot = |k: usize, speed: f64| {
        let text = format!("{right}robot = {{ id = 'robot-{k}', at = [0.0, 0.0], speed = {speed:?} }}\n");
        start("robot", &folder, &format!("robot-{k}"), &text, &[]).0
    };
    // It begins at once, and is too slow ever to finish.
    let slow = robot(1, 0.1);
    let ctl = |arguments: &[&str], input: &str| {
        let mut command = program("fleetctl");
        command
            .arg("--config")
            .arg(folder.join("one.toml"))
            .args(["--timeout", "20", "--json"]);
        fed(command.args(arguments), input)
    };
    let task = || {
        let list: Value = serde_json::from_slice(&ctl(&["list"], "").stdout).ok()?;
        Some((list[0]["phase"].clone(), list[0]["robot"].as_str()?.to_owned()))
    };
    let submitted = ctl(
        &["submit"],
        r#"{"id": "t", "stops": [{"x": 0, "y": 0}, {"x": 30, "y": 0}]}"#,
    );
    assert!(submitted.status.success(), "{}", err(&submitted));
    let (_, worker) = until("a robot works at it", || {
        task().filter(|(phase, _)| phase == "running")
    });
    // First the leader dies, then the robot at work: the next orchestrator leads, and gives the task to the other robot.
    drop(one);
    drop(slow);
    let _other = robot(2, 50.0);
    until("the other one has done it", || {
        task().filter(|(phase, robot)| phase == "done" && *robot != worker)
    });
}

/// The files and commands of the manual, as they stand there but for the port.
#[test]
fn the_three_commands_of_the_manual_start_a_site() {
    let manual = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/src/deploy.md");
    let manual = fs::read_to_string(manual).unwrap();
    let section = manual.split("## Three commands").nth(1).expect("the section");
    let section = section.split("\n## ").next().unwrap();
    let port = free_port().to_string();
    let folder = folder("manual");
    let mut blocks = section.split("```").skip(1).step_by(2);
    let mut commands = String::new();
    for block in &mut blocks {
        let (kind, text) = block.split_once('\n').unwrap();
        match kind {
            "sh" => commands += &text.replace("7447", &port),
            _ => {
                let (name, text) = text.split_once('\n').unwrap(); // the first line names the file
                let name = name.trim_start_matches(['#', ' ']);
                assert!(text.lines().count() <= 5, "{name}: {text}");
                fs::write(folder.join(name), text.replace("7447", &port)).unwrap();
            }
        }
    }
    let mut running = Vec::new();
    for command in commands.lines() {
        let words: Vec<&str> = command.split('#').next().unwrap().split_whitespace().collect();
        let mut command = program(words[0]);
        command
            .args(&words[1..])
            .current_dir(&folder)
            .stdin(Stdio::null());
        if words[0] == "fleetctl" {
            until_ok("the command succeeds", || {
                let output = command.output().unwrap();
                output.status.success().then_some(()).ok_or(err(&output))
            });
        } else {
            let quiet = command.stdout(Stdio::null()).stderr(Stdio::null());
            running.push(Process(quiet.spawn().unwrap()));
            std::thread::sleep(Duration::from_millis(10)); // as somebody types
        }
    }
    until_ok("the task is done", || {
        let mut list = program("fleetctl");
        list.args(["--connect", &format!("quic/127.0.0.1:{port}"), "list", "--json"]);
        let output = list.output().unwrap();
        let done = String::from_utf8_lossy(&output.stdout)
            .matches(r#""phase":"done""#)
            .count();
        (done > 0).then_some(()).ok_or(err(&output))
    });
}

#[test]
fn an_orchestrator_with_a_copied_folder_learns_from_the_others_what_it_missed() {
    let folder = folder("restored");
    let (endpoints, text) = three_orchestrators("restored", &folder);
    let run = |id: &str, file: &str, endpoint: usize| {
        let more = ["--id", id, "--listen", &endpoints[endpoint]];
        start("orchestrator", &folder, file, &text, &more)
    };
    let (first, heard) = run("o1", "o1", 0);
    let _others = [run("o2", "o2", 1), run("o3", "o3", 2)];
    says(&heard, "ready, start 1");
    let submit = |task: &str| {
        let mut command = program("fleetctl");
        command.arg("--config").arg(folder.join("o2.toml")).arg("submit");
        until_ok("a task is accepted", || {
            let output = fed(
                &mut command,
                &format!(r#"{{"id": "{task}", "stops": [{{"x": 1, "y": 1}}]}}"#),
            );
            output.status.success().then_some(()).ok_or(err(&output))
        });
    };
    submit("before");
    copy(&folder.join("o1.data"), &folder.join("copy.data"));
    submit("after");
    drop(first);
    let (_copy, heard) = run("o1", "copy", 0);
    says(
        &heard,
        "is a copy: o1 learns from the others what it may have missed",
    );
    says(&heard, "ready, start 3");
}
