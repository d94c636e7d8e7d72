//! A body whose work takes far longer than its task says, and one whose work may be interrupted.

use std::fs;

use super::{SocketPath, appended, python, start_robot};
use crate::effort::is_left_to_long_run;
use crate::processes::{Fleet, Process, out, until, until_ok};

const STRATEGIES: [&str; 3] = ["centralized", "distributed", "hybrid"];

/// Starts the robot `name` at `x`. Its body writes each task that it begins to the file `name`.
fn start(fleet: &Fleet, name: &str, x: &str) -> Option<(Process, Process, SocketPath)> {
    let mut body = python("tests/bodies/waiter.py")?;
    let test = fleet.folder.file_name()?.to_string_lossy();
    let socket = SocketPath::new(&format!("{test}-{name}"));
    let robot = start_robot(fleet, name, Some(&socket), &[]);
    body.arg(x).env("FLEET_BODY_SOCKET", &socket.0);
    let body = body.stdout(appended(&fleet.folder.join(name))).spawn();
    Some((robot, Process(body.unwrap()), socket))
}

fn until_begun(fleet: &Fleet, robot: &str, wanted: &str) {
    until_ok(wanted, || {
        match fs::read_to_string(fleet.folder.join(robot)).unwrap() {
            begun if begun == wanted => Ok(()),
            begun => Err(begun),
        }
    });
}

#[test]
fn an_overrun_is_named_and_an_urgent_task_goes_to_the_idle_robot() {
    if is_left_to_long_run() {
        return;
    }
    for strategy in STRATEGIES {
        let fleet = Fleet::with(
            &format!("overrun-{strategy}"),
            0,
            &format!("strategy = '{strategy}'"),
        );
        let Some(_robots) = start(&fleet, "a", "2").zip(start(&fleet, "b", "900")) else {
            return;
        };
        until("both have joined", || (fleet.alive() == 2).then_some(()));
        fleet.submit("id,x,y,service,robot\nslow,2,0,1,a\n");
        until_begun(&fleet, "a", "begins slow\n");
        fleet.submit("id,x,y,priority\nurgent,6,0,critical\n");
        until_begun(&fleet, "b", "begins urgent\n");
        for command in ["list", "status"] {
            let shown = out(&fleet.ctl(&[command]));
            assert!(shown.contains("has overrun its 1 s of work by"), "{shown}");
        }
    }
}

#[test]
fn a_critical_task_interrupts_work_that_its_table_marks() {
    for strategy in STRATEGIES {
        let fleet = Fleet::with(
            &format!("interrupt-{strategy}"),
            0,
            &format!("strategy = '{strategy}'"),
        );
        let Some(_robot) = start(&fleet, "a", "2") else {
            return;
        };
        fleet.submit("id,x,y,service,priority,interruptible\ncount,2,0,600,low,yes\n");
        until_begun(&fleet, "a", "begins count\n");
        fleet.submit("id,x,y,priority\nspill,6,0,critical\n");
        until_begun(&fleet, "a", "begins count\nbegins spill\nbegins count\n");
    }
}
