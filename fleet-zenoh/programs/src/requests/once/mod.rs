//! Orders with an id: each takes effect once, and is answered when a majority has stored its effect.
//!
//! 1. The leader stores a receipt, which gives the order its place among all others.
//! 2. It carries the order out, and waits until a majority has the effect.
//! 3. It stores the answer in the receipt, and answers. From then on each orchestrator answers a repetition from there.
//!
//! If the leader fails in between, the next one takes the order over, unless a later order has set the same thing.
//! Halts, pauses and drains, and the orders that end them, leave out the first step: each orchestrator acts at once.

mod order;
mod pending;
mod receipts;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use fleet_core::store::WriteId;
use fleet_core::{Event, Node};
use fleet_site::protocol::to_json;
use zenoh::query::Query;

use super::audit::reply;
use super::context::{Context, leads};
use super::resources::NOT_STORED;
use super::traffic;
use crate::Wrong;
use crate::ask::{NOT_LEADING, REPEATED, Refusal};
use order::Order;
pub(super) use pending::Effect;
use pending::{Pending, Work};
use receipts::{DOCUMENT, KEPT, Receipt, Receipts};

/// What the code that carries an order out must know of its former tries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Try {
    First,
    /// A former leader may have carried it out.
    TakenOver,
}

/// The state that the threads of a request server share.
#[derive(Clone)]
pub(super) struct Once {
    /// As the node knows them. `None` if a later release has written them.
    receipts: Arc<Mutex<Option<Arc<Receipts>>>>,
    pending: Arc<Mutex<Vec<Pending>>>,
    write: Arc<Mutex<Option<WriteId>>>,
    process: u64,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // Nothing panics while one is held.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Once {
    pub(super) fn new() -> Self {
        Once {
            receipts: Arc::new(Mutex::new(Some(Arc::default()))),
            pending: Arc::default(),
            write: Arc::default(),
            process: crate::node::process(),
        }
    }

    /// Keeps the receipts up to date, so that a halt need not ask the node for them.
    pub(super) fn follow(&self, event: &Event, node: &Node) {
        if matches!(event, Event::Document { name, .. } if name == DOCUMENT) {
            self.read(node);
        }
    }

    fn read(&self, node: &Node) {
        if let Some(document) = node.document(DOCUMENT) {
            *lock(&self.receipts) = Receipts::decode(document.value()).map(Arc::new);
        }
    }

    /// Carries out the order of `query` by `act`, unless that was done. `act` returns `None` if it answers by itself.
    pub(super) fn carry_out(
        &self,
        context: &Context,
        query: &Query,
        act: impl FnOnce(Try) -> Result<Option<Effect>, Refusal>,
    ) -> Result<(), Refusal> {
        let answer_at_once = |effect: Option<Effect>| effect.iter().for_each(|it| reply(query, &it.answer));
        let Some(order) = Order::of(query) else {
            return act(Try::First).map(answer_at_once);
        };
        // An order leaves the pending ones only after it has its receipt, so this looks at those first.
        if self.joins(order, query)? {
            return Ok(());
        }
        // Just after a start, no event has brought the journal's receipts yet. A repeated `resume` would undo a later halt.
        if order.acts_at_once && !order.stops {
            let once = self.clone();
            context.ask_first(move |turn| once.read(turn.node))?;
        }
        let Some(receipts) = lock(&self.receipts).clone() else {
            return act(Try::First).map(answer_at_once);
        };
        let stored = receipts.get(order.id);
        check_digest(order, stored.map(|stored| stored.digest))?;
        if let Some(Receipt {
            with: None, answer, ..
        }) = stored
        {
            let gone = "this order was carried out before, and is not repeated. Its answer is no longer kept";
            let mut answer = match answer {
                Some(answer) => answer.clone(),
                None if order.shows_floor => to_json(&traffic::show(context)?),
                None => return Err(Wrong::new("", gone).into()),
            };
            answer[REPEATED] = true.into();
            reply(query, &answer);
            return Ok(());
        }
        let mut attempt = Try::First;
        if !order.acts_at_once {
            match context.ask(|turn| (turn.node.has_earlier_witness(), leads(turn)))? {
                (true, _) => return act(Try::First).map(answer_at_once),
                (false, false) => return Err(Refusal::for_now(NOT_LEADING)),
                (false, true) => attempt = self.claim(order, &receipts)?,
            }
        }
        if let Some(effect) = act(attempt)? {
            self.answer_when_stored(query, effect);
        }
        Ok(())
    }

