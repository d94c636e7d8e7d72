//! The question who holds which floor, and the orders that change it.

use fleet_core::movement::FloorError;
use fleet_core::orders::Command;
use fleet_maps::SiteMap;
use fleet_site::protocol::{ChangeFloor, Traffic, Verb, from_json};
use serde_json::Value;

use super::context::{Context, leads};
use crate::ask::Refusal;
use crate::{Wrong, names};

pub(super) fn show(context: &Context) -> Result<Traffic, Refusal> {
    let map = &map(context)?;
    let (floor, bodies, leads) = context.ask(|turn| {
        let floor = turn.node.floor(turn.now);
        let holders = floor.iter().flat_map(|floor| &floor.holders);
        let bodies = Vec::from_iter(holders.map(|holder| turn.node.body_condition(turn.now, holder.robot)));
        (floor, bodies, leads(turn))
    })?;
    let mut traffic = Traffic::of(&floor.ok_or_else(no_control)?, map);
    traffic.leads = leads;
    for (holder, body) in traffic.robots.iter_mut().zip(bodies) {
        if let Some(body) = body {
            holder.add_body(&body);
        }
    }
    Ok(traffic)
}

pub(super) fn command(context: &Context, caller: &str, question: &ChangeFloor) -> Result<Command, Wrong> {
    let order = map(context).and_then(|map| question.order(&map));
    order.map(Command::Floor).inspect_err(|wrong| {
        context
            .audit_writer
            .changed(caller, Verb::Floor, Err(&wrong.to_string()))
    })
}

/// Writes the audit.
pub(super) fn note(context: &Context, caller: &str, question: &Value, refusal: Option<Wrong>) {
    let outcome = refusal.map_or_else(|| from_json(question), Err);
    let outcome = outcome.as_ref().map(words).map_err(Wrong::to_string);
    context
        .audit_writer
        .changed(caller, Verb::Floor, outcome.as_deref().map_err(String::as_str));
}

/// The order as the audit has it.
fn words(question: &ChangeFloor) -> String {
    match (&question.remove, &question.close, question.region, &question.open) {
        (Some(robot), ..) => format!("remove {robot}"),
        (_, Some(name), Some([x1, y1, x2, y2]), _) => {
            let level = question.level.iter().map(|level| format!(" on {level}"));
            format!("close {name} {x1},{y1} {x2},{y2}{}", String::from_iter(level))
        }
        (.., Some(name)) => format!("open {name}"),
        _ => "start".to_owned(),
    }
}

pub(super) fn explain(error: &FloorError, question: &Value) -> Wrong {
    let robot = names::readable(question["remove"].as_str().unwrap_or_default());
    match error {
        FloorError::NoControl => no_control(),
        FloorError::UnknownRobot => Wrong::new(
            "remove",
            format_args!("{robot} holds no floor: `fleetctl traffic` lists the robots that do"),
        ),
        FloorError::MayMove => Wrong::new(
            "remove",
            format_args!(
                "{robot} may still move: run `fleetctl halt {robot}`, or switch it off and wait until it counts as lost"
            ),
        ),
        FloorError::UnknownClosure(name) => Wrong::new(
            "open",
            format_args!("nothing is closed as '{name}': `fleetctl traffic` lists the closures"),
        ),
        error => Wrong::new("", error),
    }
}

/// The map, if the fleet has traffic control.
fn map(context: &Context) -> Result<SiteMap, Wrong> {
    let map = context.traffic.as_ref().and(context.site.map());
    map.ok_or_else(no_control)
}

fn no_control() -> Wrong {
    Wrong::new(
        "",
        "this fleet has no traffic control: add the table [traffic] to the settings of all orchestrators",
    )
}
