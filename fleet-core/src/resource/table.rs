//! The grants of one witness: at most one holder for each slot.

use alloc::vec::Vec;

use super::message::Key;
use super::{Grant, Slot, Stored};
use crate::ids::NodeId;
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Table {
    rows: SortedMap<Slot, Row>,
    /// The highest epoch of all rows.
    highest: u64,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Row {
    holder: Key,
    /// The highest that was ever granted for this slot.
    epoch: u64,
    until: Time,
}

impl Table {
    /// Takes a grant from the journal. It holds until [`start`](Self::start) gives it an end.
    pub(crate) fn recover(&mut self, slot: Slot, holder: Key, epoch: u64) {
        let until = if planted::is(Bug::ForgetSlots) {
            Time::ZERO
        } else {
            Time::NEVER
        };
        self.highest = self.highest.max(epoch);
        self.rows.insert(slot, Row { holder, epoch, until });
    }

    /// Lets the grants from the journal end at `until`: any of them may have been renewed just before the restart.
    pub(crate) fn start(&mut self, until: Time) {
        self.rows
            .values_mut()
            .for_each(|row| row.until = row.until.min(until));
    }

    pub(crate) fn memory(&self) -> impl Iterator<Item = Stored> + '_ {
        self.rows
            .iter()
            .map(|(slot, row)| Stored::Granted(slot.clone(), row.holder, row.epoch))
    }

    pub(crate) const fn highest(&self) -> u64 {
        self.highest
    }

    pub(super) fn taken(&self, now: Time) -> impl Iterator<Item = &Slot> {
        self.rows
            .iter()
            .filter(move |(_, row)| row.until > now)
            .map(|(slot, _)| slot)
    }

    pub(super) fn has_granted(&self, key: Key, slot: &Slot, now: Time) -> bool {
        self.rows
            .get(slot)
            .is_some_and(|row| row.holder == key && row.until > now)
    }

    /// Whether `node` has a lease on a slot of `resource`.
    pub(crate) fn has_leased(&self, node: NodeId, resource: &str, now: Time) -> bool {
        let mut leased = self
            .rows
            .iter()
            .filter(|(_, row)| row.holder.0 == node && row.until > now);
        leased.any(|(slot, _)| slot.resource == resource)
    }

    /// Whether another holder may have had one of these slots under the same epoch or a higher one.
    pub(crate) fn is_stale(&self, key: Key, grant: &Grant, epoch_bound: u64) -> bool {
        let is_passed =
            |row: &Row| row.epoch > grant.epoch || (row.epoch == grant.epoch && row.holder != key);
        (grant.epoch <= epoch_bound || self.rows_of(grant).any(is_passed))
            && !planted::is(Bug::StaleSlotEpoch)
    }

    /// Grants all slots or none. Returns what must be stored before the answer leaves.
    pub(crate) fn grant(
        &mut self,
        holder: Key,
        grant: &Grant,
        now: Time,
        until: Time,
    ) -> Option<Vec<Stored>> {
        let is_taken = |row: &Row| row.holder != holder && row.until > now;
        if self.rows_of(grant).any(is_taken) && !planted::is(Bug::TrustOffers) {
            return None;
        }
        let mut stored = Vec::new();
        for slot in &grant.slots {
            let before = self.rows.get(slot).map(|row| (row.holder, row.epoch));
            let epoch = before.map_or(0, |(_, epoch)| epoch).max(grant.epoch);
            if before != Some((holder, epoch)) {
                stored.push(Stored::Granted(slot.clone(), holder, epoch));
            }
            self.rows.insert(slot.clone(), Row { holder, epoch, until });
        }
        self.highest = self.highest.max(grant.epoch);
        Some(stored)
    }

    pub(crate) fn release(&mut self, holder: Key) {
        let held = self.rows.values_mut().filter(|row| row.holder == holder);
        held.for_each(|row| row.until = Time::ZERO);
    }

    fn rows_of<'a>(&'a self, grant: &'a Grant) -> impl Iterator<Item = &'a Row> {
        grant.slots.iter().filter_map(|slot| self.rows.get(slot))
    }
}
