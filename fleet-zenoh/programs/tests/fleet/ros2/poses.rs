//! The poses of AMCL: it is silent at rest, corrects in steps, and takes a new pose on `initialpose`.

use std::thread;
use std::time::Duration;

use fleet_zenoh::ros2::message::{Message, Pose, PoseStamped};
use zenoh::Wait;

use super::server::{CANCELED, SUCCEEDED, target};
use super::traffic::corridor;
use super::{AMCL, Site, status_of_robot, submit, wait_for_phase};
use crate::processes::until;

const INITIAL: &str = "0/robot_7/initialpose/geometry_msgs::msg::dds_::PoseWithCovarianceStamped_/RIHS01_0";

/// Publishes a pose in the corridor.
fn publish(site: &Site, key: &str, x: f64) {
    let pose = PoseStamped {
        pose: Pose::on_floor(x, 0.5, 0.0),
        ..PoseStamped::default()
    };
    site.ros
        .put(key, [pose.encode(), vec![0; 288]].concat())
        .wait()
        .unwrap();
}

#[test]
fn a_jump_is_believed_only_after_an_initial_pose_at_that_place() {
    let (site, server) = corridor("ros2-initial-pose", 1);
    submit(&site.fleet, "id,x,y\nhere,2.5,0.5\n");
    wait_for_phase(&site.fleet, "here", "done");
    publish(&site, INITIAL, 0.5);
    publish(&site, AMCL, 5.4);
    submit(&site.fleet, "id,x,y\nt,4.5,0.5\n");
    assert!(server.goals.recv_timeout(Duration::from_secs(3)).is_err());
    assert_ne!(status_of_robot(&site.fleet)["x"], 5.4);

    publish(&site, INITIAL, 5.3);
    publish(&site, AMCL, 5.5);
    let goal = server.next(true);
    server.drive(&goal, [5.5, 0.5], [4.5, 0.5]);
    server.end(&goal, SUCCEEDED, "");
    wait_for_phase(&site.fleet, "t", "done");
}

#[test]
fn poses_that_come_only_in_steps_and_never_at_rest_need_nobody() {
    let (site, server) = corridor("ros2-steps", 1);
    let fleet = &site.fleet;
    submit(fleet, "id,x,y\nt,5.5,0.5\n");
    // It is halted before it has moved, so no new pose comes.
    let goal = server.next(true);
    thread::scope(|scope| {
        let halt = scope.spawn(|| fleet.ctl(&["halt", "robot-7"]));
        server.agree_to_cancel(&goal);
        server.end(&goal, CANCELED, "");
        assert!(halt.join().unwrap().status.success());
    });
    until("it gives the floor ahead back", || {
        (fleet.json(&["traffic"])["robots"][0]["way"].as_array()?.len() <= 2).then_some(())
    });
    assert!(fleet.ctl(&["resume", "--robot", "robot-7"]).status.success());
    let mut x = 2.5;
    while x < 5.5 {
        let goal = server.next(true);
        while x < target(&goal)[0] {
            thread::sleep(Duration::from_millis(500));
            x += 0.5;
            publish(&site, AMCL, x - 0.1);
        }
        server.end(&goal, SUCCEEDED, "");
    }
    wait_for_phase(fleet, "t", "done");
}
