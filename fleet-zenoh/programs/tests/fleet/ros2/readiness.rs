//! A robot of ROS 2 that is not ready: without its router, its pose, its battery, or an active Nav2.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::time::{Duration, Instant};

use fleet_zenoh::ros2::message::{BatteryState, Message};
use zenoh::Wait;

use super::robot::logged;
use super::server::{ABORTED, NAVIGATE, SUCCEEDED, Server, target};
use super::{Site, amcl, status_of_robot, submit, wait_for_phase};
use crate::health::reported;
use crate::processes::{Process, folder, free_port, program, until};

const NONE: [&str; 0] = [];

/// Asserts for some seconds that the task has not failed, and has used up no attempt.
fn stays_whole(site: &Site, task: &str, seconds: u64) {
    let began = Instant::now();
    until("the time is over", || {
        assert_ne!(site.fleet.task(task).0, "failed");
        assert_eq!(logged(&site.fleet, "failed", "why"), NONE);
        std::thread::sleep(Duration::from_millis(200));
        (began.elapsed().as_secs() >= seconds).then_some(())
    });
}

#[test]
fn a_robot_takes_no_tasks_until_nav2_is_active() {
    let site = Site::new("ros2-inactive", "ros2.patience = 2");
    let says = |text: &str| {
        until(text, || {
            reported(&site.fleet, "robot-7", "navigation", "ERROR").find(text)
        })
    };
    says("no server of NavigateToPose answers");
    let server = Server::inactive(&site.endpoint, true);
    says("\"inactive\"");
    submit(&site.fleet, "id,x,y\nt,1,0\n");
    stays_whole(&site, "t", 3);
    assert_eq!(logged(&site.fleet, "start", "task"), NONE);

    server.set_active(true);
    server.end(&server.next(true), SUCCEEDED, "");
    wait_for_phase(&site.fleet, "t", "done");
}

#[test]
fn a_begun_task_outlasts_a_pause_and_a_restart_of_nav2() {
    let site = Site::new("ros2-pause", "ros2.patience = 4");
    let server = Server::new(&site.endpoint, NAVIGATE);
    submit(&site.fleet, "id,x,y,to_x,to_y\nt,1,0,2,0\n");
    server.end(&server.next(true), SUCCEEDED, "");
    // Nav2 aborts its goal when it stops being active.
    let goal = server.next(true);
    server.set_active(false);
    server.end(&goal, ABORTED, "");
    reported(&site.fleet, "robot-7", "navigation", "ERROR");
    let restarted = Server::inactive(&site.endpoint, true);
    drop(server);
    stays_whole(&site, "t", 6);

    restarted.set_active(true);
    let goal = restarted.next(true);
    assert_eq!(target(&goal), [2.0, 0.0, 0.0]);
    restarted.end(&goal, SUCCEEDED, "");
    wait_for_phase(&site.fleet, "t", "done");
    assert_eq!(logged(&site.fleet, "start", "task"), ["t"]);
}

#[test]
fn a_server_that_tells_no_state_and_refuses_from_its_start_uses_up_no_attempt() {
    let site = Site::new("ros2-stateless", "ros2.patience = 2");
    let server = Server::inactive(&site.endpoint, false);
    submit(&site.fleet, "id,x,y\nt,1,0\n");
    until("it is refused", || {
        reported(&site.fleet, "robot-7", "navigation", "ERROR").find("refuses goals")
    });
    wait_for_phase(&site.fleet, "t", "open");
    server.set_active(true);
    server.end(&server.next(true), SUCCEEDED, "");
    wait_for_phase(&site.fleet, "t", "done");
    assert_eq!(logged(&site.fleet, "failed", "why"), NONE);
}

#[test]
fn an_active_server_that_goes_on_refusing_fails_the_attempt() {
    let site = Site::new("ros2-refusal", "ros2.patience = 2");
    let server = Server::new(&site.endpoint, NAVIGATE);
    submit(&site.fleet, "id,x,y\nt,1,0\n");
    let mut refusals = 0;
    let why = until("it fails", || {
        refusals += server.refuse_waiting();
        logged(&site.fleet, "failed", "why").pop()
    });
    assert_eq!(why, "the robot does not accept the goal");
    assert!(refusals > 1, "it asks again");
}

