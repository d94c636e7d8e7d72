//! The summary of a run: its results as numbers.

use fleet_core::Priority;
use fleet_core::ledger::Phase;
use fleet_core::sim::Sim;
use serde::Serialize;

use super::choices::{Choices, Settings};
use super::recorder::{BodyLog, Life, Recorder, at_work};
use crate::scenario::Scenario;

/// The numbers of a run. Times are in seconds of simulated time, unless they say otherwise.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Summary {
    /// Name of the scenario.
    pub scenario: String,
    /// The seed of the run.
    pub seed: u64,
    /// How the run was made.
    pub settings: Settings,
    /// Robots at the start.
    pub robots: usize,
    /// Whether all tasks ended; if not, the run reached its duration or was interrupted.
    pub complete: bool,
    /// The first promise of S1, S2 and S4 that was broken, and how; none, unless there is a mistake in the library.
    pub broken: Option<String>,
    /// The simulated seconds that the run lasted.
    pub duration: f64,
    /// The real seconds that the simulation took.
    pub wall: f64,
    /// The numbers of tasks, by how they ended.
    pub tasks: Tasks,
    /// When the last task was done, in seconds since the run began.
    pub makespan: f64,
    /// Time from submission (or release, if later) to the end, of tasks done.
    pub flowtime: Spread,
    /// Time from submission to the first award.
    pub time_to_award: Spread,
    /// Lateness and waiting times, for each priority.
    pub classes: Vec<Class>,
    /// Metres driven by all robots.
    pub travel: f64,
    /// Share of the run in which a robot drove or worked, over the robots.
    pub utilization: Spread,
    /// Tasks done by each robot.
    pub tasks_per_robot: Spread,
    /// The numbers and bytes of the messages that nodes sent.
    pub messages: Messages,
    /// Real time that nodes computed.
    pub compute: Compute,
}

/// What became of the tasks of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct Tasks {
    /// The number of tasks in the scenario.
    pub total: usize,
    /// The number of tasks that were submitted during the run.
    pub submitted: usize,
    /// The number of tasks that robots finished.
    pub done: usize,
    /// The number of tasks that the fleet gave up or did not accept.
    pub failed: usize,
    /// The number of tasks that were cancelled.
    pub cancelled: usize,
    /// The number of submitted tasks that were not done, failed or cancelled by the end.
    pub unserved: usize,
    /// The number of tasks that were open again after a robot had them.
    pub reopened: usize,
}

/// The mean, the percentiles and the range of several values.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize)]
pub struct Spread {
    /// The mean of the values.
    pub mean: f64,
    /// The median of the values.
    pub p50: f64,
    /// The 95th percentile of the values.
    pub p95: f64,
    /// The 99th percentile of the values.
    pub p99: f64,
    /// The least value.
    pub min: f64,
    /// The greatest value.
    pub max: f64,
}

/// The tasks of one priority.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
pub struct Class {
    /// The priority of the tasks.
    pub priority: Priority,
    /// The number of tasks that were done.
    pub done: usize,
    /// The number of tasks done that have a due time.
    pub with_due: usize,
    /// The number of tasks that were done after their due time.
    pub late: usize,
    /// The mean lateness of the tasks done that have a due time, in seconds. A task in time counts as zero.
    pub mean_lateness: f64,
    /// The greatest lateness of a task, in seconds.
    pub max_lateness: f64,
    /// The mean time from the submission of a task to the start of work, in seconds.
    pub mean_wait: f64,
}

/// The messages of a run.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
pub struct Messages {
    /// The number of messages that were sent. A broadcast counts once.
    pub sent: u64,
    /// The number of copies that arrived, duplicates included.
    pub delivered: u64,
    /// The number of copies that were lost. Each receiver of a broadcast counts.
    pub lost: u64,
    /// Bytes on all links.
    pub bytes: u64,
    /// The messages that were sent for each task done.
    pub per_task: f64,
    /// Bytes for each task that was done.
    pub bytes_per_task: f64,
}

/// The real time that the nodes of a run computed.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
pub struct Compute {
    /// Awards that were accepted.
    pub decisions: u64,
    /// The microseconds that all nodes together computed for each accepted award.
    pub micros_per_decision: f64,
    /// Seconds that all nodes together computed.
    pub total: f64,
}

impl Spread {
    /// Returns the spread of `values`. All fields are zero if there are none.
    pub fn of(values: impl IntoIterator<Item = f64>) -> Self {
        let mut values: Vec<f64> = values.into_iter().collect();
        values.sort_by(f64::total_cmp);
        let Some(last) = values.len().checked_sub(1) else {
            return Spread::default();
        };
        // The nearest rank: the least value that so many per cent do not exceed.
        let rank =
            |share: f64| values[((share * values.len() as f64).ceil() as usize).clamp(1, last + 1) - 1];
        Spread {
            mean: values.iter().sum::<f64>() / values.len() as f64,
            p50: rank(0.5),
            p95: rank(0.95),
            p99: rank(0.99),
            min: values[0],
            max: values[last],
        }
    }
}

/// What a summary and a report need beside the recorder.
pub(super) struct Totals {
    pub(super) end: f64,
    pub(super) complete: bool,
    /// Of each robot.
    pub(super) metres: Vec<f64>,
}

impl Totals {
    pub(super) fn of(sim: &Sim) -> Self {
        Totals {
            end: sim.now().as_secs_f64(),
            complete: sim.is_over(),
            metres: sim.robots().map(|robot| robot.metres).collect(),
        }
    }
}

