//! One run of a sweep, and what is kept of it.

use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use fleet_core::sim::Sim;
use fleet_live::run::Tasks;
use serde::Serialize;

use crate::readers::Options;
use crate::report::Report;
use crate::run;
use crate::scenario::{OwnBody, Scenario};
use crate::simulate::args::Args;
use crate::simulate::chargers;
use crate::simulate::figures::Figures;
use crate::simulate::input::Input;
use crate::simulate::run::Run;
use crate::study::Failure;

/// The batteries have settled if at most this share of the energy that a run used was never charged back.
const SETTLED: f64 = 0.1;
/// The most times that the orders are run for that.
const PASSES: u32 = 4;
/// Another pass is of no use if it takes less than this share of the batteries, and no robot has charged yet.
const HARDLY: f64 = 0.2;

/// A robot that has ended a pass on a charger begins the next elsewhere. So it gets at least this level, to come back.
const LEAST_LEVEL: f64 = 0.2;

/// What a site buys. Fewer robots count before fewer chargers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(super) struct Size {
    pub(super) robots: usize,
    /// `None` for the chargers as the files have them.
    pub(super) chargers: Option<usize>,
}

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&counted(self.robots, "robot"))?;
        self.chargers
            .map_or(Ok(()), |count| write!(f, " and {}", counted(count, "charger")))
    }
}

pub(super) fn counted(count: usize, thing: &str) -> String {
    format!("{count} {thing}{}", if count == 1 { "" } else { "s" })
}

#[derive(Serialize)]
pub(super) struct Sample {
    seed: u64,
    pub(super) tasks: Tasks,
    pub(super) makespan: f64,
    /// The mean seconds from the arrival of an order to its end.
    pub(super) mean_flowtime: f64,
    pub(super) ran_empty: usize,
    /// The orders that had arrived by the end.
    pub(super) arrived: usize,
    /// See [`least_backlog`].
    pub(super) least_backlog: [usize; 2],
    /// See [`stalled`].
    pub(super) stalled: usize,
    /// The share of the energy used that was never charged back.
    pub(super) from_first_charge: f64,
    /// How often the orders were run, and whether the batteries had settled then. The figures are those of the last pass.
    passes: u32,
    pub(super) settled: bool,
    /// The level of each robot's battery at the start and at the end, if another pass could change the result.
    #[serde(skip)]
    levels: Vec<Option<[f64; 2]>>,
    #[serde(flatten)]
    pub(super) figures: Figures,
}

impl Sample {
    /// Runs `case`. `None` after `stop`.
    ///
    /// A fleet that lives on its first charge looks better than it is. So the orders are run again, with the batteries as the
    /// last pass has left them, until the fleet charges as much as it uses.
    pub(super) fn take(
        args: &Args,
        size: Size,
        seed: u64,
        stop: &AtomicBool,
    ) -> Result<Option<Self>, Failure> {
        let mut last = Self::pass(args, size, seed, None, stop)?;
        while let Some(before) = last.take_if(|sample| sample.needs_another_pass()) {
            last = Self::pass(args, size, seed, Some(&before), stop)?;
        }
        Ok(last)
    }

    fn needs_another_pass(&self) -> bool {
        let used: Vec<f64> = self
            .levels
            .iter()
            .flatten()
            .map(|[start, end]| start - end)
            .collect();
        let comes_to_charge =
            self.figures.robot_time.charging > 0.0 || used.iter().sum::<f64>() > HARDLY * used.len() as f64;
        !self.settled && self.passes < PASSES && self.ran_empty == 0 && !used.is_empty() && comes_to_charge
    }

