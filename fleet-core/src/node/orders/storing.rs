//! Has a majority store the effects and the receipts of the pending orders.

use alloc::vec::Vec;

use super::confirmation::{Attempts, effects_on};
use super::effect::Effect;
use super::intake::Orders;
use super::pending::Done;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::node::admission::process::Process;
use crate::node::resources::Resources;
use crate::orders::receipts::Receipts;
use crate::store::{self, Document, HALTS, RECEIPTS, Store};
use crate::time::Repeat;

/// Confirms the effects of orders, and decides on their receipts.
pub(crate) struct StoringHandler<'a> {
    pub(crate) orders: &'a mut Orders,
    pub(crate) confirmations: &'a mut Attempts,
    pub(crate) me: &'a Process,
    pub(crate) store: &'a Store,
    pub(crate) coordinator: Option<&'a Coordinator>,
    pub(crate) resources: &'a Resources,
}

impl StoringHandler<'_> {
    /// Returns the next version of the receipts, if one is due, with the number of the present version.
    pub(crate) fn step(&mut self, has_majority: bool, cx: &mut Context<'_>) -> Option<(u64, Vec<u8>)> {
        let (orders, now) = (&mut *self.orders, cx.now.time);
        orders.next.take_if(|next| next.has_come(now));
        if orders.pending.is_empty() {
            return None;
        }
        orders.follow(self.store, now);
        if !orders.pending.iter().any(|pending| pending.is_open(now)) {
            return None;
        }
        orders.next.get_or_insert(Repeat::at(now + cx.config.retry));
        if !has_majority {
            return None;
        }
        let mut all = core::mem::take(&mut orders.pending);
        for pending in all.iter_mut().filter(|pending| pending.is_open(now)) {
            if let Done::Wholly(effect) = &mut pending.done {
                self.confirm(effect, cx);
            }
        }
        self.orders.pending = all;
        self.next_receipts(cx)
    }

    fn confirm(&mut self, effect: &mut Effect, cx: &mut Context<'_>) {
        let store = self.store;
        effect.halts.take_if(|stored_by| {
            let quorum = cx.config.quorum();
            stored_by.extend(
                quorum
                    .all()
                    .iter()
                    .filter(|witness| store.is_stored_at(HALTS, **witness)),
            );
            quorum.is_majority(|witness| witness == self.me.id || stored_by.contains(&witness))
        });
        match effect.confirmation.map(|id| self.confirmations.outcome(id)) {
            _ if effect.subjects.is_empty() => {}
            Some(None) => {}
            Some(Some(true)) => effect.subjects.clear(),
            None | Some(Some(false)) => {
                let effects = effects_on(&effect.subjects, self.coordinator, self.resources);
                effect.confirmation = Some(self.confirmations.begin(effects, self.me.boot, cx));
                self.confirmations.step(true, cx);
            }
        }
    }

    fn next_receipts(&self, cx: &Context<'_>) -> Option<(u64, Vec<u8>)> {
        let (orders, store, now) = (&*self.orders, self.store, cx.now.time);
        if orders.is_unreadable || store.is_writing(RECEIPTS) {
            return None;
        }
        let (leads, room) = (
            self.coordinator.is_some_and(|own| own.leads(now)),
            store::room(cx.config),
        );
        let due = orders
            .pending
            .iter()
            .filter_map(|pending| pending.due_receipt(now, leads));
        // More would push each other out.
        let due = Vec::from_iter(due.take(Receipts::capacity(room) / 2));
        if due.is_empty() {
            return None;
        }
        let seconds = u64::try_from(cx.now.utc.as_micros() / 1_000_000).unwrap_or(0);
        let mut receipts = orders.receipts.clone();
        due.into_iter().for_each(|receipt| receipts.put(receipt, seconds));
        receipts.trim(seconds.saturating_sub(cx.config.remember.as_secs()), room);
        let version = store.get(RECEIPTS).map_or(0, Document::version);
        (receipts != orders.receipts).then(|| (version, receipts.encode()))
    }
}