impl Summary {
    /// Sums up what `recorder` saw while `sim` ran `scenario` under `choices`. `wall` is the real time of the
    /// run, in seconds.
    pub fn new(scenario: &Scenario, choices: &Choices, recorder: &Recorder, sim: &Sim, wall: f64) -> Self {
        Summary::of(scenario, choices, recorder, &Totals::of(sim), wall)
    }

    pub(super) fn of(
        scenario: &Scenario,
        choices: &Choices,
        recorder: &Recorder,
        totals: &Totals,
        wall: f64,
    ) -> Self {
        let lives = &recorder.lives;
        let end = totals.end;
        let tasks = count(lives);
        Summary {
            scenario: scenario.name.clone(),
            seed: scenario.seed,
            settings: choices.settings(scenario),
            robots: scenario.robots.len(),
            complete: totals.complete,
            broken: recorder.broken().map(ToString::to_string),
            duration: end,
            wall,
            makespan: done(lives).filter_map(|life| life.ended).fold(0.0, f64::max),
            flowtime: Spread::of(scenario.tasks.iter().zip(lives).filter_map(|(timed, life)| {
                let released = timed.task.release().map_or(0.0, |release| release.as_secs_f64());
                let ended = life.ended.filter(|_| life.phase == Some(Phase::Done))?;
                Some(ended - life.submitted?.max(released))
            })),
            time_to_award: Spread::of(
                lives
                    .iter()
                    .filter_map(|life| Some(life.awarded? - life.submitted?)),
            ),
            classes: Priority::ALL
                .into_iter()
                .rev()
                .map(|class| by_class(class, scenario, lives))
                .collect(),
            travel: totals.metres.iter().sum(),
            utilization: Spread::of(recorder.bodies.iter().map(|body| busy(body, end))),
            tasks_per_robot: Spread::of(per_robot(lives, scenario.robots.len())),
            messages: messages(recorder, tasks.done),
            compute: compute(recorder),
            tasks,
        }
    }
}

fn done(lives: &[Life]) -> impl Iterator<Item = &Life> {
    lives.iter().filter(|life| life.phase == Some(Phase::Done))
}

fn count(lives: &[Life]) -> Tasks {
    let of = |wanted: fn(&Life) -> bool| lives.iter().filter(|life| wanted(life)).count();
    let mut tasks = Tasks {
        total: lives.len(),
        submitted: of(|life| life.submitted.is_some()),
        done: of(|life| life.phase == Some(Phase::Done)),
        failed: of(|life| matches!(life.phase, Some(Phase::Failed(_))) || life.rejected.is_some()),
        cancelled: of(|life| life.phase == Some(Phase::Cancelled)),
        unserved: 0,
        reopened: of(|life| {
            life.log
                .iter()
                .any(|(_, step)| matches!(step, super::recorder::Step::Reopened(_)))
        }),
    };
    tasks.unserved = tasks.submitted - tasks.done - tasks.failed - tasks.cancelled;
    tasks
}

fn by_class(priority: Priority, scenario: &Scenario, lives: &[Life]) -> Class {
    let members = scenario
        .tasks
        .iter()
        .zip(lives)
        .filter(|(timed, _)| timed.task.priority() == priority);
    let (mut done, mut lateness) = (0, Vec::new());
    let mut waits = Vec::new();
    for (timed, life) in members {
        waits.extend(
            life.started
                .zip(life.submitted)
                .map(|(started, submitted)| started - submitted),
        );
        let Some(ended) = life.ended.filter(|_| life.phase == Some(Phase::Done)) else {
            continue;
        };
        done += 1;
        lateness.extend(timed.task.due().map(|due| (ended - due.as_secs_f64()).max(0.0)));
    }
    let spread = Spread::of(lateness.iter().copied());
    Class {
        priority,
        done,
        with_due: lateness.len(),
        late: lateness.iter().filter(|late| **late > 0.0).count(),
        mean_lateness: spread.mean,
        max_lateness: spread.max,
        mean_wait: Spread::of(waits).mean,
    }
}

/// The share of the run that a robot drove to tasks or worked.
fn busy(body: &BodyLog, end: f64) -> f64 {
    let ends = body.spans.iter().skip(1).map(|(from, _)| *from).chain([end]);
    let spans = body
        .spans
        .iter()
        .zip(ends)
        .filter(|((_, doing), _)| at_work(doing));
    let total: f64 = spans.map(|((from, _), to)| to - from).sum();
    // A sum of nothing is minus zero.
    if end > 0.0 && total > 0.0 {
        total / end
    } else {
        0.0
    }
}

fn per_robot(lives: &[Life], robots: usize) -> Vec<f64> {
    let mut counts = vec![0.0; robots];
    done(lives)
        .filter_map(|life| life.robot)
        .for_each(|robot| counts[robot] += 1.0);
    counts
}

fn messages(recorder: &Recorder, done: usize) -> Messages {
    let sum = |field: fn(&super::recorder::Traffic) -> u64| recorder.kinds.iter().map(field).sum::<u64>();
    let (sent, bytes) = (sum(|kind| kind.sent), sum(|kind| kind.bytes));
    let per_task = |amount: u64| {
        if done > 0 {
            amount as f64 / done as f64
        } else {
            0.0
        }
    };
    Messages {
        sent,
        delivered: sum(|kind| kind.delivered),
        lost: sum(|kind| kind.lost),
        bytes,
        per_task: per_task(sent),
        bytes_per_task: per_task(bytes),
    }
}

fn compute(recorder: &Recorder) -> Compute {
    let total = recorder.computing.as_secs_f64();
    let decisions = recorder.awards;
    let micros_per_decision = if decisions > 0 {
        total * 1e6 / decisions as f64
    } else {
        0.0
    };
    Compute {
        decisions,
        micros_per_decision,
        total,
    }
}
