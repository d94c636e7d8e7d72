//! An order, in no version's words.

use std::collections::BTreeMap;

use fleet_core::Point;
use fleet_maps::VehicleRules;
use serde_json::Value;

#[derive(Clone, Debug)]
pub(crate) struct Order {
    pub(crate) id: String,
    pub(crate) update: u32,
    /// The first node, and its sequence id. It is always released.
    pub(crate) start: Node,
    pub(crate) sequence: u32,
    pub(crate) base: Vec<Hop>,
    pub(crate) horizon: Vec<Hop>,
}

#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub(crate) id: String,
    pub(crate) point: Point,
    pub(crate) heading: Option<f64>,
    pub(crate) map: String,
    pub(crate) deviation: f64,
}

/// An edge, and the node at its end.
#[derive(Clone, Debug)]
pub(crate) struct Hop {
    pub(crate) edge: String,
    pub(crate) rules: VehicleRules,
    pub(crate) metres: f64,
    pub(crate) on_edge: Vec<Action>,
    pub(crate) to: Node,
    pub(crate) on_node: Vec<Action>,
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

impl Hop {
    /// A second node where the vehicle stands. It keeps an order open, and takes the action of a stop.
    pub(crate) fn stay(edge: String, at: &Node) -> Self {
        Hop {
            edge,
            rules: VehicleRules::default(),
            metres: 0.0,
            on_edge: Vec::new(),
            to: at.clone(),
            on_node: Vec::new(),
        }
    }
}
