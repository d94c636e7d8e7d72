//! How simulated vehicles differ, and what the strict ones refuse.

use std::collections::BTreeSet;

use fleet_maps::{Track, VehicleRules};

use super::order::Order;

/// Where a vehicle departs from the simplest reading of the standard.
#[derive(Clone, Copy, Default, Debug)]
#[non_exhaustive]
pub struct Quirks {
    /// After a cancel it drives on to its next node.
    pub stops_only_at_nodes: bool,
    /// A cancel does not end an action that runs.
    pub finishes_actions: bool,
    /// Its states list no instant actions.
    pub hides_instant_actions: bool,
    /// Its states have no position, only its last node.
    pub hides_position: bool,
    /// Its states have no `loads`.
    pub hides_loads: bool,
    /// When a person takes over, it clears the states of its actions, and keeps the id of its order.
    pub forgets_actions: bool,
    /// It refuses a node that its [layout](super::SimulatedVehicle::with_layout) lacks.
    pub refuses_unknown_nodes: bool,
    /// It refuses an edge that its layout lacks, has with other ends, or closes to its type or its load.
    pub refuses_unknown_edges: bool,
    /// It refuses an edge from a node to itself.
    pub refuses_edges_without_length: bool,
    /// It refuses a message that has one `edgeId` twice.
    pub refuses_an_edge_twice: bool,
    /// It refuses an update whose first node differs from the one that it has.
    pub compares_stitching_nodes: bool,
    /// It refuses an update while it has a horizon.
    pub refuses_updates_with_horizon: bool,
    /// It ignores all updates, without an error.
    pub ignores_updates: bool,
    /// It lists the actions of an update's first node again, and never starts them.
    pub repeats_stitching_actions: bool,
}

/// What a strict vehicle compares an order with.
pub(super) struct Standards<'a> {
    pub(super) track: &'a Track,
    pub(super) vehicle_type: Option<&'a str>,
    pub(super) is_loaded: bool,
    /// For an update: the last node of the base as it was sent, and whether the vehicle has a horizon.
    pub(super) before: Option<(&'a serde_json::Value, bool)>,
}

impl Quirks {
    /// Why a vehicle with these quirks refuses `order`, if it does.
    pub(super) fn refusal(&self, order: &Order, standards: &Standards<'_>) -> Option<&'static str> {
        let Standards { track, before, .. } = standards;
        let edges = || {
            order
                .nodes
                .windows(2)
                .map(|pair| (&pair[1].edge, [&pair[0].id, &pair[1].id]))
        };
        let is_for_it = |rules: &VehicleRules| {
            standards.vehicle_type.is_none_or(|own| own == rules.vehicle_type)
                && rules.allows(standards.is_loaded)
        };
        let knows = |(id, ends): (&String, [&String; 2])| {
            track.edges.iter().any(|edge| {
                edge.id == *id
                    && edge.ends.map(|end| &track.nodes[end].id) == ends
                    && (edge.types.is_empty() || edge.types.iter().any(is_for_it))
            })
        };
        let knows_node = |id: &String| track.nodes.iter().any(|node| node.id == *id);
        let refusals = [
            (
                self.refuses_unknown_nodes && !order.nodes.iter().all(|node| knows_node(&node.id)),
                "a node is not in the layout",
            ),
            (
                self.refuses_unknown_edges && !edges().all(knows),
                "an edge is not in the layout, or is closed",
            ),
            (
                self.refuses_edges_without_length && edges().any(|(_, [from, to])| from == to),
                "an edge has no length",
            ),
            (
                self.refuses_an_edge_twice
                    && BTreeSet::from_iter(edges().map(|(id, _)| id)).len() < edges().len(),
                "an edge comes twice",
            ),
            (
                self.compares_stitching_nodes && before.is_some_and(|(end, _)| *end != order.nodes[0].sent),
                "the first node has changed",
            ),
            (
                self.refuses_updates_with_horizon && before.is_some_and(|(_, has_horizon)| has_horizon),
                "the vehicle has a horizon",
            ),
        ];
        refusals.into_iter().find_map(|(holds, why)| holds.then_some(why))
    }
}
