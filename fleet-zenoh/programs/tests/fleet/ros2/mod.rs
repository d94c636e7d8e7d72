//! The programs with ROS 2 at the other end.

mod rclpy;
mod robot;
mod server;
mod topics;

use std::process::Stdio;

use serde_json::Value;
use zenoh::Session;

use crate::processes::{Fleet, Process, err, free_port, until};
use crate::stock;

/// A fleet with one robot of ROS 2, behind a router with stock settings.
struct Site {
    robot: Process,
    fleet: Fleet,
    endpoint: String,
    _router: Session,
}

impl Site {
    /// With `more` in the settings file.
    fn new(name: &str, more: &str) -> Self {
        let (router, endpoint) = stock::router(free_port);
        let fleet = Fleet::with(name, 0, &settings(&endpoint, more));
        Site {
            robot: start_robot(&fleet),
            fleet,
            endpoint,
            _router: router,
        }
    }
}

fn settings(endpoint: &str, more: &str) -> String {
    format!("ros2.connect = [{endpoint:?}]\nros2.every = 0.1\ntiming.reoffer = 0.2\n{more}")
}

fn start_robot(fleet: &Fleet) -> Process {
    let mut robot = fleet.command("robot");
    robot.args(["--id", "robot-7", "--body", "ros2", "--namespace", "/robot_7"]);
    robot.arg("--log").arg(fleet.log(7));
    let robot = Process(robot.stdout(Stdio::null()).spawn().unwrap());
    until("the robot is there", || {
        (!status_of_robot(fleet).is_null()).then_some(())
    });
    robot
}

fn status_of_robot(fleet: &Fleet) -> Value {
    let status = fleet.json(&["status"]);
    let mut robots = status[0]["robots"].as_array().unwrap().iter();
    robots
        .find(|robot| robot["robot"] == "robot-7")
        .cloned()
        .unwrap_or_default()
}

fn client(endpoint: &str) -> Session {
    stock::open("client", "connect/endpoints", endpoint).unwrap()
}

#[track_caller]
fn submit(fleet: &Fleet, tasks: &str) {
    let output = fleet.ctl_with(&["submit"], tasks);
    assert!(output.status.success(), "{}", err(&output));
}

#[track_caller]
fn wait_for_phase(fleet: &Fleet, task: &str, phase: &str) {
    until(&format!("{task} is {phase}"), || {
        (fleet.task(task).0 == phase).then_some(())
    });
}
