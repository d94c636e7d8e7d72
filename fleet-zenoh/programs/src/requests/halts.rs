//! Orders that halt or resume robots. They have a queue and a thread of their own, so that they wait for no other question.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError};

use fleet_site::protocol::{Pause, Verb};
use zenoh::query::Query;

use super::audit::Outcome;
use super::context::{Context, read};
use super::rests;
use super::waiting::LOOK;
use crate::ask::Refusal;

/// The verb of a question that halts or resumes robots. `None` for all other questions.
pub(super) fn verb(query: &Query) -> Option<Verb> {
    let (verb, _) = Verb::of(query.key_expr().as_str())?;
    verb.is_urgent(|| read(query).unwrap_or_default()).then_some(verb)
}

/// Carries out the `orders` one after the other, until `stop`.
pub(super) fn work(context: &Context, orders: &Receiver<(Verb, Query)>, stop: &AtomicBool) {
    while !stop.load(Ordering::Relaxed) {
        match orders.recv_timeout(LOOK) {
            Ok((verb, query)) => match obey(context, verb, &query) {
                Ok(outcome) => context.scribe.answer(&query, &outcome),
                Err(refusal) => context.scribe.refuse(&query, &refusal),
            },
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return,
        }
    }
}

fn obey(context: &Context, verb: Verb, query: &Query) -> Result<Outcome, Refusal> {
    context.scribe.check_caller(query)?;
    rests::rest(context, verb, Pause::read(&read(query)?)?).map(Outcome::Paused)
}
