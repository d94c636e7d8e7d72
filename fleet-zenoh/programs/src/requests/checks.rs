//! Names the failed checks behind a reason. The node knows only that a robot is unfit; its health report says why.

use fleet_core::{Condition, RobotId, Unfit, Waiting};

use crate::health::Board;
use crate::names;

/// Adds to the `reason` of a task the failed checks of the robots that it waits for.
pub(super) fn add_to_task(reason: &mut Option<String>, waits: &Waiting, health: &Board) {
    let robots: Vec<RobotId> = match waits {
        Waiting::Committed { robot, .. }
        | Waiting::RobotHindered {
            robot,
            condition: Condition::Unhealthy,
            ..
        } => vec![*robot],
        Waiting::NoRobot(obstacles) => {
            let unhealthy = obstacles.iter().filter(|one| one.why == Unfit::Unhealthy);
            unhealthy.map(|one| one.robot).collect()
        }
        _ => return,
    };
    for robot in robots {
        add_to_robot(reason, &names::robot(robot), health);
    }
}

/// Adds to a `reason` the failed checks of `robot`, if they restrict it.
pub(super) fn add_to_robot(reason: &mut Option<String>, robot: &str, health: &Board) {
    let words = match health.failed_checks(robot).as_slice() {
        [] => return,
        [check] => format!("{robot} fails the check {check}"),
        checks => format!("{robot} fails the checks {}", checks.join(", ")),
    };
    *reason = Some(match reason.take() {
        Some(reason) => format!("{reason}; {words}"),
        None => words,
    });
}
