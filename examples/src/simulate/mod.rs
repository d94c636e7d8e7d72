//! `simulate`: a fleet in a file, run in virtual time, told in tables and a report.

mod args;
mod bundled;
mod input;
mod live;
mod output;
mod rollout;
mod watch;

use std::io::IsTerminal;
use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use crate::program::{check_writable, errln, stop_on_signal};
use crate::report;
use crate::run::{self, Choices, Recorder, Summary};
use crate::scenario::{Operations, Reveal, Scenario};
use args::Args;
use clap::Parser;
use fleet_core::sim::Sim;
use fleet_core::sim::updates::Updates;
use fleet_core::{Time, UtcTime};
use fleet_site::events::Map;
use input::Input;
use watch::{Progress, Watcher};

/// How long a run of a pool of tasks lasts if nothing says otherwise, in seconds.
const POOL_DURATION: u64 = 1000;

/// The command line, for man pages and completions.
pub fn command() -> clap::Command {
    <Args as clap::CommandFactory>::command()
}

/// Runs the program with the arguments of this process.
pub fn main() -> ExitCode {
    let args = Args::parse();
    match simulate(&args) {
        Ok(code) => code,
        Err(error) => {
            errln!("error: {error}");
            ExitCode::from(1)
        }
    }
}

type Failure = Box<dyn std::error::Error>;

fn simulate(args: &Args) -> Result<ExitCode, Failure> {
    let stop = stop_on_signal()?;
    let (input, operations) = Input::read(args)?;
    let scenario = &input.scenario;
    let choices = args.choices().or_scenario(scenario)?;
    if !args.quiet {
        scenario.notes.iter().for_each(|note| errln!("note: {note}"));
    }
    if args.page.live {
        live::run(args, &input, operations, &choices, &stop)?;
        return Ok(ExitCode::SUCCESS);
    }
    if !args.no_report {
        check_writable("--report", &args.report)?;
    }
    if let Some(trace) = &args.trace {
        check_writable("--trace", trace)?;
    }
    let run = Run::new(args, &input, operations, &choices)?.go(&stop)?;
    run.tell(args, &input, &choices)
}

/// After everything that the scenario still has in store, and after so long without any robot doing anything, a run
/// without a duration has come to its end.
const STANDSTILL: Duration = Duration::from_secs(3600);

/// The last moment at which something happens because the scenario says so.
fn last_planned(scenario: &Scenario) -> Duration {
    let submitted = scenario.tasks.iter().map(|timed| timed.at);
    let released = scenario.tasks.iter().filter_map(|timed| timed.task.release());
    let healed = scenario.partitions.iter().map(|cut| cut.until);
    let repaired = scenario
        .breakdowns
        .iter()
        .map(|event| event.at.saturating_add(event.repair_after.unwrap_or_default()));
    submitted
        .chain(released.map(|time| time.since(UtcTime::from_micros(0))))
        .chain(healed)
        .chain(repaired)
        .max()
        .unwrap_or_default()
}

/// A run, before and after.
struct Run {
    sim: Sim,
    watcher: Watcher,
    until: Option<Duration>,
    updates: Option<Updates>,
    last_planned: Duration,
    progress: Progress,
    wall: Duration,
    interrupted: bool,
}

impl Run {
    fn new(args: &Args, input: &Input, operations: Operations, choices: &Choices) -> Result<Self, Failure> {
        let scenario = &input.scenario;
        let pool =
            matches!(scenario.reveal, Reveal::Pool { .. }).then_some(Duration::from_secs(POOL_DURATION));
        let until = args.duration.or(scenario.duration).or(pool);
        let show = !args.quiet && !args.json && std::io::stderr().is_terminal();
        let recorder = Recorder::new(scenario, !args.no_report);
        let mut sim = Sim::new(input.setup(choices))?;
        let updates = operations.start(&mut sim)?;
        let mut watcher = Watcher::new(recorder, args.trace.as_deref())?;
        if let Some(folder) = &args.events {
            watcher.log_events(folder, scenario, input.site.as_ref(), &mut sim)?;
        }
        Ok(Run {
            sim,
            watcher,
            until,
            last_planned: last_planned(scenario),
            progress: Progress::new(show, scenario, until),
            updates,
            wall: Duration::ZERO,
            interrupted: false,
        })
    }

