//! Orders that halt or resume robots. They have a queue and a thread of their own, so that they wait for no other question.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError};

use fleet_site::protocol::Verb;
use zenoh::query::Query;

use super::audit::reply;
use super::context::{Context, read};
use super::ids::hash;
use super::open::{OpenQueries, pause};
use crate::ask::{self, HaltNames, Refusal};

/// Whether a question halts or resumes robots, or is the marker of such an order.
pub(super) fn is_urgent(query: &Query) -> bool {
    Verb::of(query.key_expr().as_str()).is_some_and(|(verb, _)| {
        (verb == Verb::Status && ask::token(query).is_some())
            || verb.is_urgent(|| read(query).unwrap_or_default())
    })
}

/// Gives the node the `orders` one after the other, until `stop`.
pub(super) fn work(context: &Context, orders: &Receiver<Query>, stop: &AtomicBool) {
    let mut open = OpenQueries::default();
    while !(stop.load(Ordering::Relaxed) && open.is_empty()) {
        match orders.recv_timeout(pause(open.is_empty())) {
            Ok(query) => {
                if let Err(refusal) = answer(context, &query, &mut open) {
                    context.audit_writer.refuse(&query, &refusal);
                }
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return,
        }
        open.look(context);
    }
}

fn answer(context: &Context, query: &Query, open: &mut OpenQueries) -> Result<(), Refusal> {
    let (verb, caller) = context.audit_writer.check_caller(query)?;
    if verb != Verb::Status {
        return open.give(context, query, verb, caller);
    }
    let marker = hash(&[&ask::token(query).unwrap_or_default()]);
    let halts = context.ask_first(move |turn| {
        turn.node.handle_marker(marker);
        turn.node
            .halts()
            .iter()
            .map(|halt| halt.id().to_string())
            .collect()
    })?;
    reply(query, &HaltNames { halts });
    Ok(())
}
