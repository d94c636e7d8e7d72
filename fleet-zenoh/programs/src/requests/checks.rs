//! Names the failed checks and the words of a vehicle behind a reason. The node knows only that a robot is unfit; its health report says why.

use fleet_core::{Blockage, Condition, RobotId, Turn, Unfit, Waiting};

use crate::health::Board;
use crate::names;

/// Robots that a task waits for, each with the condition of its body.
pub(super) type Suspects = Vec<(RobotId, Option<Condition>)>;

/// The robots of which the reason of a task does not say what is wrong with them.
pub(super) fn suspects(waits: &Waiting, turn: &Turn<'_>) -> Suspects {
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
        _ => Vec::new(),
    };
    let with_body = |robot| (robot, turn.node.body_condition(turn.now, robot));
    robots.into_iter().map(with_body).collect()
}

/// Adds to the `reason` of a task what is wrong with these robots.
pub(super) fn add_to_task(reason: &mut Option<String>, robots: &Suspects, health: &Board) {
    for (robot, body) in robots {
        let robot = names::robot(*robot);
        match body {
            Some(body) => add(reason, format!("{robot} {}", fleet_site::names::condition(body))),
            None => add_to_robot(reason, &robot, health),
        }
        add_words(reason, &robot, health);
    }
}

/// Adds to a `reason` the failed checks of `robot`, if they restrict it.
pub(super) fn add_to_robot(reason: &mut Option<String>, robot: &str, health: &Board) {
    let words = match health.failed_checks(robot).as_slice() {
        [] => return,
        [check] => format!("{robot} fails the check {check}"),
        checks => format!("{robot} fails the checks {}", checks.join(", ")),
    };
    add(reason, words);
}

/// Adds to a `reason` what the body of `robot` reports, unless it has that already.
pub(super) fn add_words(reason: &mut Option<String>, robot: &str, health: &Board) {
    let Some(words) = health.words_of_body(robot) else {
        return;
    };
    // The leader knows only that no other robot is in the way.
    let stalled = Blockage::Stalled.describe(&|_| String::new());
    *reason = reason
        .take()
        .map(|reason| reason.replace(&stalled, "does not get on"));
    let words = format!("{robot} reports: {words}");
    if !reason.as_ref().is_some_and(|reason| reason.contains(&words)) {
        add(reason, words);
    }
}

fn add(reason: &mut Option<String>, words: String) {
    *reason = Some(match reason.take() {
        Some(reason) => format!("{reason}; {words}"),
        None => words,
    });
}
