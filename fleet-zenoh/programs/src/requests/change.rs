//! The order that changes a task that has not begun.

use fleet_core::ledger::Commitment;
use fleet_core::{ChangeError, ChangeId, Node, TaskId};
use fleet_site::protocol::ChangeTask;

use super::context::{Context, leads, robot_ids, task_ids, today};
use super::mistakes::no_task;
use crate::ask::{NOT_LEADING, Refusal};
use crate::{Wrong, names};

/// Begins the change. A client that repeats the order joins the change that is under way.
pub(super) fn change(context: &Context, order: &ChangeTask) -> Result<(TaskId, ChangeId), Refusal> {
    let change = order.resolve(&today(context)?)?;
    let task = task_ids(std::slice::from_ref(&order.id)).pop();
    let task = task.ok_or_else(|| Wrong::new("id", "is no name"))?;
    let robot = robot_ids(order.robot.clone().flatten().as_slice()).pop();
    let begun = context.ask(move |turn| {
        // All orchestrators get the order, and would outbid each other.
        if !leads(turn) {
            return Err(Refusal::for_now(NOT_LEADING));
        }
        if matches!(turn.node.record(task), Some(record) if Commitment::is_unloading(&record.task)) {
            return Err(Wrong::new("id", "is an unloading: cancel it, and order `unload` again").into());
        }
        let is_known = |robot| turn.node.members().any(|member| member.robot().id() == robot);
        if let Some(robot) = robot.filter(|robot| !is_known(*robot)) {
            let message = format!("names {}, which has not reported here", names::robot(robot));
            return Err(Wrong::new("robot", message).into());
        }
        let begun = turn.change_task(task, change);
        begun.map_err(|error| refusal(turn.node, task, error))
    })??;
    Ok((task, begun))
}

/// Says why `task` was not changed, and what to do.
pub(super) fn refusal(node: &Node, task: TaskId, error: ChangeError) -> Refusal {
    let why = match &error {
        ChangeError::Unknown => return Wrong::new("id", no_task(node, task, "change")).into(),
        ChangeError::Invalid(invalid) => return Wrong::from(invalid.clone()).into(),
        ChangeError::NotReady | ChangeError::Busy | ChangeError::NoMajority | ChangeError::Unconfirmed => {
            return Refusal::for_now(format_args!("{}: {error}", names::task(task)));
        }
        ChangeError::Begun(robot) => format!("{} has begun it", names::robot(*robot)),
        ChangeError::Silent(robot) => format!(
            "{} has had it and does not answer, so it may have begun. Bring that robot back, or cancel the task and submit another",
            names::robot(*robot)
        ),
        ChangeError::EarlierBuild(node) => format!(
            "{} does not confirm that it knows changes: upgrade it, or mend its link",
            names::node(*node)
        ),
        error => error.to_string(),
    };
    Wrong::new(
        "id",
        format_args!("{} cannot be changed: {why}", names::task(task)),
    )
    .into()
}