    /// Answers `query` when a majority has its `effect`. An order without an id is answered at once.
    pub(super) fn answer_when_stored(&self, query: &Query, effect: Effect) {
        match Order::of(query) {
            Some(order) => self.change(order, false, |pending| {
                pending.effect = Some(effect);
                pending.hold(query);
            }),
            None => reply(query, &effect.answer),
        }
    }

    /// Keeps the effect of an order that has answered by itself, for its receipt.
    pub(super) fn note_effect(&self, query: &Query, effect: Effect) {
        if let Some(order) = Order::of(query) {
            self.change(order, false, |pending| pending.effect = Some(effect));
        }
    }

    /// Whether the order has had its effect here. Then `query` waits for that answer.
    fn joins(&self, order: Order, query: &Query) -> Result<bool, Wrong> {
        let mut all = lock(&self.pending);
        let pending = all.iter_mut().find(|pending| pending.order.id == order.id);
        check_digest(order, pending.as_ref().map(|pending| pending.order.digest))?;
        let pending = pending.filter(|pending| pending.effect.is_some());
        Ok(pending.map(|pending| pending.hold(query)).is_some())
    }

    /// Lets the order go on once its receipt names this process. That write shows that no later receipt is missing here.
    fn claim(&self, order: Order, receipts: &Receipts) -> Result<Try, Refusal> {
        let stored = receipts.get(order.id);
        self.change(order, stored.is_some(), |pending| {
            if (pending.has_run || pending.is_taken_over) && receipts.is_overtaken(order.id) {
                let message = "a later order has set the same thing, so this one is not repeated. It may have taken effect before";
                return Err(Wrong::new("", message).into());
            }
            if stored.is_none_or(|stored| stored.with != Some(self.process)) {
                return Err(Refusal::for_now(NOT_STORED));
            }
            pending.has_run = true;
            Ok(if pending.is_taken_over { Try::TakenOver } else { Try::First })
        })
    }

    /// Changes the pending order, which is added if it is new. Beyond the limit the earliest one goes, and its caller asks again.
    fn change<R>(&self, order: Order, is_taken_over: bool, change: impl FnOnce(&mut Pending) -> R) -> R {
        let mut all = lock(&self.pending);
        let index = all.iter().position(|pending| pending.order.id == order.id);
        let index = index.unwrap_or_else(|| {
            if all.len() >= KEPT {
                all.remove(0);
            }
            all.push(Pending::new(order, is_taken_over));
            all.len() - 1
        });
        all[index].came = Instant::now();
        change(&mut all[index])
    }

    /// Whether a caller waits for an answer.
    pub(super) fn is_awaited(&self) -> bool {
        lock(&self.pending).iter().any(Pending::is_awaited)
    }

    /// Lets the node confirm effects and store receipts, and answers what is due. Call this often, from one thread.
    pub(super) fn look(&self, context: &Context) {
        let receipts = || lock(&self.receipts).clone().unwrap_or_default();
        let mut work = Work {
            confirmations: Vec::new(),
            receipts: Vec::new(),
            write: *lock(&self.write),
        };
        let before = receipts();
        for pending in lock(&self.pending).iter() {
            pending.plan(before.get(pending.order.id), self.process, &mut work);
        }
        let has_work = !work.confirmations.is_empty() || !work.receipts.is_empty();
        let seen = has_work
            .then(|| context.ask_first(|turn| work.run(turn)).ok())
            .flatten();
        if let Some(seen) = &seen {
            *lock(&self.write) = seen.work.write;
        }
        let after = receipts();
        lock(&self.pending).retain_mut(|pending| pending.follow(after.get(pending.order.id), seen.as_ref()));
    }
}

fn check_digest(order: Order, known: Option<u32>) -> Result<(), Wrong> {
    match known.is_none_or(|known| known == order.digest) {
        true => Ok(()),
        false => Err(Wrong::new(
            "",
            "another order has had this id: give each order an id of its own",
        )),
    }
}
