//! The words for the order that retires a robot.

use fleet_core::RobotId;
use fleet_core::orders::{Command, Refusal};
use fleet_site::protocol::Retire;

use crate::{Wrong, names};

pub(super) fn command(order: &Retire) -> Result<Command, Wrong> {
    let id = names::id(&order.robot).map_err(|error| Wrong::new("robot", error))?;
    Ok(Command::Retire(RobotId::from_u128(id)))
}

/// Says why `robot` is not retired, and what to do first.
pub(super) fn explain(refusal: &Refusal, robot: RobotId) -> Option<Wrong> {
    let name = names::robot(robot);
    let why = match refusal {
        Refusal::UnknownRobot(_) => format!("there is no robot {name}: check the name"),
        Refusal::NotLost(_) => {
            format!("{name} still reports: drain it, switch it off and take it off the floor first")
        }
        Refusal::Loaded(_, task) => {
            let task = task.map_or_else(|| "finished tasks".to_owned(), names::task);
            format!(
                "{name} still has the load of {task}: take it off and clear it first (fleetctl clear {name})"
            )
        }
        Refusal::Awaited(_, task) => {
            let task = names::task(*task);
            format!("{task} waits for {name}: reopen or cancel it first (fleetctl reopen {task})")
        }
        _ => return None,
    };
    Some(Wrong::new("robot", why))
}
