//! What it means to keep up.

use serde::Serialize;

use super::sample::{Sample, counted};
use crate::scenario::{Reveal, Scenario, TimedTask};
use crate::simulate::args::Args;

/// The share of the orders that may be late, unless the command line gives one.
const MAX_LATE: f64 = 0.05;
/// The share of the orders by which the backlog may grow by chance.
const GROWTH: f64 = 0.02;

/// How the orders come.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Demand {
    /// Over time.
    Stream,
    /// At once, or in less time than an order is given. A backlog is then no fault.
    Batch,
    /// Whenever one ends.
    Pool,
}

#[derive(Serialize)]
pub(super) struct Criterion {
    pub(super) demand: Demand,
    /// Orders an hour.
    pub(super) target: Option<f64>,
    pub(super) max_late: f64,
    #[serde(skip)]
    has_due_times: bool,
    #[serde(skip)]
    has_duration: bool,
}

/// One way in which a fleet does not keep up.
#[derive(Serialize)]
pub(super) struct Miss {
    pub(super) kind: &'static str,
    pub(super) text: String,
}

impl Criterion {
    pub(super) fn new(args: &Args, scenario: &Scenario) -> Self {
        let duration = args.duration.or(scenario.duration).map(|it| it.as_secs_f64());
        Criterion {
            demand: demand(scenario, duration.unwrap_or(f64::INFINITY)),
            target: args.sweep.target,
            max_late: args.sweep.max_late.unwrap_or(MAX_LATE),
            has_due_times: scenario.tasks.iter().any(|timed| allowed(timed).is_some()),
            has_duration: duration.is_some(),
        }
    }

    /// Whether anything says how fast is fast enough.
    pub(super) fn sets_a_pace(&self) -> bool {
        let is_timed = self.has_due_times || self.has_duration;
        self.target.is_some() || self.demand == Demand::Stream || (self.demand == Demand::Batch && is_timed)
    }

    /// A duration cuts a stream short, but is the time in which a batch must be done.
    fn needs_all_done(&self) -> bool {
        match self.demand {
            Demand::Stream => !self.has_duration,
            Demand::Batch => !self.has_duration || self.target.is_none(),
            Demand::Pool => false,
        }
    }

    pub(super) fn words(&self) -> String {
        let most = percent(self.max_late);
        let rules = [
            self.target.map(|rate| format!("it does {rate} orders an hour")),
            (self.demand == Demand::Stream).then(|| "the backlog does not grow".into()),
            self.has_due_times
                .then(|| format!("at most {most} of the orders of each priority are late")),
            self.needs_all_done()
                .then(|| "no order is left at the end".into()),
            Some(format!(
                "at most {most} of the orders fail, and no battery runs empty"
            )),
        ];
        let rules: Vec<String> = rules.into_iter().flatten().collect();
        format!(
            "A fleet keeps up if, with every seed:\n  {}.",
            rules.join(";\n  ")
        )
    }

    pub(super) fn misses(&self, robots: usize, run: &Sample) -> Vec<Miss> {
        let (tasks, rate) = (run.tasks, run.figures.throughput.orders_per_hour);
        let are_too_many = |some: usize, all: usize| some as f64 / all.max(1) as f64 > self.max_late;
        let late = run
            .figures
            .lateness
            .iter()
            .find(|class| are_too_many(class.late, class.due));
        // An order for each robot is work under way, and no queue.
        let [early, last] = run.least_backlog;
        let grows = last as f64 > early.max(robots) as f64 + GROWTH * run.arrived as f64;
        // A duration may end the run before some orders arrive.
        let owed = if self.has_duration {
            run.arrived
        } else {
            tasks.total
        };
        let left = match self.needs_all_done() || tasks.done == 0 {
            true => owed.saturating_sub(tasks.done + tasks.failed + tasks.cancelled),
            false if self.demand == Demand::Stream => run.stalled,
            false => 0,
        };
        let target = self.target.filter(|target| rate < *target);
        let all = [
            (
                "battery",
                (run.ran_empty > 0).then(|| format!("{} ran empty", counted(run.ran_empty, "robot"))),
            ),
            (
                "rate",
                target.map(|target| format!("it did {} orders an hour, not {target}", rate.floor())),
            ),
            (
                "backlog",
                (grows && self.demand == Demand::Stream)
                    .then(|| format!("the backlog grew from {early} to {last} orders")),
            ),
            (
                "late",
                late.map(|it| {
                    format!(
                        "{} of {} orders of {} priority were late",
                        it.late, it.due, it.priority
                    )
                }),
            ),
            (
                "failed",
                are_too_many(tasks.failed, run.arrived)
                    .then(|| format!("{} failed", counted(tasks.failed, "order"))),
            ),
            (
                "unfinished",
                (left > 0).then(|| format!("it left {} unfinished", counted(left, "order"))),
            ),
        ];
        all.into_iter()
            .filter_map(|(kind, text)| Some(Miss { kind, text: text? }))
            .collect()
    }
}

pub(super) fn percent(share: f64) -> String {
    format!("{} %", (share * 1e4).round() / 100.0)
}

fn demand(scenario: &Scenario, duration: f64) -> Demand {
    let at_share = |mut values: Vec<f64>, share: f64| {
        values.sort_by(f64::total_cmp);
        values
            .get((values.len() as f64 * share) as usize)
            .copied()
            .unwrap_or(0.0)
    };
    // A few stragglers make no stream of a batch.
    let [first, last] = [0.0, 0.8].map(|share| at_share(scenario.tasks.iter().map(arrival).collect(), share));
    let usual = at_share(
        scenario
            .tasks
            .iter()
            .map(|timed| allowed(timed).unwrap_or(0.0))
            .collect(),
        0.5,
    );
    match scenario.reveal {
        Reveal::Pool { .. } => Demand::Pool,
        // Due times after the end of the run can judge nothing.
        Reveal::Timed if last > first && (last - first > usual || last + usual > duration) => Demand::Stream,
        Reveal::Timed => Demand::Batch,
    }
}

fn arrival(timed: &TimedTask) -> f64 {
    timed.arrival().as_secs_f64()
}

/// The seconds that an order is given.
fn allowed(timed: &TimedTask) -> Option<f64> {
    let due = timed.task.due().or(timed.task.deadline())?;
    Some(due.as_secs_f64() - arrival(timed))
}