    fn go(mut self, stop: &AtomicBool) -> Result<Self, Failure> {
        let began = Instant::now();
        let until = self
            .until
            .map_or(Time::from_micros(u64::MAX - 1), |until| Time::ZERO + until);
        while self.step(until) {
            self.watcher.after_step(&mut self.sim)?;
            self.interrupted = stop.load(Ordering::Relaxed);
            if self.interrupted || self.stands_still() {
                break;
            }
            self.progress.update(&self.sim, &self.watcher.recorder);
        }
        self.wall = began.elapsed();
        self.progress.finish();
        self.watcher.finish(&mut self.sim)?;
        Ok(self)
    }

    /// Returns whether the run goes on.
    fn step(&mut self, until: Time) -> bool {
        if self.sim.is_over() && !self.is_updating() {
            return false;
        }
        match &mut self.updates {
            Some(updates) => updates.step(&mut self.sim, until, &mut self.watcher),
            None => self.sim.step(until, &mut self.watcher),
        }
    }

    fn is_updating(&self) -> bool {
        self.updates
            .as_ref()
            .is_some_and(|updates| !updates.is_over(self.sim.now()))
    }

    /// Whether nothing can be expected to happen any more: messages alone go on for ever.
    fn stands_still(&self) -> bool {
        let now = self.sim.now().since(Time::ZERO);
        self.until.is_none()
            && now > self.last_planned.saturating_add(STANDSTILL)
            && !self.is_updating()
            && self
                .watcher
                .recorder
                .still_since()
                .is_some_and(|since| now > since + STANDSTILL)
    }

    fn tell(&self, args: &Args, input: &Input, choices: &Choices) -> Result<ExitCode, Failure> {
        let (scenario, recorder) = (&input.scenario, &self.watcher.recorder);
        let summary = Summary::new(scenario, choices, recorder, &self.sim, self.wall.as_secs_f64());
        let rollout = self.updates.as_ref().map(rollout::RolloutSummary::new);
        output::print(
            args,
            &summary,
            &run::results(&summary, recorder, &self.sim),
            &recorder.log.resource_figures(summary.duration),
            rollout.as_ref(),
        )?;
        if self.interrupted {
            let tasks = &summary.tasks;
            errln!(
                "interrupted after {:.0} simulated seconds: {} of {} tasks were done; no report was written",
                summary.duration,
                tasks.done,
                tasks.submitted
            );
            return Ok(ExitCode::from(130));
        }
        if !args.no_report {
            self.write_report(&args.report, input, &summary)?;
            if !args.quiet {
                errln!("report: {}", args.report.display());
            }
        }
        if summary.complete || self.until.is_some() {
            return Ok(ExitCode::SUCCESS);
        }
        errln!(
            "error: {} of {} tasks were left when no robot had done anything for an hour; the report says why",
            self.sim.open() + self.sim.coming(),
            summary.tasks.total
        );
        Ok(ExitCode::from(3))
    }

    fn write_report(&self, path: &Path, input: &Input, summary: &Summary) -> Result<(), Failure> {
        let recorder = &self.watcher.recorder;
        let report = run::report(&input.scenario, recorder, &self.sim, summary);
        let levels = input
            .site
            .as_ref()
            .map(|site| Map::levels(site.map()))
            .unwrap_or_default();
        report::write_at(path, report, recorder.log.resource_story(), input.corner, &levels)
            .map_err(|error| format!("--report {}: {error}", path.display()).into())
    }
}
