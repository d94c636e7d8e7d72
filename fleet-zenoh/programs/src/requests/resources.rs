//! The orders to hold a resource for a robot that the fleet can only watch, and to free one of a lost robot.

use std::time::Duration;

use fleet_core::RobotId;
use fleet_core::orders::{self, Command};
use fleet_core::store::Document;
use fleet_site::protocol::{Free, Held, Hold as Order, Verb};
use fleet_zenoh::Turn;

use super::context::{Context, Edit};
use crate::ask::Refusal;
use crate::holds::{DOCUMENT, Hold, List};
use crate::{Wrong, names};

/// A forgotten hold ends after a day at the latest.
const LONGEST: u64 = 86_400;
/// A hold lasts up to this many seconds longer than ordered. So a repeated order finds itself in the list.
const SLACK: f64 = 3.0;
/// A node asks for at most this many holds.
const HOLDS: usize = 256;
const QUEUED: &str = "the resource is in use: the request stays in the queue";

pub(super) fn hold(context: &Context, caller: &str, order: Order) -> Result<Held, Refusal> {
    if order.seconds > LONGEST {
        return Err(Wrong::new("seconds", format_args!("must be at most {LONGEST}")).into());
    }
    let what = format!("{} for {}: {} s", order.resource, order.robot, order.seconds);
    let edit = context.ask(move |turn| apply(order, turn))??;
    context.conclude(caller, Verb::Hold, &what, Ok(edit))
}

pub(super) fn free(order: Free) -> Result<Command, Wrong> {
    let robot = names::id(&order.robot).map_err(|error| Wrong::new("robot", error))?;
    Ok(Command::Free(RobotId::from_u128(robot), order.resource))
}

/// Says why nothing of `robot` was freed.
pub(super) fn explain(refusal: &orders::Refusal, robot: RobotId, resource: Option<&str>) -> Option<Wrong> {
    let (name, what) = (names::robot(robot), resource.unwrap_or("any resource"));
    let why = match refusal {
        orders::Refusal::NotHeld => format!("{name} does not hold {what}: see `fleetctl resources`"),
        orders::Refusal::NotLost(_) => format!(
            "{name} is heard, and reports itself when it has left: move it out, or switch it off first"
        ),
        _ => return None,
    };
    Some(Wrong::new("robot", why))
}

fn apply(order: Order, turn: &mut Turn<'_>) -> Result<Edit<Held>, Wrong> {
    let now = turn.utc().as_secs_f64();
    let later = "a later release has stored the holds: upgrade this orchestrator";
    let mut list = List::of(turn.node, now).ok_or_else(|| Wrong::new("", later))?;
    let end = now + order.seconds as f64;
    let hold = Hold {
        resource: order.resource.clone(),
        robot: order.robot.clone(),
        until: end + SLACK,
    };
    let stored = list.holds.iter().position(|other| other.is_same(&hold));
    let stored = stored.map(|index| list.holds.remove(index));
    if stored.is_none() {
        // The node does not ask for this hold, so a release only checks the names.
        turn.hold_for(&order.robot, &order.resource, Duration::ZERO)?;
    }
    let is_stored = match stored {
        Some(stored) => order.seconds > 0 && (end..=hold.until).contains(&stored.until),
        None => order.seconds == 0,
    };
    // All orchestrators get the order, and would outbid each other. The others cannot tell how far it has come.
    match (turn.leads(), is_stored) {
        (true, true) => Ok(outcome(order, &hold, turn)),
        (true, false) => {
            list.holds.extend((order.seconds > 0).then_some(hold));
            store(&list, turn)
        }
        (false, true) if order.seconds > 0 => Ok(Edit::Delayed(QUEUED.into())),
        (false, _) => Ok(Edit::Storing),
    }
}

/// What has become of an order that the list has.
fn outcome(order: Order, hold: &Hold, turn: &Turn<'_>) -> Edit<Held> {
    let mut requests = hold.requests(turn);
    // The request of a lost orchestrator only runs out.
    requests.retain(|user| turn.node.silent_witnesses().all(|silent| silent != user.node));
    match (order.seconds, requests.first().map(|user| user.slot)) {
        (0, None) => Edit::Done(Held::new(order, None)),
        (0, Some(_)) => Edit::Storing,
        (_, Some(Some(grant))) => Edit::Done(Held::new(order, Some(grant))),
        _ => Edit::Delayed(QUEUED.into()),
    }
}

fn store(list: &List, turn: &mut Turn<'_>) -> Result<Edit<Held>, Wrong> {
    if list.holds.len() > HOLDS {
        let message = format!("the fleet has {HOLDS} holds already: release one");
        return Err(Wrong::new("", message));
    }
    let version = turn.node.document(DOCUMENT).map_or(0, Document::version);
    Edit::after(turn.write_document(DOCUMENT, version, list.encode())).map_err(|error| Wrong::new("", error))
}
