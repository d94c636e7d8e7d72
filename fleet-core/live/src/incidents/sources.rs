//! All troubles of an overview: those that the node has found, and those of health and of updates.

use std::collections::BTreeMap;

use fleet_core::health::Level;

use super::safety;
use crate::shapes::{Check, Fleet};
use crate::troubles::{Cause, DOUBTED, FALLEN, MANUAL, NO_BODY, Subject, Trouble};

/// The check that has no data when a program sends no reports.
const REPORT: &str = "report";
/// The check that fails when a body does not carry what the fleet knows.
const LOAD: &str = "load";
/// The check that fails when a body program does not answer. Its pose is then missing too.
const BODY_LINK: &str = "body-link";
/// The checks that can fail because a body has fallen, has lost its place, or is in manual mode.
const OF_BODY: [&str; 5] = ["pose", "availability", "navigation", "safety", "vehicle"];

pub(super) fn troubles(fleet: &Fleet) -> Vec<Trouble> {
    let found = fleet.findings.iter().flat_map(|findings| &findings.troubles);
    let mut troubles = Vec::from_iter(found.cloned());
    troubles.extend(of_update(fleet));
    let (causes, others): (Vec<_>, Vec<_>) = of_health(fleet, &troubles)
        .into_iter()
        .partition(|trouble| trouble.id == NO_BODY);
    // A cause comes before what follows from it.
    let mut troubles = [causes, troubles, others].concat();
    safety::add_secured(fleet, &mut troubles);
    troubles.retain(|trouble| trouble.total > 0);
    troubles
}

/// Only an operator can end these two states.
fn of_update(fleet: &Fleet) -> Vec<Trouble> {
    let Some(rollout) = &fleet.rollout else {
        return Vec::new();
    };
    let stopped = Vec::from_iter((rollout.stage == "stopped").then(|| Subject::named(&rollout.version)));
    let stuck = rollout.robots.iter().filter(|(_, state)| state == "stuck");
    let stuck = stuck.map(|(robot, _)| Subject::named(robot)).collect();
    vec![
        Trouble::new(
            "update-stopped",
            Level::Error,
            "An update has stopped",
            "version",
            stopped,
        ),
        Trouble::new("update-stuck", Level::Error, "Stuck in an update", "robot", stuck),
    ]
}

/// One trouble for each check and level, however many programs have it. It names robots first.
fn of_health(fleet: &Fleet, found: &[Trouble]) -> Vec<Trouble> {
    let has = |id: &str, name: &str| found.iter().any(|trouble| trouble.id == id && trouble.has(name));
    let cause = |check: &str, node: &str| match check {
        REPORT if has("silent", node) => Some(Cause::Robot(node.to_owned())),
        REPORT if has("silent-orchestrator", node) => Some(Cause::Trouble("silent-orchestrator".to_owned())),
        LOAD if has("stranded", node) => Some(Cause::Robot(node.to_owned())),
        _ if OF_BODY.contains(&check) && [FALLEN, DOUBTED, MANUAL].iter().any(|id| has(id, node)) => {
            Some(Cause::Robot(node.to_owned()))
        }
        _ => None,
    };
    let mut programs = Vec::from_iter(fleet.health.iter().flatten());
    programs.sort_by_key(|program| !fleet.conditions.contains_key(&program.node));
    let mut troubles = BTreeMap::<String, Trouble>::new();
    for program in programs {
        let is_link = |check: &&Check| check.name == BODY_LINK && check.level == Level::Error;
        let lost_body = program.checks.iter().find(is_link);
        for check in &program.checks {
            let lacks_body =
                lost_body.is_some() && (check.name == BODY_LINK || OF_BODY.contains(&&*check.name));
            let repeats =
                lost_body.is_some_and(|link| link.name != check.name && link.message == check.message);
            let id = format!("check:{}:{}", check.name, check.level);
            let trouble = troubles.entry(id).or_insert_with_key(|id| {
                let text = match check.name.as_str() {
                    REPORT => "Health reports have stopped".to_owned(),
                    _ if id == NO_BODY => "Robots that have lost their body program".to_owned(),
                    name => format!("Check “{name}”"),
                };
                Trouble::new(id, check.level, &text, "program", Vec::new())
            });
            trouble.total += 1;
            trouble.subjects.push(Subject {
                name: program.node.clone(),
                detail: (!check.message.is_empty() && !repeats).then(|| check.message.clone()),
                cause: match lacks_body {
                    true => Some(Cause::Robot(program.node.clone())),
                    false => cause(&check.name, &program.node),
                },
            });
        }
    }
    troubles.into_values().collect()
}
