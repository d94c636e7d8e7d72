//! The runs of all seeds, each column beside the nearest robot.

use fleet_core::Objective;
use fleet_simulator::run::ObjectiveChoice;
use fleet_simulator::study::{Runs, mean};
use serde::Serialize;

use super::baseline::PERIOD;
use super::bound::Bound;
use super::figures::Figures;
use super::load::Load;
use super::study::Study;
use super::work::{Baselines, Case, Done};
use crate::contender::Contender;

/// A cell may cost this much more than the nearest robot, beside two standard errors.
const TOLERANCE: f64 = 0.02;

#[derive(Serialize)]
pub(super) struct Results {
    pub(super) seeds: Vec<u64>,
    pub(super) objectives: Vec<String>,
    /// Seconds from a submission until a robot of a baseline can set out.
    pub(super) award_delay: Option<f64>,
    pub(super) assignment_period: f64,
    pub(super) interrupted: bool,
    pub(super) rows: Vec<Row>,
}

/// One load under one objective.
#[derive(Serialize)]
pub(super) struct Row {
    pub(super) load: String,
    pub(super) robots: usize,
    pub(super) tasks: usize,
    pub(super) objective: String,
    pub(super) nearest: Cell,
    pub(super) assignment: Cell,
    pub(super) strategies: Vec<Cell>,
    /// The lower bound of the cost, divided by the nearest robot's cost.
    pub(super) bound_ratio: Option<f64>,
    /// For each seed, or empty.
    pub(super) bounds: Vec<Bound>,
}

/// One dispatcher or strategy in one row.
#[derive(Serialize)]
pub(super) struct Cell {
    pub(super) name: String,
    /// The mean, in the objective's own measure.
    pub(super) cost: f64,
    /// The cost divided by the nearest robot's. `None` if that is zero.
    pub(super) ratio: Option<Estimate>,
    /// The tasks done less those that the nearest robot does.
    pub(super) more_done: Estimate,
    pub(super) worse: bool,
    /// For each seed.
    pub(super) runs: Vec<Figures>,
    #[serde(skip)]
    is_centralized: bool,
}

/// A mean over paired seeds, and its standard error. With one seed that is 0.
#[derive(Clone, Copy, Serialize)]
pub(super) struct Estimate {
    pub(super) mean: f64,
    pub(super) error: f64,
}

impl Estimate {
    fn of(values: &[f64]) -> Self {
        let (mean, count) = (mean(values).unwrap_or_default(), values.len() as f64);
        let squares: f64 = values.iter().map(|value| (value - mean).powi(2)).sum();
        let error = (squares / (count - 1.0).max(1.0) / count).sqrt();
        Estimate { mean, error }
    }

    /// The ratio of two means. Its error is that of what the ratio leaves unexplained in each pair.
    fn ratio(above: &[f64], below: &[f64]) -> Option<Self> {
        let base = mean(below).filter(|base| *base > 0.0)?;
        let mean = mean(above)? / base;
        let rests = above.iter().zip(below).map(|(a, b)| (a - mean * b) / base);
        let error = Estimate::of(&Vec::from_iter(rests)).error;
        Some(Estimate { mean, error })
    }
}

impl Cell {
    fn new(name: &str, runs: Vec<Figures>, nearest: &[Figures], objective: &Objective) -> Self {
        let costs = |runs: &[Figures]| -> Vec<f64> { runs.iter().map(|run| run.cost(objective)).collect() };
        let more = runs
            .iter()
            .zip(nearest)
            .map(|(a, b)| a.done as f64 - b.done as f64);
        let more_done = Estimate::of(&more.collect::<Vec<_>>());
        let cost = mean(costs(&runs)).unwrap_or_default();
        let ratio = Estimate::ratio(&costs(&runs), &costs(nearest));
        let costs_more = ratio.map_or(cost > 0.0, |ratio| {
            ratio.mean > 1.0 + TOLERANCE + 2.0 * ratio.error
        });
        Cell {
            name: name.to_owned(),
            cost,
            ratio,
            more_done,
            // Tasks done count first: it costs more to do more.
            worse: match more_done.mean.abs() > 2.0 * more_done.error {
                true => more_done.mean < 0.0,
                false => costs_more,
            },
            runs,
            is_centralized: false,
        }
    }
}

impl Row {
    /// `None` unless all its runs have ended.
    fn new(
        study: &Study,
        found: &Runs<Case<'_>, Done>,
        load: &Load,
        objective: &ObjectiveChoice,
    ) -> Option<Self> {
        let baselines: Vec<&Baselines> = found
            .of(&(load, None))?
            .into_iter()
            .filter_map(Done::baselines)
            .collect();
        let weights = objective.weights();
        let nearest: Vec<Figures> = baselines.iter().map(|run| run.nearest).collect();
        let cell = |name: &str, runs| Cell::new(name, runs, &nearest, weights);
        let strategy = |strategy: &Contender| {
            let runs = found.of(&(load, Some((objective, *strategy))))?;
            let name = match strategy {
                Contender::Centralized => "auction-based".to_owned(),
                other => other.to_string(),
            };
            Some(Cell {
                is_centralized: !strategy.robots_choose(),
                ..cell(&name, runs.into_iter().filter_map(Done::fleet).collect())
            })
        };
        let bounds: Option<Vec<Bound>> = baselines.iter().map(|run| run.bound).collect();
        let bounds = bounds.unwrap_or_default();
        let least: Option<Vec<f64>> = bounds.iter().map(|bound| bound.cost(weights)).collect();
        let base = cell("nearest", nearest.clone());
        Some(Row {
            load: load.name(),
            robots: baselines.first()?.robots,
            tasks: baselines.first()?.tasks,
            objective: objective.to_string(),
            assignment: cell("assignment", baselines.iter().map(|run| run.assignment).collect()),
            strategies: study.strategies.iter().map(strategy).collect::<Option<_>>()?,
            bound_ratio: match least.and_then(mean) {
                Some(least) if base.cost > 0.0 => Some(least / base.cost),
                _ => None,
            },
            nearest: base,
            bounds,
        })
    }

    /// All cells but the nearest robot's.
    pub(super) fn rivals(&self) -> impl Iterator<Item = &Cell> {
        [&self.assignment].into_iter().chain(&self.strategies)
    }
}

impl Results {
    pub(super) fn new(study: &Study, found: &Runs<Case<'_>, Done>, interrupted: bool) -> Self {
        let rows = |load| {
            study
                .objectives
                .iter()
                .filter_map(move |it| Row::new(study, found, load, it))
        };
        let mut all = found.cases.iter().flat_map(|(_, runs)| runs.values());
        Results {
            seeds: study.seeds.clone(),
            objectives: study.objectives.iter().map(ToString::to_string).collect(),
            award_delay: all.find_map(Done::baselines).map(|run| run.delay),
            assignment_period: PERIOD,
            interrupted,
            rows: study.loads.iter().flat_map(rows).collect(),
        }
    }

    /// The cells in which a centralized strategy is worse than the nearest robot, in words.
    pub(super) fn centralized_losses(&self) -> Vec<String> {
        let mut losses = Vec::new();
        for row in &self.rows {
            let place = format!("{} ({} tasks) under {}", row.load, row.tasks, row.objective);
            let worse = row.strategies.iter().filter(|it| it.worse && it.is_centralized);
            losses.extend(worse.map(|cell| format!("{} in {place}", cell.name)));
        }
        losses
    }
}
