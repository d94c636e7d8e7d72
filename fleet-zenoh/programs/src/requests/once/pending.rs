//! The orders with an id that are under way at this orchestrator, and what its node does for them.

use std::time::{Duration, Instant};

use fleet_core::store::WriteId;
use fleet_core::{ConfirmationId, Subject};
use fleet_site::protocol::to_json;
use fleet_zenoh::Turn;
use serde::Serialize;
use serde_json::Value;
use zenoh::query::Query;

use super::order::Order;
use super::receipts::{DOCUMENT, Receipt, Receipts};
use crate::ask::{REPEATED, Refusal};
use crate::requests::audit::reply;
use crate::requests::context::deadline;
use crate::requests::resources::NOT_STORED;

/// An order that has no effect yet is forgotten when nobody has repeated it for this long.
const ABANDONED: Duration = Duration::from_secs(5);
/// The receipt of an order that stops robots waits this long, so that the other orchestrators still act on it if it reaches
/// them a little later. Those that do not lead wait as long again with theirs, so that they do not outbid the leader.
const SPREAD: Duration = Duration::from_secs(1);

/// What an order has done here.
pub(in crate::requests) struct Effect {
    pub(in crate::requests) answer: Value,
    /// What a majority has yet to store. Empty if the order has waited for that by itself.
    pub(in crate::requests) subjects: Vec<Subject>,
}

pub(super) struct Pending {
    pub(super) order: Order,
    /// When the order last came, or had its effect.
    pub(super) came: Instant,
    /// Whether this process has tried to carry it out, and whether another one may have.
    pub(super) has_run: bool,
    pub(super) is_taken_over: bool,
    pub(super) effect: Option<Effect>,
    confirmation: Confirmation,
    /// The questions that wait for the answer, each with the end of its patience.
    queries: Vec<(Query, Instant)>,
    /// Whether a caller has got the answer, so that further questions are repetitions.
    is_answered: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Confirmation {
    Needed,
    Begun(ConfirmationId),
    Done,
}

/// What the node has to do at one look.
pub(super) struct Work {
    pub(super) confirmations: Vec<(u64, Confirmation, Vec<Subject>)>,
    /// The receipts to store, each with whether only the leader is to store it yet.
    pub(super) receipts: Vec<(Receipt, bool)>,
    pub(super) write: Option<WriteId>,
}

/// What the node has done, and what it knows of the other orchestrators.
pub(super) struct Seen {
    pub(super) work: Work,
    pub(super) has_majority: bool,
    pub(super) has_earlier_build: bool,
}

impl Effect {
    pub(in crate::requests) fn new(answer: &impl Serialize, subjects: Vec<Subject>) -> Self {
        Effect {
            answer: to_json(answer),
            subjects,
        }
    }
}

impl Pending {
    pub(super) fn new(order: Order, is_taken_over: bool) -> Self {
        Pending {
            order,
            came: Instant::now(),
            has_run: false,
            is_taken_over,
            effect: None,
            confirmation: Confirmation::Needed,
            queries: Vec::new(),
            is_answered: false,
        }
    }

    pub(super) fn hold(&mut self, query: &Query) {
        self.queries.push((query.clone(), deadline(query)));
    }

    pub(super) const fn is_awaited(&self) -> bool {
        !self.queries.is_empty()
    }

    /// Adds to `work` what this order needs next. `stored` is its receipt.
    pub(super) fn plan(&self, stored: Option<&Receipt>, process: u64, work: &mut Work) {
        let Order {
            id,
            digest,
            about,
            acts_at_once,
            ..
        } = self.order;
        let receipt = |with, answer| Receipt {
            id,
            digest,
            about,
            at: 0,
            with,
            answer,
        };
        let (age, delay) = (self.came.elapsed(), SPREAD * u32::from(self.order.stops));
        match &self.effect {
            None if stored.is_some_and(|stored| stored.with == Some(process)) => {}
            None => work.receipts.push((receipt(Some(process), None), true)),
            Some(effect) if self.confirmation != Confirmation::Done => {
                work.confirmations
                    .push((id, self.confirmation, effect.subjects.clone()));
            }
            Some(_) if age < delay => {}
            Some(effect) => {
                let is_for_leader = acts_at_once && age < delay + SPREAD;
                let answer = (!self.order.shows_floor).then(|| effect.answer.clone());
                work.receipts.push((receipt(None, answer), is_for_leader));
            }
        }
    }

