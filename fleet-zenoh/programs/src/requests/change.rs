//! The order that changes a task that has not begun.

use fleet_core::orders::{self, Command};
use fleet_core::{Node, TaskId};
use fleet_site::protocol::ChangeTask;

use super::context::{Context, today};
use super::mistakes::no_task;
use crate::ask::Refusal;
use crate::{Wrong, names};

pub(super) fn command(context: &Context, order: &ChangeTask) -> Result<Command, Refusal> {
    let change = order.resolve(&today(context)?)?;
    let task = names::task_id(&order.id).map_err(|_| Wrong::new("id", "is no name"))?;
    Ok(Command::Change(task, change))
}

/// Says why `task` was not changed, and what to do.
pub(super) fn explain(refusal: &orders::Refusal, task: TaskId, node: &Node) -> Option<Wrong> {
    use orders::Refusal::{Begun, Other, ReservedId, Silent, UnknownRobot, UnknownTask, Unsupported};
    let why = match refusal {
        UnknownTask(_) => return Some(Wrong::new("id", no_task(node, task, "change"))),
        ReservedId => {
            return Some(Wrong::new(
                "id",
                "is an unloading: cancel it, and order `unload` again",
            ));
        }
        UnknownRobot(robot) => {
            let message = format!("names {}, which has not reported here", names::robot(*robot));
            return Some(Wrong::new("robot", message));
        }
        Begun(robot) => format!("{} has begun it", names::robot(*robot)),
        Silent(robot) => format!(
            "{} has had it and does not answer, so it may have begun. Bring that robot back, or cancel the task and submit another",
            names::robot(*robot)
        ),
        Unsupported(node) => format!(
            "{} does not confirm that it knows changes: upgrade it, or mend its link",
            names::node(*node)
        ),
        Other(why) => why.clone(),
        _ => return None,
    };
    Some(Wrong::new(
        "id",
        format_args!("{} cannot be changed: {why}", names::task(task)),
    ))
}
