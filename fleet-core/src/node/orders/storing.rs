//! Has a majority store the effects and the receipts of the pending orders.

use alloc::vec::Vec;

use super::effect::Effect;
use crate::context::Context;
use crate::node::Parts;
use crate::orders::receipts::Receipts;
use crate::store::{self, Document, HALTS, RECEIPTS};

impl Parts<'_> {
    /// Runs after every input.
    pub(in crate::node) fn step_orders(&mut self, cx: &mut Context<'_>) {
        let (orders, now) = (&mut self.extensions.orders, cx.now.time);
        orders.next.take_if(|next| *next <= now);
        if orders.pending.is_empty() {
            return;
        }
        orders.follow(&self.extensions.store, now);
        if !orders.pending.iter().any(|pending| pending.is_open(now)) {
            return;
        }
        orders.next.get_or_insert(now + cx.config.retry);
        if self.hearing.has_majority() {
            let mut all = core::mem::take(&mut orders.pending);
            let open = all.iter_mut().filter(|pending| pending.is_open(now));
            open.flat_map(|pending| &mut pending.effect)
                .for_each(|effect| self.confirm(effect, cx));
            self.extensions.orders.pending = all;
            self.store_receipts(cx);
        }
    }

    fn confirm(&mut self, effect: &mut Effect, cx: &mut Context<'_>) {
        let store = &self.extensions.store;
        effect.halts.take_if(|stored_by| {
            let quorum = cx.config.quorum();
            stored_by.extend(
                quorum
                    .all()
                    .iter()
                    .filter(|witness| store.is_stored_at(HALTS, **witness)),
            );
            quorum.is_majority(|witness| witness == self.id || stored_by.contains(&witness))
        });
        match effect
            .confirmation
            .map(|id| self.extensions.confirmations.outcome(id))
        {
            _ if effect.subjects.is_empty() => {}
            Some(None) => {}
            Some(Some(true)) => effect.subjects.clear(),
            None | Some(Some(false)) => {
                effect.confirmation = Some(self.begin_confirmation(&effect.subjects, cx));
                self.extensions.confirmations.step(true, cx);
            }
        }
    }

    fn store_receipts(&mut self, cx: &mut Context<'_>) {
        let (orders, store, now) = (&self.extensions.orders, &self.extensions.store, cx.now.time);
        if orders.is_unreadable || store.is_writing(RECEIPTS) {
            return;
        }
        let (leads, room) = (
            self.coordinator.as_ref().is_some_and(|own| own.leads(now)),
            store::room(cx.config),
        );
        let due = orders
            .pending
            .iter()
            .filter_map(|pending| pending.due_receipt(now, leads));
        // More would push each other out.
        let due = Vec::from_iter(due.take(Receipts::capacity(room) / 2));
        if due.is_empty() {
            return;
        }
        let seconds = u64::try_from(cx.now.utc.as_micros() / 1_000_000).unwrap_or(0);
        let mut receipts = orders.receipts.clone();
        due.into_iter().for_each(|receipt| receipts.put(receipt, seconds));
        receipts.trim(seconds.saturating_sub(cx.config.remember.as_secs()), room);
        if receipts != orders.receipts {
            let version = store.get(RECEIPTS).map_or(0, Document::version);
            // The next step tries again.
            let _ = self.write_document(RECEIPTS, version, receipts.encode(), cx);
        }
    }
}