#[test]
fn a_robot_that_stops_short_of_its_goal_has_not_arrived() {
    let site = Site::new("ros2-short", "");
    let server = Server::new(&site.endpoint, NAVIGATE);
    submit(&site.fleet, "id,x,y\nt,5,0\n");
    for [from, x] in [[0.0, 4.25], [4.25, 4.75]] {
        let goal = server.next(true);
        server.drive(&goal, [from, 0.0], [x, 0.0]);
        until("the fleet knows the place", || {
            server.feed_back(&goal, x, 0.0);
            (status_of_robot(&site.fleet)["x"] == x).then_some(())
        });
        server.feed_back(&goal, x, 0.0);
        server.end(&goal, SUCCEEDED, "");
        if x == 4.25 {
            super::wait_for_reason(&site.fleet, "the body has ended its drive 0.75 m from the goal");
        }
    }
    wait_for_phase(&site.fleet, "t", "done");
    assert_eq!(logged(&site.fleet, "failed", "why"), NONE);
}

#[test]
fn a_robot_joins_only_with_a_pose_and_a_charge_and_drains_when_the_charge_is_stale() {
    let more = "robot.at = [8, 8]\nrobot.battery.capacity = 1e6\nros2.battery_timeout = 2";
    let site = Site::without_pose("ros2-readings", more);
    let (fleet, server) = (&site.fleet, Server::new(&site.endpoint, NAVIGATE));
    submit(fleet, "id,x,y\nt,3,5\n");
    assert!(reported(fleet, "robot-7", "pose", "ERROR").contains("/robot_7/amcl_pose"));
    assert!(status_of_robot(fleet).is_null());

    amcl(&site.ros, 3.0, 4.0);
    reported(fleet, "robot-7", "pose", "OK");
    assert!(reported(fleet, "robot-7", "battery-reading", "ERROR").contains("/robot_7/battery_state"));
    assert!(status_of_robot(fleet).is_null() && server.goals.try_recv().is_err());

    let battery = BatteryState {
        percentage: 0.5,
        ..BatteryState::default()
    };
    let publish = || {
        let put = site
            .ros
            .put("0/robot_7/battery_state/any/RIHS01_0", battery.encode());
        put.wait().unwrap();
    };
    let first = until("it joins", || {
        publish();
        Some(status_of_robot(fleet)).filter(|robot| !robot.is_null())
    });
    let charge = first["battery"].as_f64().unwrap();
    assert!(first["x"] == 3.0 && (charge - 0.5).abs() < 1e-3, "{first}");
    until("it takes the task", || {
        publish();
        logged(fleet, "start", "task").pop()
    });

    until("the charge is stale", || {
        reported(fleet, "robot-7", "battery-reading", "ERROR").find("for 2 s")
    });
    reported(fleet, "robot-7", "battery", "STALE");
    wait_for_phase(fleet, "t", "open");
    assert_eq!(logged(fleet, "failed", "why"), NONE);
}

#[test]
fn the_probes_are_served_while_the_robot_waits_for_its_router() {
    // It accepts connections, and never answers.
    let router = TcpListener::bind("127.0.0.1:0").unwrap();
    let (endpoint, port) = (format!("tcp/{}", router.local_addr().unwrap()), free_port());
    let mut robot = program("robot");
    robot.args(["--id", "r", "--body", "ros2", "--ros2", &endpoint]);
    robot.args(["--metrics", &port.to_string()]);
    let _robot = Process(robot.current_dir(folder("ros2-probes")).spawn().unwrap());
    router.set_nonblocking(true).unwrap();
    let _link = until("it connects", || router.accept().ok());
    for (path, code) in [("healthz", "200"), ("readyz", "503")] {
        let (mut stream, mut answer) = (TcpStream::connect(("127.0.0.1", port)).unwrap(), String::new());
        write!(stream, "GET /{path} HTTP/1.0\r\n\r\n").unwrap();
        stream.read_to_string(&mut answer).unwrap();
        assert_eq!(&answer[9..12], code);
    }
}
