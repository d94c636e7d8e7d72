//! The order that retires a robot.

use fleet_core::ledger::TaskRecord;
use fleet_core::movement::{FloorError, FloorOrder};
use fleet_core::store::WriteError;
use fleet_core::{RobotId, Waiting};
use fleet_site::protocol::{Retire, Retired, Verb};
use fleet_site::retirement::{self, Retirements, Roster};
use fleet_zenoh::Turn;

use super::context::{Context, Edit, leads};
use crate::ask::Refusal;
use crate::health::Board;
use crate::{Wrong, names};

/// Only the leader acts, so that one orchestrator answers and writes the audit.
pub(super) fn retire(context: &Context, caller: &str, order: &Retire) -> Result<Retired, Refusal> {
    let robot = RobotId::from_u128(names::id(&order.robot).map_err(|error| Wrong::new("robot", error))?);
    let (mut answer, health) = (Retired::default(), context.health.clone());
    answer.robot = names::robot(robot);
    let edit =
        context.ask(move |turn| apply(robot, &health, turn).map_err(|why| Wrong::new("robot", why)))?;
    context.conclude(caller, Verb::Retire, &answer.robot, edit)?;
    Ok(answer)
}

/// The robot is silent, but a lease of it may still run.
fn not_lost(robot: RobotId) -> Edit<()> {
    Edit::Delayed(format!(
        "{} has only just fallen silent, and may still move: give the order again in a few seconds",
        names::robot(robot)
    ))
}

fn apply(robot: RobotId, health: &Board, turn: &mut Turn<'_>) -> Result<Edit<()>, String> {
    if !leads(turn) {
        return Ok(Edit::Storing);
    }
    if Roster::of(turn.node, turn.now).is_retired(robot) {
        health.forget_retired(turn);
        return Ok(Edit::Done(()));
    }
    if !is_lost(robot, turn)? {
        return Ok(not_lost(robot));
    }
    check_work(robot, turn)?;
    let later = "a later release has stored the retired robots: upgrade this orchestrator";
    let mut list = Retirements::of(turn.node).ok_or(later)?;
    list.remove_returned(turn.node, turn.now);
    // The list comes first, so that nothing is freed without a line in the audit.
    let progress = match list.get(robot) {
        Some(_) => Edit::Storing,
        None => {
            list.insert(robot, turn.utc());
            match list.store(turn) {
                Ok(()) => Edit::Begun,
                Err(WriteError::Busy | WriteError::NotAWitness) => return Ok(Edit::Storing),
                Err(error) => return Err(error.to_string()),
            }
        }
    };
    // What is refused now still holds, so the order is not done and is tried again.
    let _ = turn.free_resources(robot, None);
    match (turn.order_floor(FloorOrder::Remove(robot)), progress) {
        (Err(FloorError::MayMove), Edit::Storing) => Ok(not_lost(robot)),
        (_, progress) => Ok(progress),
    }
}

/// Refuses a robot that reports, or that nobody knows.
fn is_lost(robot: RobotId, turn: &Turn<'_>) -> Result<bool, String> {
    let (node, name) = (&*turn.node, names::robot(robot));
    match node.members().find(|member| member.robot().id() == robot) {
        Some(member) if member.is_responsive(turn.now, node.config()) => Err(format!(
            "{name} still reports: drain it, switch it off and take it off the floor first"
        )),
        Some(member) => Ok(!member.is_alive() && !node.is_heard_elsewhere(robot)),
        None if node.is_heard_elsewhere(robot) => Ok(false),
        // After a restart, the leader knows a silent robot only by what it has left behind.
        None if retirement::holders(node, turn.now).contains(&robot)
            || node.stored_commitments().any(|one| one.robot() == robot) =>
        {
            Ok(true)
        }
        None => Err(format!("there is no robot {name}: check the name")),
    }
}

/// A load and a begun task need a decision of their own, which the order must not hide.
fn check_work(robot: RobotId, turn: &Turn<'_>) -> Result<(), String> {
    let name = names::robot(robot);
    if let Some(load) = retirement::loads(turn.node)
        .iter()
        .find(|load| load.robot() == robot)
    {
        let task = load
            .task()
            .map_or_else(|| "finished tasks".to_owned(), names::task);
        return Err(format!(
            "{name} still has the load of {task}: take it off and clear it first (fleetctl clear {name})"
        ));
    }
    let waits = |record: &&TaskRecord| {
        !record.state.phase.is_terminal()
            && matches!(
                turn.why_waiting(record.task.id()),
                Some(Waiting::Committed { robot: other, .. } | Waiting::RobotGone { robot: other, ask: true }) if other == robot
            )
    };
    match turn.node.records().find(waits) {
        Some(record) => {
            let task = names::task(record.task.id());
            Err(format!(
                "{task} waits for {name}: reopen or cancel it first (fleetctl reopen {task})"
            ))
        }
        None => Ok(()),
    }
}
