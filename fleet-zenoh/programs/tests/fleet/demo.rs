//! The demo: three orchestrators and robots, at work.

use std::fs;
use std::net::TcpStream;
use std::process::Stdio;

use serde_json::Value;

use crate::effort::is_left_to_long_run;
use crate::processes::{Process, err, folder, out, program, until};

fn demo(arguments: &[&str]) -> Value {
    let output = program("demo")
        .args(["--json", "--limit", "120"])
        .args(arguments)
        .output()
        .unwrap();
    assert!(output.status.success(), "{arguments:?}: {}", err(&output));
    serde_json::from_slice(&output.stdout).unwrap()
}

#[test]
fn nothing_is_lost_or_done_by_two_when_the_leader_is_killed() {
    let result = demo(&[
        "--size",
        "4",
        "--tasks",
        "20",
        "--service",
        "0.05",
        "--kill-leader",
        "2",
    ]);
    assert_eq!(result["phases"]["done"], 70, "{result}");
    assert_eq!(
        (result["overlaps"].to_string(), result["lost"].to_string()),
        ("[]".into(), "[]".into())
    );
    assert_eq!(
        (&result["ended"]["well"], &result["submitted_to_running"]["count"]),
        (&7.into(), &70.into())
    );
    assert_eq!(result["next_award"].as_array().unwrap().len(), 2);
}

#[test]
fn the_demo_ends_with_a_sentence_and_has_its_table_on_request() {
    let printed = |more: &[&str]| {
        let mut demo = program("demo");
        demo.args("--size 1 --tasks 2 --side 2".split(' ')).args(more);
        let output = demo.output().unwrap();
        assert!(output.status.success(), "{}", err(&output));
        out(&output)
    };
    let plain = printed(&[]);
    assert!(
        plain.starts_with("The fleet finished 2 of 2 tasks in "),
        "{plain}"
    );
    assert!(
        plain.ends_with("run: demo --stay\n") && plain.lines().count() == 2,
        "{plain}"
    );
    let table = printed(&["--details"]);
    assert!(table.contains("submitted to running  p50 "), "{table}");
}

/// Three robots that choose for themselves do six tasks, and this many processes end well.
fn choose(more: &[&str], processes: usize) {
    let few = ["--size", "3", "--tasks", "6", "--service", "0.05", "--strategy"];
    let result = demo(&[&few, more].concat());
    assert_eq!(
        (&result["phases"]["done"], &result["ended"]["well"]),
        (&6.into(), &processes.into()),
        "{result}"
    );
}

#[test]
fn robots_that_choose_for_themselves_do_all_too() {
    if is_left_to_long_run() {
        return;
    }
    for strategy in ["distributed", "hybrid"] {
        choose(&[strategy], 6);
    }
}

#[test]
fn with_certificates_they_go_by_a_router() {
    choose(&["hybrid", "--tls"], 7);
}

#[test]
fn a_demo_that_stays_keeps_delivering_on_a_map_until_it_is_interrupted() {
    let folder = folder("stay");
    let map = folder.join("site.toml");
    fs::write(
        folder.join("row.map"),
        "type octile\nheight 1\nwidth 4\nmap\n..@.\n",
    )
    .unwrap();
    let places = "a = { x = 0.5, y = 0.5 }\nb = { x = 1.5, y = 0.5 }\nwalled-in = { x = 3.5, y = 0.5 }";
    fs::write(&map, format!("file = 'row.map'\n[places]\n{places}")).unwrap();
    let mut command = program("demo");
    command
        .args(["--size", "1", "--stay", "--json", "--map"])
        .arg(map)
        .arg("--keep")
        .arg(&folder);
    let report = folder.join("report.json");
    let demo = Process(
        command
            .stderr(Stdio::piped())
            .stdout(fs::File::create(&report).unwrap())
            .spawn()
            .unwrap(),
    );

    // One robot gets two deliveries at first.
    until("a third delivery is done", || {
        let mut list = program("fleetctl");
        let list = list
            .args(["list", "--json", "--config"])
            .arg(folder.join("fleet.toml"));
        let tasks: Vec<Value> = serde_json::from_slice(&list.output().unwrap().stdout).ok()?;
        for task in &tasks {
            let stops = [0, 1].map(|k| task["stops"][k]["site"].as_str().unwrap_or_default());
            assert!(matches!(stops, ["a", "b"] | ["b", "a"]), "{task}");
        }
        let done = tasks.iter().filter(|task| task["phase"] == "done").count();
        assert!(tasks.len() - done <= 2, "{tasks:?}");
        (done >= 3).then_some(())
    });
    demo.signal("INT");
    let (code, said) = demo.end();
    assert_eq!(code, Some(0), "{said}");
    let report: Value = serde_json::from_slice(&fs::read(report).unwrap()).unwrap();
    assert_eq!(report["ended"]["well"], 4, "{report}");
}

#[test]
fn no_process_is_left_when_the_demo_is_killed() {
    let folder = folder("parent");
    let mut command = program("demo");
    command
        .args(["--size", "2", "--tasks", "1", "--stay", "--keep"])
        .arg(&folder)
        .stderr(Stdio::null())
        .stdout(Stdio::null());
    let demo = Process(command.spawn().unwrap());
    let text = until("the settings are there", || {
        fs::read_to_string(folder.join("fleet.toml")).ok()
    });
    let endpoint = text
        .split("tcp/")
        .nth(1)
        .and_then(|rest| rest.split('"').next())
        .unwrap();
    let connect = || TcpStream::connect(endpoint).ok();
    until("it listens", connect);
    demo.signal("KILL");
    until("it listens no more", || connect().is_none().then_some(()));
}
