//! How long the promises of progress let a task or a process wait.

use std::time::Duration;

use crate::config::Config;
use crate::regime::Strategy;

/// The longest waits that can follow each other, by a slow clock: a leader is missed, its successor waits for the
/// leases of those who are lost, and a few rounds of offering go wrong.
pub(super) fn longest_wait(config: &Config) -> Duration {
    let leases = config.lease.length() + config.lease.guard();
    let offers = config.reoffer + config.auction + config.gather + config.retry * 32;
    // Where robots choose for themselves: one that is gone is missed, and a choice stands for a while before it is claimed.
    let choices = match config.strategy {
        Strategy::Centralized => Duration::ZERO,
        Strategy::Distributed => config.absence + config.settle + config.commit * 4,
        // And in cells: their leaders are missed, others are chosen, and what is nobody's is anybody's at last.
        Strategy::Hybrid => config.absence * 2 + config.settle + config.commit * 6 + config.heartbeat * 8,
    };
    let waits = config.suspicion + leases + offers + choices;
    waits.div_f64(1.0 - config.lease.drift())
}

/// The longest that a process has to wait that nothing speaks against: until a former one is thought to be gone, then
/// whether it still answers, and then whether anybody objects.
pub(super) fn longest_gate(config: &Config) -> Duration {
    let waits = config.suspicion * 3 + config.retry * 4 + config.heartbeat;
    waits.div_f64(1.0 - config.lease.drift())
}
