//! Which witness speaks for a simulated fleet.

use fleet_core::Node;
use fleet_core::sim::Sim;

/// The witness that leads, or else the first one that is up.
pub(super) fn first_witness(sim: &Sim) -> Option<&Node> {
    let is_witness = |node: &&Node| node.config().witnesses.contains(&node.id());
    let witnesses = sim.nodes().filter(is_witness);
    witnesses.min_by_key(|node| !node.leads(sim.clock_of(node.id())))
}
