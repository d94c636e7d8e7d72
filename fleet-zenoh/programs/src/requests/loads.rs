//! The order that clears a stranded load.

use fleet_core::RobotId;
use fleet_core::ledger::Commitment;
use fleet_site::protocol::{Clear, Cleared, StrandedLoad};

use super::context::Context;
use crate::ask::{NOT_LEADING, Refusal};
use crate::{Wrong, names};

pub(super) fn clear(context: &Context, order: &Clear) -> Result<Cleared, Refusal> {
    let robot = RobotId::from_u128(names::id(&order.robot).map_err(|error| Wrong::new("robot", error))?);
    let task = order.task.as_deref().map(names::task_id).transpose();
    let task = task.map_err(|error| Wrong::new("task", error))?;
    let cleared = context.ask(move |turn| {
        // All orchestrators get the order. If the others took it too, the first could leave nothing for the leader.
        turn.leads().then(|| {
            let mut loads = turn.node.commitments();
            // It is a witness: nothing is refused.
            let _ = turn.clear_load(robot, task);
            let left = turn.node.commitments();
            loads.retain(|load| !load.load().amounts().is_empty() && !left.contains(load));
            loads
        })
    })?;
    let cleared = cleared.ok_or_else(|| Refusal::for_now(NOT_LEADING))?;
    let describe = |load: &Commitment| StrandedLoad::of(load, context.site.map().as_ref());
    let mut answer = Cleared::default();
    answer.cleared = cleared.iter().map(describe).collect();
    Ok(answer)
}
