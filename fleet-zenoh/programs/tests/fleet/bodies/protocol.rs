//! The test plays a body, line by line, against the real `robot` and an orchestrator.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};
use std::{fs, thread};

use serde_json::{Value, json};

use super::{SocketPath, beside, python, start_robot, submit};
use crate::processes::{Fleet, LONG, Process, err, fed, leave_out, out, program, until};

/// The test sends state lines only while it waits for a line.
const PATIENT: &str = "robot.capacity = [10]\nrobot.silence = 60.0\n";

pub(super) struct Played {
    stream: UnixStream,
    lines: Receiver<Value>,
    pub(super) state: Value,
    /// When each state line was sent.
    sent: Vec<Instant>,
    /// All lines from `robot`.
    heard: Vec<Value>,
}

impl Played {
    pub(super) fn connect(socket: &SocketPath, stops_itself: bool) -> Self {
        Self::greet(socket, &json!({"hello": 1, "stops_itself": stops_itself}))
    }

    fn greet(socket: &SocketPath, hello: &Value) -> Self {
        let stream = until("`robot` listens", || UnixStream::connect(&socket.0).ok());
        let ((tell, lines), reader) = (channel(), BufReader::new(stream.try_clone().unwrap()));
        thread::spawn(move || {
            reader
                .lines()
                .map_while(Result::ok)
                .try_for_each(|line| tell.send(line.parse().unwrap()))
        });
        let state = json!({"pose": [0, 0, 0], "load": 0});
        let mut body = Played {
            stream,
            lines,
            state,
            sent: Vec::new(),
            heard: Vec::new(),
        };
        body.send(hello);
        body
    }

    fn send(&mut self, line: &impl ToString) {
        // A connection that is closed shows as a line that does not come.
        let _ = self.stream.write_all((line.to_string() + "\n").as_bytes());
    }

    pub(super) fn hang_up(self) {
        self.stream.shutdown(std::net::Shutdown::Both).unwrap();
    }

    pub(super) fn tell(&mut self) {
        self.state["seq"] = self.sent.len().into();
        self.sent.push(Instant::now());
        self.send(&self.state.to_string());
    }

    /// The next line that is wanted. The body tells its state meanwhile.
    #[track_caller]
    fn next(&mut self, is_wanted: impl Fn(&Value) -> bool) -> Value {
        let end = Instant::now() + LONG;
        while Instant::now() < end {
            match self.lines.recv_timeout(Duration::from_millis(50)) {
                Ok(line) => self.heard.push(line),
                Err(RecvTimeoutError::Disconnected) => break,
                Err(RecvTimeoutError::Timeout) => {
                    self.tell();
                    continue;
                }
            }
            if let Some(line) = self.heard.last().filter(|line| is_wanted(line)) {
                return line.clone();
            }
        }
        panic!("the line has not come: {:?}", self.heard);
    }

    /// The next command or halt must be `word`.
    #[track_caller]
    pub(super) fn gets(&mut self, word: &str) -> Value {
        let line = self.next(|line| line["id"].is_u64() && line["do"] != "continue");
        assert_eq!(line["do"], word, "{line}");
        line
    }

    pub(super) fn answer(&mut self, command: &Value, end: &str) {
        if command["do"] == "drive" && end == "done" {
            self.state["pose"] = json!([command["x"], command["y"], 0]);
        }
        if let Some(change) = command["load"][0].as_f64().filter(|_| end == "done") {
            self.state["load"] = (self.state["load"].as_f64().unwrap() + change).into();
        }
        self.tell();
        self.send(&json!({"id": command["id"], "is": end, "load": self.state["load"]}));
    }

    #[track_caller]
    pub(super) fn does(&mut self, word: &str) -> Value {
        let command = self.gets(word);
        self.answer(&command, "done");
        command
    }
}

