//! One run: from its start to its end, and its results.

use std::io::{self, IsTerminal};
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

use fleet_core::allocate::custom::CustomAllocator;
use fleet_core::movement::Footprint;
use fleet_core::sim::updates::Updates;
use fleet_core::sim::{Setup, Sim};
use fleet_core::{Point, Time, UtcTime};
use fleet_site::events::Map;

use super::args::Args;
use super::figures::{Figures, Group, RobotTime, Unfinished, Wait, Waits};
use super::input::Input;
use super::output::Output;
use super::pause::LongestPause;
use super::rollout::RolloutSummary;
use super::traffic::TrafficSummary;
use super::watch::{StatusBar, Watcher};
use super::witness::first_witness;
use crate::program::errln;
use crate::report::{self, MapPicture, Report, Rooms};
use crate::run::{self, Choices, Recorder, Summary};
use crate::scenario::{Operations, Reveal, Scenario};
use crate::study::Failure;

/// How long a run of a pool of tasks lasts if nothing says otherwise, in seconds.
const POOL_DURATION: u64 = 1000;

/// After everything that the scenario still has in store, and after this long without any robot doing anything, a run
/// without a duration has come to its end.
const STANDSTILL: Duration = Duration::from_secs(3600);

/// The last moment at which something happens because the scenario says so.
fn last_planned(scenario: &Scenario) -> Duration {
    let submitted = scenario.tasks.iter().map(|timed| timed.at);
    let released = scenario.tasks.iter().filter_map(|timed| timed.task.release());
    let released = released.map(|time| time.since(UtcTime::from_micros(0)));
    submitted
        .chain(released)
        .fold(scenario.last_repair(), Duration::max)
}

/// Begins the record of room, with the radius of each robot.
fn rooms(input: &Input, operations: &Operations) -> Rooms {
    let robots = input.scenario.robots.iter().enumerate();
    Rooms::new(robots.map(|(k, named)| {
        let own = operations.traffic.footprints.get(k).and_then(Footprint::radius);
        (named.robot.id(), own.or(input.control.radius()))
    }))
}

/// A run, before and after.
pub(super) struct Run {
    pub(super) sim: Sim,
    pub(super) watcher: Watcher,
    pub(super) until: Option<Duration>,
    warm_up: Option<f64>,
    updates: Option<Updates>,
    /// Only for a report.
    rooms: Option<Rooms>,
    last_planned: Duration,
    progress: StatusBar,
    wall: Duration,
    pub(super) interrupted: bool,
}

impl Run {
    pub(super) fn new(
        args: &Args,
        input: &Input,
        operations: Operations,
        setup: Setup,
        allocator: Option<Arc<dyn CustomAllocator>>,
    ) -> Result<Self, Failure> {
        let scenario = &input.scenario;
        let pool =
            matches!(scenario.reveal, Reveal::Pool { .. }).then_some(Duration::from_secs(POOL_DURATION));
        let until = args.duration.or(scenario.duration).or(pool);
        let show = !args.quiet && !args.json && io::stderr().is_terminal();
        let mut recorder = Recorder::new(scenario, !args.no_report);
        let last_blocker = operations.last_blocker;
        if input.control.is_on() || last_blocker.is_some() {
            recorder.expect_traffic();
        }
        let mut sim = Sim::new(input.for_bodies(setup, &operations))?;
        if let Some(allocator) = allocator {
            sim = sim.with_allocator(allocator)?;
        }
        sim = input.control.start(sim)?;
        let rooms = (!args.no_report).then(|| rooms(input, &operations));
        let updates = operations.start(scenario, &mut sim)?;
        let mut watcher = Watcher::new(
            recorder,
            Waits::new(input, !args.no_report),
            args.trace.as_deref(),
        )?;
        if let Some(folder) = &args.events {
            watcher.log_events(folder, input, &mut sim)?;
        }
        Ok(Run {
            sim,
            watcher,
            until,
            warm_up: args.warm_up,
            last_planned: last_planned(scenario).max(last_blocker.unwrap_or_default()),
            progress: StatusBar::new(show, scenario, until),
            updates,
            rooms,
            wall: Duration::ZERO,
            interrupted: false,
        })
    }

