//! Health, as the page shows it.

use fleet_core::health::{Level, Status};
use serde_json::{Value, json};

use crate::health::{Board, Report};

/// Only the programs and checks that are not well, so that the view of a healthy fleet stays small.
pub(super) fn problems(board: &Board) -> Value {
    let program = |name: &str, report: &Report| {
        let checks: Value = report
            .checks
            .iter()
            .filter(|status| status.level != Level::Ok)
            .map(check)
            .collect();
        json!({ "node": name, "level": report.level(), "checks": checks })
    };
    let nodes = board.snapshot().nodes;
    let unwell = nodes.iter().filter(|(_, report)| report.level() != Level::Ok);
    unwell.map(|(name, report)| program(name, report)).collect()
}

/// All checks of one robot, and what follows from them.
pub(super) fn of_robot(board: &Board, robot: &Value) -> Option<Value> {
    let (_, report) = board
        .snapshot()
        .nodes
        .into_iter()
        .find(|(name, _)| robot["name"] == *name)?;
    let checks: Value = report.checks.iter().map(check).collect();
    Some(json!({ "cell": report.cell, "restriction": report.restriction, "checks": checks }))
}

fn check(status: &Status) -> Value {
    json!({ "name": status.name, "level": status.level, "message": status.message })
}
