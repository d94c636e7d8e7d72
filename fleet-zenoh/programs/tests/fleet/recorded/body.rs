//! A body that was written for a released `robot` says the same lines to this one. `record.py` has recorded them.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;
use std::sync::mpsc::{Receiver, TryRecvError, channel};
use std::thread;

use serde_json::{Value, json};

use super::{recorded, text};
use crate::bodies::SocketPath;
use crate::processes::{Fleet, Process, err, until, until_ok};

const BODY: &str = "facd32eb/body";
const TRAFFIC_BODY: &str = "0bc8b400/traffic-body";
/// Keys whose values depend on timing, or are words for people. Only their type must stay.
const VARYING: [&str; 5] = ["seq", "for", "epoch", "stopping", "error"];

/// Whether `now` has all that `then` has. A body ignores keys that it does not know.
fn has_all(now: &Value, then: &Value) -> bool {
    match (now, then) {
        (Value::Object(now), Value::Object(then)) => then.iter().all(|(key, then)| {
            now.get(key)
                .is_some_and(|now| match VARYING.contains(&key.as_str()) {
                    true => std::mem::discriminant(now) == std::mem::discriminant(then),
                    false => has_all(now, then),
                })
        }),
        (Value::Array(now), Value::Array(then)) => {
            now.len() == then.len() && now.iter().zip(then).all(|(now, then)| has_all(now, then))
        }
        _ => now == then,
    }
}

struct Body {
    stream: UnixStream,
    lines: Receiver<Value>,
    /// The last state line, which is repeated while the body waits.
    state: Option<Value>,
    seq: u64,
}

impl Body {
    fn connect(socket: &SocketPath) -> Self {
        let stream = until("`robot` listens", || UnixStream::connect(&socket.0).ok());
        let ((sender, lines), reader) = (channel(), BufReader::new(stream.try_clone().unwrap()));
        thread::spawn(move || {
            let mut lines = reader.lines().map_while(Result::ok);
            lines.try_for_each(|line| sender.send(line.parse().unwrap()))
        });
        Body {
            stream,
            lines,
            state: None,
            seq: 0,
        }
    }

    fn send(&mut self, mut line: Value) {
        if line["pose"].is_array() {
            self.seq += 1;
            line["seq"] = self.seq.into();
            self.state = Some(line.clone());
        }
        self.stream.write_all(format!("{line}\n").as_bytes()).unwrap();
    }

    /// The next line. One that can come at any time counts only where it is `expected`.
    fn receive(&mut self, expected: &Value) -> Value {
        let counts = |line: &Value| {
            line["do"] == expected["do"] || !matches!(line["do"].as_str(), Some("continue" | "configure"))
        };
        until(&format!("{expected} comes"), || match self.lines.try_recv() {
            Ok(line) => counts(&line).then_some(line),
            Err(TryRecvError::Disconnected) => panic!("the socket was closed before {expected}"),
            Err(TryRecvError::Empty) => {
                if let Some(state) = self.state.clone() {
                    self.send(state);
                }
                None
            }
        })
    }
}

/// The recorded commands contain their tasks, which had this default.
const FORMER_DEFAULT: &str = "on_loss_with_load = 'retry'\n";

/// Starts a robot with these `flags`, and plays the transcript of `recording` to it.
fn replay(fleet: &Fleet, socket: &SocketPath, recording: &str, flags: &[&str]) -> (Process, Body) {
    let mut command = fleet.command("robot");
    command
        .args(["--id", "cart", "--speed", "2"])
        .args(flags)
        .arg(format!("--body=socket:{}", socket.0.display()));
    let robot = Process(command.spawn().unwrap());
    let mut body = Body::connect(socket);
    let mut running = None;
    let join =
        |order: Option<thread::JoinHandle<()>>| order.into_iter().for_each(|order| order.join().unwrap());
    for (line, number) in text(&format!("{recording}/transcript.txt")).lines().zip(1..) {
        let (sign, line) = line.split_once(' ').unwrap();
        let line: Value = line.parse().unwrap();
        match sign {
            "<" => body.send(line),
            ">" => {
                let now = body.receive(&line);
                assert!(has_all(&now, &line), "line {number} was {line}, and is {now}");
            }
            _ => {
                let arguments: Vec<String> = serde_json::from_value(line).unwrap();
                let mut command = fleet.command("fleetctl");
                command.current_dir(recorded(recording)).args(["--timeout", "60"]);
                join(running.take());
                let is_halt = arguments[0] == "halt";
                running = Some(thread::spawn(move || {
                    let output = command.args(arguments).output().unwrap();
                    assert!(output.status.success(), "line {number}: {}", err(&output));
                }));
                // A halt ends only after the lines in which the body stops.
                join(running.take_if(|_| !is_halt));
            }
        }
    }
    join(running);
    (robot, body)
}

#[test]
fn a_body_gets_the_recorded_commands_for_its_recorded_lines() {
    let fleet = Fleet::with(
        "recorded-body",
        0,
        &(FORMER_DEFAULT.to_owned() + &text(&format!("{BODY}/settings.toml"))),
    );
    let socket = SocketPath::new("recorded-body");
    let _running = replay(&fleet, &socket, BODY, &["--actions", "pick,drop"]);

    let ended = |task: &str, phase: &str| {
        until(&format!("{task} is {phase}"), || {
            Some(fleet.json(&["explain", task])).filter(|task| task["phase"] == phase)
        })
    };
    let delivery = ended("WMS-2026-12-27-000001", "done");
    assert_eq!(delivery["results"][0]["text"], "weighed 4.9 kg", "{delivery}");
    let errand = ended("errand", "failed");
    assert!(
        errand["reason"].to_string().contains("the way is wet"),
        "{errand}"
    );
}

#[test]
fn a_body_with_a_size_gets_its_leeway_and_growing_drives_also_after_a_blocked_one() {
    let map = recorded(TRAFFIC_BODY).join("corner.toml");
    let settings = text(&format!("{TRAFFIC_BODY}/settings.toml"));
    let fleet = Fleet::with(
        "recorded-leeway",
        0,
        &format!("{FORMER_DEFAULT}map = {map:?}\n{settings}"),
    );
    let socket = SocketPath::new("recorded-leeway");
    let _running = replay(&fleet, &socket, TRAFFIC_BODY, &["--at", "0.75,0.75"]);
    until("it is done", || (fleet.task("errand").0 == "done").then_some(()));
    until_ok(
        "it holds floor for its last radius and the error of its pose",
        || {
            let floor = fleet.json(&["traffic"]);
            let cart = &floor["robots"][0];
            // The room adds the tolerance, and twice the error.
            (cart["radius"] == 0.45 && cart["room"][0] == 0.65)
                .then_some(())
                .ok_or(floor)
        },
    );
}

#[test]
fn a_line_may_gain_keys_but_not_lose_or_change_them() {
    let then = json!({"do": "work", "seq": 1, "load": [1.0]});
    assert!(has_all(
        &json!({"do": "work", "seq": 9, "load": [1.0], "new": 0}),
        &then
    ));
    for now in [
        json!({"do": "work", "load": [1.0]}),
        json!({"do": "work", "seq": "1", "load": [1.0]}),
        json!({"do": "work", "seq": 1, "load": [1.0, 0.0]}),
        json!({"do": "pick", "seq": 1, "load": [1.0]}),
    ] {
        assert!(!has_all(&now, &then), "{now}");
    }
}
