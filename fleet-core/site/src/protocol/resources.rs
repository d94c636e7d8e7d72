//! Resources, who uses them, and the orders to hold and to free one.

use std::collections::BTreeSet;

use fleet_core::resource::{self, Region, Usage, User};
use fleet_core::{Node, NodeId, Time};
use serde::{Deserialize, Serialize};

use super::json::word;
use super::question::{Question, Verb};

/// Holds a resource for a robot that the fleet can only watch, or releases it. A client repeats it until it is answered.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Hold {
    /// The name of the resource.
    pub resource: String,
    /// Any name for the robot or person.
    pub robot: String,
    /// How long the hold lasts. Zero releases the resource.
    pub seconds: u64,
}

impl Hold {
    /// Creates the order.
    pub fn new(resource: &str, robot: &str, seconds: u64) -> Self {
        Hold {
            resource: resource.to_owned(),
            robot: robot.to_owned(),
            seconds,
        }
    }
}

impl Question for Hold {
    type Answer = Held;

    fn verb(&self) -> Verb {
        Verb::Hold
    }
}

/// The answer to [`Hold`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Held {
    /// The name of the resource.
    pub resource: String,
    /// The name of the robot or person.
    pub robot: String,
    /// How long the hold lasts.
    pub seconds: u64,
    /// The slot of the resource. `None` after a release.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub slot: Option<u32>,
    /// The epoch of the slot's lease. `None` after a release.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<u64>,
}

impl Held {
    /// Creates the answer to `order`, with the slot and epoch of its grant.
    pub fn new(order: Hold, grant: Option<(u32, u64)>) -> Self {
        let (
            Hold {
                resource,
                robot,
                seconds,
            },
            (slot, epoch),
        ) = (order, grant.unzip());
        Held {
            resource,
            robot,
            seconds,
            slot,
            epoch,
        }
    }
}

/// Frees the resources that a lost robot holds. A person has seen that the robot is not in them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Free {
    /// The name of the robot.
    pub robot: String,
    /// The name of the resource. `None` for all that the robot holds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
}

impl Free {
    /// Creates the order.
    pub fn new(robot: &str, resource: Option<&str>) -> Self {
        Free {
            robot: robot.to_owned(),
            resource: resource.map(str::to_owned),
        }
    }
}

impl Question for Free {
    type Answer = Freed;

    fn verb(&self) -> Verb {
        Verb::Free
    }
}

/// The answer to [`Free`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Freed {
    /// The name of the robot.
    pub robot: String,
    /// The names of the resources that it held.
    pub resources: Vec<String>,
}

/// A resource, as a page draws it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Resource {
    /// Its name.
    pub name: String,
    /// What it is, such as `door`.
    pub kind: String,
    /// How many robots may use it at a time.
    pub capacity: u32,
    /// Its rectangles, to the centimetre: x, y, x, y of two corners.
    pub areas: Vec<[f64; 4]>,
}

impl Resource {
    /// Describes `resource`.
    pub fn of(resource: &resource::Resource) -> Self {
        let rounded = |metres: f64| (metres * 100.0).round() / 100.0;
        let corners = |Region { min, max }| [min.x(), min.y(), max.x(), max.y()].map(rounded);
        Resource {
            name: resource.name.clone(),
            kind: word(&resource.kind),
            capacity: resource.capacity,
            areas: resource.areas().map(corners).collect(),
        }
    }
}

/// A resource, and who uses it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct ResourceUse {
    /// The resource.
    #[serde(flatten)]
    pub resource: Resource,
    /// Who holds it.
    pub holders: Vec<ResourceUser>,
    /// Who waits for it, in the order of the queue.
    pub waiting: Vec<ResourceUser>,
}

impl ResourceUse {
    /// Lists the resources that the witness `node` knows. `name` returns the name of a robot.
    pub fn all(node: &Node, now: Time, name: impl Fn(NodeId) -> String) -> Vec<Self> {
        let user = |user: &User| {
            let (slot, epoch) = user.slot.unzip();
            ResourceUser {
                robot: user.watched.clone().unwrap_or_else(|| name(user.node)),
                watched: user.watched.is_some(),
                seconds: user.time.as_secs(),
                slot,
                epoch,
                turn_in: user.turn.map(|turn| turn.as_secs()),
            }
        };
        let one = |usage: Usage<'_>| {
            // Several orchestrators ask for one watched robot.
            let mut watched: BTreeSet<_> = usage.holders.iter().map(|user| &user.watched).collect();
            let waiting = usage
                .waiting
                .iter()
                .filter(|user| user.watched.is_none() || watched.insert(&user.watched));
            ResourceUse {
                resource: Resource::of(usage.resource),
                holders: usage.holders.iter().map(user).collect(),
                waiting: waiting.map(user).collect(),
            }
        };
        node.resource_usage(now).map(one).collect()
    }
}

/// A robot that holds a resource, or waits for it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct ResourceUser {
    /// Its name.
    pub robot: String,
    /// Whether a [`Hold`] stands for it.
    pub watched: bool,
    /// For how long it has held or waited.
    pub seconds: u64,
    /// The slot that it holds. `None` for a holder that stands inside without a lease, or may stand there.
    pub slot: Option<u32>,
    /// The epoch of that slot's lease.
    pub epoch: Option<u64>,
    /// About how many seconds it still waits.
    pub turn_in: Option<u64>,
}
