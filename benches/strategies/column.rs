//! What is told of each row.

use fleet_core::Objective;

use crate::plan::Planned;
use crate::run::Outcome;

/// One run, and what it is compared with.
#[derive(Clone, Copy)]
pub(crate) struct Judged<'a> {
    pub(crate) run: &'a Outcome,
    /// The lossless run of a coordinator.
    pub(crate) lossless: &'a Outcome,
    pub(crate) plan: &'a Planned,
    pub(crate) objective: &'a Objective,
}

impl Judged<'_> {
    /// A ratio, where it says anything: whoever leaves tasks undone drives less.
    fn ratio(self, own: f64, other: f64) -> Option<f64> {
        let whole = self.run.done == self.run.tasks && self.lossless.done == self.lossless.tasks;
        (whole && other > 0.0).then(|| own / other)
    }

    /// The objective's value for this many metres, and this mean flowtime and makespan in seconds. The other terms are zero,
    /// because no task is due and no robot has a battery.
    fn cost(self, metres: f64, flowtime: f64, makespan: f64) -> f64 {
        let weights = self.objective;
        weights.travel * metres + weights.flowtime * flowtime * self.run.tasks + weights.makespan * makespan
    }

    /// An amount for each task that was done.
    fn per_task(self, amount: f64) -> Option<f64> {
        (self.run.done > 0.0).then(|| amount / self.run.done)
    }
}