    /// Answers the questions that have waited enough. Returns whether the order is still under way.
    pub(super) fn follow(&mut self, stored: Option<&Receipt>, seen: Option<&Seen>) -> bool {
        let mut confirmations = seen.iter().flat_map(|seen| &seen.work.confirmations);
        if let Some((_, confirmation, _)) = confirmations.find(|(id, ..)| *id == self.order.id) {
            self.confirmation = *confirmation;
        }
        let has_receipt = stored.is_some_and(|stored| stored.with.is_none());
        let Some(effect) = &self.effect else {
            return !has_receipt && self.came.elapsed() < ABANDONED;
        };
        // Beside an earlier build nobody could confirm it, so it counts as an order without an id.
        let is_over = has_receipt || seen.is_some_and(|seen| seen.has_earlier_build);
        let acts_at_once = self.order.acts_at_once;
        let is_confirmed = is_over || (acts_at_once && self.confirmation == Confirmation::Done);
        let is_alone = acts_at_once && seen.is_some_and(|seen| !seen.has_majority);
        let is_due = |(_, until): &mut (Query, Instant)| is_confirmed || is_alone || *until <= Instant::now();
        let is_repeated = self.is_answered;
        for (query, _) in self.queries.extract_if(.., is_due) {
            let mut answer = effect.answer.clone();
            if is_repeated {
                answer[REPEATED] = true.into();
            }
            self.is_answered |= is_confirmed || acts_at_once;
            match (is_confirmed, acts_at_once) {
                (true, _) => {}
                (false, true) => answer["lacks_majority"] = true.into(),
                (false, false) => answer = Refusal::for_now(NOT_STORED).json(),
            }
            reply(&query, &answer);
        }
        !is_over
    }
}

impl Work {
    /// Runs on the node's thread.
    pub(super) fn run(mut self, turn: &mut Turn<'_>) -> Seen {
        let has_earlier_build = turn.node.has_earlier_witness();
        let mut has_majority = turn.node.hears_majority() && turn.node.takes_part();
        if has_majority && !has_earlier_build {
            for (_, confirmation, subjects) in &mut self.confirmations {
                if *confirmation == Confirmation::Needed {
                    let begun = turn.confirm_orders(subjects);
                    has_majority &= begun.is_ok();
                    *confirmation = begun.map_or(Confirmation::Needed, Confirmation::Begun);
                }
            }
            self.store_receipts(turn);
        }
        for (_, confirmation, _) in &mut self.confirmations {
            if let Confirmation::Begun(id) = *confirmation
                && let Some(is_stored) = turn.node.confirmation(id)
            {
                *confirmation = if is_stored {
                    Confirmation::Done
                } else {
                    Confirmation::Needed
                };
            }
        }
        Seen {
            work: self,
            has_majority,
            has_earlier_build,
        }
    }

    fn store_receipts(&mut self, turn: &mut Turn<'_>) {
        let leads = turn.leads();
        self.receipts.retain(|(_, is_for_leader)| leads || !is_for_leader);
        let is_writing = self
            .write
            .is_some_and(|write| turn.node.write_outcome(write).is_none());
        if self.receipts.is_empty() || is_writing {
            return;
        }
        let document = turn.node.document(DOCUMENT);
        let version = document.map_or(0, |document| document.version());
        let stored = document.map_or_else(|| Some(Receipts::default()), |it| Receipts::decode(it.value()));
        let Some(stored) = stored else { return };
        let (mut receipts, now) = (stored.clone(), turn.utc().as_secs_f64() as u64);
        for (receipt, _) in self.receipts.drain(..) {
            receipts.put(Receipt { at: now, ..receipt });
        }
        if receipts != stored {
            receipts.trim(now.saturating_sub(turn.node.config().remember.as_secs()));
            // The next look tries again.
            self.write = turn.write_document(DOCUMENT, version, receipts.encode()).ok();
        }
    }
}
