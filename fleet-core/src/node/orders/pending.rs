//! The orders that are under way at this witness.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::time::Duration;

use super::effect::Effect;
use crate::halt::HaltId;
use crate::ledger::Stamp;
use crate::orders::Mode;
use crate::orders::receipts::{KEPT, Receipt, Receipts, State};
use crate::sorted::SortedMap;
use crate::store::{RECEIPTS, Store};
use crate::time::Time;

/// An order that nobody has given for this long has no caller that waits.
const ABANDONED: Duration = Duration::from_secs(5);
/// The most idempotent orders that wait.
const IDEMPOTENT: usize = 1_024;
/// The receipt of an order that stops robots waits this long, so that the other witnesses still act on it if it reaches
/// them a little later. Those that do not lead wait as long again with theirs, so that they do not outbid the leader.
const SPREAD: Duration = Duration::from_secs(1);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(in crate::node) struct Orders {
    pub(super) pending: Vec<Pending>,
    /// The idempotent orders that wait for their tasks, by key and content, and when each was last given.
    pub(super) idempotent: SortedMap<(u64, u32), (Time, Effect)>,
    /// The committed receipts, and the stamp of their document.
    pub(super) receipts: Receipts,
    stamp: Stamp,
    /// Whether a later release has written them.
    pub(super) is_unreadable: bool,
    /// The halts whose markers have not come: the token, and until when to wait for it.
    pub(super) markers: VecDeque<(HaltId, u64, Time)>,
    /// Counts the orders, to name the halts of those without an id.
    pub(super) count: u64,
    pub(super) next: Option<Time>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Pending {
    /// The receipt with which this process would begin the order.
    pub(super) receipt: Receipt,
    pub(super) mode: Mode,
    /// Whether the order gets a receipt, and waits for a majority.
    pub(super) is_kept: bool,
    /// What names its halt.
    pub(super) seed: u64,
    /// When it was first and last given here.
    pub(super) first: Time,
    pub(super) last: Time,
    /// Whether this process has begun to carry it out, and whether another one may have.
    pub(super) has_run: bool,
    pub(super) is_taken_over: bool,
    /// Whether its commands have run to their end here.
    pub(super) is_complete: bool,
    /// The receipt that the witnesses have.
    pub(super) stored: Stored,
    /// What it has done while its outcome is not whole, and when it is.
    pub(super) begun: Option<Effect>,
    pub(super) effect: Option<Effect>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Stored {
    /// None, or one that names another process.
    Nothing,
    /// One that lets this process act.
    Claim,
    End,
}

impl Orders {
    pub(in crate::node) fn forget_marker(&mut self, marker: u64) {
        self.markers.retain(|(_, token, _)| *token != marker);
    }

    pub(in crate::node) const fn next_timeout(&self) -> Option<Time> {
        self.next
    }

    /// Reads the receipts if they have changed, and drops the orders that need nothing more.
    pub(super) fn follow(&mut self, store: &Store, now: Time) {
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
    pub(super) fn keep_idempotent(&mut self, key: (u64, u32), begun: Option<Effect>, now: Time) {
        self.idempotent
            .retain(|_, (last, _)| now.since(*last) < ABANDONED);
        if let Some(effect) = begun.filter(|_| self.idempotent.len() < IDEMPOTENT) {
            self.idempotent.insert(key, (now, effect));
        }
    }

    pub(super) fn take(&mut self, key: u64) -> Option<Pending> {
        let index = self
            .pending
            .iter()
            .position(|pending| pending.receipt.key == key)?;
        Some(self.pending.remove(index))
    }

    pub(super) fn keep(&mut self, pending: Pending) {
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
}

impl Pending {
    pub(super) fn see(&mut self, receipts: &Receipts) {
        let (key, releases) = (self.receipt.key, self.receipt.releases);
        if self.stored == Stored::End || !self.is_kept {
            return;
        }
        let stored = receipts.get(key).map(|stored| (stored.digest, &stored.state));
        self.stored = match (stored, &mut self.receipt.state) {
            (Some((digest, State::Begun { by, halts })), State::Begun { by: me, halts: own })
                if digest == self.receipt.digest =>
            {
                own.retain(|halt| halts.contains(halt));
                self.is_taken_over |= by != me;
                if by == me || self.mode != Mode::Leader {
                    Stored::Claim
                } else {
                    Stored::Nothing
                }
            }
            (Some(_), _) => Stored::End,
            (None, _) if releases && receipts.had(key) => Stored::End,
            (None, _) => Stored::Nothing,
        };
    }

    /// The halts that were there when the order was first given.
    pub(super) fn halts(&self) -> &[HaltId] {
        match &self.receipt.state {
            State::Begun { halts, .. } => halts,
            State::Ended(_) => &[],
        }
    }

    fn is_abandoned(&self, now: Time) -> bool {
        now.since(self.last) >= ABANDONED
    }

    /// Whether it knows something that a repetition needs, and that no receipt has.
    fn must_stay(&self) -> bool {
        self.is_kept && self.stored != Stored::End && (self.effect.is_some() || self.lacks_halts())
    }

    /// Whether no receipt says yet which halts the order may end. Its caller may repeat it at another witness.
    fn lacks_halts(&self) -> bool {
        self.mode == Mode::Sweep && self.stored == Stored::Nothing
    }

    /// Whether the node has something to store for it.
    pub(super) fn is_open(&self, now: Time) -> bool {
        let claims = self.stored == Stored::Nothing && self.mode == Mode::Leader && !self.is_abandoned(now);
        self.must_stay() || (self.is_kept && claims)
    }

    /// The receipt that is to be stored now.
    pub(super) fn due_receipt(&self, now: Time, leads: bool) -> Option<Receipt> {
        let turns = match (self.mode, &self.effect) {
            (Mode::Stop, _) => 1,
            // A witness that knows more may have carried the order out, and its receipt should come first.
            (Mode::AtOnce, Some(effect)) if effect.outcome.refusal.is_some() => 2,
            _ => 0,
        };
        let delay = SPREAD * (turns + u32::from(!leads));
        match &self.effect {
            _ if !self.is_open(now) || now < self.first + delay => None,
            Some(effect) => effect.is_confirmed().then(|| self.receipt.ended(&effect.outcome)),
            None => (leads || self.mode == Mode::Sweep).then(|| self.receipt.clone()),
        }
    }
}