pub(super) fn site(name: &str, settings: &str, stops_itself: bool) -> (Fleet, SocketPath, Process, Played) {
    let (fleet, socket) = (
        Fleet::with(name, 0, &format!("{PATIENT}{settings}")),
        SocketPath::new(name),
    );
    let robot = start_robot(&fleet, "cart", Some(&socket), &[]);
    let mut body = Played::connect(&socket, stops_itself);
    assert_eq!(body.next(|_| true)["robot"], "cart");
    (fleet, socket, robot, body)
}

pub(super) fn delivery() -> Value {
    json!({"id": "WMS-2026-12-27-000001", "on_loss": "ask", "stops": [
        {"x": 2, "y": 0, "action": "pick", "parameters": {"force": 2.5}, "load": [1]},
        {"x": 9, "y": 0, "action": "drop", "load": [-1]},
    ]})
}

fn until_said(fleet: &Fleet, command: &[&str], words: &str) {
    until(words, || out(&fleet.ctl(command)).contains(words).then_some(()));
}

fn until_done(fleet: &Fleet) {
    until("it is done", || {
        (fleet.task("WMS-2026-12-27-000001").0 == "done").then_some(())
    });
}

#[test]
fn a_delivery_goes_through_a_door_in_the_frame_of_the_body_and_all_lines_fit_the_schema() {
    let settings = "robot.origin = [2.0, -1.0, 1.5707963267948966]\n\
        resources = [{ name = 'gate', kind = 'door', regions = [[5, -1, 6, 1]] }]\n";
    let (fleet, socket, _robot, mut body) = site("body-door", settings, true);
    assert_eq!(
        fs::metadata(&socket.0).unwrap().permissions().mode() & 0o777,
        0o600
    );
    submit(&fleet, &delivery());
    let drive = body.does("drive");
    assert!(
        (drive["x"].as_f64().unwrap() - 1.0).hypot(drive["y"].as_f64().unwrap()) < 1e-9,
        "{drive}"
    );
    let pick = body.does("work");
    assert_eq!(
        (&pick["name"], &pick["parameters"]),
        (&delivery()["id"], &json!({"force": 2.5}))
    );
    let mut words = Vec::new();
    while words.last().is_none_or(|word| word != "work") {
        let command = body.next(|line| line["for"].is_f64() && line["do"] != "continue");
        body.answer(&command, "done");
        let word = command["resource"].as_str().or(command["do"].as_str());
        words.push(word.unwrap().to_owned());
    }
    assert_eq!(words[..3], ["drive", "gate", "drive"]);
    until_done(&fleet);

    let Some(mut validate) = python("tests/bodies/validate.py") else {
        return;
    };
    let manual = fs::read_to_string(beside("../../docs/src/body-protocol.md")).unwrap();
    let shown = manual
        .lines()
        .filter_map(|line| line.strip_prefix("< ").or(line.strip_prefix("> ")));
    let good: Vec<Value> = shown
        .map(|line| line.parse().unwrap())
        .chain(body.heard)
        .collect();
    let bad =
        json!([{"seq": 1, "battery": 80}, {"id": 1, "is": "over"}, {"do": "drive", "id": 1, "x": 1, "y": 1}]);
    let schema: Value = out(&program("robot").arg("body-schema").output().unwrap())
        .parse()
        .unwrap();
    let output = fed(
        &mut validate,
        &json!({"schema": schema, "good": good, "bad": bad}).to_string(),
    );
    match output.status.code() {
        Some(4) => leave_out(
            "FLEET_REQUIRE_PYPI",
            "Python has no package `jsonschema` to check the body protocol's schema",
        ),
        code => assert_eq!(code, Some(0), "{}", err(&output)),
    }
}

