//! The answer to the order that sends robots to charge.

use fleet_core::RobotId;
use fleet_core::orders::Outcome;
use fleet_site::protocol::Charging;

use crate::{Wrong, names};

/// An error names the reasons of this many robots.
const NAMED: usize = 5;

/// Returns those of the `robots` that go, and why the others do not.
pub(super) fn answer(robots: &[RobotId], outcome: &Outcome) -> (Charging, Option<Wrong>) {
    let (mut going, mut reasons) = (Charging::default(), Vec::new());
    for robot in robots {
        let name = names::robot(*robot);
        match outcome.not_charging.iter().find(|(other, _)| other == robot) {
            Some((_, error)) => reasons.push(format!("{}: {error}", names::readable(&name))),
            None => going
                .robots
                .extend(outcome.robots.contains(robot).then_some(name)),
        }
    }
    if reasons.is_empty() {
        return (going, None);
    }
    let more = reasons.split_off(NAMED.min(reasons.len())).len();
    reasons.extend((more > 0).then(|| format!("{more} more do not go")));
    reasons.extend((!going.robots.is_empty()).then(|| "the others go to charge".to_owned()));
    (going, Some(Wrong::new("robots", reasons.join("; "))))
}

/// Names the first of the `robots` that has not answered.
pub(super) fn awaited(robots: &[RobotId], outcome: &Outcome) -> Option<String> {
    let has_answered = |robot| {
        outcome.robots.contains(robot) || outcome.not_charging.iter().any(|(other, _)| other == robot)
    };
    let robot = robots.iter().find(|robot| !has_answered(robot))?;
    Some(format!(
        "{} has not confirmed the order yet",
        names::readable(&names::robot(*robot))
    ))
}
