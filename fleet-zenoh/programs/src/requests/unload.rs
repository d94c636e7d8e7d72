//! The order that makes a robot take its stranded load to another place.

use fleet_core::ledger::Commitment;
use fleet_core::{Load, Node, RobotId, TaskId};
use fleet_site::protocol::{self, StrandedLoad, Submit, Unload, Unloading, to_json};
use serde_json::json;

use super::audit::Outcome;
use super::context::{Context, leads};
use super::taken::{Taken, Want};
use super::{loads, orders};
use crate::ask::{NOT_LEADING, Refusal};
use crate::{Wrong, names};

/// Submits the task that puts the load down, and cancels the task that still counts on the load.
pub(super) fn unload(context: &Context, order: &Unload) -> Result<Taken, Refusal> {
    let (robot, task) = loads::ids(&order.robot, order.task.as_deref())?;
    let (load, id, content) = context.ask(move |turn| {
        if !leads(turn) {
            return Err(Refusal::for_now(NOT_LEADING));
        }
        let (load, id) = find(turn.node, robot, task)?;
        let record = load.task().and_then(|task| turn.node.record(task));
        Ok((load, id, record.map(|record| record.task.clone())))
    })??;

    let is_only_for_it = content.as_ref().is_some_and(|task| task.robot() == Some(robot));
    // The robot puts the load down as the task would have, but the parameters of that stop may be of its place.
    let stops = content.map(|task| protocol::Task::of(&task, None).stops);
    let puts_down = |stop: &protocol::Stop| stop.load.iter().any(|amount| *amount < 0.0);
    let former = stops.into_iter().flatten().rfind(puts_down).unwrap_or_default();
    let mut stop = protocol::Stop::default();
    (stop.location, stop.load) = (order.location(), (Load::ZERO - load.load()).amounts());
    (stop.action, stop.service) = (order.action.clone().or(former.action), former.service);
    let name = names::task(id);
    let new = json!({ "id": name, "robot": order.robot, "priority": "high", "stops": [to_json(&stop)] });

    let Taken { mut left, answer } = orders::submit_unless(context, Submit::new(vec![new]), |_, _| None)
        .map_err(|mut refusal| {
            let field = refusal.wrong.field.trim_start_matches("tasks[0].stops[0]");
            refusal.wrong.field = field.trim_start_matches('.').to_owned();
            refusal
        })?;
    if let Outcome::Submitted(answer) = answer
        && let Some(refused) = answer.refused.first()
    {
        return Err(match refused.field.as_str() {
            "id" => Wrong::new(
                "",
                format_args!("{name} takes this load elsewhere already: cancel that task first"),
            ),
            _ => Wrong::new("", &refused.message),
        }
        .into());
    }
    // A task that is only for this robot could never begin anew.
    if let Some(task) = load.task().filter(|_| load.is_awaited() || is_only_for_it) {
        // A robot that has begun it anew has a load of its own.
        let is_cancelled = context.ask(move |turn| {
            let state = turn.node.state(task).filter(|state| !state.phase.is_terminal());
            state.is_some_and(|state| state.robot.is_none_or(|owner| owner == robot))
                && turn.cancel(task).is_ok()
        })?;
        left.extend(is_cancelled.then_some((task, Want::Ended)));
    }
    let mut answer = Unloading::default();
    (answer.task, answer.load) = (name, StrandedLoad::of(&load, context.site.map().as_ref()));
    Ok(Taken {
        left,
        answer: Outcome::Unloading(Box::new(answer)),
    })
}

/// The load that is meant, and the id of the task for it: the one that is under way, or a new one.
fn find(node: &Node, robot: RobotId, task: Option<TaskId>) -> Result<(Commitment, TaskId), Wrong> {
    let is_live = |id: &TaskId| node.state(*id).is_some_and(|state| !state.phase.is_terminal());
    let mut loads = node.stranded_loads();
    // A repeated order finds its own task at work.
    let is_idle = |load: &Commitment| load.task().is_none() || load.unloading_tasks().any(|id| is_live(&id));
    let idle = node.commitments().into_iter().filter(is_idle);
    loads.extend(Vec::from_iter(idle.filter(|load| !loads.contains(load))));
    loads.retain(|load| load.robot() == robot && task.is_none_or(|task| load.task() == Some(task)));
    let robot = names::robot(robot);
    let load = match <[Commitment; 1]>::try_from(loads) {
        Ok([load]) => load,
        Err(loads) if loads.is_empty() => {
            let of = task.map_or_else(String::new, |task| format!(" of {}", names::task(task)));
            let message =
                format_args!("{robot} has no stranded load{of}: `fleetctl list` names those that there are");
            return Err(Wrong::new("robot", message));
        }
        Err(_) => {
            return Err(Wrong::new(
                "task",
                format_args!("is needed: {robot} has several loads"),
            ));
        }
    };
    if !load.is_certain() {
        let message = format_args!(
            "{robot} stopped while it picked up or put down, so it may not have the load: look, take it off, and clear it"
        );
        return Err(Wrong::new("robot", message));
    }
    let unused = || load.unloading_tasks().find(|id| node.state(*id).is_none());
    match load.unloading_tasks().find(is_live).or_else(unused) {
        Some(id) => Ok((load, id)),
        None => Err(Wrong::new(
            "robot",
            format_args!("{robot} was sent too often with this load: take it off, and clear it"),
        )),
    }
}