/// A number of each row.
pub(crate) struct Column {
    /// In files.
    pub(crate) key: &'static str,
    /// In tables.
    pub(crate) head: &'static str,
    pub(crate) says: &'static str,
    /// Behind the point.
    pub(crate) digits: usize,
    /// `None` where it makes no sense.
    pub(crate) of: fn(Judged<'_>) -> Option<f64>,
}

/// What the fleet did.
pub(crate) const RESULTS: &[Column] = &[
    Column {
        key: "done",
        head: "done",
        says: "tasks that were done",
        digits: 1,
        of: |judged| Some(judged.run.done),
    },
    Column {
        key: "unserved",
        head: "unserved",
        says: "tasks that were neither done nor failed when the run ended",
        digits: 1,
        of: |Judged { run, .. }| Some(run.tasks - run.done - run.failed),
    },
    Column {
        key: "failed",
        head: "failed",
        says: "tasks that were given up",
        digits: 1,
        of: |judged| Some(judged.run.failed),
    },
    Column {
        key: "metres",
        head: "metres",
        says: "the distance that all robots drove",
        digits: 0,
        of: |judged| Some(judged.run.metres),
    },
    Column {
        key: "metres_to_lossless",
        head: "/ lossless",
        says: "the metres, divided by those of `centralized` on a perfect network; only if all tasks were done",
        digits: 3,
        of: |judged| judged.ratio(judged.run.metres, judged.lossless.metres),
    },
    Column {
        key: "metres_to_plan",
        head: "/ plan",
        says: "the metres, divided by those of an offline plan for the whole problem",
        digits: 3,
        of: |judged| judged.ratio(judged.run.metres, judged.plan.metres),
    },
    Column {
        key: "flowtime",
        head: "flowtime s",
        says: "the mean time until an orchestrator knew that a task was done; unfinished tasks do not count",
        digits: 1,
        of: |judged| (judged.run.done > 0.0).then_some(judged.run.flowtime),
    },
    Column {
        key: "flowtime_to_lossless",
        head: "/ lossless",
        says: "the flowtime, divided by that of `centralized` on a perfect network",
        digits: 3,
        of: |judged| judged.ratio(judged.run.flowtime, judged.lossless.flowtime),
    },
    Column {
        key: "flowtime_to_plan",
        head: "/ plan",
        says: "the flowtime, divided by that of the offline plan, whose objective may ignore flowtime",
        digits: 3,
        of: |judged| judged.ratio(judged.run.flowtime, judged.plan.flowtime),
    },
    Column {
        key: "makespan",
        head: "makespan s",
        says: "when the last task was done",
        digits: 1,
        of: |judged| (judged.run.done > 0.0).then_some(judged.run.makespan),
    },
    Column {
        key: "cost_to_plan",
        head: "cost / plan",
        says: "the cost by --objective, divided by the cost of the offline plan",
        digits: 3,
        of: |judged @ Judged { run, plan, .. }| {
            judged.ratio(
                judged.cost(run.metres, run.flowtime, run.makespan),
                judged.cost(plan.metres, plan.flowtime, plan.makespan),
            )
        },
    },
];

/// What it took.
pub(crate) const EFFORT: &[Column] = &[
    Column {
        key: "awarded_95",
        head: "95 % awarded s",
        says: "when 95 % of the tasks had been assigned for the first time, by the leader's award or a robot's own claim",
        digits: 1,
        of: |judged| judged.run.awarded[0],
    },
    Column {
        key: "awarded_all",
        head: "all s",
        says: "when all tasks had been assigned for the first time",
        digits: 1,
        of: |judged| judged.run.awarded[1],
    },
    Column {
        key: "messages",
        head: "messages",
        says: "messages of all kinds for each task done; a message to several nodes counts once",
        digits: 1,
        of: |judged| judged.per_task(judged.run.messages),
    },
    Column {
        key: "copies",
        head: "copies",
        says: "messages for each task done, counted once for each receiver, but not for each hop",
        digits: 1,
        of: |judged| judged.per_task(judged.run.copies),
    },
    Column {
        key: "kilobytes",
        head: "kB",
        says: "the size of those copies, for each task done",
        digits: 2,
        of: |judged| judged.per_task(judged.run.bytes / 1e3),
    },
    Column {
        key: "again",
        head: "again",
        says: "awards beyond the first of each task",
        digits: 1,
        of: |judged| Some(judged.run.again),
    },
    Column {
        key: "refused",
        head: "refused",
        says: "awards and claims that a robot refused or withdrew, or whose task had already ended",
        digits: 1,
        of: |judged| Some(judged.run.refused),
    },
    Column {
        key: "restarted",
        head: "restarted",
        says: "tasks that robots set out for more than once, even if a robot only reordered its own tasks",
        digits: 1,
        of: |judged| Some(judged.run.restarted),
    },
    Column {
        key: "begun_by_two",
        head: "begun by two",
        says: "tasks that more than one robot set out for, one after the other or at once",
        digits: 1,
        of: |judged| Some(judged.run.begun_by_two),
    },
    Column {
        key: "worked_by_two",
        head: "worked by two",
        says: "tasks that more than one robot worked at, so that work was repeated",
        digits: 1,
        of: |judged| Some(judged.run.worked_by_two),
    },
];

/// What it took on this machine, which is another number each time.
pub(crate) const TIMES: &[Column] = &[
    Column {
        key: "cpu_ms",
        head: "CPU ms",
        says: "the time that all nodes computed for each task done, which is longer on a busy machine",
        digits: 2,
        of: |judged| judged.per_task(judged.run.computing * 1e3),
    },
    Column {
        key: "wall",
        head: "wall s",
        says: "the time that one run took to simulate",
        digits: 2,
        of: |judged| Some(judged.run.wall),
    },
];

/// What all columns mean.
pub(crate) fn legend() -> String {
    let line = |column: &Column| format!("  {:<15}{}\n", column.head, column.says);
    let part =
        |name: &str, columns: &[Column]| format!("{name}:\n{}", columns.iter().map(line).collect::<String>());
    format!(
        "Columns show the mean over the seeds, or '-' if a seed has no such figure.\n\n{}\n{}\n{}",
        part("Results", RESULTS),
        part("Effort", EFFORT),
        part(
            "Times on this machine (all other columns are the same in every run)",
            TIMES
        ),
    )
}
