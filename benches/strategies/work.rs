//! All that has to be run, each thing once: every row's case, what rows are compared with, and the plans.

use std::sync::atomic::AtomicBool;

use fleet_simulator::study::{Runner, Runs, distinct};

use crate::axes::Axes;
use crate::case::Case;
use crate::fleet::Fleet;
use crate::plan::{Plans, plans};
use crate::run::{Outcome, run};

/// Everything that was run.
pub(crate) struct Found {
    /// By the number of robots.
    pub(crate) plans: Runs<usize, Plans>,
    pub(crate) runs: Runs<Case, Outcome>,
}

impl Found {
    /// Does it all, or until `stop`.
    pub(crate) fn new(fleet: &Fleet, axes: &Axes, threads: usize, stop: &AtomicBool) -> Result<Self, String> {
        let rows = || axes.tables().into_iter().flat_map(|axis| axes.cases(axis));
        let cases = distinct(rows().flat_map(|row| [Case::lossless(row.robots), row.same_as()]));
        let mut sizes = distinct(rows().map(|row| row.robots));
        sizes.sort_unstable();
        let runner =
            Runner::new(&fleet.seeds, threads, stop).announce(sizes.len() + cases.len(), "runs and plans");
        let simulate = |case: &Case, seed| {
            let tasks = fleet.tasks(case.robots);
            Ok(run(fleet.setup(case, seed), fleet.duration, tasks, stop))
        };
        Ok(Found {
            plans: runner.run(sizes, |robots, seed| Ok(Some(plans(fleet, *robots, seed))))?,
            runs: runner.run(cases, simulate)?,
        })
    }
}
