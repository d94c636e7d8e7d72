//! The orders that are under way at this witness.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::time::Duration;

use super::effect::{Effect, done};
use super::pending::{ABANDONED, Done, Pending, Run, Stored};
use crate::context::Moment;
use crate::halt::HaltId;
use crate::ids::{RobotId, scramble};
use crate::ledger::Stamp;
use crate::node::admission::process::Process;
use crate::node::part::Part;
use crate::orders::receipts::{KEPT, Receipt, Receipts, State};
use crate::orders::{Mode, Order, Progress, Refusal, Stage};
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;
use crate::store::{RECEIPTS, Store};
use crate::time::{Repeat, Time};

/// The most idempotent orders that wait.
const IDEMPOTENT: usize = 1_024;
/// How long a marker may take. It can be lost.
const MARKER: Duration = Duration::from_secs(30);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Orders {
    pub(super) pending: Vec<Pending>,
    /// The idempotent orders that wait for their tasks, by key and content, and when each was last given.
    idempotent: SortedMap<(u64, u32), (Time, Effect)>,
    /// The committed receipts, and the stamp of their document.
    pub(super) receipts: Receipts,
    stamp: Stamp,
    /// Whether a later release has written them.
    pub(super) is_unreadable: bool,
    /// The halts whose markers have not come: the token, and until when to wait for it.
    markers: VecDeque<(HaltId, u64, Time)>,
    /// Counts the orders, to name the halts of those without an id.
    count: u64,
    pub(super) next: Option<Repeat>,
}

impl Orders {
    pub(crate) fn forget_marker(&mut self, marker: u64) {
        self.markers.retain(|(_, token, _)| *token != marker);
    }

    /// Reads the receipts if they have changed, and drops the orders that need nothing more.
    pub(crate) fn follow(&mut self, store: &Store, now: Time) {
        if let Some(document) = store
            .get(RECEIPTS)
            .filter(|document| document.stamp != self.stamp)
        {
            let receipts = Receipts::decode(document.value());
            (self.stamp, self.is_unreadable) = (document.stamp, receipts.is_none());
            self.receipts = receipts.unwrap_or_default();
            self.pending
                .iter_mut()
                .for_each(|pending| pending.see(&self.receipts));
        }
        self.pending
            .retain(|pending| !pending.is_abandoned(now) || pending.must_stay());
    }

    /// One that finds no room begins anew when it is given again.
    pub(crate) fn keep_idempotent(&mut self, key: (u64, u32), begun: Option<Effect>, now: Time) {
        self.idempotent
            .retain(|_, (last, _)| now.since(*last) < ABANDONED);
        if let Some(effect) = begun
            && self.idempotent.len() < IDEMPOTENT
        {
            self.idempotent.insert(key, (now, effect));
        }
    }

    fn take(&mut self, key: u64) -> Option<Pending> {
        let index = self
            .pending
            .iter()
            .position(|pending| pending.receipt.key == key)?;
        Some(self.pending.remove(index))
    }

    pub(crate) fn keep(&mut self, pending: Pending) {
        if self.pending.len() >= KEPT {
            let worth = |one: &Pending| {
                (
                    one.stored != Stored::End,
                    one.must_stay() && one.receipt.releases,
                    one.last,
                )
            };
            let least = self.pending.iter().min_by_key(|one| worth(one));
            least.map(|one| one.receipt.key).and_then(|key| self.take(key));
        }
        // Receipts are stored in the order of arrival.
        let index = self.pending.partition_point(|other| other.first <= pending.first);
        self.pending.insert(index, pending);
    }

    pub(crate) fn take_idempotent(&mut self, key: (u64, u32)) -> Option<Effect> {
        self.idempotent.remove(&key).map(|(_, effect)| effect)
    }

    /// Waits for the marker with this `token`, which follows all orders that the new `halt` may have overtaken.
    pub(crate) fn await_marker(&mut self, halt: HaltId, token: u64, now: Time) {
        self.markers.truncate(KEPT - 1);
        self.markers.push_front((halt, token, now + MARKER));
    }

