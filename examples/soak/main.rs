//! `soak`: fleets in storms drawn from seeds, and what they break.

mod args;
mod output;
mod plant;
mod progress;
mod storms;
mod subject;
mod summary;
mod trace;

use std::io::IsTerminal;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use args::Args;
use fleet_core::sim::trial::shrink_parts;
use fleet_examples::program::stop_on_signal;
use progress::StatusBar;
use storms::{Broken, Plan};
use subject::Subject;
use summary::{Failure, Smaller, Summary, Tally};
use trace::Trace;

fn main() -> ExitCode {
    let args = Args::get();
    match soak(&args) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("error: {}", fleet_files::text::printable(&error.to_string()));
            ExitCode::from(1)
        }
    }
}

type Error = Box<dyn std::error::Error>;

fn soak(args: &Args) -> Result<ExitCode, Error> {
    let stop = stop_on_signal()?;
    storms::keep_panics();
    plant::plant(args.plant);
    let soak = Soak {
        args,
        leave_out: args.leave_out(),
        stop: &stop,
    };
    if !args.json {
        eprintln!("{}", soak.announcement());
    }
    soak.warn_of_idle_options();
    let began = Instant::now();
    let tally = soak.run();
    let wall = began.elapsed().as_secs_f64();
    let interrupted = stop.load(Ordering::Relaxed);
    let smaller = soak.shrink(&tally);
    let code = match (interrupted, tally.failed) {
        (true, _) => ExitCode::from(130),
        (false, 0) => ExitCode::SUCCESS,
        _ => ExitCode::from(1),
    };
    output::print(args.json, &soak.summary(tally, wall, interrupted, smaller))?;
    if interrupted {
        eprintln!("interrupted: the summary is of the seeds that were run");
    }
    Ok(code)
}

struct Soak<'a> {
    args: &'a Args,
    /// Parts.
    leave_out: Vec<usize>,
    stop: &'a AtomicBool,
}

