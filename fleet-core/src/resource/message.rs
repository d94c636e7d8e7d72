//! What nodes send and store about resources. These types are formats: enums get new variants at the end only.
//! A `serde(rename)` keeps the name that the recorded formats have.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Grant, Kind, Resource, Slot, Stamp, check_name, find};
use crate::ids::NodeId;
use crate::task::Priority;
use crate::time::Time;

/// The kind of frame. A frame holds the sender's edition of the witnesses, and a [`Message`].
pub(crate) const KIND: u8 = 64;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    Request(Request),
    Answer(Ticket, Answer),
    Release(Ticket),
    /// A witness asks another one for the highest epoch.
    #[serde(rename = "AskFloor")]
    AskEpochBound {
        boot: u32,
        remembers: bool,
    },
    /// `boot` is that of the question.
    #[serde(rename = "Floor")]
    EpochBound {
        boot: u32,
        remembers: bool,
        highest: u64,
    },
    /// From the leader to all robots.
    Chargers(Bookings),
}

/// What a robot must expect that asks for a charger now.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Bookings {
    /// The wait for each charger, in the order of the resources.
    pub(crate) waits: Vec<Duration>,
    /// How long an empty battery takes to fill, at the pace of the last one that charged.
    pub(crate) filling: Option<Duration>,
}

/// Names one request of a node. Two processes with the same id never have the same ticket.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Ticket {
    /// A node that does not ask before it takes part writes 1 if it reports where it stands. Earlier builds write 0.
    pub(crate) process: u64,
    pub(crate) boot: u32,
    pub(crate) number: u64,
}

/// Names one request in the fleet.
pub(super) type Key = (NodeId, Ticket);

/// The whole state of a request. The node repeats it, so the queue needs no journal.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Request {
    pub(crate) ticket: Ticket,
    /// By the sender's clock.
    pub(crate) sent: Time,
    /// How long the sender has waited, or held.
    pub(crate) age: Duration,
    pub(crate) priority: Priority,
    pub(crate) watched: Option<String>,
    /// Whether the sender hears the receiver and a majority. If not, an offer would only block the slots.
    pub(crate) connected: bool,
    /// An offer must have a higher epoch than this.
    #[serde(rename = "floor")]
    pub(crate) epoch_bound: u64,
    pub(crate) stage: Stage,
}

impl Request {
    /// When the sender began to wait, or to hold.
    pub(crate) fn began(&self) -> Stamp {
        let age = crate::time::micros(self.age);
        Stamp {
            boot: self.ticket.boot,
            at: Time::from_micros(self.sent.as_micros().saturating_sub(age)),
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Stage {
    Waiting(Need),
    Claiming(Grant),
    Holding(Grant),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Need {
    All(Vec<String>),
    /// One of these, the cheapest first.
    Any(Vec<String>),
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum Answer {
    /// The request has arrived, and nothing is granted.
    Heard,
    Offer(Grant),
    /// Grants the request that was sent at this time.
    Granted(Time),
    /// The epoch is too low. This is the highest that the witness knows.
    Stale(u64),
    Released,
    /// The leader expects the request to wait for this much longer. This comes beside `Heard`.
    Forecast(Duration),
}

/// What a witness stores about resources, in [`Entry::Resource`](crate::ledger::Entry::Resource).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Record(pub(crate) Stored);

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Stored {
    /// The last holder of a slot, and the highest epoch of the slot.
    Granted(Slot, Key, u64),
    /// See [`EpochBound`](super::EpochBound).
    #[serde(rename = "Floor")]
    EpochBound { edition: Option<u32>, epoch: u64 },
}

impl Need {
    pub(crate) fn names(&self) -> &[String] {
        let (Need::All(names) | Need::Any(names)) = self;
        names
    }

    pub(crate) fn is_met_by(&self, grant: &Grant) -> bool {
        match self {
            Need::All(names) => grant.slots.iter().map(|slot| &slot.resource).eq(names),
            Need::Any(names) => matches!(&grant.slots[..], [slot] if names.contains(&slot.resource)),
        }
    }
}

impl Stage {
    /// The first resource that the request names.
    pub(crate) fn first_name(&self) -> Option<&String> {
        match self {
            Stage::Waiting(need) => need.names().first(),
            Stage::Claiming(grant) | Stage::Holding(grant) => grant.slots.first().map(|slot| &slot.resource),
        }
    }

    pub(crate) const fn grant(&self) -> Option<&Grant> {
        match self {
            Stage::Waiting(_) => None,
            Stage::Claiming(grant) | Stage::Holding(grant) => Some(grant),
        }
    }
}

impl Request {
    /// Whether the request names only what the site has. This bounds what a witness keeps of it.
    pub(crate) fn fits(&self, resources: &[Resource]) -> bool {
        let has_slot =
            |slot: &Slot| find(resources, &slot.resource).is_some_and(|it| slot.number < it.capacity);
        let kind = |name: &String| find(resources, name).map(|resource| resource.kind);
        let (count, known) = match &self.stage {
            Stage::Waiting(Need::All(names)) => (names.len(), names.iter().all(|name| kind(name).is_some())),
            Stage::Waiting(Need::Any(names)) => (
                names.len(),
                names.iter().all(|name| kind(name) == Some(Kind::Charger)),
            ),
            Stage::Claiming(grant) | Stage::Holding(grant) => {
                (grant.slots.len(), grant.slots.iter().all(has_slot))
            }
        };
        let is_named = self.watched.iter().all(|name| check_name("robot", name).is_ok());
        known && is_named && (1..=resources.len()).contains(&count)
    }
}
