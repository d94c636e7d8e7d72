//! Calendars that are wrong, and that are set while the fleet works. Leases go by the clocks that only run forward, and each node
//! by its own.
//!
//! It needs `libfaketime`; without it, or without namespaces, it says so and is left out.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use fleet_core::UtcTime;
use fleet_deploy::ask::Client;
use fleet_site::protocol::{Explain, Submit};
use serde_json::{Value, json};

use crate::chaos::{ORCHESTRATORS, fleet_of, orchestrator, robot};
use crate::operator_errors::{says, start};
use crate::processes::{
    Fleet, LONG, Process, err, fed, folder, leave_out, out, program, three_orchestrators, until, until_ok,
};
use crate::stock;

/// How far the clock of each robot is ahead, in seconds.
fn ahead(name: &str) -> f64 {
    match name {
        "robot-1" => 86_400.0,
        "robot-2" => -3_600.0,
        _ => 0.0,
    }
}

pub(crate) fn library() -> Option<PathBuf> {
    let libraries = fs::read_dir("/usr/lib").ok()?.flatten().map(|entry| entry.path());
    let mut found = libraries.map(|folder| folder.join("faketime/libfaketime.so.1"));
    let found = found.find(|path| path.exists());
    if found.is_none() {
        leave_out(
            "FLEET_REQUIRE_FAKETIME",
            "no libfaketime: apt-get install faketime",
        );
    }
    found
}

