//! Readings of the program's node: its place in the fleet, its links, its battery and its tasks.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use fleet_core::Node;
use fleet_core::health::{Level, Status};
use fleet_core::output::{Difference, Outside};
use fleet_zenoh::audit::Audit;
use fleet_zenoh::link::LinkReport;

use super::EVERY;
use super::readings::Window;
use crate::health::threads::lock;
use crate::health::{Program, State};
use crate::{names, say};

pub(super) fn collector(state: Arc<State>, audit: Option<Audit>) -> impl FnMut() -> Vec<Status> {
    let (mut failures, mut refusals) = (Window::default(), Window::default());
    let mut shed = Window::default();
    move || {
        let Some((node, links)) = state.node() else {
            return Vec::new();
        };
        lock(&state.unanswered).get_or_insert_with(Instant::now);
        let (shared, network) = (state.clone(), network(&links.reports()));
        let asked = node.ask(move |turn| read(turn.node, &shared, network));
        let mut all = asked.wait(EVERY).unwrap_or_default();
        if state.checks.lacks_charge() {
            all.retain(|status| status.name != "battery");
        }
        if state.program == Program::Robot {
            let total = state.counters.failed_attempts.get() + state.counters.lease_losses.get();
            all.push(Status::measured("tasks", failures.change(total as f64)));
        }
        // The node counts from its start, and the check looks at the last minutes.
        for status in all.iter_mut().filter(|status| status.name == "bandwidth") {
            status.value = status.value.map(|total| shed.change(total));
        }
        all.extend(
            audit
                .iter()
                .map(|audit| Status::measured("security", refusals.change(audit.refusals() as f64))),
        );
        all
    }
}

/// Runs on the node's thread. So a late answer still shows that the node is alive.
fn read(node: &Node, state: &State, mut network: Status) -> Vec<Status> {
    let has_joined = if node.body().is_some() {
        node.takes_part()
    } else {
        node.is_ready()
    };
    *lock(&state.unanswered) = None;
    state.has_joined.store(has_joined, Ordering::Relaxed);
    state.is_duplicate.store(
        matches!(node.kept_out(), Some(Outside::NameInUse { .. })),
        Ordering::Relaxed,
    );
    let silent: Vec<String> = node.silent_witnesses().map(names::node).collect();
    if !silent.is_empty() {
        // A node that is joining sends no heartbeats, so it gets no answers.
        network.level = if node.hears_majority() || !node.takes_part() {
            Level::Warn
        } else {
            Level::Error
        };
        network.message = names::readable(&format!("does not hear {}", silent.join(", ")));
    }
    // Each robot without a map of its own is kept out until it has fetched one.
    let only_lacks_map = |why: &&Outside| {
        let lacks_map = |difference: &Difference| difference.key == "map" && difference.here == "none";
        node.body().is_some()
            && matches!(why, Outside::Settings { differences, .. } if differences.iter().all(lacks_map))
    };
    let membership = match node.kept_out().filter(|why| !only_lacks_map(why)) {
        Some(why) => Status::new(
            "node",
            Level::Error,
            names::readable(&say::kept_out(&names::node(node.id()), why)),
        ),
        None => Status::new(
            "node",
            Level::Ok,
            if has_joined { "in the fleet" } else { "joining" },
        ),
    };
    let battery = node.body().and_then(|robot| robot.battery());
    let battery = battery.map(|battery| Status::measured("battery", 100.0 * battery.level()));
    let journal = node
        .fullness()
        .map(|share| Status::measured("journal", 100.0 * share));
    [membership, network]
        .into_iter()
        .chain(journal)
        .chain(battery)
        .chain(node.charging_health())
        .chain(bandwidth(node))
        .collect()
}

/// The bytes that a robot with a budget has shed, and those that it has sent of each class.
fn bandwidth(node: &Node) -> Option<Status> {
    if node.body().is_none() || node.config().bandwidth == Default::default() {
        return None;
    }
    let shed: u64 = node.traffic().map(|(_, traffic)| traffic.shed).sum();
    let status = Status::measured("bandwidth", shed as f64);
    Some(node.traffic().fold(status, |status, (class, traffic)| {
        status.with(format!("{class:?} sent [B]").as_str(), traffic.sent)
    }))
}

/// The median round trip, so that one bad peer does not count against this node.
fn network(links: &[LinkReport]) -> Status {
    let mut trips: Vec<_> = links.iter().filter_map(|link| link.round_trip).collect();
    trips.sort_unstable();
    let bytes: f64 = links.iter().map(|link| link.bytes_per_second).sum();
    let mut status = Status::new("network", Level::Ok, "").with("received [B/s]", bytes as u64);
    status.value = trips.get(trips.len() / 2).map(|trip| 1e3 * trip.as_secs_f64());
    status
}
