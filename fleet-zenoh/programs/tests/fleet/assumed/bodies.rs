//! Real and simulated robots in one fleet, and real robots on a map.

use std::fs;
use std::process::Stdio;

use fleet_deploy::answers;
use serde_json::{Value, json};

use crate::bodies::{SocketPath, c_cart, start_robot};
use crate::processes::{Fleet, Process, err, folder, out, program, until, until_ok};

const DEPOT: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../examples/scenarios/depot/floor.toml"
);

/// A robot with the example cart as its body.
fn start_real(fleet: &Fleet, name: &str) -> (Process, Process, SocketPath) {
    let socket = SocketPath::new(&format!("assumed-{name}"));
    let robot = start_robot(fleet, name, Some(&socket), &[]);
    until("the robot listens", || socket.0.exists().then_some(()));
    let cart = c_cart().arg(&socket.0).stdout(Stdio::null()).spawn();
    (robot, Process(cart.unwrap()), socket)
}

/// A robot that names no body.
fn start_unnamed(fleet: &Fleet, name: &str) -> Process {
    let said = fs::File::create(fleet.folder.join(format!("{name}.said"))).unwrap();
    Process(
        fleet
            .command("robot")
            .args(["--id", name])
            .stderr(said)
            .spawn()
            .unwrap(),
    )
}

/// Waits until just these robots are alive, with these kinds of body.
#[track_caller]
fn has_robots(fleet: &Fleet, expected: &Value) {
    until_ok("these robots are alive", || {
        let status = fleet.status();
        let alive = answers::items(&status["robots"]).filter(|robot| robot["alive"] == true);
        let kinds = alive.map(|robot| (robot["robot"].as_str().unwrap(), robot["body_kind"].clone()));
        (Value::from_iter(kinds) == *expected)
            .then_some(())
            .ok_or(status.clone())
    });
}

/// Waits until both the robot's log and the status say that it is kept out, and name this `line` of the settings.
#[track_caller]
fn is_told(fleet: &Fleet, name: &str, line: &str) {
    until_ok("the robot is kept out", || {
        let said = fs::read_to_string(fleet.folder.join(format!("{name}.said"))).unwrap();
        let status = fleet.status();
        let shown = status["robots_kept_out"][name].as_str().unwrap_or_default();
        let is_told = said.contains(line) && shown.contains(line);
        is_told.then_some(()).ok_or(format!("{said}\n{status}"))
    });
}

fn restart_orchestrator(fleet: &mut Fleet) -> String {
    let orchestrator = fleet.orchestrator.take().unwrap();
    orchestrator.signal("TERM");
    let (_, said) = orchestrator.end();
    fleet.start_orchestrator();
    said
}

#[test]
fn keys_of_a_real_body_are_refused_without_its_kind() {
    let folder = folder("no-body");
    for (key, kind) in [
        ("robot.socket = 'other.sock'", "socket"),
        ("robot.origin = [1, 2, 0]", "socket"),
        ("ros2.work_action = 'work'", "ros2"),
    ] {
        fs::write(folder.join("robot.toml"), key).unwrap();
        let mut robot = program("robot");
        robot.args(["--id", "forgot", "--config", "robot.toml"]);
        let robot = robot.current_dir(&folder).stderr(Stdio::piped()).spawn();
        let (code, said) = Process(robot.unwrap()).end();
        assert_eq!(code, Some(1), "{said}");
        assert!(said.contains(&format!("`robot.body = \"{kind}\"`")), "{said}");
    }
}

#[test]
fn a_robot_that_names_no_body_is_kept_out_of_a_fleet_with_a_real_one() {
    const LINE: &str = "`robot.body = \"simulated\"`";
    let mut fleet = Fleet::new("unnamed-body", 0);
    let _early = start_unnamed(&fleet, "early");
    let _meant = start_robot(&fleet, "meant", None, &[]);
    has_robots(&fleet, &json!({ "early": "simulated", "meant": "simulated" }));

    let real = start_real(&fleet, "real");
    is_told(&fleet, "early", LINE);
    let _late = start_unnamed(&fleet, "late");
    is_told(&fleet, "late", LINE);
    has_robots(&fleet, &json!({ "real": "socket", "meant": "simulated" }));
    let shown = fleet.ctl(&["status"]);
    for word in ["BODY", "socket", "late is kept out"] {
        assert!(out(&shown).contains(word), "{}{}", out(&shown), err(&shown));
    }

    // The orchestrator remembers the real robot, although it does not hear that after its restart.
    let note = fleet.folder.join("data/orchestrator-1.real-bodies");
    until("it is noted", || note.exists().then_some(()));
    drop(real);
    let said = restart_orchestrator(&mut fleet);
    assert!(said.contains("early is kept out"), "{said}");
    let _next = start_unnamed(&fleet, "next");
    is_told(&fleet, "next", LINE);
    has_robots(&fleet, &json!({ "meant": "simulated" }));
}

#[test]
fn two_real_robots_on_a_map_wait_until_the_site_decides_on_traffic_control() {
    let mut fleet = Fleet::with("undecided-traffic", 0, &format!("map = {DEPOT:?}\n"));
    let _first = start_real(&fleet, "first");
    has_robots(&fleet, &json!({ "first": "socket" }));
    fleet.submit(r#"{"id": "kept", "release": "2099-01-01T00:00Z", "stops": [{"site": "dock"}]}"#);

    let _second = start_real(&fleet, "second");
    for name in ["first", "second"] {
        is_told(&fleet, name, "`traffic.enabled = true`");
    }
    has_robots(&fleet, &json!({}));

    let settings = fleet.folder.join("fleet.toml");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(&settings, format!("{text}traffic.enabled = false\n")).unwrap();
    let said = restart_orchestrator(&mut fleet);
    assert!(said.contains("`traffic.enabled = false`"), "{said}");
    has_robots(&fleet, &json!({ "first": "socket", "second": "socket" }));
    assert_ne!(fleet.task("kept").0, "failed");
}
