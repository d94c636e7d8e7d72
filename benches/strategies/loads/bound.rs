//! What no dispatcher can beat, if it does all tasks.

use fleet_core::{Objective, Place};
use serde::Serialize;

use super::figures::haste;
use super::matching;
use super::problem::Problem;

/// The matching of this many tasks takes about a second.
const TASKS: usize = 2_000;
/// Stands for a drive that cannot be, in metres.
const NEVER: f64 = 1e9;

#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct Bound {
    pub(super) metres: f64,
    /// The cheapest matching of each task's first stop to the last stop of another task, or to the start of a robot.
    pub(super) empty_metres: f64,
    /// All that work spread over all robots, or the task that cannot end sooner.
    pub(super) last_end: f64,
    #[serde(skip)]
    has_haste: bool,
    #[serde(skip)]
    has_due_times: bool,
}

impl Bound {
    /// `None` if tasks may be left undone, or if there are too many.
    pub(super) fn new(problem: &mut Problem<'_>) -> Option<Self> {
        if problem.orders.len() > TASKS || problem.orders.iter().any(|order| order.deadline.is_finite()) {
            return None;
        }
        let empty_metres = empty_metres(problem);
        let orders = || problem.orders.iter();
        let speed = problem
            .robots
            .iter()
            .map(|robot| robot.speed())
            .fold(0.0, f64::max);
        let work = empty_metres / speed + orders().map(|order| order.seconds(speed)).sum::<f64>();
        let ends = orders().map(|order| order.submitted + order.seconds(speed) - problem.start());
        Some(Bound {
            metres: empty_metres + orders().map(|order| order.metres).sum::<f64>(),
            empty_metres,
            last_end: ends.fold(work / problem.robots.len() as f64, f64::max),
            has_haste: orders().any(|order| haste(order) > 0.0),
            has_due_times: orders().any(|order| order.task.due().is_some()),
        })
    }

    /// `None` if the objective puts a price on waiting: there is no useful bound for that.
    pub(super) fn cost(&self, objective: &Objective) -> Option<f64> {
        let minds_waiting = objective.flowtime > 0.0
            || (objective.haste > 0.0 && self.has_haste)
            || (objective.tardiness > 0.0 && self.has_due_times);
        (!minds_waiting).then_some(objective.travel * self.metres + objective.makespan * self.last_end)
    }
}

fn empty_metres(problem: &mut Problem<'_>) -> f64 {
    let ends = problem.orders.iter().map(|order| order.last);
    let starts = problem.robots.iter().map(|robot| robot.pose().place);
    let origins: Vec<Place> = ends.chain(starts).collect();
    let mut costs = Vec::with_capacity(problem.orders.len() * origins.len());
    for number in 0..problem.orders.len() {
        let first = problem.orders[number].first;
        costs.extend(origins.iter().enumerate().map(|(k, from)| match k == number {
            true => NEVER,
            false => problem.metres(*from, first).min(NEVER),
        }));
    }
    let matched = matching::cheapest(&costs, origins.len()).into_iter();
    matched
        .map(|(row, column)| costs[row * origins.len() + column])
        .sum()
}
