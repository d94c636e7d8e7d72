//! What a majority has to store before an order is confirmed.

use fleet_core::{RobotId, Subject};

use super::audit::Outcome;
use super::context::{robot_ids, task_ids};

/// The robots and tasks that an order has changed.
pub(super) fn of(outcome: &Outcome) -> Vec<Subject> {
    let (robots, tasks): (&[String], &[String]) = match outcome {
        Outcome::Paused(answer) => (&answer.robots, &answer.tasks),
        Outcome::Drained(answer) => (&answer.robots, &[]),
        Outcome::Reopened(answer) => (&[], &answer.reopened),
        _ => (&[], &[]),
    };
    let robots = robot_ids(robots).into_iter().map(Subject::Service);
    robots
        .chain(task_ids(tasks).into_iter().map(Subject::Task))
        .collect()
}

pub(super) fn of_robot(name: &str, subject: fn(RobotId) -> Subject) -> Vec<Subject> {
    robot_ids(&[name.to_owned()]).into_iter().map(subject).collect()
}
