//! The poses of AMCL: it is silent at rest, corrects in steps, and takes a new pose on `initialpose` or by a service.

use std::thread;
use std::time::{Duration, Instant};

use fleet_core::Place;
use fleet_deploy::body::{Body, Ros2};
use fleet_zenoh::ros2::message::{Message, Pose, PoseStamped};
use zenoh::{Session, Wait};

use super::nav2::body;
use super::server::{CANCELED, SUCCEEDED, request, target};
use super::traffic::corridor;
use super::{AMCL, Site, status_of_robot, submit, wait_for_phase};
use crate::processes::until;

/// At the usual speed of the tests, no pose in the corridor would be out of reach.
const SPEED: &str = "robot.speed = 1.0";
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
    let (site, server) = corridor("ros2-initial-pose", 1, SPEED);
    until("it has its place", || {
        site.fleet.json(&["traffic"])["robots"][0]["way"][0]["x"].as_f64()
    });
    publish(&site, INITIAL, 0.5);
    publish(&site, AMCL, 5.4);
    submit(&site.fleet, "id,x,y\nt,4.5,0.5\n");
    let goal = server.goals.recv_timeout(Duration::from_secs(3)).ok();
    assert_eq!(
        goal.map(|goal| target(&request(&goal))),
        None,
        "{}",
        status_of_robot(&site.fleet)
    );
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
    let (site, server) = corridor("ros2-steps", 1, SPEED);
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

/// A pose on the x axis, of this second of the robot's clock.
fn stamped(second: i32, x: f64) -> Vec<u8> {
    let mut pose = PoseStamped::default();
    (pose.header.stamp.sec, pose.pose) = (second, Pose::on_floor(x, 0.0, 0.0));
    pose.encode()
}

/// Publishes the `messages` again and again, until the body has a pose at `x`.
fn publish_until(ros: &Session, body: &mut Ros2, messages: &[(&str, &[u8])], x: f64) {
    until("the body has the pose", || {
        for (key, message) in messages {
            ros.put(*key, message.to_vec()).wait().unwrap();
        }
        body.look(Instant::now());
        (body.pose().place == Place::at(x, 0.0)).then_some(())
    });
}

#[test]
fn the_pose_of_an_earlier_scan_does_not_replace_the_feedback() {
    const FEEDBACK: &str = "0/robot_7/navigate_to_pose/_action/feedback/any::dds_::Type_/RIHS01_0";
    let (ros, _server, mut body) = body("");
    let pose = stamped(102, 3.0);
    let feedback = [&pose[..4], &[0; 16], &pose[4..]].concat();
    publish_until(&ros, &mut body, &[(AMCL, &stamped(100, 1.0))], 1.0);
    let began = Instant::now();
    publish_until(&ros, &mut body, &[(FEEDBACK, &feedback)], 3.0);
    // The robot's clock may have been set back, so such a pose counts in the end.
    publish_until(&ros, &mut body, &[(AMCL, &stamped(101, 2.0))], 2.0);
    assert!(began.elapsed() >= Duration::from_secs(2));
    let both = [(FEEDBACK, &feedback[..]), (AMCL, &stamped(103, 4.0))];
    publish_until(&ros, &mut body, &both, 4.0);
}

#[test]
fn a_call_of_set_initial_pose_counts_as_a_localisation() {
    const EVENTS: &str =
        "0/robot_7/set_initial_pose/_service_event/nav2_msgs::srv::dds_::SetInitialPose_Event_/RIHS01_0";
    let (ros, _server, mut body) = body("");
    publish_until(&ros, &mut body, &[(AMCL, &stamped(100, 1.0))], 1.0);
    // The kind of event, 39 bytes that name the call, a list of requests, and one of responses.
    let event = |kind, lists: &[&[u8]]| [&[0, 1, 0, 0, kind], &[0; 39][..], &lists.concat()].concat();
    let (none, one) = (0_u32.to_le_bytes(), 1_u32.to_le_bytes());
    let pose = [7.0, 0.0, 0.0, 0.0, 0.0, 0.0, 1.0].map(f64::to_le_bytes).concat();
    let header = [&[0; 8][..], &4_u32.to_le_bytes(), b"map\0", &[0; 4]].concat();
    let request = event(1, &[&one, &header, &pose, &[0; 288], &none]);
    let response = event(2, &[&none, &one, &[0]]);
    let messages = [
        (EVENTS, &request[..]),
        (EVENTS, &response),
        (AMCL, &stamped(101, 7.1)),
    ];
    until("it counts", || {
        publish_until(&ros, &mut body, &messages, 7.1);
        (body.read_state().localisations > 0).then_some(())
    });
}
