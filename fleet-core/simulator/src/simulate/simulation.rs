//! The runs of `simulate` for another program, such as the Python package.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io;
use std::path::Path;
use std::sync::Arc;

use clap::Parser;
use clap::error::{ContextKind, ContextValue};
use fleet_core::allocate::custom::CustomAllocator;
use fleet_core::sim::{Arrivals, Invariants, Sim, Violation};
use fleet_core::{Time, Travel, Waiting};

use super::args::Args;
use super::input::Input;
use super::run::{Page, Run};
use super::witness::first_witness;
use crate::run::Choices;
use crate::scenario::{Operations, Scenario};
use crate::study::Failure;

/// A scenario and the choices for it, ready to be run any number of times.
pub struct Simulation {
    args: Args,
    input: Input,
    operations: Operations,
    choices: Choices,
}

/// What a run has come to.
#[non_exhaustive]
pub struct Outcome {
    /// The summary, as `simulate --json` prints it.
    pub json: String,
    /// The first violation of each promise that was broken.
    pub broken: Vec<Violation>,
    /// The promises of progress that the run could not check in full, each with the reasons. None of them is in `broken`.
    pub unchecked: BTreeMap<&'static str, String>,
    page: Page,
}

impl Outcome {
    /// Writes the report, an HTML file that needs nothing else.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn write_report(&self, path: &Path) -> io::Result<()> {
        self.page.clone().write(path)
    }
}

impl Simulation {
    /// Reads what these arguments of `simulate` name. Those for the live page and for printing have no effect.
    ///
    /// # Errors
    /// Which argument is wrong, or where a file is.
    pub fn read(arguments: impl IntoIterator<Item = OsString>) -> Result<Self, String> {
        let arguments = [OsString::from("simulate"), "--quiet".into()]
            .into_iter()
            .chain(arguments);
        let args = Args::try_parse_from(arguments).map_err(|error| refusal(&error))?;
        let (input, operations) = Input::read(&args).map_err(|error| error.to_string())?;
        let choices = args.choices().or_scenario(&input.scenario);
        Ok(Simulation {
            choices: choices.map_err(|error| error.to_string())?,
            args,
            input,
            operations,
        })
    }

    /// Returns the scenario.
    pub const fn scenario(&self) -> &Scenario {
        &self.input.scenario
    }

    /// Returns the ways between the places of the scenario.
    pub fn travel(&self) -> Box<dyn Travel + Send> {
        self.input.travel(&self.choices)
    }

    /// Returns the simulator before its first step, for a program that steps and observes it by itself. With `tasks`, the
    /// robots get these in place of the scenario's.
    ///
    /// The run is that of `simulate`, but nobody ends it at the scenario's `duration`, or carries out its `[rollout]`.
    ///
    /// # Errors
    /// As for [`run`](Self::run).
    pub fn start(
        &self,
        allocator: Option<Arc<dyn CustomAllocator>>,
        tasks: Option<Arrivals>,
    ) -> Result<Sim, Failure> {
        let mut setup = self.input.setup(&self.choices);
        setup.arrivals = tasks.unwrap_or(setup.arrivals);
        Ok(Run::new(&self.args, &self.input, self.operations.clone(), setup, allocator)?.sim)
    }

    /// Runs the scenario, and checks the promises after each step. Returns `None` as soon as `stop` returns `true`.
    ///
    /// # Errors
    /// If the scenario cannot start, as with an allocator under a strategy in which robots choose.
    pub fn run(
        &self,
        allocator: Option<Arc<dyn CustomAllocator>>,
        stop: &mut dyn FnMut() -> bool,
    ) -> Result<Option<Outcome>, Failure> {
        let (input, is_custom) = (&self.input, allocator.is_some());
        let setup = input.setup(&self.choices);
        let promises = Invariants::of(
            &setup.config,
            &setup.robots,
            Time::ZERO + input.scenario.last_repair(),
        );
        let mut run = Run::new(&self.args, input, self.operations.clone(), setup, allocator)?;
        run.watcher.promises = Some(promises);
        let mut run = run.go(stop)?;
        if run.interrupted {
            return Ok(None);
        }
        let mut summary = run.summary(input, &self.choices);
        if is_custom {
            (summary.settings.algorithm, summary.settings.allocator) = ("custom".into(), "custom".into());
        }
        let (json, broken) = (run.json(input, &summary)?, broken(input, &mut run));
        let mut unchecked = unchecked(input, &run);
        unchecked.retain(|promise, _| broken.iter().all(|one| one.promise != *promise));
        Ok(Some(Outcome {
            json,
            broken,
            unchecked,
            page: run.page(input, &summary),
        }))
    }
}

