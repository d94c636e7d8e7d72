//! The requests that a witness has heard, and whose turn it is.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use super::forecast::{Charge, End, Forecast, Holds, Turn};
use super::message::{Key, Ticket};
use super::vacancies::Vacancies;
use super::{
    Bookings, Grant, HEAD_START, Need, Occupant, Request, Resource, Stage, Table, Usage, User, site,
};
use crate::ids::NodeId;
use crate::planted::{self, Bug};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::task::Priority;
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Queue {
    entries: SortedMap<Key, Queued>,
    /// Released requests, and until when late copies of them are ignored.
    released: SortedMap<Key, Time>,
    /// The epoch of the last offer.
    epoch: u64,
    /// Whether [`serve`](Self::serve) has something new to look at.
    changed: bool,
    holds: Holds,
    /// The latest measurement of [`Charge::filling`].
    filling: Option<Duration>,
    /// The robots that cannot ask, because the map has no path for them.
    pathless: SortedSet<NodeId>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Queued {
    request: Request,
    /// When the node began to wait, less its head start, in microseconds of this witness's clock.
    rank: i128,
    until: Time,
    offer: Option<Grant>,
    /// When the node sent `request`, by this witness's clock.
    heard: Time,
    /// The forecast of the turn.
    turn: Option<Turn>,
    end: End,
    charging: Charging,
}

/// The plan for a robot that needs a charger.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Charging {
    /// How long the robot drives to each charger of its request.
    drives: Vec<Duration>,
    /// The index of the charger that the robot is planned for.
    planned: usize,
    /// Since when the robot has left a free charger to others, to wait for a nearer one.
    passes_since: Option<Time>,
    charge: Option<Charge>,
}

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
            Queued {
                request: request.clone(),
                rank,
                until,
                offer: None,
                heard: now,
                turn: None,
                end: End::Usual,
                charging: Charging::default(),
            }
        });
        // The copy with the shortest delay tells best when the wait began.
        (entry.rank, entry.until) = (entry.rank.min(rank), until);
        if request.sent >= entry.request.sent {
            entry.request.clone_from(request);
            entry.heard = now;
        }
        if entry.need().is_none() {
            entry.offer = None;
        }
        true
    }

    /// Notes how long the robot of a request drives to each charger, unless that is known.
    pub(crate) fn note_drives(&mut self, key: Key, drive: impl FnMut(&String) -> Duration) {
        if let Some(Queued {
            request, charging, ..
        }) = self.entries.get_mut(&key)
            && let Stage::Waiting(Need::Any(chargers)) = &request.stage
            && charging.drives.len() != chargers.len()
        {
            charging.drives = chargers.iter().map(drive).collect();
        }
    }

    /// Notes the battery `level` of a robot that holds a charger until the level is `full`.
    pub(crate) fn note_level(&mut self, key: Key, level: f64, full: f64, now: Time) {
        if let Some(Queued { charging, .. }) = self.entries.get_mut(&key) {
            let charge = Charge::after(charging.charge, level, full, now);
            (charging.charge, self.filling) = (Some(charge), charge.filling.or(self.filling));
        }
    }

    /// Notes when each request will let go of its slots.
    pub(crate) fn note_ends(&mut self, end: impl Fn(NodeId, &Request) -> End) {
        for ((node, _), entry) in &mut self.entries {
            entry.end = end(*node, &entry.request);
        }
    }

    /// What the robot on `node` has waited for since its restart `boot`: its need, and the resources that are planned for it.
    pub(crate) fn wanted_by(&self, node: NodeId, boot: u32, now: Time) -> Option<(&Need, &[String])> {
        let own = self.requests_of(node).filter(|(key, entry)| {
            key.1.boot == boot && entry.until > now && entry.request.watched.is_none()
        });
        let waits = own.filter_map(|(_, entry)| match &entry.request.stage {
            Stage::Waiting(need) => Some((entry.heard, (need, entry.planned().unwrap_or(need.names())))),
            _ => None,
        });
        // The release of an earlier request may be lost.
        waits.max_by_key(|(heard, _)| *heard).map(|(_, wanted)| wanted)
    }

    /// Whether the robot on `node` holds a charger only because that was free. No other request for one has the lowest priority.
    pub(crate) fn tops_up(&self, node: NodeId, resources: &[Resource], now: Time) -> bool {
        let is_charger =
            |name: &String| site::find(resources, name).is_some_and(|it| it.kind == site::Kind::Charger);
        self.requests_of(node).any(|(_, Queued { request, until, .. })| {
            let holds = request.stage.grant().is_some() && request.stage.first_name().is_some_and(is_charger);
            holds && *until > now && request.priority == Priority::Low && request.watched.is_none()
        })
    }

    fn requests_of(&self, node: NodeId) -> impl Iterator<Item = (&Key, &Queued)> {
        let first = Ticket {
            process: 0,
            boot: 0,
            number: 0,
        };
        self.entries
            .range((node, first)..)
            .take_while(move |(key, _)| key.0 == node)
    }

    /// The forecast of the turn of a waiting request.
    pub(crate) fn turn(&self, key: Key) -> Option<Time> {
        self.entries
            .get(&key)
            .filter(|entry| entry.grant().is_none())?
            .turn
            .map(|turn| turn.at)
    }

    pub(crate) fn release(&mut self, key: Key, now: Time, until: Time, limit: usize) {
        if let Some(entry) = self.entries.remove(&key) {
            self.changed = true;
            if let Stage::Holding(grant) = &entry.request.stage {
                grant
                    .slots
                    .iter()
                    .for_each(|slot| self.holds.measure(&slot.resource, entry.held(now)));
            }
        }
        if self.released.len() < limit {
            self.released.insert(key, until);
        }
    }

    pub(crate) fn offer(&self, key: Key) -> Option<&Grant> {
        self.entries.get(&key)?.offer.as_ref()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.released.is_empty() && self.pathless.is_empty()
    }

    pub(crate) fn note_pathless(&mut self, robots: SortedSet<NodeId>) {
        self.pathless = robots;
    }

    pub(crate) fn lacks_path(&self, robot: NodeId) -> bool {
        self.pathless.contains(&robot)
    }

    pub(crate) const fn set_changed(&mut self) {
        self.changed = true;
    }

    pub(crate) fn take_changed(&mut self) -> bool {
        core::mem::take(&mut self.changed)
    }

    pub(crate) fn expire(&mut self, now: Time) {
        self.entries.retain(|_, entry| entry.until > now);
        self.released.retain(|_, until| *until > now);
    }

    /// Forecasts the turn of each waiting request, and plans its charger. O(slots + q log q) for q needs in the queue.
    pub(crate) fn plan(&mut self, resources: &[Resource], occupants: &[Occupant<'_>], now: Time) {
        if self.entries.values().any(|entry| entry.grant().is_none()) {
            self.book(resources, occupants, now);
        }
    }

    /// Forecasts when each charger is free behind the whole queue. `None` if all are free now.
    pub(crate) fn bookings(
        &mut self,
        resources: &[Resource],
        occupants: &[Occupant<'_>],
        now: Time,
    ) -> Option<Bookings> {
        site::chargers(resources).next()?;
        let forecast = self.book(resources, occupants, now);
        let waits = site::chargers(resources).map(|charger| forecast.first_free(&charger.name).since(now));
        let (waits, filling): (Vec<Duration>, _) = (waits.collect(), self.filling);
        waits
            .iter()
            .any(|wait| !wait.is_zero())
            .then_some(Bookings { waits, filling })
    }

    fn book<'a>(&mut self, resources: &'a [Resource], occupants: &[Occupant<'_>], now: Time) -> Forecast<'a> {
        let mut forecast = Forecast::new(resources, &self.holds, now);
        for entry in self.entries.values() {
            for slot in entry.grant().iter().flat_map(|grant| &grant.slots) {
                forecast.occupy(slot, entry.held(now), entry.end());
            }
        }
        if occupants.iter().any(|occupant| occupant.is_stuck) {
            for slot in Vacancies::new(resources, occupants).stuck() {
                forecast.occupy(&slot, Duration::ZERO, End::Open);
            }
        }
        for (_, entry) in waiting(&mut self.entries) {
            if let Some(Need::Any(chargers)) = entry.need() {
                entry.charging.planned = forecast.cheapest(chargers, &entry.charging.drives).unwrap_or(0);
            }
            entry.turn = entry.planned().map(|names| forecast.book(names, entry.end));
        }
        forecast
    }

    /// Offers free slots under epochs above `highest`, and returns the new offers.
    ///
    /// Costs O((r + q) log (r + q)) for r resources and q needs in the queue.
    pub(crate) fn serve(
        &mut self,
        resources: &[Resource],
        table: &Table,
        occupants: &[Occupant<'_>],
        highest: u64,
        now: Time,
    ) -> Vec<(Key, Grant)> {
        let mut free = Vacancies::new(resources, occupants);
        let promised = self
            .entries
            .values()
            .filter_map(Queued::grant)
            .flat_map(|grant| &grant.slots);
        promised
            .chain(table.taken(now))
            .for_each(|slot| free.remove(slot));
        let mut offers = Vec::new();
        for (key, entry) in waiting(&mut self.entries) {
            let robot = entry.request.watched.is_none().then_some(key.0);
            let is_in_doubt = |(need, robot)| free.may_have_left(need, robot, entry.request.began());
            if !entry.need().zip(robot).is_some_and(is_in_doubt)
                && !entry.passes(&free, robot, now)
                && let Some(slots) = entry.need().and_then(|need| free.take(need, robot))
            {
                self.epoch = self
                    .epoch
                    .max(highest)
                    .max(entry.request.epoch_bound)
                    .saturating_add(1);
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
        let names = |entry: &Queued| match &entry.request.stage {
            Stage::Waiting(need) => need.names().contains(&resource.name),
            Stage::Claiming(grant) | Stage::Holding(grant) => grant.slot(&resource.name).is_some(),
        };
        let mut entries: Vec<_> = self
            .entries
            .iter()
            .filter(|(_, entry)| entry.until > now && names(entry))
            .collect();
        entries.order_by_key(|(_, entry)| entry.rank);
        let users = entries
            .into_iter()
            .map(|(key, entry @ Queued { request, .. })| User {
                turn: entry
                    .turn_at(resource)
                    .filter(|turn| !turn.is_blocked)
                    .map(|turn| turn.at.since(now)),
                blocked: entry.turn_at(resource).is_some_and(|turn| turn.is_blocked),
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

/// The requests without slots, from the head of the queue.
fn waiting(entries: &mut SortedMap<Key, Queued>) -> Vec<(&Key, &mut Queued)> {
    let mut waiting: Vec<_> = entries
        .iter_mut()
        .filter(|(_, entry)| entry.grant().is_none())
        .collect();
    if !planted::is(Bug::UnfairQueue) {
        waiting.order_by_key(|(_, entry)| entry.rank);
    }
    waiting
}

impl Queued {
    /// For how long the node has held its slots.
    fn held(&self, now: Time) -> Duration {
        match self.request.stage {
            Stage::Holding(_) => self.request.age.saturating_add(now.since(self.heard)),
            _ => Duration::ZERO,
        }
    }

    fn end(&self) -> End {
        match (self.end, self.charging.charge.and_then(|charge| charge.ends)) {
            (End::Usual, Some(charged)) => End::At(charged),
            (end, _) => end,
        }
    }

    /// The forecast of the turn, if the request waits and is planned for `resource`.
    fn turn_at(&self, resource: &Resource) -> Option<Turn> {
        let is_planned = self.planned().is_some_and(|names| names.contains(&resource.name));
        self.turn.filter(|_| is_planned && self.grant().is_none())
    }

    /// The resources that the plan gives to this waiting request.
    fn planned(&self) -> Option<&[String]> {
        match self.need()? {
            Need::All(names) => Some(names),
            Need::Any(chargers) => chargers.get(self.charging.planned).map(core::slice::from_ref),
        }
    }

    /// Whether the robot leaves a free charger to others, and waits for its planned one.
    ///
    /// The forecast may be wrong, so the robot waits no longer than the drive that it hopes to save.
    fn passes(&mut self, free: &Vacancies<'_>, robot: Option<NodeId>, now: Time) -> bool {
        let Some(Need::Any(chargers)) = self.need() else {
            return false;
        };
        let drive = |k: usize| self.charging.drives.get(k).copied().unwrap_or_default();
        let Some(nearest_free) = chargers.iter().position(|name| free.has(name, robot)) else {
            return false;
        };
        // The robot knows best which charger is nearer: this witness may have measured from an old heartbeat.
        let saved = drive(nearest_free).saturating_sub(drive(self.charging.planned.min(nearest_free)));
        now.since(*self.charging.passes_since.get_or_insert(now)) < saved
    }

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
