//! The ways in which a fleet can allocate tasks, for the tests that try them all.

use fleet_core::{Config, NodeId, Scheduling, Strategy};

/// Each strategy, and the centralized one with both kinds of scheduling.
pub(crate) fn configs(witness: NodeId) -> [Config; 4] {
    let ways = [
        (Strategy::Centralized, Scheduling::AuctionBased),
        (Strategy::Centralized, Scheduling::PlanBased),
        (Strategy::Distributed, Scheduling::AuctionBased),
        (Strategy::Hybrid, Scheduling::AuctionBased),
    ];
    ways.map(|(strategy, scheduling)| Config {
        strategy,
        scheduling,
        ..Config::new(witness)
    })
}

/// Each strategy, without and with some other choice.
pub(crate) fn cases() -> impl Iterator<Item = (Strategy, bool)> {
    let strategies = [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid];
    strategies.into_iter().flat_map(|it| [(it, false), (it, true)])
}
