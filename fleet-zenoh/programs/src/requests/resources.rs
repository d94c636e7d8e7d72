//! The order to hold a resource for a robot that the fleet can only watch.

use std::time::Duration;

use fleet_core::store::{Document, WriteError};
use fleet_zenoh::Turn;
use serde::Deserialize;
use serde_json::{Value, json};
use zenoh::query::Query;

use super::{Worker, read};
use crate::ask::{HOLD, Refusal};
use crate::holds::{DOCUMENT, Hold, List};
use crate::{Wrong, names, node};

/// A forgotten hold ends after a day at the latest.
const LONGEST: u64 = 86_400;
/// A hold lasts up to so many seconds longer than ordered. So a repeated order finds itself in the list.
const SLACK: f64 = 3.0;
/// A node asks for at most so many holds.
const HOLDS: usize = 256;
const NOT_STORED: &str =
    "no majority of the orchestrators has stored the order yet, and it may still take effect";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Order {
    resource: String,
    robot: String,
    /// Zero releases the resource.
    seconds: u64,
}

/// How far an order has come. The caller asks again until it is done, so the server keeps no state.
enum Progress {
    Begun,
    Storing,
    Queued,
    Done(Value),
}

impl Worker {
    /// `None` if `query` is about something else.
    pub(super) fn hold(&self, query: &Query) -> Option<Result<Value, Refusal>> {
        let mut parts = query.key_expr().as_str().rsplit('/');
        let caller = parts.next().filter(|caller| names::id(caller).is_ok())?;
        (parts.next()? == HOLD).then(|| self.take_hold(caller, query))
    }

    fn take_hold(&self, caller: &str, query: &Query) -> Result<Value, Refusal> {
        let order: Order = serde_json::from_value(read(query)?).map_err(|error| Wrong::new("", error))?;
        if order.seconds > LONGEST {
            return Err(Wrong::new("seconds", format_args!("must be at most {LONGEST}")).into());
        }
        let what = format!("{} for {}: {} s", order.resource, order.robot, order.seconds);
        match self.ask(move |turn| order.apply(turn))?? {
            Progress::Done(answer) => return Ok(answer),
            Progress::Queued => {
                return Err(Refusal::for_now(
                    "the resource is in use: the request stays in the queue",
                ));
            }
            Progress::Begun => self.scribe.held(caller, &what),
            Progress::Storing => {}
        }
        Err(Refusal::for_now(NOT_STORED))
    }
}

impl Order {
    fn apply(&self, turn: &mut Turn<'_>) -> Result<Progress, Refusal> {
        let now = node::utc().as_secs_f64();
        let unreadable = || {
            Wrong::new(
                "",
                "a later release has stored the holds: upgrade this orchestrator",
            )
        };
        let mut list = List::of(turn.node, now).ok_or_else(unreadable)?;
        let end = now + self.seconds as f64;
        let hold = Hold {
            resource: self.resource.clone(),
            robot: self.robot.clone(),
            until: end + SLACK,
        };
        let stored = list.holds.iter().position(|other| other.is_same(&hold));
        let stored = stored.map(|index| list.holds.remove(index));
        if stored.is_none() {
            // The node does not ask for this hold, so a release only checks the names.
            turn.hold_for(&self.robot, &self.resource, Duration::ZERO)
                .map_err(Wrong::from)?;
        }
        let is_stored = match stored {
            Some(stored) => self.seconds > 0 && (end..=hold.until).contains(&stored.until),
            None => self.seconds == 0,
        };
        // All orchestrators get the order, and would outbid each other. The others cannot tell how far it has come.
        match (turn.leads(), is_stored) {
            (true, true) => Ok(self.outcome(&hold, turn)),
            (true, false) => {
                list.holds.extend((self.seconds > 0).then_some(hold));
                store(&list, turn)
            }
            (false, true) if self.seconds > 0 => Ok(Progress::Queued),
            (false, _) => Ok(Progress::Storing),
        }
    }

    /// What has become of an order that the list has.
    fn outcome(&self, hold: &Hold, turn: &Turn<'_>) -> Progress {
        let mut requests = hold.requests(turn);
        // The request of a lost orchestrator only runs out.
        requests.retain(|user| turn.node.silent_witnesses().all(|silent| silent != user.node));
        let mut answer = json!({ "resource": self.resource, "robot": self.robot, "seconds": self.seconds });
        match (self.seconds, requests.first().map(|user| user.slot)) {
            (0, None) => {}
            (0, Some(_)) => return Progress::Storing,
            (_, Some(Some((slot, epoch)))) => (answer["slot"], answer["epoch"]) = (slot.into(), epoch.into()),
            _ => return Progress::Queued,
        }
        Progress::Done(answer)
    }
}

fn store(list: &List, turn: &mut Turn<'_>) -> Result<Progress, Refusal> {
    if list.holds.len() > HOLDS {
        return Err(Wrong::new(
            "",
            format_args!("the fleet has {HOLDS} holds already: release one"),
        )
        .into());
    }
    let version = turn.node.document(DOCUMENT).map_or(0, Document::version);
    match turn.write_document(DOCUMENT, version, list.encode()) {
        Ok(_) => Ok(Progress::Begun),
        Err(WriteError::Busy | WriteError::NotAWitness) => Ok(Progress::Storing),
        Err(error) => Err(Wrong::new("", error).into()),
    }
}
