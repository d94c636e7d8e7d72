//! The order that acknowledges an alert.

use fleet_site::protocol::{Acknowledge, Acknowledged, Health, Verb};
use fleet_zenoh::Turn;

use super::context::{Context, Edit, leads};
use crate::ask::Refusal;
use crate::{Wrong, alerts};

/// Only the leader acts: the page shows its alerts.
pub(super) fn acknowledge(
    context: &Context,
    caller: &str,
    order: Acknowledge,
) -> Result<Acknowledged, Refusal> {
    let (alert, by) = (order.alert.clone(), crate::names::readable(caller));
    let unwell = alerts::unwell(&context.health);
    let edit = context.ask(move |turn| apply(&order, &by, &unwell, turn))?;
    context.conclude(caller, Verb::Acknowledge, &alert, edit)
}

fn apply(
    order: &Acknowledge,
    by: &str,
    unwell: &Health,
    turn: &mut Turn<'_>,
) -> Result<Edit<Acknowledged>, Wrong> {
    if !leads(turn) {
        return Ok(Edit::Storing);
    }
    let later = "a later release has stored the acknowledgements: upgrade this orchestrator";
    let stored = alerts::acknowledgements(turn.node).ok_or_else(|| Wrong::new("", later))?;
    let mut list = stored.clone();
    let answer = list.add(order, by, turn.utc(), &alerts::causes(turn, unwell))?;
    if list == stored {
        return Ok(Edit::Done(answer));
    }
    Edit::after(alerts::store(&list, turn))
        .map_err(|error| Wrong::new("", format_args!("too much is acknowledged already: {error}")))
}
