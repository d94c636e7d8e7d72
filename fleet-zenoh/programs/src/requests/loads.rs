//! The orders that clear a stranded load, or send it to another place.

use fleet_core::orders::{self, Command};
use fleet_core::{RobotId, TaskId};
use fleet_site::protocol::{self, Clear, Submit, Unload, to_json};
use serde_json::json;

use super::context::Context;
use super::submit;
use crate::ask::Refusal;
use crate::{Wrong, names};

pub(super) fn clear(order: &Clear) -> Result<Command, Wrong> {
    Ok(match ids(&order.robot, order.task.as_deref())? {
        (robot, Some(task)) if order.delivered => Command::Deliver(robot, task),
        (robot, task) => Command::Clear(robot, task),
    })
}

/// The place and the action are read and checked as those of any task.
pub(super) fn unload(context: &Context, order: &Unload) -> Result<Command, Refusal> {
    let (robot, task) = ids(&order.robot, order.task.as_deref())?;
    let mut stop = protocol::Stop::default();
    (stop.location, stop.action) = (order.location(), order.action.clone());
    let written = Submit::new(vec![
        json!({ "id": "unload-00000000", "stops": [to_json(&stop)] }),
    ]);
    let (read, refused) = submit::tasks(context, written).map_err(|mut refusal| {
        let field = refusal.wrong.field.trim_start_matches("tasks[0].stops[0]");
        refusal.wrong.field = field.trim_start_matches('.').to_owned();
        refusal
    })?;
    let why = || Wrong::new("", String::from_iter(refused.into_iter().map(|it| it.message)));
    let read = read.first().ok_or_else(why)?;
    let mut unload = orders::Unload::new(robot, read.stops()[0].place);
    (unload.task, unload.action, unload.on_loss) = (task, read.action(0).cloned(), context.on_loss_with_load);
    Ok(Command::Unload(unload))
}

fn ids(robot: &str, task: Option<&str>) -> Result<(RobotId, Option<TaskId>), Wrong> {
    let robot = names::id(robot).map_err(|error| Wrong::new("robot", error))?;
    let task = task.map(names::task_id).transpose();
    Ok((
        RobotId::from_u128(robot),
        task.map_err(|error| Wrong::new("task", error))?,
    ))
}

/// Says why an order about the load of this `robot` and `task` was refused. A missing load is a fault of `field`.
pub(super) fn explain(
    refusal: &orders::Refusal,
    robot: RobotId,
    task: Option<TaskId>,
    field: &str,
) -> Option<Wrong> {
    use orders::Refusal::{
        Begun, NoLoad, Other, OtherContent, PicksAhead, SeveralLoads, TooManyUnloadings, UncertainLoad,
    };
    let of = task.map_or_else(String::new, |task| format!(" of {}", names::task(task)));
    let (robot, task) = (names::robot(robot), task.map(names::task).unwrap_or_default());
    let (field, why) = match refusal {
        NoLoad => (
            field,
            format!("{robot} has no stranded load{of}: `fleetctl list` names those that there are"),
        ),
        PicksAhead => (
            "task",
            format!(
                "{task} has more to pick up: clear the load without `delivered`, and reopen or cancel the task"
            ),
        ),
        Begun(other) => (
            "task",
            format!(
                "{} has begun {task} anew: cancel the task first, or clear the load without `delivered`",
                names::robot(*other)
            ),
        ),
        SeveralLoads => ("task", format!("is needed: {robot} has several loads")),
        UncertainLoad => (
            "robot",
            format!(
                "{robot} stopped while it picked up or put down, so it may not have the load: look, take it off, and clear it"
            ),
        ),
        TooManyUnloadings => (
            "robot",
            format!("{robot} was sent too often with this load: take it off, and clear it"),
        ),
        OtherContent(other) => (
            "",
            format!(
                "{} takes this load elsewhere already: cancel that task first",
                names::task(*other)
            ),
        ),
        // The fields of the new task are none of the order.
        Other(why) => ("", why.split_once(": ").map_or(&**why, |(_, why)| why).to_owned()),
        _ => return None,
    };
    Some(Wrong::new(field, why))
}
