//! The order to hold a resource for a robot that the fleet can only watch.

use std::time::Duration;

use fleet_core::resource::Purpose;
use fleet_zenoh::Turn;
use serde::Deserialize;
use serde_json::{Value, json};
use zenoh::query::Query;

use super::{Worker, read};
use crate::ask::{HOLD, Refusal};
use crate::{Wrong, names};

/// A forgotten hold ends after a day at the latest.
const LONGEST: u64 = 86_400;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Hold {
    resource: String,
    robot: String,
    /// Zero releases the resource.
    seconds: u64,
}

impl Worker {
    /// `None` if `query` is about something else.
    pub(super) fn hold(&self, query: &Query) -> Option<Result<Value, Refusal>> {
        let mut parts = query.key_expr().as_str().rsplit('/');
        let caller = parts.next().filter(|caller| names::id(caller).is_ok())?;
        (parts.next()? == HOLD).then(|| self.take_hold(caller, query))
    }

    fn take_hold(&self, caller: &str, query: &Query) -> Result<Value, Refusal> {
        let hold: Hold = serde_json::from_value(read(query)?).map_err(|error| Wrong::new("", error))?;
        if hold.seconds > LONGEST {
            return Err(Wrong::new("seconds", format_args!("must be at most {LONGEST}")).into());
        }
        let what = format!("{} for {}: {} s", hold.resource, hold.robot, hold.seconds);
        let (is_new, answer) = self.ask(move |turn| (!hold.is_queued(turn), hold.apply(turn)))?;
        let answer = answer?;
        if is_new || answer.is_some() {
            self.scribe.held(caller, &what);
        }
        answer.ok_or_else(|| Refusal::for_now("the resource is in use: the request stays in the queue"))
    }
}

impl Hold {
    fn is_queued(&self, turn: &Turn<'_>) -> bool {
        let usage = turn
            .node
            .resource_usage(turn.now)
            .find(|usage| usage.resource.name == self.resource);
        usage.is_some_and(|usage| {
            usage
                .waiting
                .iter()
                .any(|user| user.watched.as_ref() == Some(&self.robot))
        })
    }

    /// All orchestrators get the order. Only the leader asks, so that the robot takes one slot. `None` while it waits.
    fn apply(self, turn: &mut Turn<'_>) -> Result<Option<Value>, Refusal> {
        let Hold {
            resource,
            robot,
            seconds,
        } = self;
        let leads = turn.leads();
        let span = Duration::from_secs(if leads { seconds } else { 0 });
        turn.hold_for(&robot, &resource, span).map_err(Wrong::from)?;
        if !leads {
            return Err(Refusal::for_now(
                "the resource is in use, or no orchestrator leads",
            ));
        }
        let mut answer = json!({ "resource": resource, "robot": robot, "seconds": seconds });
        let Some(grant) = turn
            .node
            .resource_permit(&Purpose::Watched { robot, resource }, turn.now)
        else {
            return Ok((seconds == 0).then_some(answer));
        };
        answer["slot"] = grant.slots.first().map(|slot| slot.number).into();
        answer["epoch"] = grant.epoch.into();
        Ok(Some(answer))
    }
}