impl Soak<'_> {
    fn plan(&self) -> Plan<'_> {
        let (from, count) = self.args.range();
        Plan {
            of: self.args.of,
            scale: self.args.scale(),
            scheduling: self.args.scheduling(),
            invited: self.args.invited,
            resources: self.args.resources,
            broken_assumptions: self.args.broken_assumptions,
            succession: self.args.succession,
            from,
            count,
            threads: self
                .args
                .threads()
                .min(usize::try_from(count).unwrap_or(usize::MAX)),
            plant: self.args.plant,
            leave_out: &self.leave_out,
        }
    }

    /// What is about to be run.
    fn announcement(&self) -> String {
        let plan = self.plan();
        if let Some(subject) = plan.of.filter(|subject| !subject.takes("robots")) {
            return format!(
                "{} storms of {} from seed {}",
                plan.count,
                subject.name(),
                plan.from
            );
        }
        let subject = plan.of.map(|subject| subject.name() + ": ").unwrap_or_default();
        let among = if plan.scale.among_robots {
            " among them"
        } else {
            ""
        };
        format!(
            "{subject}{} robots, {} witnesses{among}, {} tasks{}; {}{}{}; {} on {} threads{}",
            plan.scale.robots,
            plan.scale.witnesses,
            plan.scale.tasks,
            match plan.scale.teams {
                0 => String::new(),
                teams => format!(", {teams} teams"),
            },
            self.args.strategy,
            if self.args.plan_based { ", plan-based" } else { "" },
            if plan.broken_assumptions {
                ", broken assumptions"
            } else {
                ""
            },
            match plan.count {
                1 => format!("seed {}", plan.from),
                count => format!("seeds {} to {}", plan.from, plan.from + (count - 1)),
            },
            plan.threads,
            plan.plant
                .map_or(String::new(), |bug| format!("; planted: {}", bug.name())),
        )
    }

    fn warn_of_idle_options(&self) {
        if self.args.trace && self.args.seed.is_none() {
            eprintln!("warning: --trace has no effect with several seeds: give one with --seed");
        }
        if let Some((seed, first)) = self.args.seed.zip(self.leave_out.first()) {
            let parts = self.plan().storm(seed).leave_out(&[]).len();
            if *first >= parts {
                eprintln!(
                    "warning: --leave-out has no effect: this storm has only {parts} parts, counted from 0"
                );
            }
        }
    }

    /// Whether anybody sees a bar.
    fn shows(&self) -> bool {
        !self.args.json && !self.args.trace && std::io::stderr().is_terminal()
    }

    fn run(&self) -> Tally {
        let (plan, mut tally) = (self.plan(), Tally::new(self.args.broken_assumptions));
        if let Some(subject) = plan.of {
            let names = subject.covered().iter();
            tally.coverage = names.map(|name| (*name, Default::default())).collect();
        }
        if let Some(seed) = self.args.seed.filter(|_| self.args.trace) {
            tally.add(plan.run_one(seed, &mut Trace));
            return tally;
        }
        if plan.succession {
            let names = fleet_core::sim::trial::COVERED_SUCCESSION.iter();
            tally
                .coverage
                .extend(names.map(|name| (*name, Default::default())));
        }
        if plan.resources {
            tally
                .coverage
                .extend(fleet_core::sim::trial::COVERED_RESOURCES.map(|name| (name, Default::default())));
            tally
                .coverage
                .extend(fleet_core::sim::trial::COVERED_ENERGY.map(|name| (name, Default::default())));
        }
        let progress = StatusBar::new(self.shows(), plan.count, "seeds");
        plan.run(self.stop, |outcome| {
            if let Some(broken) = outcome.broken.as_ref().filter(|_| self.shows()) {
                progress.say(&output::told(&self.failure(outcome.seed, broken)));
            }
            tally.add(outcome);
            progress.seeds(tally.seeds, tally.failed);
            tally.failed == 0 || !self.args.stop_at_failure
        });
        progress.finish();
        tally
    }

    fn failure(&self, seed: u64, broken: &Broken) -> Failure {
        Failure {
            seed,
            promise: broken.promise,
            at: broken.at,
            what: trace::short(&broken.what),
            replay: self.args.replay(seed, &self.leave_out),
        }
    }

    /// The first failure of each promise, made smaller.
    fn shrink(&self, tally: &Tally) -> Vec<Smaller> {
        if self.args.no_shrink || !self.leave_out.is_empty() || self.stop.load(Ordering::Relaxed) {
            return Vec::new();
        }
        let first = tally.first.values();
        first
            .map(|(seed, broken)| self.shrink_one(*seed, broken))
            .collect()
    }

    fn shrink_one(&self, seed: u64, first: &Broken) -> Smaller {
        let plan = self.plan();
        let names = plan.storm(seed).leave_out(&[]);
        let unit = format!("parts of seed {seed} left out");
        let progress = StatusBar::new(self.shows(), names.len() as u64, &unit);
        let mut last = first.clone();
        let fails = |leave_out: &[usize]| {
            // Who interrupts this has what was left out so far.
            if self.stop.load(Ordering::Relaxed) {
                return false;
            }
            let broken = Plan { leave_out, ..plan }.run_one(seed, &mut ()).broken;
            let same = broken.filter(|broken| broken.promise == first.promise);
            same.map(|broken| last = broken).is_some()
        };
        let left_out = shrink_parts(names.len(), fails, |out, _| progress.parts(out));
        progress.finish();
        let left = names
            .into_iter()
            .enumerate()
            .filter(|(part, _)| !left_out.contains(part));
        Smaller {
            seed,
            promise: last.promise,
            at: last.at,
            what: trace::short(&last.what),
            parts: left.map(|(_, name)| name).collect(),
            replay: self.args.replay(seed, &left_out),
            left_out,
        }
    }

    fn summary(&self, tally: Tally, wall: f64, interrupted: bool, smaller: Vec<Smaller>) -> Summary {
        let plan = self.plan();
        let failures = tally.failures.iter();
        Summary {
            scale: plan.scale.into(),
            of: plan.of.map(Subject::name),
            teams: plan.scale.teams,
            strategy: plan.scale.strategy,
            plan_based: self.args.plan_based,
            invited: plan.invited,
            resources: plan.resources,
            broken_assumptions: plan.broken_assumptions,
            plant: plan.plant.map(|bug| bug.name()),
            from: plan.from,
            seeds: tally.seeds,
            failed: tally.failed,
            interrupted,
            threads: plan.threads,
            wall,
            seeds_per_second: tally.seeds as f64 / wall.max(1e-9),
            never: tally.never(),
            failures: failures
                .map(|(seed, broken)| self.failure(*seed, broken))
                .collect(),
            coverage: tally.coverage,
            violations: tally.violations,
            smaller,
        }
    }
}
