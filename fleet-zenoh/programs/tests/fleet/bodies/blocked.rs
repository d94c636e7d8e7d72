//! A socket body with inertia meets a pallet, under traffic control.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;
use std::sync::mpsc::channel;
use std::thread;

use serde_json::{Value, json};

use super::vehicle::{Motion, Pallet, WORDS};
use super::{SocketPath, start_robot};
use crate::processes::{Fleet, until};

/// A body that is `new` takes growing drives, and says `blocked`. Any other is one that knows neither.
fn delivers(pallet: Pallet, is_new: bool) {
    let name = format!("pallet-{pallet:?}-{is_new}").to_lowercase();
    let (fleet, socket) = (
        Fleet::with(&name, 0, &pallet.settings(&name)),
        SocketPath::new(&name),
    );
    let _robot = start_robot(&fleet, "cart", Some(&socket), &[]);
    let mut stream = until("`robot` listens", || UnixStream::connect(&socket.0).ok());
    let ((tell, lines), reader) = (channel::<Value>(), BufReader::new(stream.try_clone().unwrap()));
    thread::spawn(move || {
        let mut lines = reader.lines().map_while(Result::ok);
        lines.try_for_each(|line| tell.send(line.parse().unwrap()))
    });
    let mut send = move |line: Value| stream.write_all(format!("{line}\n").as_bytes()).unwrap();
    send(json!({"hello": 1, "stops_itself": false, "extends": is_new}));
    let (mut ticks, mut load, mut open, mut end) = (0_u64, 0.0, Value::Null, "done");
    let mut changes = Vec::new();
    let log = &mut changes;
    let vehicle = pallet.meets_a_delivery(&fleet, move |vehicle| {
        for line in lines.try_iter() {
            let point = line["x"].as_f64().zip(line["y"].as_f64()).map(<[f64; 2]>::from);
            match line["do"].as_str() {
                Some("drive" | "work") => {
                    vehicle.points.extend(point);
                    log.extend(line["load"][0].as_f64());
                    load += line["load"][0].as_f64().unwrap_or(0.0);
                    (open, end) = (line["id"].clone(), "done");
                }
                Some("extend") if line["id"] == open && end == "done" => {
                    vehicle.points.extend(point);
                    vehicle.grown += 1;
                }
                Some("halt") if line["id"] == open && !vehicle.points.is_empty() => {
                    vehicle.points.clear();
                    end = "stopped";
                }
                _ => {}
            }
        }
        let answer = match vehicle.tick() {
            Motion::Blocked if is_new => {
                Some(json!({"id": open, "is": "failed", "why": WORDS, "blocked": true}))
            }
            Motion::Blocked => Some(json!({"id": open, "is": "failed", "why": WORDS})),
            Motion::Stands if !open.is_null() => Some(json!({"id": open, "is": end, "load": load})),
            _ => None,
        };
        ticks += 1;
        if ticks % 5 == 1 || answer.is_some() {
            send(
                json!({"seq": ticks, "pose": [vehicle.at[0], vehicle.at[1], vehicle.heading], "load": load}),
            );
        }
        if let Some(answer) = answer {
            vehicle.points.clear();
            open = Value::Null;
            send(answer);
        }
    });
    assert_eq!(changes, [1.0, -1.0]);
    assert_eq!(vehicle.grown > 0, is_new);
}

#[test]
fn a_delivery_waits_until_a_pallet_is_taken_away() {
    thread::scope(|scope| {
        [true, false].map(|is_new| drop(scope.spawn(move || delivers(Pallet::Goes, is_new))))
    });
}

#[test]
fn a_delivery_goes_around_a_pallet_that_stays() {
    thread::scope(|scope| {
        [true, false].map(|is_new| drop(scope.spawn(move || delivers(Pallet::Stays, is_new))))
    });
}
