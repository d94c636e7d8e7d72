//! `soak`: fleets in storms drawn from seeds, and what they break.

mod args;
mod output;
mod plant;
mod storms;
mod subject;
mod summary;
mod trace;

use std::io::IsTerminal;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use fleet_core::sim::trial::{self, shrink_parts};
use fleet_simulator::program::stop_on_signal;
use fleet_simulator::study::{self, bar, exit_code};

use args::Args;
use storms::Broken;
use subject::Subject;
use summary::{Failure, Smaller, Summary, Tally};
use trace::Trace;

fn main() -> ExitCode {
    exit_code(soak(&Args::get()))
}

fn soak(args: &Args) -> Result<ExitCode, study::Failure> {
    let stop = stop_on_signal()?;
    storms::keep_panics();
    plant::plant(args.plant);
    let soak = Soak { args, stop: &stop };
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
    stop: &'a AtomicBool,
}

impl Soak<'_> {
    /// What is about to be run.
    fn announcement(&self) -> String {
        let (args, scale, (from, count)) = (self.args, self.args.scale(), self.args.range());
        if let Some(subject) = args.of.filter(|subject| !subject.takes("robots")) {
            return format!("{count} storms of {} from seed {from}", subject.name());
        }
        let note = |is_so: bool, words: &str| if is_so { words.to_owned() } else { String::new() };
        let seeds = match count {
            1 => format!("seed {from}"),
            count => format!("seeds {from} to {}", from + (count - 1)),
        };
        format!(
            "{}{} robots, {} witnesses{}, {} tasks{}; {}{}{}; {seeds} on {} threads{}",
            args.of.map(|subject| subject.name() + ": ").unwrap_or_default(),
            scale.robots,
            scale.witnesses,
            note(scale.among_robots, " among them"),
            scale.tasks,
            note(scale.teams > 0, &format!(", {} teams", scale.teams)),
            args.strategy,
            note(args.plan_based, ", plan-based"),
            note(args.broken_assumptions, ", broken assumptions"),
            args.threads(),
            args.plant
                .map_or(String::new(), |bug| format!("; planted: {}", bug.name()))
        )
    }

    fn warn_of_idle_options(&self) {
        if self.args.trace && self.args.seed.is_none() {
            eprintln!("warning: --trace has no effect with several seeds: give one with --seed");
        }
        if let Some((seed, first)) = self.args.seed.zip(self.args.leave_out().first()) {
            let parts = storms::draw(self.args, seed).leave_out(&[]).len();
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
        let (args, mut tally) = (self.args, Tally::default());
        tally.expect(args.of.map_or(&trial::COVERED, Subject::covered));
        if args.broken_assumptions {
            tally.expect(trial::COVERED_ASTRAY);
        }
        if args.trace
            && let Some(seed) = args.seed
        {
            tally.add(seed, storms::run_one(args, seed, &args.leave_out(), &mut Trace));
            return tally;
        }
        if args.succession {
            tally.expect(trial::COVERED_SUCCESSION);
        }
        if args.resources {
            tally.expect(&trial::COVERED_RESOURCES);
            tally.expect(&trial::COVERED_ENERGY);
        }
        let bar = bar(self.shows(), args.range().1, "seeds");
        storms::run(args, self.stop, |seed, outcome| {
            if self.shows()
                && let Some(broken) = &outcome.broken
            {
                bar.suspend(|| eprintln!("{}", output::told(&self.failure(seed, broken))));
            }
            tally.add(seed, outcome);
            let pace = tally.seeds as f64 / bar.elapsed().as_secs_f64().max(1e-3);
            bar.set_position(tally.seeds);
            bar.set_message(format!(", {pace:.1} a second, {} failed", tally.failed));
            tally.failed == 0 || !args.stop_at_failure
        });
        tally
    }

    fn failure(&self, seed: u64, broken: &Broken) -> Failure {
        Failure {
            seed,
            broken: broken.clone(),
            replay: self.args.replay(seed, &self.args.leave_out()),
        }
    }

    /// The first failure of each promise, made smaller.
    fn shrink(&self, tally: &Tally) -> Vec<Smaller> {
        if self.args.no_shrink || !self.args.leave_out().is_empty() || self.stop.load(Ordering::Relaxed) {
            return Vec::new();
        }
        let first = tally.first.values();
        first
            .map(|(seed, broken)| self.shrink_one(*seed, broken))
            .collect()
    }

    fn shrink_one(&self, seed: u64, first: &Broken) -> Smaller {
        let names = storms::draw(self.args, seed).leave_out(&[]);
        let unit = format!("parts of seed {seed} left out");
        let bar = bar(self.shows(), names.len() as u64, &unit);
        let mut last = first.clone();
        let fails = |leave_out: &[usize]| {
            // Who interrupts this has what was left out so far.
            if self.stop.load(Ordering::Relaxed) {
                return false;
            }
            let broken = storms::run_one(self.args, seed, leave_out, &mut ()).broken;
            let same = broken.filter(|broken| broken.promise == first.promise);
            same.map(|broken| last = broken).is_some()
        };
        let left_out = shrink_parts(names.len(), fails, |out, _| bar.set_position(out as u64));
        let left = names
            .into_iter()
            .enumerate()
            .filter(|(part, _)| !left_out.contains(part));
        Smaller {
            seed,
            broken: last,
            parts: left.map(|(_, name)| name).collect(),
            replay: self.args.replay(seed, &left_out),
            left_out,
        }
    }

    fn summary(&self, tally: Tally, wall: f64, interrupted: bool, smaller: Vec<Smaller>) -> Summary {
        let (args, scale) = (self.args, self.args.scale());
        let failures = tally.failures.iter();
        Summary {
            scale,
            of: args.of.map(Subject::name),
            teams: scale.teams,
            strategy: scale.strategy,
            plan_based: args.plan_based,
            invited: args.invited,
            resources: args.resources,
            broken_assumptions: args.broken_assumptions,
            plant: args.plant.map(|bug| bug.name()),
            from: args.range().0,
            seeds: tally.seeds,
            failed: tally.failed,
            interrupted,
            threads: args.threads(),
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
