//! The programs with ROS 2 at the other end.

mod blocked;
mod commitments;
mod manual;
mod nav2;
mod poses;
mod rclpy;
mod readiness;
mod robot;
mod server;
mod topics;
mod traffic;

use std::process::Stdio;

use fleet_zenoh::ros2::message::{Message, Pose, PoseStamped};
use serde_json::Value;
use zenoh::{Session, Wait};

use crate::processes::{Fleet, Process, err, free_port, out, until, until_ok};
use crate::stock;

/// A fleet with one robot of ROS 2, behind a router with stock settings.
struct Site {
    robot: Process,
    fleet: Fleet,
    endpoint: String,
    ros: Session,
    _router: Session,
}

impl Site {
    /// With `more` in the settings file. The robot is at the origin, and has joined.
    fn new(name: &str, more: &str) -> Self {
        let site = Site::start(name, more, |ros| amcl(ros, 0.0, 0.0));
        site.wait_for_robot();
        site
    }

    fn wait_for_robot(&self) {
        until("the robot is there", || {
            (!status_of_robot(&self.fleet).is_null()).then_some(())
        });
    }

    fn without_pose(name: &str, more: &str) -> Self {
        Site::start(name, more, |_| ())
    }

    fn start(name: &str, more: &str, prepare: impl FnOnce(&Session)) -> Self {
        let (router, endpoint) = stock::router(free_port);
        let ros = client(&endpoint);
        prepare(&ros);
        let fleet = Fleet::with(name, 0, &settings(&endpoint, more));
        Site {
            robot: start_robot(&fleet),
            fleet,
            ros,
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
    Process(robot.stdout(Stdio::null()).spawn().unwrap())
}

/// The key of the robot's pose.
const AMCL: &str = "0/robot_7/amcl_pose/geometry_msgs::msg::dds_::PoseWithCovarianceStamped_/RIHS01_0";

/// As AMCL at rest: the pose is only kept for late subscribers, and has a covariance.
fn amcl(ros: &Session, x: f64, y: f64) {
    let pose = PoseStamped {
        pose: Pose::on_floor(x, y, 0.0),
        ..PoseStamped::default()
    };
    let kept = [pose.encode(), vec![0; 288]].concat();
    let cache = ros.declare_queryable(format!("{AMCL}/@adv/pub/1/2/_"));
    let cache = cache.callback(move |query| query.reply(AMCL, &kept).wait().unwrap());
    cache.background().wait().unwrap();
}

fn status_of_robot(fleet: &Fleet) -> Value {
    let status = fleet.status();
    let mut robots = status["robots"].as_array().unwrap().iter();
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
    fleet.submit(tasks);
}

#[track_caller]
fn wait_for_phase(fleet: &Fleet, task: &str, phase: &str) {
    until(&format!("{task} is {phase}"), || {
        (fleet.task(task).0 == phase).then_some(())
    });
}

/// Waits until the list of tasks gives this reason.
#[track_caller]
fn wait_for_reason(fleet: &Fleet, reason: &str) {
    until_ok(&format!("the list says {reason:?}"), || {
        let list = out(&fleet.ctl(&["list"]));
        list.contains(reason).then_some(()).ok_or(list)
    });
}

#[track_caller]
fn reopen(fleet: &Fleet, task: &str) {
    let output = fleet.ctl(&["reopen", task]);
    assert!(output.status.success(), "{}", err(&output));
}

/// A task that fails after its first work has begun waits for a person.
#[track_caller]
fn reopen_after_failure(fleet: &Fleet, task: &str, why: &str) {
    wait_for_reason(fleet, &format!("{why}): it waits for this robot"));
    reopen(fleet, task);
}