#[test]
fn bad_lines_and_a_second_body_get_errors_and_lose_no_task() {
    let (fleet, socket, _robot, mut body) = site("body-lines", "", true);
    submit(&fleet, &delivery());
    let drive = body.gets("drive");
    for (line, field) in [
        (json!({"id": drive["id"], "is": "ok"}).to_string(), "is"),
        (json!({"seq": 0, "pose": [9, 9, 0]}).to_string(), "seq"),
        (json!({"seq": 1e9, "pose": "here"}).to_string(), "pose"),
        ("x".repeat(1 << 20), ""),
    ] {
        body.send(&line);
        assert_eq!(body.next(|line| line["error"].is_string())["field"], field);
    }
    let refusal = Played::connect(&socket, true).next(|_| true);
    assert!(
        refusal["error"].as_str().unwrap().contains("another body"),
        "{refusal}"
    );
    let (code, _) = start_robot(&fleet, "twin", Some(&socket), &[]).end();
    let said = fs::read_to_string(fleet.folder.join("twin.said")).unwrap();
    assert!(
        code == Some(1) && said.contains("another program listens there"),
        "{said}"
    );

    body.answer(&drive, "done");
    for word in ["work", "drive", "work"] {
        body.does(word);
    }
    until_done(&fleet);
}

#[test]
fn no_command_outlasts_the_lease() {
    let (mut fleet, _socket, _robot, mut body) =
        site("body-lease", "timing = { lease = 10.0, stopping = 4.0 }\n", true);
    submit(&fleet, &delivery());
    body.gets("drive");
    fleet.orchestrator = None;
    let last = Instant::now() + Duration::from_secs(6);
    body.gets("halt");
    let end = |line: &Value| {
        Some(body.sent[line["seq"].as_u64()? as usize] + Duration::from_secs_f64(line["for"].as_f64()?))
    };
    let ends: Vec<Instant> = body.heard.iter().filter_map(end).collect();
    assert!(
        ends.len() > 1 && ends.iter().all(|end| *end <= last),
        "{:?}",
        body.heard
    );
}

#[test]
fn a_halt_that_crosses_a_pick_neither_repeats_nor_forgets_it() {
    for (end, load, next) in [
        ("done", 0, Some("drive")),
        ("stopped", 0, Some("work")),
        ("stopped", 1, None),
    ] {
        let (fleet, _socket, _robot, mut body) = site(&format!("body-{end}-{load}"), "", true);
        submit(&fleet, &delivery());
        body.does("drive");
        let pick = body.gets("work");
        thread::scope(|scope| {
            let halt = scope.spawn(|| fleet.ctl(&["halt", "cart"]));
            body.gets("halt");
            body.state["load"] = load.into();
            body.answer(&pick, end);
            assert!(halt.join().unwrap().status.success());
        });
        let resumed = fleet.ctl(&["resume", "--robot", "cart"]);
        assert!(resumed.status.success(), "{}", err(&resumed));
        assert_eq!(body.does("drive")["x"], 2.0);
        match next {
            Some(word) => assert_eq!(body.gets(word)["x"], json!((word == "drive").then_some(9.0))),
            None => {
                until_said(&fleet, &["list"], "cart may carry the load");
                // A person takes the load back, and the same robot starts afresh.
                body.state["load"] = 0.into();
                body.tell();
                for order in [&["clear", "cart"][..], &["reopen", "WMS-2026-12-27-000001"]] {
                    assert!(fleet.ctl(order).status.success());
                }
                body.does("drive");
                assert_eq!(body.gets("work")["action"], "pick");
            }
        }
    }
}

#[test]
fn a_body_that_has_lost_its_load_delivers_nothing() {
    let (fleet, _socket, _robot, mut body) = site("body-empty", "", true);
    submit(&fleet, &delivery());
    body.does("drive");
    body.does("work");
    body.state["load"] = 0.into();
    let drive = body.gets("drive");
    body.answer(&drive, "done");
    until_said(&fleet, &["status"], "has lost its load");
    until_said(&fleet, &["list"], "cart carries the load");
    assert_eq!(body.lines.try_iter().find(|line| line["do"] == "work"), None);
    // A person has found the load, and puts it back.
    body.state["load"] = 1.into();
    body.does("drive");
    assert_eq!(body.does("work")["action"], "drop");
    until_done(&fleet);
}