fn broken(input: &Input, run: &mut Run) -> Vec<Violation> {
    let Some(mut promises) = run.watcher.promises.take() else {
        return Vec::new();
    };
    promises.finish(&run.sim);
    // The check of L1 knows neither maps nor ageing. And at the end of a given duration tasks may well be open.
    let is_judged = |broken: &&Violation| match broken.promise {
        "L1" => false,
        "L3" => run.until.is_none() && !waits_for_person(&run.sim),
        "L5" => !input.control.is_on(),
        _ => true,
    };
    promises.violations().iter().filter(is_judged).cloned().collect()
}

/// Whether tasks are left, and all of them need a person or follow a task that does. L3 allows that, and a run has no person.
fn waits_for_person(sim: &Sim) -> bool {
    let Some(leader) = first_witness(sim) else {
        return false;
    };
    let open = leader
        .records()
        .filter(|record| !record.state.phase.is_terminal());
    let reasons = open.map(|record| leader.why_waiting(sim.clock_of(leader.id()), record.task.id()));
    let reasons = Vec::from_iter(reasons.filter(|why| !matches!(why, Some(Waiting::After { .. }))));
    let needs_person = |why: &Option<Waiting>| why.as_ref().and_then(Waiting::needs_person_for).is_some();
    !reasons.is_empty() && reasons.iter().all(needs_person)
}

/// What the checks of L3 and L5 have passed over in this run.
fn unchecked(input: &Input, run: &Run) -> BTreeMap<&'static str, String> {
    let mut unchecked = BTreeMap::new();
    let left = run.sim.open() + run.sim.coming();
    let cut = if left > 0 { run.until } else { None };
    if let Some(until) = cut {
        let seconds = until.as_secs_f64();
        let why =
            format!("the run ended at its duration of {seconds} s, and {left} of its tasks had not ended");
        unchecked.insert("L3", why);
    } else if waits_for_person(&run.sim) {
        let why =
            format!("{left} of the tasks had not ended, because their loads or their work need a person");
        unchecked.insert("L3", why);
    }
    if input.control.is_on() {
        let why = "the run has traffic control, and no bound holds for the time in traffic";
        unchecked.insert("L5", why.into());
        return unchecked;
    }
    let scenario = &input.scenario;
    let (robots, tasks, calm) = (
        &scenario.robots,
        &scenario.tasks,
        Time::ZERO + scenario.last_repair(),
    );
    let batteries = robots
        .iter()
        .filter(|named| named.robot.battery().is_some())
        .count();
    let deadlines = tasks
        .iter()
        .filter(|timed| timed.task.deadline().is_some())
        .count();
    // A run that is cut short may end before a wait that counts from the calm is too long.
    let is_calm_late = calm > Time::ZERO && (cut.is_some() || run.sim.now() <= calm);
    let (calm, end) = (calm.as_secs_f64(), run.sim.now().as_secs_f64());
    let reasons = [
        (batteries > 0).then(|| format!("robots with a battery are not checked: {batteries} of {}", robots.len())),
        (deadlines > 0).then(|| format!("tasks with a deadline are not checked: {deadlines} of {}", tasks.len())),
        is_calm_late.then(|| {
            format!("waits count only after the last partition or repair, at {calm:.0} s, and the run ended at {end:.0} s")
        }),
    ];
    let reasons: Vec<String> = reasons.into_iter().flatten().collect();
    if !reasons.is_empty() {
        unchecked.insert("L5", reasons.join("; "));
    }
    unchecked
}

/// Names the argument without its dashes, and says what is wrong with it.
fn refusal(error: &clap::Error) -> String {
    let Some(ContextValue::String(argument)) = error.get(ContextKind::InvalidArg) else {
        return error.to_string();
    };
    let name = argument
        .trim_start_matches('-')
        .split(' ')
        .next()
        .unwrap_or_default();
    let value = error.get(ContextKind::InvalidValue).map(ToString::to_string);
    match (
        std::error::Error::source(error),
        error.get(ContextKind::ValidValue),
        value,
    ) {
        (Some(why), ..) => format!("{name}: {why}"),
        (None, Some(valid), Some(value)) => format!("{name}: there is no '{value}': choose from {valid}"),
        _ => format!("{name}: {}", error.kind()),
    }
}