    pub(super) fn go(mut self, stop: &mut dyn FnMut() -> bool) -> Result<Self, Failure> {
        let began = Instant::now();
        let until = self
            .until
            .map_or(Time::from_micros(u64::MAX - 1), |until| Time::ZERO + until);
        while self.step(until) {
            self.watcher.after_step(&mut self.sim)?;
            if let Some(rooms) = &mut self.rooms {
                rooms.record(self.sim.now().as_secs_f64(), || self.sim.floor());
            }
            self.interrupted = stop();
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

    pub(super) fn write_results(
        &self,
        args: &Args,
        input: &Input,
        choices: &Choices,
    ) -> Result<ExitCode, Failure> {
        let summary = self.summary(input, choices);
        self.output(input, &summary).print(args)?;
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
            let written = self.page(input, &summary).write(&args.report);
            written.map_err(|error| format!("--report {}: {error}", args.report.display()))?;
            if !args.quiet {
                errln!("report: {}", args.report.display());
            }
        }
        if summary.complete || self.until.is_some() {
            return Ok(ExitCode::SUCCESS);
        }
        errln!(
            "error: {} of {} tasks were left when no robot had done anything for an hour; the report has the story of each",
            self.sim.open() + self.sim.coming(),
            summary.tasks.total
        );
        Ok(ExitCode::from(3))
    }

    pub(super) fn summary(&self, input: &Input, choices: &Choices) -> Summary {
        let wall = self.wall.as_secs_f64();
        Summary::new(&input.scenario, choices, &self.watcher.recorder, &self.sim, wall)
    }

    fn traffic(&self, input: &Input) -> TrafficSummary {
        TrafficSummary::new(
            &input.scenario,
            input.site.as_ref(),
            &self.sim,
            input.control.is_on(),
        )
    }

    pub(super) fn figures(&self, input: &Input) -> Figures {
        let (log, waits, now) = (
            &self.watcher.recorder.log,
            &self.watcher.waits,
            self.sim.now().as_secs_f64(),
        );
        // The hour in which the run has waited for a sign of life is no part of its rate, unless orders came in it.
        let last_work = if self.stands_still() {
            self.watcher.recorder.still_since()
        } else {
            None
        };
        let arrivals = input
            .scenario
            .tasks
            .iter()
            .map(|timed| timed.arrival().as_secs_f64());
        let until = last_work.map_or(now, |at| arrivals.fold(at.as_secs_f64(), f64::max).min(now));
        let mut throughput = log.throughput(self.warm_up, until);
        // Into a pool, orders come as fast as the fleet does them.
        throughput
            .offered_per_hour
            .take_if(|_| input.scenario.reveal != Reveal::Timed);
        Figures {
            throughput,
            lateness: log.lateness(now),
            robot_time: RobotTime::of(&self.sim, waits),
            waits: Wait::all(waits, input),
            unfinished_by_cause: Group::all(Unfinished::all(&input.scenario, input.site.as_ref(), &self.sim)),
        }
    }

    fn output<'a>(&self, input: &Input, summary: &'a Summary) -> Output<'a> {
        let recorder = &self.watcher.recorder;
        Output {
            summary,
            figures: self.figures(input),
            results: run::results(summary, recorder, &self.sim),
            resources: recorder.log.resource_figures(summary.duration),
            rollout: self.updates.as_ref().map(RolloutSummary::new),
            traffic: self.traffic(input),
            longest_pause: LongestPause::of(&self.sim, &input.scenario),
            stranded_loads: first_witness(&self.sim).map_or(0, |leader| leader.stranded_loads().len()),
        }
    }

    pub(super) fn json(&self, input: &Input, summary: &Summary) -> serde_json::Result<String> {
        self.output(input, summary).json()
    }

    pub(super) fn page(&self, input: &Input, summary: &Summary) -> Page {
        let (recorder, site) = (&self.watcher.recorder, input.site.as_ref());
        let mut report = run::report(&input.scenario, recorder, &self.sim, summary);
        let traffic = self.traffic(input);
        traffic.add_to(&mut report);
        let (figures, mut rooms) = (self.figures(input), self.rooms.clone().unwrap_or_default());
        figures.lead(&mut report.summary);
        report.summary.extend(figures.unfinished());
        self.watcher.waits.add_to(&mut rooms, input);
        if let Some(site) = site {
            // The floor of the scenario does not tell keep-out areas from walls.
            report.map = Some(MapPicture::of_site(site.map()).0);
            rooms.set_places(site.map().places());
        }
        Page {
            report,
            rooms,
            waits: traffic.places().to_vec(),
            resources: recorder.log.resource_story(),
            corner: input.corner,
            levels: site.map(|site| Map::levels(site.map())).unwrap_or_default(),
        }
    }
}

/// All that the report shows.
#[derive(Clone)]
pub(super) struct Page {
    report: Report,
    resources: Option<serde_json::Value>,
    waits: Vec<(Point, Duration)>,
    rooms: Rooms,
    corner: Point,
    levels: Vec<(String, f64, f64)>,
}

impl Page {
    pub(super) fn write(self, path: &Path) -> io::Result<()> {
        report::write_with_rooms(
            path,
            self.report,
            self.resources,
            self.corner,
            &self.levels,
            &self.waits,
            &self.rooms,
        )
    }
}
