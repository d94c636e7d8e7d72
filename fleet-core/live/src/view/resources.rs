//! Resources with their holders and queues, as JSON.

use fleet_core::resource::Resource;
use fleet_core::{Node, NodeId, Time};
use fleet_site::protocol::{self, ResourceUse, to_json};
use serde_json::Value;

/// Describes a resource for a page: its name, kind, capacity and rectangles.
pub fn resource_json(resource: &Resource) -> Value {
    to_json(&protocol::Resource::of(resource))
}

/// Lists the resources that the witness `node` knows, each with its `holders` and the robots that are `waiting`.
pub fn resources_json(node: &Node, now: Time, name: impl Fn(NodeId) -> String) -> Value {
    to_json(&ResourceUse::all(node, now, name))
}
