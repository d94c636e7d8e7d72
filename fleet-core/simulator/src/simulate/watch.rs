//! Looking on while a run goes.

use std::fs::File;
use std::io::{self, BufWriter};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use fleet_core::sim::{Happening, Invariants, Observer, Sim};
use fleet_core::{NodeId, Time};
use fleet_site::events::Options;
use indicatif::ProgressBar;

use super::figures::Waits;
use super::input::Input;
use crate::events::SimulatedLog;
use crate::run::{Recorder, Trace, clock};
use crate::scenario::{Reveal, Scenario};
use crate::study;

/// The recorder and, if asked for, a trace.
pub(crate) struct Watcher {
    pub(crate) recorder: Recorder,
    pub(crate) waits: Waits,
    /// Checks after each step, beyond those of the recorder.
    pub(crate) promises: Option<Invariants>,
    events: Option<SimulatedLog>,
    trace: Option<(Trace<BufWriter<File>>, PathBuf)>,
}

impl Watcher {
    pub(crate) fn new(recorder: Recorder, waits: Waits, trace: Option<&Path>) -> Result<Self, String> {
        let create = |path: &Path| File::create(path).map_err(|error| unwritable(path, &error));
        let trace = match trace {
            Some(path) => Some((Trace::new(BufWriter::new(create(path)?)), path.to_owned())),
            None => None,
        };
        Ok(Watcher {
            recorder,
            waits,
            promises: None,
            events: None,
            trace,
        })
    }

    pub(crate) fn log_events(&mut self, folder: &Path, input: &Input, sim: &mut Sim) -> Result<(), String> {
        // All simulated runs start at the same time, so a report would mix them.
        if folder.read_dir().is_ok_and(|mut files| files.next().is_some()) {
            return Err(format!(
                "--events {}: is not empty: name a new folder",
                folder.display()
            ));
        }
        let mut options = Options::new(folder);
        // A replay would need the rules of the traffic, which the folder does not have.
        options.keep_recordings.take_if(|_| input.control.is_on());
        let log = SimulatedLog::create(options, &input.scenario, input.site.as_ref(), sim);
        self.events = Some(log.map_err(of_events)?);
        Ok(())
    }

    pub(crate) fn after_step(&mut self, sim: &mut Sim) -> Result<(), String> {
        self.waits.after_step(sim);
        self.promises.iter_mut().for_each(|promises| promises.look(sim));
        self.events
            .as_mut()
            .map_or(Ok(()), |log| log.update(sim))
            .map_err(of_events)
    }

    /// The run has ended.
    ///
    /// # Errors
    /// If any of the trace could not be written.
    pub(crate) fn finish(&mut self, sim: &mut Sim) -> Result<(), String> {
        self.recorder.finish(sim.now());
        self.waits.look(sim);
        self.events
            .take()
            .map_or(Ok(()), |log| log.close(sim))
            .map_err(of_events)?;
        match self.trace.take() {
            Some((trace, path)) => trace.finish().map_err(|error| unwritable(&path, &error)),
            None => Ok(()),
        }
    }
}

fn of_events(error: String) -> String {
    format!("--events: {error}")
}

fn unwritable(path: &Path, error: &io::Error) -> String {
    format!("--trace {}: {error}", path.display())
}

impl Observer for Watcher {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        self.recorder.observe(now, happening);
        self.waits.observe(happening);
        if let Some(promises) = &mut self.promises {
            promises.observe(now, happening);
        }
        if let Some(log) = &mut self.events {
            log.observe(now, happening);
        }
        if let Some((trace, _)) = &mut self.trace {
            trace.observe(now, happening);
        }
    }

    fn enter(&mut self, node: NodeId) {
        self.recorder.enter(node);
    }

    fn leave(&mut self, node: NodeId) {
        self.recorder.leave(node);
    }
}

/// A bar on a terminal: of tasks or, where these have no end, of time.
pub(crate) struct StatusBar {
    bar: ProgressBar,
    by_time: bool,
    drawn: Instant,
    steps: u64,
}

/// Steps of the simulation between two looks at the clock.
const STEPS: u64 = 64;
/// Between two pictures of the bar.
const REDRAW: Duration = Duration::from_millis(100);

impl StatusBar {
    pub(crate) fn new(show: bool, scenario: &Scenario, until: Option<Duration>) -> Self {
        let by_time = matches!(scenario.reveal, Reveal::Pool { .. });
        let length = match until {
            Some(until) if by_time => until.as_secs(),
            _ => scenario.tasks.len() as u64,
        };
        let bar = study::bar(show, length, if by_time { "simulated s" } else { "tasks ended" });
        bar.tick();
        StatusBar {
            bar,
            by_time,
            drawn: Instant::now(),
            steps: 0,
        }
    }

    pub(crate) fn update(&mut self, sim: &Sim, recorder: &Recorder) {
        self.steps += 1;
        if self.bar.is_hidden() || !self.steps.is_multiple_of(STEPS) || self.drawn.elapsed() < REDRAW {
            return;
        }
        self.drawn = Instant::now();
        let now = sim.now().as_secs_f64();
        let busy = recorder.busy();
        if self.by_time {
            self.bar.set_position(now as u64);
            self.bar
                .set_message(format!(", {} tasks done, {busy} robots busy", recorder.done()));
        } else {
            let submitted = self.bar.length().unwrap_or(0) - sim.coming() as u64;
            self.bar.set_position(submitted - sim.open() as u64);
            self.bar.set_message(format!(
                ", {} open, {busy} robots busy, at {}",
                sim.open(),
                clock(now)
            ));
        }
    }

    pub(crate) fn finish(&self) {
        self.bar.finish_and_clear();
    }
}
