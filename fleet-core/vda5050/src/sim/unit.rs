//! What a storm draws for one vehicle.

use rand::RngExt;

use super::quirks::Quirks;
use super::site::{Random, Site, TYPE};
use crate::{Dialect, Version};

#[derive(Clone, Debug)]
pub(super) struct Unit {
    pub(super) dialect: Dialect,
    pub(super) quirks: Quirks,
    /// Of its link to the broker.
    pub(super) loss: f64,
    pub(super) delay: f64,
    pub(super) seed: u64,
}

impl Unit {
    pub(super) fn draw(site: &Site, random: &mut Random) -> Self {
        // Without traffic control, a vehicle waits before a zone between two nodes.
        let keeps_to_layout = site.rules.is_some();
        let quirks = Quirks {
            stops_only_at_nodes: random.random(),
            finishes_actions: random.random(),
            hides_instant_actions: random.random_bool(0.3),
            // The person of a storm puts no vehicle back on a node.
            hides_position: false,
            hides_loads: false,
            forgets_actions: random.random_bool(0.3),
            refuses_unknown_nodes: random.random_bool(0.7) && keeps_to_layout,
            refuses_unknown_edges: random.random_bool(0.7) && keeps_to_layout,
            refuses_edges_without_length: random.random(),
            refuses_an_edge_twice: random.random(),
            compares_stitching_nodes: random.random(),
            refuses_updates_with_horizon: random.random(),
            ignores_updates: random.random_bool(0.25),
            repeats_stitching_actions: random.random_bool(0.25),
        };
        Unit {
            dialect: Dialect {
                version: [Version::V2_0, Version::V2_1, Version::V3_0][random.random_range(0..3)],
                pause: random.random_bool(0.8),
                order_interval: [0.0, 0.0, 1.0][random.random_range(0..3)],
                // The gateway must also find out by itself that a vehicle ignores updates.
                updates: !quirks.ignores_updates || random.random(),
                stitch_actions: Some(!quirks.repeats_stitching_actions),
                layout_type: Some(TYPE.to_owned()),
                ..Dialect::default()
            },
            quirks,
            loss: [0.0, 0.0, 0.03, 0.1][random.random_range(0..4)],
            delay: [0.0, 0.2, 0.5][random.random_range(0..3)],
            seed: random.random(),
        }
    }
}
