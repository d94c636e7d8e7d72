//! Whatever a VDA 5050 vehicle sends, fleet control answers with JSON, and moves it only with a permit.
#![no_main]

use std::time::Duration;

use fleet_core::{Body, Load, Place, Stop, Task, TaskId, TaskSpec, Time};
use fleet_vda5050::{Address, Dialect, Vehicle};
use libfuzzer_sys::fuzz_target;
use serde_json::Value;

fuzz_target!(|bytes: &[u8]| {
    let mut vehicle = Vehicle::new(Address::new("a", "1").unwrap(), Dialect::default(), 0).unwrap();
    let stop = Stop::at(Place::at(0.0, 0.0)).loading(Load::new(&[1.0]).unwrap());
    let task = Task::new(TaskSpec::new(TaskId::from_u128(1), vec![stop])).unwrap();
    let (topics, mut now, mut is_halted) = (vehicle.subscriptions(), Time::ZERO, true);
    let mut order = String::new();
    vehicle.handle_connected();
    // The first letter of a line is a command or a topic. `@` stands for the id of the latest order.
    for (letter, rest) in bytes.split(|byte| *byte == b'\n').filter_map(<[u8]>::split_first) {
        now = now + Duration::from_millis(600);
        match letter {
            b'd' => vehicle.drive(Place::at(9.0, 0.0)),
            b'w' => vehicle.work(&task, 0),
            b'b' => vehicle.charge(0.9),
            b'h' => vehicle.halt(),
            b'n' => vehicle.handle_connected(),
            b'c' => vehicle.handle_message(now, &topics[1], rest, false),
            b'f' => vehicle.handle_message(now, &topics[2], rest, false),
            _ => {
                let state = Vec::from_iter(rest.split(|byte| *byte == b'@')).join(order.as_bytes());
                vehicle.handle_message(now, &topics[0], &state, false);
            }
        }
        is_halted = *letter == b'h' || is_halted && !b"dwb".contains(letter);
        if !is_halted {
            vehicle.renew(Duration::MAX);
        }
        vehicle.look(now);
        let _ = (
            vehicle.pose(),
            vehicle.outcome(0),
            vehicle.actions(),
            vehicle.health(),
        );
        assert!(vehicle.battery().is_none_or(|level| (0.0..=1.0).contains(&level)));
        while let Some(message) = vehicle.poll_output() {
            let sent: Value = serde_json::from_slice(&message.payload).unwrap();
            order = sent["orderId"].as_str().map_or(order, str::to_owned);
            assert!(!message.retain && !(is_halted && sent["nodes"][1]["released"] == true));
        }
    }
});