    fn pass(
        args: &Args,
        size: Size,
        seed: u64,
        before: Option<&Sample>,
        stop: &AtomicBool,
    ) -> Result<Option<Self>, Failure> {
        let mut stop = || stop.load(Ordering::Relaxed);
        if stop() {
            return Ok(None);
        }
        let options = Options {
            seed: Some(seed),
            robots: Some(size.robots),
            ..args.options()
        };
        let (mut input, operations) = Input::read_with(args, &options, size.chargers)?;
        for (named, levels) in input
            .scenario
            .robots
            .iter_mut()
            .zip(before.iter().flat_map(|it| &it.levels))
        {
            if let Some([start, end]) = levels {
                named.robot.charged(end.max(start.min(LEAST_LEVEL)))?;
            }
        }
        let scenario = &input.scenario;
        if scenario.robots.len() < size.robots {
            return Err(format!("the problem has only {}", counted(scenario.robots.len(), "robot")).into());
        }
        let choices = args.choices().or_scenario(scenario)?;
        let (setup, bodies) = (input.setup(&choices), operations.own_bodies.clone());
        let charging_time = setup.charging_time;
        let run = Run::new(args, &input, operations, setup, None)?.go(&mut stop)?;
        if run.interrupted {
            return Ok(None);
        }
        let (summary, recorder) = (run.summary(&input, &choices), &run.watcher.recorder);
        let orders = orders(
            &run::report(scenario, recorder, &run.sim, &summary),
            summary.duration,
        );
        let (figures, owed) = (
            run.figures(&input),
            charging_owed(scenario, &run.sim, &bodies, charging_time),
        );
        let from_first_charge = owed / (owed + figures.robot_time.charging).max(1.0);
        Ok(Some(Sample {
            seed,
            tasks: summary.tasks,
            makespan: summary.makespan,
            mean_flowtime: summary.flowtime.mean,
            ran_empty: run::results(&summary, recorder, &run.sim).ran_empty.unwrap_or(0),
            arrived: orders.len(),
            least_backlog: least_backlog(&orders),
            stalled: stalled(&orders, summary.duration),
            from_first_charge,
            passes: before.map_or(1, |it| it.passes + 1),
            settled: from_first_charge <= SETTLED,
            levels: levels(scenario, &run.sim),
            figures,
        }))
    }

    /// Of the orders with a due time, if there are any.
    pub(super) fn late_share(&self) -> Option<f64> {
        let classes = || self.figures.lateness.iter();
        let (late, due): (usize, usize) = (
            classes().map(|it| it.late).sum(),
            classes().map(|it| it.due).sum(),
        );
        (due > 0).then(|| late as f64 / due as f64)
    }

    /// The seconds of all robots, by what they did.
    pub(super) const fn time(&self) -> [(&'static str, f64); 7] {
        self.figures.robot_time.parts("broken")
    }
}

/// When each order arrived and ended, the first arrival first.
fn orders(report: &Report, end: f64) -> Vec<[f64; 2]> {
    let times = report.tasks.iter().filter_map(|task| {
        let arrival = task.submitted?.max(task.release.unwrap_or(0.0));
        (arrival <= end).then(|| [arrival, task.finished.unwrap_or(f64::INFINITY).max(arrival)])
    });
    let mut orders: Vec<_> = times.collect();
    orders.sort_by(|a, b| a[0].total_cmp(&b[0]));
    orders
}

/// The fewest earlier orders that an arriving one finds open: among the second fifth of the orders, and among the last.
///
/// The backlog at two fixed moments would tell more of chance and of waves than of the fleet. Its low points rise only if the
/// fleet does not catch up.
fn least_backlog(orders: &[[f64; 2]]) -> [usize; 2] {
    let mut ends: Vec<f64> = orders.iter().map(|[_, end]| *end).collect();
    ends.sort_by(f64::total_cmp);
    let open = |[now, _]: &[f64; 2]| {
        orders.partition_point(|[arrival, _]| arrival < now) - ends.partition_point(|end| end < now)
    };
    [1, 4].map(|k| {
        let fifth = &orders[orders.len() * k / 5..orders.len() * (k + 1) / 5];
        fifth.iter().map(open).min().unwrap_or(0)
    })
}

/// The open orders that are twice as old as the slowest of the others became. The backlog hides a late standstill.
fn stalled(orders: &[[f64; 2]], now: f64) -> usize {
    let (ended, open): (Vec<[f64; 2]>, Vec<_>) = orders.iter().partition(|[_, end]| end.is_finite());
    let slowest = ended
        .iter()
        .map(|[arrival, end]| end - arrival)
        .fold(0.0, f64::max);
    open.iter()
        .filter(|[arrival, _]| now - arrival > 2.0 * slowest)
        .count()
}

/// For each robot with a battery, its level at the start and now. Without chargers, the batteries can never settle.
fn levels(scenario: &Scenario, sim: &Sim) -> Vec<Option<[f64; 2]>> {
    if chargers::count(scenario) == 0 {
        return Vec::new();
    }
    let robots = scenario.robots.iter().zip(sim.robots());
    robots
        .map(|(named, now)| Some([named.robot.battery()?.level(), now.charge?]))
        .collect()
}

/// The seconds of charging that would give the fleet the charge with which it began.
fn charging_owed(scenario: &Scenario, sim: &Sim, bodies: &[OwnBody], usual: Duration) -> f64 {
    let robots = scenario.robots.iter().zip(sim.robots()).zip(bodies);
    let owed = robots.filter_map(|((named, now), body)| {
        let used = named.robot.battery()?.level() - now.charge?;
        Some(used * body.charging_time.unwrap_or(usual).as_secs_f64())
    });
    owed.fold(0.0, |sum, seconds| sum + seconds).max(0.0)
}
