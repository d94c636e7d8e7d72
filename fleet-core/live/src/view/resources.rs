//! Resources with their holders and queues.

use std::collections::BTreeSet;

use fleet_core::resource::{Region, Resource, Usage, User};
use fleet_core::{Node, NodeId, Time};
use serde_json::{Value, json};

/// Describes a resource for a page: its name, kind, capacity and rectangles.
pub fn resource_json(resource: &Resource) -> Value {
    let corners = |Region { min, max }| [min.x(), min.y(), max.x(), max.y()].map(super::rounded);
    let areas: Vec<_> = resource.areas().map(corners).collect();
    json!({ "name": resource.name, "kind": resource.kind, "capacity": resource.capacity, "areas": areas })
}

/// Lists the resources that the witness `node` knows, each with its `holders` and the robots that are `waiting`.
pub fn resources_json(node: &Node, now: Time, name: impl Fn(NodeId) -> String) -> Value {
    let user = |user: &User| {
        let (slot, epoch) = user.slot.unzip();
        json!({
            "robot": user.watched.clone().unwrap_or_else(|| name(user.node)), "watched": user.watched.is_some(),
            "seconds": user.time.as_secs(), "slot": slot, "epoch": epoch,
            "turn_in": user.turn.map(|turn| turn.as_secs()),
        })
    };
    let one = |usage: Usage<'_>| {
        let mut resource = resource_json(usage.resource);
        resource["holders"] = usage.holders.iter().map(user).collect();
        // Several orchestrators ask for one watched robot.
        let mut watched: BTreeSet<_> = usage.holders.iter().map(|user| &user.watched).collect();
        let waiting = usage
            .waiting
            .iter()
            .filter(|user| user.watched.is_none() || watched.insert(&user.watched));
        resource["waiting"] = waiting.map(user).collect();
        resource
    };
    node.resource_usage(now).map(one).collect()
}
