//! One size of the fleet, over all seeds.

use serde::Serialize;

use super::criterion::{Demand, Miss};
use super::plan::Plan;
use super::sample::{Sample, Size};

/// A figure over the seeds.
#[derive(Clone, Copy, Serialize)]
pub(super) struct Spread {
    pub(super) mean: f64,
    pub(super) min: f64,
    pub(super) max: f64,
}

impl Spread {
    pub(super) fn over(runs: &[Sample], figure: impl Fn(&Sample) -> Option<f64>) -> Option<Self> {
        let values = || runs.iter().filter_map(&figure);
        Some(Spread {
            min: values().reduce(f64::min)?,
            max: values().reduce(f64::max)?,
            mean: values().sum::<f64>() / values().count() as f64,
        })
    }
}

#[derive(Serialize)]
pub(super) struct Row {
    #[serde(flatten)]
    pub(super) size: Size,
    /// `None` if nothing sets a pace, or if seeds are missing.
    pub(super) keeps_up: Option<bool>,
    pub(super) seeds_missed: usize,
    /// Each kind once, in the words of the first seed that has it.
    pub(super) misses: Vec<Miss>,
    /// Why this size cannot run.
    pub(super) error: Option<String>,
    pub(super) orders_per_hour: Option<Spread>,
    pub(super) late_share: Option<Spread>,
    pub(super) mean_flowtime: Option<Spread>,
    pub(super) runs: Vec<Sample>,
}

/// A place at which robots wait, and the share of their time that it costs.
pub(super) struct Cost<'a> {
    pub(super) place: &'a str,
    pub(super) kind: &'static str,
    pub(super) share: f64,
}

impl Row {
    pub(super) fn new(plan: &Plan, size: Size, runs: Result<Vec<Sample>, String>) -> Self {
        let (runs, error) = runs.map_or_else(|error| (Vec::new(), Some(error)), |runs| (runs, None));
        let (mut misses, mut seeds_missed) = (Vec::<Miss>::new(), 0);
        for run in &runs {
            let mut found = plan.criterion.misses(size.robots, run);
            seeds_missed += usize::from(!found.is_empty());
            found.retain(|miss| misses.iter().all(|known| known.kind != miss.kind));
            misses.extend(found);
        }
        let is_judged = plan.criterion.sets_a_pace() && runs.len() == plan.seeds.len();
        let fails = error.is_some() || seeds_missed > 0;
        Row {
            size,
            keeps_up: (is_judged || fails).then_some(!fails),
            seeds_missed,
            misses,
            error,
            orders_per_hour: Spread::over(&runs, |run| Some(run.figures.throughput.orders_per_hour)),
            late_share: Spread::over(&runs, Sample::late_share),
            mean_flowtime: Spread::over(&runs, |run| (run.tasks.done > 0).then_some(run.mean_flowtime)),
            runs,
        }
    }

    /// The mean of the orders an hour.
    pub(super) fn rate(&self) -> f64 {
        self.orders_per_hour.map_or(0.0, |rate| rate.mean)
    }

    /// The orders an hour that arrive, if they come over time.
    pub(super) fn offered(&self, plan: &Plan) -> Option<f64> {
        if plan.criterion.demand != Demand::Stream {
            return None;
        }
        Spread::over(&self.runs, |run| run.figures.throughput.offered_per_hour).map(|rate| rate.mean)
    }

    /// The share of the robots' time that goes to this part of [`Sample::time`].
    pub(super) fn share(&self, part: &str) -> f64 {
        self.seconds(|name| name == part) / self.seconds(|_| true).max(1.0)
    }

    fn seconds(&self, counts: impl Fn(&str) -> bool) -> f64 {
        let parts = self.runs.iter().flat_map(Sample::time);
        parts
            .filter(|(name, _)| counts(name))
            .map(|(_, seconds)| seconds)
            .sum()
    }

    /// The costliest first.
    pub(super) fn costs(&self) -> Vec<Cost<'_>> {
        let (mut costs, all) = (Vec::<Cost<'_>>::new(), self.seconds(|_| true).max(1.0));
        for wait in self.runs.iter().flat_map(|run| &run.figures.waits) {
            let (place, kind, share) = (wait.place.as_str(), wait.kind, wait.seconds / all);
            match costs.iter_mut().find(|cost| cost.place == place) {
                Some(cost) => cost.share += share,
                None => costs.push(Cost { place, kind, share }),
            }
        }
        costs.sort_by(|a, b| b.share.total_cmp(&a.share));
        costs
    }
}
