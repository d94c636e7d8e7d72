//! "Stands still" is the word of the body.

use std::thread;

use serde_json::json;

use super::protocol::{delivery, site};
use super::submit;
use crate::processes::{err, out, until};

#[test]
fn a_body_that_brakes_slowly_stands_still_only_when_it_says_so() {
    let (fleet, _socket, _robot, mut body) =
        site("body-brakes", "timing = { lease = 10.0, stopping = 4.0 }\n", true);
    submit(&fleet, &delivery());
    let drive = body.gets("drive");
    let state = || {
        let robot = &fleet.json(&["status"])[0]["robots"][0];
        json!([robot["halt"], robot["stands_still"]])
    };
    thread::scope(|scope| {
        let halt = scope.spawn(|| fleet.ctl(&["halt", "cart"]));
        body.gets("halt");
        until("the status names the robot", || {
            let text = "not confirmed by cart: is there, and may move: its body is still braking";
            out(&fleet.ctl(&["status"])).contains(text).then_some(())
        });
        assert_eq!(state(), json!(["halting", false]));
        assert!(!halt.is_finished());
        body.answer(&drive, "stopped");
        let halt = halt.join().unwrap();
        assert!(halt.status.success(), "{}", err(&halt));
        assert_eq!(out(&halt), "cart stands still\n");
    });
    assert_eq!(state(), json!(["halted", true]));

    body.hang_up();
    until("nobody knows of the body", || {
        (state() == json!(["halted", false])).then_some(())
    });
    let halt = fleet.ctl(&["halt", "cart"]);
    assert!(halt.status.success(), "{}", err(&halt));
    assert_eq!(
        out(&halt),
        "cart is halted, without a report of its body: check that it has stopped\n"
    );
}
