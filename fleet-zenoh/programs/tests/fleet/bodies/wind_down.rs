//! A body that needs longer to wind cancelled work down than it may take for a halt.

use std::time::Instant;
use std::{fs, thread};

use serde_json::json;

use super::protocol::Played;
use super::{SocketPath, appended, python, start_robot, submit};
use crate::effort::is_left_to_long_run;
use crate::processes::{Fleet, Process, out, until};

/// The time limit of a halt is this silence, and half a second.
const SETTINGS: &str = "robot.silence = 2.0";
const LATE: &str = "has not answered a halt";
const ENDLESS: &str = "has not wound its work down in time";

fn read(fleet: &Fleet, file: &str) -> String {
    fs::read_to_string(fleet.folder.join(file)).unwrap()
}

fn submit_work(fleet: &Fleet) {
    let task = json!({"id": "slow", "stops": [{"x": 2, "y": 0, "action": "pick"}]});
    submit(fleet, &task);
}

#[test]
fn a_body_in_python_stows_its_arm_after_a_cancel_without_a_fault() {
    for place in ["halt", "finally"] {
        let Some(mut body) = python("tests/bodies/stower.py") else {
            return;
        };
        let name = format!("stow-{place}");
        let (fleet, socket) = (Fleet::with(&name, 0, SETTINGS), SocketPath::new(&name));
        let _robot = start_robot(&fleet, "cart", Some(&socket), &[]);
        let log = || appended(&fleet.folder.join("body"));
        body.arg(place).env("FLEET_BODY_SOCKET", &socket.0);
        let _body = Process(body.stdout(log()).stderr(log()).spawn().unwrap());
        submit_work(&fleet);
        until("it works", || {
            read(&fleet, "body").contains("works").then_some(())
        });
        submit(&fleet, &json!({"id": "next", "stops": [{"x": 4, "y": 0}]}));
        let before = read(&fleet, "cart.said").len();
        assert!(fleet.ctl(&["cancel", "slow"]).status.success());
        until("it goes on", || (fleet.task("next").0 == "done").then_some(()));
        let said = &read(&fleet, "cart.said")[before..];
        assert!(
            !said.contains("body-link") && !said.contains("availability"),
            "{said}"
        );
        assert_eq!(read(&fleet, "body"), "drives\nworks\nstowed\ndrives\n");
    }
}

/// Returns what people are told of a body that winds its work down for ever after these `orders`, and moves at this `speed`.
fn fault(name: &str, orders: &[&[&str]], speed: f64) -> &'static str {
    let (fleet, socket) = (Fleet::with(name, 0, SETTINGS), SocketPath::new(name));
    let _robot = start_robot(&fleet, "cart", Some(&socket), &[]);
    let mut body = Played::connect(&socket, true);
    submit_work(&fleet);
    body.does("drive");
    body.gets("work");
    body.state["winding_down"] = true.into();
    thread::scope(|scope| {
        let people = scope.spawn(|| {
            for order in orders {
                fleet.ctl(order);
            }
            until("people see it", || {
                let health = out(&fleet.ctl(&["health"]));
                [LATE, ENDLESS].into_iter().find(|fault| health.contains(fault))
            })
        });
        body.gets("halt");
        let began = Instant::now();
        until("people have seen it", || {
            body.state["pose"][0] = (2.0 + speed * began.elapsed().as_secs_f64()).into();
            body.tell();
            people.is_finished().then_some(())
        });
        people.join().unwrap()
    })
}

const CANCEL: &[&str] = &["cancel", "slow"];

#[test]
fn a_wind_down_that_does_not_end_is_named() {
    if is_left_to_long_run() {
        return;
    }
    assert_eq!(fault("wind-for-ever", &[CANCEL], 0.0), ENDLESS);
}

#[test]
fn a_body_that_moves_or_is_stopped_by_people_has_only_the_time_of_a_halt() {
    if is_left_to_long_run() {
        return;
    }
    let halt: &[&str] = &["halt", "cart"];
    assert_eq!(fault("wind-moves", &[CANCEL], 0.3), LATE);
    assert_eq!(fault("wind-pause", &[&["pause", "slow"]], 0.0), LATE);
    assert_eq!(fault("wind-halt", &[halt], 0.0), LATE);
    assert_eq!(fault("wind-cancel-halt", &[CANCEL, halt], 0.0), LATE);
}
