//! The locked halt with which a restored site starts.

use std::iter;

use fleet_core::halt::Halt;
use fleet_core::orders::{Command, Order};
use fleet_core::travel::Euclidean;
use fleet_core::{Config, Node, NodeId, Output, Time};

use crate::node;

/// Journals have these two texts, and later builds know the halt by them.
const AUTHOR: &str = "restore";
const REASON: &str = "the data is a copy: first take silent robots off the floor, and check the loads and tasks that fleetctl status lists";

/// Adds a new halt to the `entries` of the journal of the orchestrator `id`, and the mark that the site goes on from them.
pub(crate) fn add_halt(
    config: &Config,
    id: NodeId,
    boot: u32,
    entries: &mut Vec<Vec<u8>>,
) -> Result<(), String> {
    let node = Node::coordinator(config.clone(), id, boot);
    let mut node = node::restored(node, entries.clone(), Time::ZERO)?.trusted();
    // The halt's time tells the copy's tasks from later ones, and the calendar of a spare machine may be behind.
    let submitted = node.records().map(|record| record.submitted);
    let now = submitted.fold(node::utc(), Ord::max);
    node.set_utc(Time::ZERO, now);
    let halt = Halt::of_site().by(AUTHOR, REASON).locked(true);
    let order = Order::new(node::process(), Command::Halt(halt));
    if let Some(why) = node
        .give_order(Time::ZERO, &order, &mut Euclidean)
        .outcome
        .refusal
    {
        return Err(format!(
            "data: this copy cannot start halted, so take another one: {why}"
        ));
    }
    for output in iter::from_fn(|| node.poll_output()) {
        if let Output::Store(entry) = output {
            entries.push(entry.encode());
        }
    }
    Ok(())
}

/// The halts of restores that are in force, the oldest first.
pub(super) fn halts(node: &Node) -> Vec<Halt> {
    let mut halts = node.halts();
    halts.retain(|halt| {
        halt.is_of_site() && halt.is_locked() && (halt.author(), halt.reason()) == (AUTHOR, REASON)
    });
    halts
}