#[test]
fn a_body_with_a_load_that_no_task_explains_picks_nothing_until_it_is_empty() {
    let (fleet, _socket, _robot, mut body) = site("body-loaded", "", true);
    body.state["load"] = 1.into();
    body.tell();
    until_said(&fleet, &["status"], "carries a load that no task explains");
    submit(&fleet, &delivery());
    until_said(&fleet, &["list"], "open");
    assert_eq!(body.lines.try_iter().find(|line| line["id"].is_u64()), None);
    body.state["load"] = 0.into();
    body.does("drive");
    assert_eq!(body.gets("work")["action"], "pick");
}

#[test]
fn one_order_lets_a_robot_try_its_failed_work_again() {
    let (fleet, _socket, _robot, mut body) = site("body-again", "", true);
    submit(&fleet, &delivery());
    for word in ["drive", "work", "drive"] {
        body.does(word);
    }
    let work = body.gets("work");
    body.answer(&work, "failed");
    until_said(&fleet, &["list"], "it waits for this robot");
    assert!(fleet.ctl(&["resume", "--robot", "cart"]).status.success());
    body.does("drive");
    assert_eq!(body.does("work")["action"], "drop");
    until_done(&fleet);
}

#[test]
fn a_pose_outside_the_map_is_an_error_of_health() {
    let map = crate::traffic::hall::rooms(&crate::processes::folder("body-outside-map"));
    let (fleet, _socket, _robot, mut body) = site("body-outside", &format!("map = {map:?}\n"), true);
    for (x, is_outside) in [(1.5, false), (90.0, true), (1.5, false)] {
        body.state["pose"] = json!([x, 1.5, 0]);
        until("the health follows the pose", || {
            body.tell();
            let said = out(&fleet.ctl(&["health"]));
            (fleet.alive() == 1 && said.contains("no free floor at (90.0, 1.5)") == is_outside).then_some(())
        });
    }
}

#[test]
fn a_body_that_is_unavailable_says_why_and_gets_the_task_later() {
    let (fleet, _socket, _robot, mut body) = site("body-manual", "", true);
    body.state["unavailable"] = "in manual mode".into();
    until("people see why", || {
        body.tell();
        out(&fleet.ctl(&["health"]))
            .contains("in manual mode")
            .then_some(())
    });
    submit(&fleet, &delivery());
    until("the task says why it waits", || {
        body.tell();
        out(&fleet.ctl(&["list"])).contains("availability").then_some(())
    });
    body.state["unavailable"] = Value::Null;
    body.gets("drive");
}

#[test]
fn the_begun_task_of_a_body_that_cannot_stop_goes_to_no_other_robot() {
    let (fleet, _socket, robot, mut body) = site(
        "body-vehicle",
        "timing = { lease = 3.0, heartbeat = 0.5 }\n",
        false,
    );
    submit(
        &fleet,
        &json!({"id": "weld", "on_loss": "retry", "stops": [{"x": 2, "y": 0}]}),
    );
    body.does("drive");
    body.gets("work");
    drop(robot);
    let _other = start_robot(&fleet, "other", None, &[]);
    until_said(&fleet, &["list"], "it waits for this robot");
    assert_eq!(fleet.task("weld").1.as_deref(), Some("cart"));
}

#[test]
fn a_fall_manual_mode_and_a_jump_each_halt_the_drive_until_they_end() {
    let (fleet, _socket, _robot, mut body) = site("body-modes", "", true);
    submit(&fleet, &delivery());
    body.does("drive");
    body.does("work");
    for (field, value, (mended, to)) in [
        ("fallen", json!(true), ("fallen", false)),
        ("manual", json!(true), ("manual", false)),
        ("pose", json!([500, 0, 0]), ("localised", true)),
    ] {
        let drive = body.gets("drive");
        body.state[field] = value;
        body.gets("halt");
        body.answer(&drive, "stopped");
        body.state[mended] = to.into();
    }
    body.does("drive");
    body.does("work");
    until_done(&fleet);
}

#[test]
fn a_body_gets_the_heading_of_its_stop_and_turns_if_it_faces_elsewhere() {
    let (fleet, _socket, _robot, mut body) = site("body-heading", "robot.origin = [0, 0, 0.5]\n", true);
    submit(
        &fleet,
        &json!({"id": "bin", "stops": [{"x": 2, "y": 0, "heading": 2.0}]}),
    );
    for _ in 0..2 {
        assert!((body.does("drive")["heading"].as_f64().unwrap() - 1.5).abs() < 1e-3);
    }
    body.gets("work");
}

