//! The example of the manual's page on ROS 2. The test plays Nav2 and the three `ros2` commands.

use std::fs;
use std::process::Stdio;

use super::server::{NAVIGATE, SUCCEEDED, Server, target};
use super::topics::{diagnosed, request};
use super::{amcl, client};
use crate::processes::{Process, folder, free_port, program};
use crate::stock;

const PAGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/src/ros2.md");

#[test]
fn the_commands_of_the_manual_send_a_robot_to_its_task() {
    let (_router, endpoint) = stock::router(free_port);
    let (ros, server) = (client(&endpoint), Server::new(&endpoint, NAVIGATE));
    amcl(&ros, 0.0, 0.0);

    let page = fs::read_to_string(PAGE)
        .unwrap()
        .replace(":7450", &format!(":{}", free_port()))
        .replace("tcp/127.0.0.1:7447", &endpoint);
    let arguments_of = |command: &str| {
        page.lines()
            .find_map(|line| line.strip_prefix(command)?.strip_prefix(' '))
            .unwrap_or_else(|| panic!("the page has no command `{command}`"))
    };
    let folder = folder("ros2-manual");
    let _programs = ["orchestrator", "robot"].map(|name| {
        let mut command = program(name);
        command.args(arguments_of(name).split(' ')).current_dir(&folder);
        Process(command.stdout(Stdio::null()).spawn().unwrap())
    });
    diagnosed(&ros, "task requests at orchestrator_1: taken = 0");

    let message = arguments_of("ros2 topic pub --once /fleet/task_requests std_msgs/msg/String");
    // The message is YAML, which quotes a string as JSON does.
    let quoted = message.trim_start_matches("'{data: ").trim_end_matches("}'");
    request(&ros, &serde_json::from_str::<String>(quoted).unwrap());

    let goal = server.next(true);
    assert_eq!(target(&goal)[..2], [2.0, 1.0]);
    server.end(&goal, SUCCEEDED, "");
    diagnosed(&ros, "task t1 = SUCCEEDED, robot_7");
}
