//! A robot of ROS 2 under traffic control.

use std::fs;
use std::time::{Duration, Instant};

use fleet_zenoh::ros2::message::{Message, Pose, PoseStamped};
use zenoh::Wait;

use super::robot::logged;
use super::server::{NAVIGATE, SUCCEEDED, Server, target};
use super::{AMCL, Site, amcl, status_of_robot, submit, wait_for_phase};
use crate::health::reported;
use crate::processes::{Process, folder, until};
use crate::traffic::TRAFFIC;
use crate::traffic::hall::rooms;

#[test]
fn nav2_gets_only_goals_on_floor_that_the_robot_holds() {
    let map = rooms(&folder("ros2-traffic-map"));
    let settings = format!("map = {map:?}\n{TRAFFIC}robots = 1\n");
    let site = Site::start("ros2-traffic", &settings, |ros| amcl(ros, 0.5, 0.5));
    let (fleet, server) = (&site.fleet, Server::new(&site.endpoint, NAVIGATE));
    site.wait_for_robot();
    submit(fleet, "id,site\nt,east\n");
    let mut at = [0.5, 0.5];
    while at != [8.5, 3.5] {
        let goal = server.next(true);
        let [x, y, _] = target(&goal);
        let way = fleet.json(&["traffic"])["robots"][0]["way"].take();
        let mut points = way.as_array().unwrap().iter();
        assert!(
            points.any(|point| point["x"] == x && point["y"] == y),
            "({x}, {y}) {way}"
        );
        assert!(x == at[0] || y == at[1], "from {at:?} to ({x}, {y}) is no lane");
        at = [x, y];
        // Nav2 ends a drive beside its goal.
        until("the fleet knows the pose", || {
            server.feed_back(&goal, x + 0.05, y);
            let robot = status_of_robot(fleet);
            (robot["x"] == x + 0.05 && robot["y"] == y).then_some(())
        });
        server.end(&goal, SUCCEEDED, "");
    }
    wait_for_phase(fleet, "t", "done");
}

/// A corridor with a vertex at each metre from 0.5, for this many `robots` of radius 0.3. That of ROS 2 is at 2.5.
pub(super) fn corridor(name: &str, robots: usize, more: &str) -> (Site, Server) {
    let map = folder(&format!("{name}-map")).join("corridor.map");
    fs::write(&map, "type octile\nheight 1\nwidth 6\nmap\n......\n").unwrap();
    let settings = format!(
        "map = {map:?}\nrobot.leeway = 0\n{more}\n[traffic]\nradius = 0.3\ntolerance = 0.15\nrobots = {robots}\n"
    );
    let site = Site::start(name, &settings, |ros| amcl(ros, 2.5, 0.5));
    let server = Server::new(&site.endpoint, NAVIGATE);
    site.wait_for_robot();
    (site, server)
}

#[test]
fn no_robot_drives_into_one_that_nav2_has_stopped_before_its_goal() {
    let (site, server) = corridor("ros2-overlap", 2, "");
    let (fleet, short) = (&site.fleet, 3.05);
    let mut second = fleet.command("robot");
    let _second = Process(
        second
            .args(["--id", "second", "--at", "0.5,0.5", "--body", "simulated"])
            .spawn()
            .unwrap(),
    );
    submit(fleet, "id,x,y,service,robot\nahead,3.5,0.5,900,robot-7\n");
    let goal = server.next(true);
    until("the fleet knows the pose", || {
        server.feed_back(&goal, short, 0.5);
        (status_of_robot(fleet)["x"] == short).then_some(())
    });
    server.end(&goal, SUCCEEDED, "");
    submit(fleet, "id,x,y,robot\nbehind,2.5,0.5,second\n");

    // Nav2 gets no further than `limit`.
    let serve = |limit: f64| {
        server.cancels_waiting(None);
        let goal = server.accept_waiting()?;
        let x = target(&goal)[0].min(limit);
        server.feed_back(&goal, x, 0.5);
        server.end(&goal, SUCCEEDED, "");
        Some(x)
    };
    let (begun, mut first, mut goals) = (Instant::now(), short, 0);
    until("the goal is tried again and again", || {
        let status = fleet.status();
        let mut robots = status["robots"].as_array()?.iter();
        let second = robots.find(|robot| robot["robot"] == "second")?["x"].as_f64()?;
        assert!(
            first - second >= 0.6,
            "the robots overlap at {first} and {second}"
        );
        (first, goals) = (serve(short)?, goals + 1);
        (goals == 5).then_some(())
    });
    assert!(begun.elapsed() > Duration::from_secs(3), "no pauses");
    assert!(logged(fleet, "begin", "task").is_empty());

    until("both have arrived", || {
        serve(f64::INFINITY);
        (fleet.task("behind").0 == "done" && logged(fleet, "begin", "task") == ["ahead"]).then_some(())
    });
    assert!(logged(fleet, "failed", "why").is_empty());
}

#[test]
fn a_short_drive_without_feedback_keeps_its_floor_and_delivers_when_a_pose_comes() {
    let (site, server) = corridor("ros2-no-feedback", 1, "");
    let fleet = &site.fleet;
    submit(fleet, "id,x,y\nt,3.5,0.5\n");
    server.end(&server.next(true), SUCCEEDED, "");
    assert!(reported(fleet, "robot-7", "pose", "WARN").contains("since the last drive"));
    let again = server.next(true);
    assert_eq!(target(&again), [3.5, 0.5, 0.0]);
    assert_eq!(status_of_robot(fleet)["x"], 2.5);
    assert_eq!(fleet.json(&["traffic"])["robots"][0]["way"][1]["x"], 3.5);
    server.feed_back(&again, 3.45, 0.5);
    server.end(&again, SUCCEEDED, "");
    wait_for_phase(fleet, "t", "done");

    // This time the pose comes on its topic, after the success.
    submit(fleet, "id,x,y\nu,4.5,0.5\n");
    server.end(&server.next(true), SUCCEEDED, "");
    let pose = PoseStamped {
        pose: Pose::on_floor(4.45, 0.5, 0.0),
        ..PoseStamped::default()
    };
    until("it is done", || {
        site.ros.put(AMCL, pose.encode()).wait().unwrap();
        server
            .accept_waiting()
            .inspect(|goal| server.end(goal, SUCCEEDED, ""));
        (fleet.task("u").0 == "done").then_some(())
    });
    assert!(logged(fleet, "failed", "why").is_empty());
}