/// The environment of a program whose calendar is an hour ahead.
fn an_hour_ahead() -> Option<[(&'static str, String); 3]> {
    Some([
        ("LD_PRELOAD", library()?.display().to_string()),
        ("FAKETIME", "+1h".to_owned()),
        ("FAKETIME_DONT_FAKE_MONOTONIC", "1".to_owned()),
    ])
}

fn in_minutes(minutes: u64) -> String {
    let now: UtcTime = fleet_zenoh::site::node::utc();
    (now + std::time::Duration::from_secs(minutes * 60)).to_string()
}

/// From now on the program whose file this is has a clock that is ahead by this many seconds.
fn set(file: &Path, seconds: f64) {
    let new = file.with_extension("new");
    fs::write(&new, format!("{seconds:+.0}")).unwrap();
    fs::rename(new, file).unwrap();
}

#[test]
fn clocks_that_are_wrong_or_set_cost_no_task_and_give_none_to_two() {
    let Some(library) = library() else { return };
    let folder = folder("clocks-of");
    let file = |name: &str| folder.join(name);
    let fleet = fleet_of("clocks", ORCHESTRATORS, |member| {
        let file = file(&member.name);
        set(&file, ahead(&member.name));
        member.in_environment([
            ("LD_PRELOAD", library.display().to_string()),
            ("FAKETIME_TIMESTAMP_FILE", file.display().to_string()),
            ("FAKETIME_NO_CACHE", "1".to_owned()),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1".to_owned()),
        ])
    });
    let Some(mut fleet) = fleet else { return };
    for (k, seconds) in [(1, 3_600.0), (2, -7_200.0), (1, -86_400.0)] {
        // Counted first, because all new tasks may be done before a slow answer comes.
        let done = fleet.done();
        fleet.submit(20);
        until("some work is done", || (fleet.done() > done).then_some(()));
        set(&file(&orchestrator(k)), seconds);
    }
    // One that begins anew has yet another idea of the time.
    fleet.kill(&orchestrator(1));
    set(&file(&orchestrator(1)), 0.0);
    fleet.start(&orchestrator(1));
    fleet.submit(10);
    fleet.ends_well_by(ahead);
    let first = fs::read_to_string(fleet.log(&robot(1))).unwrap();
    let now = fleet_zenoh::site::node::utc().as_secs_f64();
    let at = first.split_once("\"at\":").unwrap().1.split_once(',').unwrap().0;
    assert!(
        at.parse::<f64>().unwrap() > now + 80_000.0,
        "its clock was not ahead"
    );
}

#[test]
fn a_robot_whose_clock_is_ahead_begins_no_task_before_its_release() {
    let Some(ahead) = an_hour_ahead() else { return };
    let (fleet, said) = (
        Fleet::new("robot-ahead", 0),
        folder("robot-ahead-says").join("err"),
    );
    let mut robot = fleet.command("robot");
    robot.args(["--id", "r1"]).envs(ahead);
    let _robot = Process(robot.stderr(fs::File::create(&said).unwrap()).spawn().unwrap());
    until("the robot is there", || (fleet.alive() == 1).then_some(()));
    let stop = |x: f64| json!([{ "x": x, "y": 0 }]);
    // A robot that takes the first task for released does it first: it is more urgent, and on the way.
    let tasks = json!([
        { "id": "later", "priority": "critical", "release": in_minutes(30), "stops": stop(1.0) },
        { "id": "now", "deadline": in_minutes(10), "stops": stop(20.0) },
    ]);
    assert!(fleet.ctl_with(&["submit"], &tasks.to_string()).status.success());
    until("a task is done", || {
        let mut phases = ["later", "now"].into_iter().map(|task| fleet.task(task).0);
        phases.any(|phase| phase == "done").then_some(())
    });
    assert_ne!(fleet.task("later").0, "done");
    says(&said, "r1 goes by the fleet's");
}

#[test]
fn a_leader_whose_clock_is_ahead_fails_no_task_and_is_the_one_that_health_names() {
    let Some(ahead) = an_hour_ahead() else { return };
    let folder = folder("leader-ahead");
    let (endpoints, text) = three_orchestrators("leader-ahead", &folder);
    let file = folder.join("fleet.toml");
    fs::write(&file, text).unwrap();
    let command = |name: &str, arguments: &[&str]| {
        let mut command = program(name);
        command.arg("--config").arg(&file).args(arguments);
        command
    };
    let begin = |(k, name): (usize, &str)| {
        let mut command = command("orchestrator", &["--id", name, "--listen", &endpoints[k]]);
        command.envs(ahead.clone().into_iter().filter(|_| k == 0));
        Process(command.stderr(Stdio::null()).spawn().unwrap())
    };
    let _orchestrators: Vec<Process> = ["o1", "o2", "o3"].into_iter().enumerate().map(begin).collect();
    let mut robot = command("robot", &["--id", "r1", "--speed", "20"]);
    let _robot = Process(robot.stderr(Stdio::null()).spawn().unwrap());
    let ask = |arguments: &[&str]| -> Value {
        let output = command("fleetctl", arguments).arg("--json").output().unwrap();
        serde_json::from_str(&out(&output)).unwrap_or_default()
    };
    until("the first orchestrator leads", || {
        let status = ask(&["status"]);
        let leader = status
            .as_array()?
            .iter()
            .find(|one| fleet_deploy::answers::leads(one))?;
        (leader["orchestrator"] == "o1").then_some(())
    });
    let task = json!({ "id": "soon", "deadline": in_minutes(10), "stops": [{ "x": 1, "y": 0 }] });
    let output = fed(
        &mut command("fleetctl", &["submit", "--timeout", "20"]),
        &task.to_string(),
    );
    assert!(output.status.success(), "{}", err(&output));
    let end = until("the task ends", || {
        Some(ask(&["explain", "soon"])["phase"].clone()).filter(|phase| phase == "done" || phase == "failed")
    });
    assert_eq!(end, "done");
    until_ok("health names the wrong clock only", || {
        let health = ask(&["health"]);
        let is_wrong = |check: &Value| check["name"] == "clock-offset" && check["level"] == "ERROR";
        let nodes = health["nodes"].as_array().into_iter().flatten();
        let wrong = nodes.filter(|node| fleet_deploy::answers::items(&node["checks"]).any(is_wrong));
        let wrong: Vec<&Value> = wrong.map(|node| &node["node"]).collect();
        (wrong == ["o1"]).then_some(()).ok_or_else(|| health.clone())
    });
}

#[test]
fn an_orchestrator_without_the_rounds_of_the_others_is_kept_out_and_the_rounds_run() {
    let folder = folder("other-rounds");
    let (endpoints, plain) = three_orchestrators("other-rounds", &folder);
    // The same tasks, saved in two ways.
    fs::write(folder.join("o2.csv"), "id,x,y\ngate,1,0\n").unwrap();
    fs::write(folder.join("o3.csv"), "y;x;id\r\n0;1.0;gate\r\n").unwrap();
    let begin = |k: usize, name: &str| {
        let round = format!(
            "zone = 'Asia/Tokyo'\nround = [{{ name = 'patrol', when = '* * * * * *', tasks = '{name}.csv' }}]"
        );
        let text = plain.clone() + if k == 0 { "" } else { &round };
        start(
            "orchestrator",
            &folder,
            name,
            &text,
            &["--id", name, "--listen", &endpoints[k]],
        )
    };
    let [(_first, said), _second, _third] = [begin(0, "o1"), begin(1, "o2"), begin(2, "o3")];
    says(&said, "zone is not set in o1, Asia/Tokyo in o");
    says(&said, "round is not set in o1, [patrol] with the hash");
    says(&folder.join("o2.err"), "round patrol of");
}

#[test]
fn an_orchestrator_whose_clock_is_days_ahead_reads_a_time_as_one_of_the_fleets_day() {
    let Some(mut ahead) = an_hour_ahead() else { return };
    ahead[1].1 = "+5d".to_owned();
    let folder = folder("days-ahead");
    let (endpoints, text) = three_orchestrators("days-ahead", &folder);
    let (file, said) = (folder.join("fleet.toml"), folder.join("o1.err"));
    fs::write(&file, text).unwrap();
    let begin = |(k, name): (usize, &str)| {
        let mut command = program("orchestrator");
        command
            .arg("--config")
            .arg(&file)
            .args(["--id", name, "--listen", &endpoints[k]]);
        command.envs(ahead.clone().into_iter().filter(|_| k == 0));
        let log = fs::File::create(folder.join(format!("{name}.err"))).unwrap();
        Process(command.stderr(log).spawn().unwrap())
    };
    let _orchestrators: Vec<Process> = ["o1", "o2", "o3"].into_iter().enumerate().map(begin).collect();
    says(&said, "o1 goes by the fleet's");
    let client = Client {
        session: stock::open("client", "connect/endpoints", &endpoints[0]).unwrap(),
        fleet: "days-ahead".parse().unwrap(),
        caller: "anna".into(),
        within: LONG,
    };
    let task = json!({ "id": "t", "release": "14:00", "stops": [{ "x": 1, "y": 0 }] });
    // An orchestrator that reads another day refuses the task, or makes the others refuse it.
    for answer in client.request_all(&Submit::new(vec![task])).unwrap() {
        assert_eq!(answer.accepted, ["t"]);
    }
    let state = client.request(&Explain::new("t")).unwrap().into_json();
    let days = (state["release"].as_f64().unwrap() - fleet_zenoh::site::node::utc().as_secs_f64()) / 86_400.0;
    assert!(days.abs() < 1.5, "{state}");
}
