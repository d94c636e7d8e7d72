//! The order that clears a stranded load, or says that a person has delivered it.

use fleet_core::ledger::Commitment;
use fleet_core::{Load, Node, Phase, RobotId, TaskId};
use fleet_site::protocol::{Clear, Cleared, StrandedLoad};
use fleet_zenoh::Turn;

use super::context::Context;
use crate::ask::{NOT_LEADING, Refusal};
use crate::feed::Clearing;
use crate::{Wrong, names};

pub(super) fn clear(context: &Context, caller: &str, order: &Clear) -> Result<Cleared, Refusal> {
    let (robot, task) = ids(&order.robot, order.task.as_deref())?;
    let (history, is_delivered) = (context.history.clone(), order.delivered);
    let clearing = Clearing {
        by: caller.to_owned(),
        is_delivered,
    };
    let cleared = context.ask(move |turn| {
        // All orchestrators get the order. If the others took it too, the first could leave nothing for the leader.
        if !turn.leads() {
            return Err(Refusal::for_now(NOT_LEADING));
        }
        let mut loads = turn.node.commitments();
        match task.filter(|_| is_delivered) {
            Some(task) => deliver(turn, robot, task)?,
            // It is a witness: nothing is refused.
            None => drop(turn.clear_load(robot, task)),
        }
        let left = turn.node.commitments();
        loads.retain(|load| {
            load.robot() == robot && !load.load().amounts().is_empty() && !left.contains(load)
        });
        for load in &loads {
            if let Some(history) = &history {
                history.note_clearing(load, turn.node, clearing.clone());
            }
            // Only a task that was made to unload has a load before its first stop.
            let is_unloading = load.stops_done() == 0 && load.reported_load() != Load::ZERO;
            let own = load.task().filter(|_| is_unloading && !is_delivered);
            for unloading in load.unloading_tasks().chain(own) {
                // Such a task could never be done. Most of these ids are unknown, which is no fault.
                let _ = turn.cancel(unloading);
            }
        }
        if is_delivered && loads.is_empty() {
            // The load was cleared before. The audit and the history must still say who has ended its task.
            let is_meant =
                |load: &&Commitment| (load.robot(), load.task()) == (robot, task) && load.is_cleared();
            loads.extend(turn.node.stored_commitments().find(is_meant).cloned());
        }
        Ok(loads)
    })??;
    let describe = |load: &Commitment| StrandedLoad::of(load, context.site.map().as_ref());
    let mut answer = Cleared::default();
    answer.cleared = cleared.iter().map(describe).collect();
    answer.delivered = is_delivered;
    Ok(answer)
}

pub(super) fn ids(robot: &str, task: Option<&str>) -> Result<(RobotId, Option<TaskId>), Wrong> {
    let robot = names::id(robot).map_err(|error| Wrong::new("robot", error))?;
    let task = task.map(names::task_id).transpose();
    Ok((
        RobotId::from_u128(robot),
        task.map_err(|error| Wrong::new("task", error))?,
    ))
}

fn deliver(turn: &mut Turn<'_>, robot: RobotId, task: TaskId) -> Result<(), Wrong> {
    let state = turn
        .node
        .state(task)
        .map(|state| (state.phase.clone(), state.robot));
    let (robot_name, task_name) = (names::robot(robot), names::task(task));
    let is_meant = |load: &Commitment| (load.robot(), load.task()) == (robot, Some(task));
    let is_stranded = turn.node.stranded_loads().iter().any(is_meant);
    let why = match state {
        // An end is final, and the load's event still says where the load is.
        None | Some((Phase::Done | Phase::Cancelled | Phase::Failed(_), _)) if is_stranded => {
            let _ = turn.clear_load(robot, Some(task));
            return Ok(());
        }
        // The order comes again.
        Some((Phase::Done, by)) if by == Some(robot) => return Ok(()),
        // The events would tell of picks that no robot has reported.
        _ if has_picks_ahead(turn.node, robot, task) => {
            format!(
                "{task_name} has more to pick up: clear the load without `delivered`, and reopen or cancel the task"
            )
        }
        _ if turn.deliver_load(robot, task) == Ok(true) => return Ok(()),
        Some((_, Some(other))) if is_stranded && other != robot => format!(
            "{} has begun {task_name} anew: cancel the task first, or clear the load without `delivered`",
            names::robot(other)
        ),
        _ => format!(
            "{robot_name} has no stranded load of {task_name}: `fleetctl list` names those that there are"
        ),
    };
    Err(Wrong::new("task", why))
}

fn has_picks_ahead(node: &Node, robot: RobotId, task: TaskId) -> bool {
    let own = node
        .stored_commitments()
        .filter(|load| (load.robot(), load.task()) == (robot, Some(task)));
    let (Some(load), Some(record)) = (own.max_by_key(|load| load.began()), node.record(task)) else {
        return false;
    };
    // The person has seen how work in doubt has ended.
    let done = load.stops_done() as usize + usize::from(!load.is_certain());
    let mut ahead = record.task.stops().iter().skip(done);
    ahead.any(|stop| !stop.load.fits(&Load::ZERO))
}
