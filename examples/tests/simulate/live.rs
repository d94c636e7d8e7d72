//! Tasks that are submitted to `simulate --live`.

use std::io::{Read, Write};
use std::net::TcpStream;

use serde_json::{Value, json};

use crate::program::{folder, run, start, wait_for};

fn post(address: &str, path: &str, body: &Value) -> Value {
    let (mut stream, body) = (TcpStream::connect(address).unwrap(), body.to_string());
    let head = format!("host: {address}\r\nconnection: close\r\ncontent-type: application/json");
    write!(
        stream,
        "POST {path} HTTP/1.1\r\n{head}\r\ncontent-length: {}\r\n\r\n{body}",
        body.len()
    )
    .unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    serde_json::from_str(answer.split_once("\r\n\r\n").unwrap().1).unwrap()
}

#[test]
fn the_page_takes_tasks_as_a_site_does() {
    let folder = folder("live");
    let scenario = "open_floor = { width = 100, height = 10 }
        robots = [{ name = 'near', at = [{ x = 10, y = 5 }] }, { name = 'far', at = [{ x = 90, y = 5 }] }]
        task = [{ name = 'old', stops = [{ x = 11, y = 5 }] }]";
    std::fs::write(folder.join("hall.toml"), scenario).unwrap();
    let _running = start(
        "simulate",
        &folder,
        &[
            "hall.toml",
            "--live",
            "--no-open",
            "--speed=100",
            "--http=127.0.0.1:0",
        ],
    );
    let address = wait_for("the address of the page", || {
        let said = std::fs::read_to_string(folder.with_extension("err")).ok()?;
        Some(said.split_once("http://")?.1.split_once(' ')?.0.to_owned())
    });
    let submit = |tasks: Value| post(&address, "/api/order/submit", &json!({ "tasks": tasks }));
    let wait_until_done = |name: &str| {
        wait_for(name, || {
            let view = post(&address, "/api/view", &json!({ "task": name }));
            (view["phase"] == "done").then_some(view)
        })
    };
    wait_until_done("old");
    let stops = json!([{ "x": 20, "y": 5 }]);
    let tasks = json!([
        { "id": "second", "stops": stops, "after": ["first"], "robot": "far", "due": 5000 },
        { "id": "first", "stops": stops },
    ]);
    assert_eq!(submit(tasks), json!({ "refused": [] }));
    let second = wait_until_done("second");
    assert_eq!(
        (&second["robot"], &second["due"]),
        (&"far".into(), &5000.0.into())
    );
    for (task, says) in [
        (
            json!({ "id": "old", "stops": stops }),
            "another task has this name",
        ),
        (
            json!({ "id": "a", "stops": [{ "x": 1 }] }),
            "tasks[0].stops[0].y: is missing",
        ),
        (
            json!({ "id": "a", "stops": stops, "after": ["b"] }),
            "tasks[0].after: there is no task b",
        ),
        (
            json!({ "id": "a", "stops": stops, "due": -1 }),
            "tasks[0].due: must be seconds since the start, but is -1",
        ),
    ] {
        assert_eq!(submit(json!([task]))["error"], says);
    }
}

#[test]
fn only_who_watches_a_slow_build_is_told_of_a_fast_one() {
    let folder = folder("slow-build");
    let notes = |options: &[&str]| {
        let ended = run(
            "simulate",
            &folder,
            &[&["--scenario=single-robot", "--duration=1"], options].concat(),
        );
        assert_eq!(ended.code, Some(0), "{ended:?}");
        let is_note = |line: &&str| line.contains("slow build") && line.contains("--release");
        ended.err.lines().filter(is_note).count()
    };
    let live = ["--live", "--no-open", "--speed=100", "--http=127.0.0.1:0"];
    assert_eq!(notes(&live), usize::from(cfg!(debug_assertions)));
    assert_eq!(notes(&[&live[..], &["--quiet"]].concat()), 0);
    assert_eq!(notes(&["--no-report"]), 0);
}
