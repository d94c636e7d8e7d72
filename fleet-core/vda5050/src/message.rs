//! An order, in no version's words.

use std::collections::BTreeMap;

use fleet_core::Point;
use fleet_maps::VehicleRules;
use serde_json::Value;

/// All of it is released: no order has a horizon.
#[derive(Clone, Debug)]
pub(crate) struct Order {
    pub(crate) id: String,
    pub(crate) update: u32,
    /// The first node, and its sequence id.
    pub(crate) start: Node,
    pub(crate) sequence: u32,
    pub(crate) base: Vec<Hop>,
}

#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub(crate) id: String,
    pub(crate) point: Point,
    pub(crate) heading: Option<f64>,
    pub(crate) map: String,
    pub(crate) deviation: f64,
    pub(crate) actions: Vec<Action>,
}

/// An edge, and the node at its end.
#[derive(Clone, Debug)]
pub(crate) struct Hop {
    pub(crate) edge: String,
    pub(crate) rules: VehicleRules,
    pub(crate) metres: f64,
    pub(crate) actions: Vec<Action>,
    pub(crate) to: Node,
}

#[derive(Clone, Debug)]
pub(crate) struct Action {
    pub(crate) id: String,
    pub(crate) kind: String,
    pub(crate) blocking: &'static str,
    pub(crate) parameters: BTreeMap<String, Value>,
}

impl Order {
    /// The last node of the base, and its sequence id.
    pub(crate) fn end(&self) -> (Node, u32) {
        let node = self.base.last().map_or(&self.start, |hop| &hop.to);
        (
            node.clone(),
            self.sequence.saturating_add(2 * self.base.len() as u32),
        )
    }
}
