//! What came of a run, counted in one way for the fleet and for the baselines.

use fleet_core::urgency::class_weight;
use fleet_core::{Objective, Priority, UtcTime};
use fleet_simulator::study::mean;
use serde::Serialize;

use super::problem::{Order, Problem};

/// The fleet tells of an end some milliseconds after it. So a task may end this many seconds after its deadline.
const GRACE: f64 = 0.1;

/// When the work at a task began and ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct Work {
    pub(super) begun: f64,
    pub(super) ended: f64,
}

/// All that is kept of a run.
pub(super) struct Record {
    /// For each order of the problem. `None` if it was not done.
    pub(super) work: Vec<Option<Work>>,
    pub(super) metres: f64,
    pub(super) ran_empty: usize,
}

impl Record {
    /// Before any of this many orders is done.
    pub(super) fn new(orders: usize) -> Self {
        Record {
            work: vec![None; orders],
            metres: 0.0,
            ran_empty: 0,
        }
    }
}

/// Sums and means are over the tasks that were done in time. Times are seconds.
#[derive(Clone, Copy, Default, Debug, Serialize)]
pub(super) struct Figures {
    pub(super) done: usize,
    pub(super) metres: f64,
    /// All but those from the first stop of a task to its last.
    pub(super) empty_metres: f64,
    /// The mean time from submission to end.
    pub(super) flowtime: f64,
    /// From the first submission to the last end.
    pub(super) last_end: f64,
    /// The mean time from submission to the beginning of the work, for each of the two urgent priorities.
    pub(super) high_wait: Option<f64>,
    pub(super) critical_wait: Option<f64>,
    /// The share of the critical tasks with a due time that have not ended by then.
    pub(super) critical_late: Option<f64>,
    /// The robots whose batteries have run empty.
    pub(super) ran_empty: usize,
    /// The sums that the weights `flowtime`, `haste` and `tardiness` of an objective put a price on.
    weighted_flowtime: f64,
    hasty_flowtime: f64,
    weighted_tardiness: f64,
    /// Of all nodes. The baselines have none of these.
    pub(super) kilobytes: Option<f64>,
    pub(super) cpu_seconds: Option<f64>,
    pub(super) wall_seconds: Option<f64>,
}

impl Figures {
    pub(super) fn new(problem: &Problem<'_>, record: &Record) -> Self {
        let mut figures = Figures {
            metres: record.metres,
            empty_metres: record.metres,
            ran_empty: record.ran_empty,
            ..Figures::default()
        };
        let (mut high, mut critical) = (Vec::new(), Vec::new());
        for (order, work) in problem.orders.iter().zip(&record.work) {
            let Some(Work { begun, ended }) = work.filter(|work| work.ended <= order.deadline + GRACE) else {
                continue;
            };
            let (weight, flowtime) = (class_weight(order.task.priority()), ended - order.submitted);
            let due = order.task.due().map_or(f64::INFINITY, UtcTime::as_secs_f64);
            figures.done += 1;
            figures.empty_metres -= order.metres;
            figures.flowtime += flowtime;
            figures.last_end = figures.last_end.max(ended - problem.start());
            figures.weighted_flowtime += weight * flowtime;
            figures.hasty_flowtime += haste(order) * flowtime;
            figures.weighted_tardiness += weight * (ended - due).max(0.0);
            match order.task.priority() {
                Priority::High => high.push(begun - order.submitted),
                Priority::Critical => critical.push(begun - order.submitted),
                Priority::Low | Priority::Normal => {}
            }
        }
        figures.flowtime /= figures.done.max(1) as f64;
        (figures.high_wait, figures.critical_wait) = (mean(&high), mean(&critical));
        let is_late = |(order, work): (&Order<'_>, &Option<Work>)| {
            let due = order.task.due()?.as_secs_f64();
            let is_late = work.is_none_or(|work| work.ended > due);
            (order.task.priority() == Priority::Critical).then_some(f64::from(is_late))
        };
        let late = problem.orders.iter().zip(&record.work).filter_map(is_late);
        figures.critical_late = mean(late);
        figures
    }

    /// The cost in the objective's own measure, without the price of tasks left undone.
    pub(super) fn cost(&self, objective: &Objective) -> f64 {
        objective.travel * self.metres
            + objective.flowtime * self.weighted_flowtime
            + objective.haste * self.hasty_flowtime
            + objective.makespan * self.last_end
            + objective.tardiness * self.weighted_tardiness
    }
}

/// How much more a task weighs than daily work.
pub(super) fn haste(order: &Order<'_>) -> f64 {
    (class_weight(order.task.priority()) - class_weight(Priority::Normal)).max(0.0)
}
