//! The summary of a simulated run: how it was made, and its results as numbers and in words.

use fleet_core::sim::Sim;
use fleet_live::report::{Fact, Report, SummaryGroup};
use fleet_live::run::{Class, Compute, Messages, Results, Spread, Tasks};
use serde::Serialize;

use super::choices::{Choices, Settings};
use super::recorder::Recorder;
use crate::scenario::Scenario;

/// The numbers of a run. Times are in seconds of simulated time, unless they say otherwise.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Summary {
    /// The name of the scenario.
    pub scenario: String,
    /// The seed of the run.
    pub seed: u64,
    /// How the run was made.
    pub settings: Settings,
    /// The number of robots at the start.
    pub robots: usize,
    /// Whether all tasks ended. If not, the run reached its duration or was interrupted.
    pub complete: bool,
    /// The first violation of the promises *S1, S2 or S4* (see `docs/src/guarantees.md`). There is none (`null` in
    /// JSON) unless the library has a mistake.
    pub broken: Option<String>,
    /// The simulated seconds that the run lasted.
    pub duration: f64,
    /// The real seconds that the simulation took.
    pub wall: f64,
    /// The numbers of tasks, by how they ended.
    pub tasks: Tasks,
    /// When the last task was done, in seconds since the run began.
    pub makespan: f64,
    /// The time that each task done took from its submission, or its release if that is later, to its end.
    pub flowtime: Spread,
    /// The time from a task's submission to its first award.
    pub time_to_award: Spread,
    /// Lateness and waiting times, for each priority.
    pub classes: Vec<Class>,
    /// The metres that all robots drove.
    pub travel: f64,
    /// The share of the run in which each robot drove to a task, waited at a stop or worked.
    pub utilization: Spread,
    /// The number of tasks that each robot did.
    pub tasks_per_robot: Spread,
    /// The numbers and bytes of the messages that nodes sent.
    pub messages: Messages,
    /// Real time that nodes computed.
    pub compute: Compute,
}

impl Summary {
    /// Sums up what `recorder` saw while `sim` ran `scenario` under `choices`. `wall` is the real time of the
    /// run, in seconds.
    pub fn new(scenario: &Scenario, choices: &Choices, recorder: &Recorder, sim: &Sim, wall: f64) -> Self {
        let end = sim.now().as_secs_f64();
        let results = recorder
            .log
            .results(end, sim.is_over(), &metres(sim), recorder.computing);
        Summary {
            scenario: scenario.name.clone(),
            seed: scenario.seed,
            settings: choices.settings(scenario),
            broken: recorder.broken().map(ToString::to_string),
            wall,
            classes: results.classes,
            tasks: results.tasks,
            makespan: results.makespan,
            flowtime: results.flowtime,
            time_to_award: results.time_to_award,
            travel: results.travel,
            utilization: results.utilization,
            tasks_per_robot: results.tasks_per_robot,
            messages: results.messages,
            compute: results.compute,
            robots: results.robots,
            complete: results.complete,
            duration: results.duration,
        }
    }

    fn results(&self) -> Results {
        let mut results = Results::default();
        results.broken.clone_from(&self.broken);
        results.classes.clone_from(&self.classes);
        results.tasks = self.tasks;
        results.makespan = self.makespan;
        results.flowtime = self.flowtime;
        results.time_to_award = self.time_to_award;
        results.travel = self.travel;
        results.utilization = self.utilization;
        results.tasks_per_robot = self.tasks_per_robot;
        results.messages = self.messages;
        results.compute = self.compute;
        results.robots = self.robots;
        results.complete = self.complete;
        results.duration = self.duration;
        results
    }
}

/// All results of a run, also those that [`Summary`] has no field for.
pub(crate) fn results(summary: &Summary, recorder: &Recorder, sim: &Sim) -> Results {
    let counted = recorder.log.results(
        summary.duration,
        summary.complete,
        &metres(sim),
        recorder.computing,
    );
    let mut results = summary.results();
    (results.ran_empty, results.out_of_range) = (counted.ran_empty, counted.out_of_range);
    results
}

fn metres(sim: &Sim) -> Vec<f64> {
    sim.robots().map(|robot| robot.metres).collect()
}

/// The report of a run.
pub fn report(scenario: &Scenario, recorder: &Recorder, sim: &Sim, summary: &Summary) -> Report {
    let mut report = recorder.log.report(
        &scenario.name,
        scenario.floor.map(),
        &metres(sim),
        &results(summary, recorder, sim),
    );
    report.facts = facts(summary);
    report.chargers = scenario
        .chargers
        .iter()
        .map(|point| [point.x(), point.y()])
        .collect();
    report
}

/// The summary in groups of label and value, the most important first.
pub fn rows(summary: &Summary) -> Vec<SummaryGroup> {
    summary.results().rows()
}

/// How the run was made.
pub fn facts(summary: &Summary) -> Vec<Fact> {
    let settings = &summary.settings;
    vec![
        Fact::new("seed", summary.seed),
        Fact::new("pattern", &settings.pattern),
        Fact::new("strategy", &settings.strategy),
        Fact::new("algorithm", &settings.algorithm),
        Fact::new("priority", &settings.priority),
        Fact::new("objective", &settings.objective),
        Fact::new("messages lost", percent(settings.loss)),
        Fact::new("arriving twice", percent(settings.duplicate)),
        Fact::new("overtaken", percent(settings.reorder)),
        Fact::new(
            "delay",
            format!(
                "{} to {} ms",
                millis(settings.delay_min),
                millis(settings.delay_max)
            ),
        ),
        Fact::new("version", env!("CARGO_PKG_VERSION")),
    ]
}

/// A share as it was chosen, to a thousandth of a per cent.
fn percent(share: f64) -> String {
    format!("{} %", (share * 1e5).round() / 1e3)
}

fn millis(seconds: f64) -> f64 {
    (seconds * 1e6).round() / 1e3
}
