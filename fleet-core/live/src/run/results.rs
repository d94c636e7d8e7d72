//! The results of a run, as numbers.

use std::time::Duration;

use fleet_core::ledger::Phase;
use fleet_core::{Decline, Priority};

use super::figures::{Class, Compute, Messages, Spread, Tasks, per};
use super::log::{BodyLog, Cast, Lifecycle, RunLog};

/// The numbers of a run. Times are in seconds of the run, unless they say otherwise.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct Results {
    /// Robots at the start.
    pub robots: usize,
    /// Whether all tasks ended.
    pub complete: bool,
    /// The first promise that was broken, and how. Only a simulator can see it.
    pub broken: Option<String>,
    /// The seconds that the run lasted.
    pub duration: f64,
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
    /// Robots whose battery was empty at some time. `None` if no robot has a battery.
    pub ran_empty: Option<usize>,
    /// Unserved tasks that no charge allows.
    pub out_of_range: usize,
    /// The numbers and bytes of the messages that nodes sent.
    pub messages: Messages,
    /// Real time that nodes computed.
    pub compute: Compute,
}

impl RunLog {
    /// Sums up the run until `end`. `metres` has the way of each robot, and `computing` the real time of all nodes.
    pub fn results(&self, end: f64, complete: bool, metres: &[f64], computing: Duration) -> Results {
        let (cast, lifecycles) = (&self.cast, &self.lifecycles);
        let tasks = count(lifecycles);
        Results {
            robots: cast.robots.len(),
            complete,
            broken: None,
            duration: end,
            makespan: done(lifecycles)
                .filter_map(|lifecycle| lifecycle.ended)
                .fold(0.0, f64::max),
            flowtime: Spread::of(
                cast.tasks
                    .iter()
                    .zip(lifecycles)
                    .filter_map(|(named, lifecycle)| {
                        let released = named.task.release().map_or(0.0, |release| release.as_secs_f64());
                        let ended = lifecycle.ended.filter(|_| lifecycle.phase == Some(Phase::Done))?;
                        Some(ended - lifecycle.submitted?.max(released))
                    }),
            ),
            time_to_award: Spread::of(
                lifecycles
                    .iter()
                    .filter_map(|lifecycle| Some(lifecycle.awarded? - lifecycle.submitted?)),
            ),
            classes: Priority::ALL
                .into_iter()
                .rev()
                .map(|class| by_class(class, cast, lifecycles))
                .collect(),
            travel: metres.iter().sum(),
            utilization: Spread::of(self.bodies.iter().map(|body| busy(body, end))),
            tasks_per_robot: Spread::of(per_robot(lifecycles, cast.robots.len())),
            ran_empty: self.ran_empty(),
            out_of_range: lifecycles
                .iter()
                .filter(|lifecycle| is_out_of_range(lifecycle))
                .count(),
            messages: messages(self, tasks.done),
            compute: compute(self.awards, computing),
            tasks,
        }
    }

    fn ran_empty(&self) -> Option<usize> {
        let was_empty = |body: &&BodyLog| body.charge.iter().any(|[_, level]| *level <= 0.0);
        let has_batteries = self.bodies.iter().any(|body| !body.charge.is_empty());
        has_batteries.then(|| self.bodies.iter().filter(was_empty).count())
    }
}

fn is_out_of_range(lifecycle: &Lifecycle) -> bool {
    // No event tells the phase of a task that no robot ever had.
    let is_open = |phase: &Phase| !phase.is_owned() && !phase.is_terminal();
    let is_open = lifecycle.phase.as_ref().is_none_or(is_open);
    is_open
        && lifecycle
            .unsold
            .iter()
            .any(|(why, _)| *why == Decline::OutOfRange)
}

fn done(lifecycles: &[Lifecycle]) -> impl Iterator<Item = &Lifecycle> {
    lifecycles
        .iter()
        .filter(|lifecycle| lifecycle.phase == Some(Phase::Done))
}

fn count(lifecycles: &[Lifecycle]) -> Tasks {
    let of = |wanted: fn(&Lifecycle) -> bool| lifecycles.iter().filter(|lifecycle| wanted(lifecycle)).count();
    let mut tasks = Tasks {
        total: lifecycles.len(),
        submitted: of(|lifecycle| lifecycle.submitted.is_some()),
        done: of(|lifecycle| lifecycle.phase == Some(Phase::Done)),
        failed: of(|lifecycle| {
            matches!(lifecycle.phase, Some(Phase::Failed(_))) || lifecycle.rejected.is_some()
        }),
        cancelled: of(|lifecycle| lifecycle.phase == Some(Phase::Cancelled)),
        unserved: 0,
        reopened: of(|lifecycle| {
            lifecycle
                .log
                .iter()
                .any(|(_, step)| matches!(step, super::log::Step::Reopened(_)))
        }),
    };
    tasks.unserved = tasks.submitted - tasks.done - tasks.failed - tasks.cancelled;
    tasks
}

fn by_class(priority: Priority, cast: &Cast, lifecycles: &[Lifecycle]) -> Class {
    let members = cast
        .tasks
        .iter()
        .zip(lifecycles)
        .filter(|(named, _)| named.task.priority() == priority);
    let (mut done, mut lateness) = (0, Vec::new());
    let mut waits = Vec::new();
    for (named, lifecycle) in members {
        waits.extend(
            lifecycle
                .started
                .zip(lifecycle.submitted)
                .map(|(started, submitted)| started - submitted),
        );
        let Some(ended) = lifecycle.ended.filter(|_| lifecycle.phase == Some(Phase::Done)) else {
            continue;
        };
        done += 1;
        lateness.extend(named.task.due().map(|due| (ended - due.as_secs_f64()).max(0.0)));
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
        .filter(|((_, doing), _)| doing.task.is_some());
    let total: f64 = spans.map(|((from, _), to)| to - from).sum();
    // A sum of nothing is minus zero.
    if end > 0.0 && total > 0.0 {
        total / end
    } else {
        0.0
    }
}

fn per_robot(lifecycles: &[Lifecycle], robots: usize) -> Vec<f64> {
    let mut counts = vec![0.0; robots];
    done(lifecycles)
        .filter_map(|lifecycle| lifecycle.robot)
        .for_each(|robot| counts[robot] += 1.0);
    counts
}

fn messages(log: &RunLog, done: usize) -> Messages {
    let sum = |field: fn(&super::log::Traffic) -> u64| log.kinds.iter().map(field).sum::<u64>();
    let (sent, bytes) = (sum(|kind| kind.sent), sum(|kind| kind.bytes));
    let per_task = |amount: u64| per(amount as f64, done as f64);
    Messages {
        sent,
        delivered: sum(|kind| kind.delivered),
        lost: sum(|kind| kind.lost),
        bytes,
        per_task: per_task(sent),
        bytes_per_task: per_task(bytes),
    }
}

fn compute(decisions: u64, computing: Duration) -> Compute {
    let total = computing.as_secs_f64();
    Compute {
        decisions,
        micros_per_decision: per(total * 1e6, decisions as f64),
        total,
    }
}