#[test]
fn the_velocities_of_a_drive_expire_with_its_permit() {
    let fleet = Fleet::with("body-velocity", 0, "robot.capacity = [10]\nrobot.silence = 0.4\n");
    let socket = SocketPath::new("body-velocity");
    let _robot = start_robot(&fleet, "cart", Some(&socket), &[]);
    submit(&fleet, &delivery());
    let hello = json!({"hello": 1, "stops_itself": true, "velocity": {"ahead": 1, "turn": 1}});
    let mut body = Played::greet(&socket, &hello);
    let line = body.next(|line| line["ahead"].as_f64() > Some(0.0));
    assert!(line["for"].as_f64().unwrap() <= 0.4, "{line}");
    assert!(body.heard.iter().all(|line| line["id"].is_null()));
}

#[test]
fn the_welcome_has_a_named_start_if_the_robot_has_a_map_and_otherwise_the_log_says_so() {
    let map = beside("../../examples/scenarios/depot/floor.toml");
    let fleet = crate::maps::fleet_on("body-start", &map);
    let welcome = |name: &str, flags: &[&str]| {
        let socket = SocketPath::new(name);
        let _robot = start_robot(&fleet, name, Some(&socket), flags);
        let at = Played::connect(&socket, true).next(|_| true)["at"].take();
        let said = until("the robot has logged the connection", || {
            let said = fs::read_to_string(fleet.folder.join(format!("{name}.said"))).unwrap();
            said.contains("body: is connected").then_some(said)
        });
        (at, said.contains("cannot tell its body where 'shelf-1' is"))
    };
    let with_map = ["--site", "shelf-1", "--map", map.to_str().unwrap()];
    assert_eq!(welcome("with-map", &with_map), (json!([18.5, 5.5, 0.0]), false));
    let without_map = ["--site", "shelf-1"];
    assert_eq!(
        welcome("without-map", &without_map),
        (json!([0.0, 0.0, 0.0]), true)
    );
    let at_point = ["--at", "3,4"];
    assert_eq!(welcome("at-point", &at_point), (json!([3.0, 4.0, 0.0]), false));
}

#[test]
fn a_low_body_docks_charges_and_undocks() {
    let settings = "chargers = [[3, 0]]\n\
        robot.battery = { capacity = 1000.0, level = 1.0, reserve = 0.0, per_metre = 1.0, per_second = 0.0 }\n";
    let (fleet, _socket, _robot, mut body) = site("body-charger", settings, true);
    body.state["battery"] = 0.1.into();
    body.does("undock");
    assert_eq!(body.does("drive")["x"], 3.0);
    body.does("dock");
    let charge = body.gets("charge");
    body.state["battery"] = charge["to"].clone();
    body.answer(&charge, "done");
    submit(&fleet, &delivery());
    body.does("undock");
    body.gets("drive");
}

#[test]
fn the_prices_of_a_body_hold_until_it_states_others() {
    let (fleet, _socket, _robot, mut body) = site("body-prices", "", true);
    body.state["prices"] = json!({"actions": {"pick": {"decline": "the arm is hot"}}});
    body.tell();
    body.state.as_object_mut().unwrap().remove("prices");
    body.tell();
    let answer = || crate::prices::estimate(&fleet, &delivery(), 1);
    until("the robot declines", || {
        body.tell();
        answer().to_string().contains("the arm is hot").then_some(())
    });
    submit(&fleet, &delivery());
    until_said(&fleet, &["explain", "WMS-2026-12-27-000001"], "the arm is hot");

    body.state["prices"] = json!({"slowness": -3, "cost": 1e300, "actions": {"No Action": {"time": 1}}});
    assert_eq!(body.gets("drive")["x"], 2.0);
    assert_eq!(answer()["bids"][0]["own"]["cost"], 1e6);
}