    /// Whether `halt` may have overtaken an order that has `first` come at this time.
    pub(crate) fn may_have_overtaken(&self, halt: HaltId, first: Time) -> bool {
        self.markers
            .iter()
            .any(|(id, _, until)| *id == halt && first < *until)
    }

    pub(crate) fn is_replaced(&self, order: &Order) -> bool {
        self.receipts.is_replaced(order.key())
    }

    /// The progress of an order that was carried out or refused before, here or elsewhere.
    pub(crate) fn known_outcome(&mut self, order: &Order, is_alone: bool, now: Time) -> Option<Progress> {
        let key = order.id.and(Some(order.key()))?;
        let stored = self.receipts.get(key);
        let pending = self.pending.iter_mut().find(|pending| pending.receipt.key == key);
        let first = stored.or(pending.as_ref().map(|pending| &pending.receipt));
        if first.is_some_and(|first| first.digest != order.content()) {
            return Some(Progress {
                is_new: true,
                ..done(Refusal::IdInUse.into(), false)
            });
        }
        if let Some(pending) = pending.filter(|pending| pending.receipt.digest == order.content())
            && let Done::Wholly(effect) = &pending.done
        {
            pending.last = now;
            let stage = match pending.mode {
                _ if pending.stored == Stored::End => Stage::Done,
                Mode::Sweep | Mode::Leader => Stage::Waiting,
                _ if effect.is_confirmed() => Stage::Done,
                _ if is_alone => Stage::Alone,
                _ => Stage::InForce,
            };
            // The table of halts can outlast the receipt.
            let is_over = effect
                .outcome
                .given
                .as_ref()
                .is_some_and(|halt| !halt.is_in_force());
            let is_repeated = is_over || pending.receipt.attempt != order.attempt;
            return Some(Progress {
                stage,
                ..done(effect.outcome.clone(), is_repeated)
            });
        }
        match stored {
            Some(stored) => Some(done(stored.outcome()?, stored.attempt != order.attempt)),
            None => {
                (order.releases() && self.receipts.had(key)).then(|| done(Refusal::Forgotten.into(), true))
            }
        }
    }

    /// Takes `order` out of those that are under way, or begins it. Only an order that begins asks for the `halts`
    /// that it may end without naming them. It `can_be_confirmed` unless a witness runs an earlier build.
    pub(crate) fn open(
        &mut self,
        order: &Order,
        halts: impl FnOnce() -> Vec<HaltId>,
        can_be_confirmed: bool,
        me: &Process,
        now: Moment,
    ) -> Pending {
        let mut pending = self.take(order.key()).unwrap_or_else(|| {
            let by = scramble(me.id.scrambled() ^ u64::from(me.boot));
            self.count += 1;
            let own_seed = scramble(by ^ self.count) ^ now.utc.as_micros() as u64;
            let is_kept = order.id.is_some()
                && can_be_confirmed
                && !self.is_unreadable
                && !(planted::is(Bug::NoReceipts) && order.releases());
            let mut pending = Pending {
                receipt: Receipt::of(order, State::Begun { by, halts: halts() }),
                mode: order.mode(),
                seed: order.id.map_or(own_seed, |_| order.key()),
                first: now.time,
                last: now.time,
                is_taken_over: self.receipts.get(order.key()).is_some(),
                run: Run::NotYet,
                stored: if is_kept { Stored::Nothing } else { Stored::Never },
                done: Done::Nothing,
            };
            pending.see(&self.receipts);
            pending
        });
        (pending.last, pending.receipt.attempt) = (now.time, order.attempt);
        pending
    }
}

impl Part for Orders {
    fn next_timeout(&self) -> Option<Time> {
        self.next.map(Repeat::next)
    }

    fn give_up_seat(&mut self, _: RobotId, _: &Store) {
        *self = Orders::default();
    }
}
