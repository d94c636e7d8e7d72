//! The groups of numbers that the results of a run consist of.

use fleet_core::Priority;
use serde::Serialize;

/// What became of the tasks of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize)]
pub struct Tasks {
    /// The number of tasks in the scenario.
    pub total: usize,
    /// The number of tasks that were submitted during the run.
    pub submitted: usize,
    /// The number of tasks that robots finished.
    pub done: usize,
    /// The number of tasks that the fleet gave up or did not accept.
    pub failed: usize,
    /// The number of tasks that were cancelled.
    pub cancelled: usize,
    /// The number of submitted tasks that were not done, failed or cancelled by the end.
    pub unserved: usize,
    /// The number of tasks that were open again because a robot lost them or gave them back, often for a better plan.
    pub reopened: usize,
}

/// The mean, the percentiles and the range of several values.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize)]
pub struct Spread {
    /// The mean of the values.
    pub mean: f64,
    /// The median of the values.
    pub p50: f64,
    /// The 95th percentile of the values.
    pub p95: f64,
    /// The 99th percentile of the values.
    pub p99: f64,
    /// The least value.
    pub min: f64,
    /// The greatest value.
    pub max: f64,
}

/// The tasks of one priority.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
pub struct Class {
    /// The priority of the tasks, which is `critical`, `high`, `normal` or `low`.
    pub priority: Priority,
    /// The number of tasks that were done.
    pub done: usize,
    /// The number of tasks done that have a due time.
    pub with_due: usize,
    /// The number of tasks that were done after their due time.
    pub late: usize,
    /// The mean lateness of the tasks done that have a due time, in seconds. A task in time counts as zero.
    pub mean_lateness: f64,
    /// The greatest lateness of a task, in seconds.
    pub max_lateness: f64,
    /// The mean time from the submission of a task to the start of work, in seconds.
    pub mean_wait: f64,
}

/// The messages of a run.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize)]
pub struct Messages {
    /// The number of messages that were sent. A broadcast counts once. Messages between vehicles and gateways do not
    /// count.
    pub sent: u64,
    /// The number of copies that arrived, duplicates included.
    pub delivered: u64,
    /// The number of copies that were lost. Each receiver of a broadcast counts.
    pub lost: u64,
    /// The bytes of all copies, on all links.
    pub bytes: u64,
    /// The messages that were sent for each task done.
    pub per_task: f64,
    /// The bytes that were sent for each task done.
    pub bytes_per_task: f64,
}

/// The real time that the nodes of a run computed.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize)]
pub struct Compute {
    /// The number of awards that robots accepted.
    pub decisions: u64,
    /// The real microseconds that all nodes together computed for each accepted award.
    pub micros_per_decision: f64,
    /// The real seconds that all nodes together computed.
    pub total: f64,
}

impl Spread {
    /// Returns the spread of `values`. All fields are zero if there are none.
    pub fn of(values: impl IntoIterator<Item = f64>) -> Self {
        let mut values: Vec<f64> = values.into_iter().collect();
        values.sort_by(f64::total_cmp);
        let Some(last) = values.len().checked_sub(1) else {
            return Spread::default();
        };
        // The nearest rank: the least value that this many per cent do not exceed.
        let rank =
            |share: f64| values[((share * values.len() as f64).ceil() as usize).clamp(1, last + 1) - 1];
        Spread {
            mean: values.iter().sum::<f64>() / values.len() as f64,
            p50: rank(0.5),
            p95: rank(0.95),
            p99: rank(0.99),
            min: values[0],
            max: values[last],
        }
    }
}

/// The `amount` for each of `count`. Zero if there are none.
pub(super) fn per(amount: f64, count: f64) -> f64 {
    if count > 0.0 { amount / count } else { 0.0 }
}
