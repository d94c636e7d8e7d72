//! The requests that a witness has heard, and whose turn it is.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::message::Key;
use super::{Grant, HEAD_START, Need, Request, Resource, Slot, Stage, Table, Usage, User};
use crate::planted::{self, Bug};
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Queue {
    entries: BTreeMap<Key, Entry>,
    /// Released requests, and until when late copies of them are ignored.
    released: BTreeMap<Key, Time>,
    /// The epoch of the last offer.
    epoch: u64,
    /// Whether [`serve`](Self::serve) has something new to look at.
    changed: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Entry {
    request: Request,
    /// When the node began to wait, less its head start, in microseconds of this witness's clock.
    rank: i128,
    until: Time,
    offer: Option<Grant>,
}

/// The free slots of each resource, one bit for each.
struct Free<'a>(BTreeMap<&'a str, u64>);

impl Queue {
    /// Notes a request until `until`. `false` if it was released, or `limit` requests are kept already.
    pub(crate) fn note(&mut self, key: Key, request: &Request, now: Time, until: Time, limit: usize) -> bool {
        if self.released.contains_key(&key)
            || (self.entries.len() >= limit && !self.entries.contains_key(&key))
        {
            return false;
        }
        let head_start = HEAD_START * request.priority as u32;
        let rank = i128::from(now.as_micros()) - request.age.saturating_add(head_start).as_micros() as i128;
        let entry = self.entries.entry(key).or_insert_with(|| {
            self.changed = true;
            Entry {
                request: request.clone(),
                rank,
                until,
                offer: None,
            }
        });
        // The copy with the shortest delay tells best when the wait began.
        (entry.rank, entry.until) = (entry.rank.min(rank), until);
        if request.sent >= entry.request.sent {
            entry.request.clone_from(request);
        }
        if entry.need().is_none() {
            entry.offer = None;
        }
        true
    }

    pub(crate) fn release(&mut self, key: Key, until: Time, limit: usize) {
        self.changed |= self.entries.remove(&key).is_some();
        if self.released.len() < limit {
            self.released.insert(key, until);
        }
    }

    pub(crate) fn offer(&self, key: Key) -> Option<&Grant> {
        self.entries.get(&key)?.offer.as_ref()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.released.is_empty()
    }

    pub(crate) fn take_changed(&mut self) -> bool {
        core::mem::take(&mut self.changed)
    }

    pub(crate) fn expire(&mut self, now: Time) {
        self.entries.retain(|_, entry| entry.until > now);
        self.released.retain(|_, until| *until > now);
    }

    /// Offers free slots under epochs above `highest`, and returns the new offers.
    ///
    /// Costs O((r + q) log (r + q)) for r resources and q needs in the queue.
    pub(crate) fn serve(
        &mut self,
        resources: &[Resource],
        table: &Table,
        highest: u64,
        now: Time,
    ) -> Vec<(Key, Grant)> {
        let mut free = Free::all(resources);
        let promised = self
            .entries
            .values()
            .filter_map(Entry::grant)
            .flat_map(|grant| &grant.slots);
        promised
            .chain(table.taken(now))
            .for_each(|slot| free.remove(slot));
        let mut waiting: Vec<_> = self
            .entries
            .iter_mut()
            .filter(|(_, entry)| entry.grant().is_none())
            .collect();
        if !planted::is(Bug::UnfairQueue) {
            waiting.sort_by_key(|(_, entry)| entry.rank);
        }
        let mut offers = Vec::new();
        for (key, entry) in waiting {
            if let Some(slots) = entry.need().and_then(|need| free.take(need)) {
                self.epoch = self.epoch.max(highest).max(entry.request.floor).saturating_add(1);
                let grant = entry.offer.insert(Grant {
                    slots,
                    epoch: self.epoch,
                });
                offers.push((*key, grant.clone()));
            }
        }
        offers
    }

    pub(crate) fn usage<'a>(&self, resource: &'a Resource, table: &Table, now: Time) -> Usage<'a> {
        let names = |entry: &Entry| match &entry.request.stage {
            Stage::Waiting(need) => need.names().contains(&resource.name),
            Stage::Claiming(grant) | Stage::Holding(grant) => grant.slot(&resource.name).is_some(),
        };
        let mut entries: Vec<_> = self
            .entries
            .iter()
            .filter(|(_, entry)| entry.until > now && names(entry))
            .collect();
        entries.sort_by_key(|(_, entry)| entry.rank);
        let users = entries.into_iter().map(|(key, Entry { request, .. })| User {
            node: key.0,
            watched: request.watched.clone(),
            time: request.age,
            slot: match &request.stage {
                Stage::Holding(grant) => grant
                    .slot(&resource.name)
                    .filter(|slot| table.has_granted(*key, slot, now))
                    .map(|slot| (slot.number, grant.epoch)),
                _ => None,
            },
        });
        let (holders, waiting) = users.partition(|user| user.slot.is_some());
        Usage {
            resource,
            holders,
            waiting,
        }
    }
}

impl Entry {
    /// What the node waits for, if it could take an offer.
    fn need(&self) -> Option<&Need> {
        match &self.request.stage {
            Stage::Waiting(need) if self.request.connected => Some(need),
            _ => None,
        }
    }

    fn grant(&self) -> Option<&Grant> {
        self.request.stage.grant().or(self.offer.as_ref())
    }
}

impl<'a> Free<'a> {
    fn all(resources: &'a [Resource]) -> Self {
        let slots = |resource: &'a Resource| {
            (
                resource.name.as_str(),
                u64::MAX >> (u64::BITS - resource.capacity),
            )
        };
        Free(resources.iter().map(slots).collect())
    }

    fn remove(&mut self, slot: &Slot) {
        if let Some(bits) = self.0.get_mut(slot.resource.as_str()) {
            *bits &= !1u64.checked_shl(slot.number).unwrap_or(0);
        }
    }

    /// If only a part of `need` is free, that part is taken too. Otherwise small requests could starve a large one.
    fn take(&mut self, need: &Need) -> Option<Vec<Slot>> {
        let mut slots = need.names().iter().filter_map(|name| self.take_one(name));
        match need {
            Need::Any(_) => slots.next().map(|slot| alloc::vec![slot]),
            Need::All(names) => Some(slots.collect::<Vec<_>>()).filter(|slots| slots.len() == names.len()),
        }
    }

    fn take_one(&mut self, name: &str) -> Option<Slot> {
        let bits = self.0.get_mut(name).filter(|bits| **bits != 0)?;
        let number = bits.trailing_zeros();
        *bits &= *bits - 1;
        Some(Slot {
            resource: String::from(name),
            number,
        })
    }
}
