//! Real ROS 2 at the other end: `rclpy` from PyPI, and Zenoh's DDS bridge.
//!
//! `FLEET_PYTHON` names the interpreter, and `FLEET_DDS_BRIDGE` the program of `.ci/dds-bridge`. With
//! `FLEET_REQUIRE_ROS=1` or `FLEET_REQUIRE_DDS_BRIDGE=1` it is a failure that the one or the other is missing.

use std::env;
use std::path::Path;
use std::process::{Command, Stdio};

use serde_json::json;

use super::server::{CANCELED, SUCCEEDED, Server, outcome, reply, request, service};
use super::{Site, client, settings, start_robot, submit};
use crate::processes::{Fleet, LONG, Process, err, fed, free_port, leave_out, out};
use crate::stock;

/// Keeps the bridge's DDS on the loopback interface, as `loopback.xml` does for the nodes.
const CYCLONE: &str = r#"<General><Interfaces><NetworkInterface address="127.0.0.1"/></Interfaces>
<AllowMulticast>false</AllowMulticast></General>
<Discovery><ParticipantIndex>auto</ParticipantIndex><Peers><Peer address="127.0.0.1"/></Peers></Discovery>"#;

/// A script of `tests/ros2`; `None` if Python has no ROS.
fn script(name: &str) -> Option<Command> {
    let python = || Command::new(env::var("FLEET_PYTHON").unwrap_or_else(|_| "python3".into()));
    let imported = python().args(["-c", "import rclpy, std_srvs"]).output();
    if !imported.is_ok_and(|output| output.status.success()) {
        leave_out(
            "FLEET_REQUIRE_ROS",
            "Python has no `rclpy`: pip install -r fleet-zenoh/programs/tests/ros2/requirements.txt",
        );
        return None;
    }
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/ros2");
    let mut command = python();
    command
        .arg(folder.join(name))
        .env("RMW_IMPLEMENTATION", "rmw_fastrtps_cpp")
        .env("ROS_AUTOMATIC_DISCOVERY_RANGE", "SYSTEM_DEFAULT")
        .env("FASTDDS_DEFAULT_PROFILES_FILE", folder.join("loopback.xml"))
        .env("FASTRTPS_DEFAULT_PROFILES_FILE", folder.join("loopback.xml"))
        .env_remove("ROS_STATIC_PEERS")
        .env_remove("ROS_DISCOVERY_SERVER");
    Some(command)
}

#[test]
fn real_nodes_read_the_topics_and_submit_tasks_that_a_robot_does() {
    let Some(mut nodes) = script("nodes.py") else {
        return;
    };
    let Some(bridge) = env::var_os("FLEET_DDS_BRIDGE") else {
        return leave_out(
            "FLEET_REQUIRE_DDS_BRIDGE",
            "FLEET_DDS_BRIDGE does not name the program of .ci/dds-bridge",
        );
    };
    let (_router, endpoint) = stock::router(free_port);
    // Two runs on one machine should not meet.
    let domain = 20 + std::process::id() % 80;
    let config = json!({
        "mode": "client",
        "connect": { "endpoints": [endpoint] },
        "scouting": { "multicast": { "enabled": false } },
        "timestamping": { "enabled": true },
        "plugins": { "ros2dds": { "domain": domain, "namespace": "/site" } },
    });
    let mut bridge = Command::new(bridge);
    bridge.arg(config.to_string()).env_clear().stdin(Stdio::null());
    let _bridge = Process(
        bridge
            .envs([("CYCLONEDDS_URI", CYCLONE), ("ROS_DISTRO", "kilted")])
            .spawn()
            .unwrap(),
    );
    let more = "ros2.bridge = '/site'\nros2.distribution = 'kilted'\nrobot.battery.capacity = 1e6";
    let fleet = Fleet::with("ros2-rclpy", 1, &settings(&endpoint, more));
    let _robot = start_robot(&fleet);

    nodes
        .env("ROS_DOMAIN_ID", domain.to_string())
        .env("ROS_LOG_DIR", &fleet.folder);
    let output = nodes.output().unwrap();
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
    assert_eq!(fleet.task("from-ros"), ("done".into(), Some("robot-1".into())));
}

#[test]
fn the_requests_of_a_robot_equal_those_of_the_serialiser_of_ros() {
    let Some(mut serialiser) = script("payloads.py") else {
        return;
    };
    let site = Site::new(
        "ros2-payloads",
        "ros2.work_service = 'lift'\nros2.frame = 'hall_2/map'",
    );
    let (ros, server) = (
        client(&site.endpoint),
        Server::new(&site.endpoint, "navigate_to_pose"),
    );
    let calls = service(&ros, "lift");
    submit(
        &site.fleet,
        r#"{"id": "t", "stops": [{"x": 2.5, "y": -7}, {"x": 2.5, "y": 4}]}"#,
    );
    server.end(&server.next(true), SUCCEEDED, "");
    let trigger = calls.recv_timeout(LONG).unwrap();
    reply(&trigger, &outcome(1, ""));
    let goal = server.next(true);
    let result = server.result_request(&goal);
    assert!(site.fleet.ctl(&["cancel", "t"]).status.success());
    let cancel = server.agree_to_cancel(&goal);
    reply(&result, &outcome(CANCELED, ""));
    let sent = json!({
        "send_goal": goal, "get_result": request(&result), "cancel_goal": cancel, "trigger": request(&trigger),
    });
    let output = fed(&mut serialiser, &sent.to_string());
    assert!(output.status.success(), "{}", err(&output));
}
