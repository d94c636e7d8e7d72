//! Health, as the page shows it.

use fleet_core::health::{Level, Status, Summary};
use serde_json::{Value, json};

use crate::health::{Board, Report};

/// Adds the level of the fleet and of each cell to `view`. Programs and checks that are OK are only counted, so that the
/// view of a healthy fleet stays small.
pub(super) fn add_to_fleet(board: &Board, view: &mut Value) {
    let program = |name: &str, report: &Report| {
        let checks: Value = report
            .checks
            .iter()
            .filter(|status| status.level != Level::Ok)
            .map(check)
            .collect();
        json!({ "node": name, "level": report.level(), "checks": checks })
    };
    let board = board.snapshot();
    let unwell = board
        .nodes
        .iter()
        .filter(|(_, report)| report.level() != Level::Ok);
    let cell = |(name, cell): (&String, &Summary)| {
        let total: usize = Level::ALL.into_iter().map(|level| cell.count(level)).sum();
        json!({ "name": name, "level": cell.level(), "ok": cell.count(Level::Ok), "total": total })
    };
    view["health"] = unwell.map(|(name, report)| program(name, report)).collect();
    view["cells"] = board.cells.iter().map(cell).collect();
    view["level"] = board.fleet.level().name().into();
}

/// All checks of one robot, and the restriction that they cause.
pub(super) fn of_robot(board: &Board, robot: &Value) -> Option<Value> {
    let report = board.report(robot["name"].as_str()?)?;
    let checks: Value = report.checks.iter().map(check).collect();
    Some(json!({ "cell": report.cell, "restriction": report.restriction, "checks": checks }))
}

fn check(status: &Status) -> Value {
    json!({ "name": status.name, "level": status.level, "message": status.message })
}
