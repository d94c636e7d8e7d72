//! How well a run has served its orders: how many an hour, and how late.

use fleet_core::ledger::Phase;
use fleet_core::{Priority, UtcTime};
use serde::Serialize;

use super::figures::{Spread, per};
use super::log::RunLog;

const HOUR: f64 = 3600.0;
/// The usual warm-up is this share of a run, and at most this many seconds.
const WARM_UP: (f64, f64) = (0.2, 600.0);

/// The rate of a run after its warm-up. Times are seconds since the run began.
///
/// An order arrives when it is submitted, or at its release if that is later.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Throughput {
    /// When the warm-up ends, and the measurement begins.
    pub warm_up: f64,
    /// When the measurement ends.
    pub until: f64,
    /// The rate at which orders were *done after the warm-up* (see `docs/src/input-files.md#throughput`).
    pub orders_per_hour: f64,
    /// The rate at which orders arrived after the warm-up, up to the last one. There is no rate (`null` in JSON) if
    /// none did.
    pub offered_per_hour: Option<f64>,
    /// The number of open orders after the warm-up, and when the last one arrived.
    ///
    /// An order is open if it has arrived and not ended.
    pub backlog: [usize; 2],
}

/// How late the orders of one priority were. An order without a due time is due at its deadline.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct Lateness {
    /// The name of a priority that had orders.
    pub priority: String,
    /// The number of *orders with a due time* (see `docs/src/input-files.md#lateness`) that are done, have failed, or
    /// are overdue.
    pub due: usize,
    /// How many of those orders were not done in time.
    pub late: usize,
    /// The mean lateness of the orders with a due time, in seconds. An order in time counts as zero, and an order that
    /// is not done counts as late until the end of the run.
    pub mean: f64,
    /// The greatest lateness, in seconds.
    pub max: f64,
}

/// A task that was submitted.
struct Order {
    priority: Priority,
    arrival: f64,
    due: Option<f64>,
    end: Option<f64>,
    is_done: bool,
}

impl RunLog {
    /// Returns the rate of the run up to `until`. The seconds of `warm_up` count from the first order. By default they
    /// are a fifth of the run, and at most 600.
    pub fn throughput(&self, warm_up: Option<f64>, until: f64) -> Throughput {
        let orders = || self.orders().filter(|order| order.arrival <= until);
        let arrivals = Spread::of(orders().map(|order| order.arrival));
        let usual = ((until - arrivals.min) * WARM_UP.0).min(WARM_UP.1);
        let warm_up = (arrivals.min + warm_up.unwrap_or(usual)).min(until);
        let done =
            orders().filter(|order| order.is_done && order.end > Some(warm_up) && order.end <= Some(until));
        let later = orders().filter(|order| order.arrival > warm_up);
        // From one arrival to another: a last order just after the warm-up is no high rate.
        let earlier = Spread::of(orders().map(|order| order.arrival).filter(|at| *at <= warm_up));
        let open_at = |time: f64| {
            let is_open = |order: &Order| order.arrival <= time && order.end.is_none_or(|end| end > time);
            orders().filter(is_open).count()
        };
        Throughput {
            warm_up,
            until,
            orders_per_hour: per_hour(done.count(), until - warm_up),
            offered_per_hour: (arrivals.max > warm_up)
                .then(|| per_hour(later.count(), arrivals.max - earlier.max)),
            backlog: [warm_up, arrivals.max.max(warm_up)].map(open_at),
        }
    }

    /// Returns the lateness of each priority that had orders, the most urgent first, for a run up to `end`.
    pub fn lateness(&self, end: f64) -> Vec<Lateness> {
        let of_class = |priority: Priority| {
            let mut orders = self
                .orders()
                .filter(|order| order.priority == priority)
                .peekable();
            orders.peek()?;
            let judged: Vec<_> = orders.filter_map(|order| order.lateness(end)).collect();
            let seconds = Spread::of(judged.iter().map(|(_, seconds)| *seconds));
            Some(Lateness {
                priority: priority.name().to_owned(),
                due: judged.len(),
                late: judged.iter().filter(|(is_late, _)| *is_late).count(),
                mean: seconds.mean,
                max: seconds.max,
            })
        };
        Priority::ALL.into_iter().rev().filter_map(of_class).collect()
    }

    fn orders(&self) -> impl Iterator<Item = Order> {
        let tasks = self.cast.tasks.iter().map(|named| &named.task);
        tasks.zip(&self.lifecycles).filter_map(|(task, lifecycle)| {
            let due = task.due().or(task.deadline()).map(UtcTime::as_secs_f64);
            Some(Order {
                priority: task.priority(),
                arrival: lifecycle
                    .submitted?
                    .max(task.release().map_or(0.0, UtcTime::as_secs_f64)),
                due: due.filter(|_| lifecycle.phase != Some(Phase::Cancelled)),
                end: lifecycle
                    .ended
                    .or(lifecycle.rejected.as_ref().and(lifecycle.submitted)),
                is_done: lifecycle.phase == Some(Phase::Done),
            })
        })
    }
}

impl Order {
    /// Whether it is late, and by how many seconds. `None` if it has no due time, or could still be done in time after `end`.
    fn lateness(&self, end: f64) -> Option<(bool, f64)> {
        let seconds = (self.end.filter(|_| self.is_done).unwrap_or(end) - self.due?).max(0.0);
        (self.end.is_some() || seconds > 0.0).then_some((seconds > 0.0 || !self.is_done, seconds))
    }
}

fn per_hour(count: usize, seconds: f64) -> f64 {
    per(count as f64 * HOUR, seconds)
}
