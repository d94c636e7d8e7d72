//! All runs of a study, on several threads.

use std::sync::atomic::AtomicBool;

use fleet_simulator::run::ObjectiveChoice;
use fleet_simulator::study::{Runner, Runs};

use super::baseline::{self, Dispatcher};
use super::bound::Bound;
use super::figures::Figures;
use super::load::Load;
use super::problem::Problem;
use super::study::Study;
use super::surprises::Surprises;
use super::{simulated, teams};
use crate::contender::Contender;

/// A load, with the objective and the strategy of the fleet. These are `None` for the baselines, which know neither.
pub(super) type Case<'a> = (&'a Load, Option<(&'a ObjectiveChoice, Contender)>);

/// What the fleet is compared with, for one load and seed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Baselines {
    pub(super) robots: usize,
    pub(super) tasks: usize,
    pub(super) delay: f64,
    pub(super) nearest: Figures,
    pub(super) assignment: Figures,
    pub(super) bound: Option<Bound>,
}

/// What came of one case and seed.
pub(super) enum Done {
    Baselines(Box<Baselines>),
    Fleet(Figures),
}

impl Done {
    pub(super) fn baselines(&self) -> Option<&Baselines> {
        match self {
            Done::Baselines(baselines) => Some(baselines),
            Done::Fleet(_) => None,
        }
    }

    pub(super) const fn fleet(&self) -> Option<Figures> {
        match self {
            Done::Baselines(_) => None,
            Done::Fleet(figures) => Some(*figures),
        }
    }
}

/// Runs load after load, so that a study that ends at `stop` has whole rows.
pub(super) fn run<'a>(
    study: &'a Study,
    threads: usize,
    stop: &AtomicBool,
) -> Result<Runs<Case<'a>, Done>, String> {
    let mut cases = Vec::new();
    for load in &study.loads {
        cases.push((load, None));
        for objective in &study.objectives {
            cases.extend(study.strategies.iter().map(|it| (load, Some((objective, *it)))));
        }
    }
    let runner = Runner::new(&study.seeds, threads, stop).announce(cases.len(), "runs");
    runner.run(cases, |case, seed| run_one(study, *case, seed, stop))
}

/// `None` after `stop`.
fn run_one(
    study: &Study,
    (load, fleet): Case<'_>,
    seed: u64,
    stop: &AtomicBool,
) -> Result<Option<Done>, String> {
    let scenario = load.scenario(seed)?;
    let mut problem = Problem::new(&scenario);
    problem.add_surprises(Surprises::draw(load, &scenario));
    if let Some((objective, strategy)) = fleet {
        let setup = study.setup(&scenario, strategy, objective);
        return Ok(simulated::run(setup, &problem, stop)?.map(Done::Fleet));
    }
    let rules = study.rules(&scenario);
    let [nearest, assignment] = [Dispatcher::Nearest, Dispatcher::Assignment].map(|dispatcher| {
        let record = match problem.orders.iter().any(|order| !order.task.team().is_empty()) {
            true => teams::run(&mut problem, rules.delay),
            false => baseline::run(&mut problem, dispatcher, rules, stop)?,
        };
        Some(Figures::new(&problem, &record))
    });
    Ok(nearest.zip(assignment).map(|(nearest, assignment)| {
        Done::Baselines(Box::new(Baselines {
            robots: problem.robots.len(),
            tasks: problem.orders.len(),
            delay: rules.delay,
            nearest,
            assignment,
            bound: Bound::new(&mut problem),
        }))
    }))
}
