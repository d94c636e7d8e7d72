//! The goals of a ROS 2 robot outlive its program, so a task that it has begun waits for a person.

use std::fs;

use super::server::{NAVIGATE, SUCCEEDED, Server};
use super::{Site, reopen, submit, wait_for_phase, wait_for_reason};
use crate::processes::{Fleet, until};

/// The tasks for which the second robot has set out.
fn starts_of_second_robot(fleet: &Fleet) -> Vec<String> {
    let log = fs::read_to_string(fleet.log(2)).unwrap_or_default();
    let lines = log
        .lines()
        .filter_map(|line| line.parse::<serde_json::Value>().ok());
    let starts = lines.filter(|line| line["what"] == "start");
    starts
        .map(|line| line["task"].as_str().unwrap().to_owned())
        .collect()
}

#[test]
fn the_task_of_a_robot_that_is_killed_in_an_action_waits_until_it_is_reopened() {
    let site = Site::new("ros2-killed", "ros2.work_action = 'work'");
    let fleet = &site.fleet;
    let [drive, work] = [NAVIGATE, "work"].map(|action| Server::new(&site.endpoint, action));
    submit(fleet, "id,x,y\nbegun,1,0\n");
    drive.end(&drive.next(true), SUCCEEDED, "");
    let _still_working = work.result_request(&work.next(true));
    submit(fleet, "id,x,y\nplanned,2,0\n");
    until("the robot has both tasks", || fleet.task("planned").1);

    site.robot.signal("KILL");
    let _second = fleet.start_robot(2);
    // Both leases end together. So once this task is done, only the commitment keeps the other one.
    wait_for_phase(fleet, "planned", "done");
    assert_eq!(fleet.task("begun"), ("running".into(), Some("robot-7".into())));
    wait_for_reason(fleet, "it waits for this robot, or to be reopened");
    assert!(!starts_of_second_robot(fleet).contains(&"begun".into()));

    reopen(fleet, "begun");
    wait_for_phase(fleet, "begun", "done");
    assert_eq!(fleet.task("begun").1.as_deref(), Some("robot-2"));
    until("its log has the task", || {
        starts_of_second_robot(fleet)
            .contains(&"begun".into())
            .then_some(())
    });
}
