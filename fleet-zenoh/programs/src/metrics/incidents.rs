//! The incidents that the page shows, and the waits at gates, as numbers.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::Turn;
use fleet_live::{History, Query, View};

use crate::names::Shown;

/// These kinds have a series also while nobody has them, so that a graph shows 0.
const KINDS: [&str; 19] = [
    "no-majority",
    "kept-out",
    "silent-orchestrator",
    "fallen",
    "doubted-pose",
    "manual",
    "too-near",
    "silent",
    "halted",
    "empty",
    "blocked",
    "overrun",
    "stranded",
    "needs-person",
    "impossible",
    "unreachable",
    "overdue",
    "starving",
    "closure",
];

/// For each kind of alert, how many robots, tasks or programs have it. The health checks have series of their own.
pub(super) fn by_kind(turn: &Turn<'_>) -> BTreeMap<String, usize> {
    let history = History::default();
    let view = View::new(turn.node, turn.now, turn.utc(), &history, &Shown).look(&Query::Fleet);
    let mut kinds = BTreeMap::from(KINDS.map(|kind| (kind.to_owned(), 0)));
    for alert in view.incidents().iter().flat_map(|incident| &incident.alerts) {
        // The id of a closure goes on with its name.
        let kind = alert.id.split(':').next().unwrap_or_default();
        *kinds.entry(kind.to_owned()).or_default() += alert.total;
    }
    kinds
}

/// How long each robot in the queue of a gate has waited.
pub(super) fn gate_waits(turn: &Turn<'_>) -> Vec<Duration> {
    let holders = turn
        .node
        .floor(turn.now)
        .into_iter()
        .flat_map(|floor| floor.holders);
    holders.filter_map(|holder| holder.queued).collect()
}
