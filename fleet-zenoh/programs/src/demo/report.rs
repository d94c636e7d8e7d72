//! The result of the demo: its times, and what the execution logs show.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

use fleet_site::protocol::{TaskState, to_json};
use serde::Serialize;
use serde_json::Value;

use super::children::Ended;
use super::news::Item;
use super::work;
use crate::log::{self, Verdict};
use crate::out::outln;

#[derive(Default)]
pub(super) struct Report {
    pub(super) robots: usize,
    /// Until all were there.
    pub(super) starting: Duration,
    /// Until the first tasks were accepted by a majority.
    pub(super) accepting: Duration,
    /// Until all tasks had ended.
    pub(super) working: Duration,
    pub(super) stopping: Duration,
    /// From each kill to the next award.
    pub(super) kills: Vec<Duration>,
    /// Seconds of processor time.
    pub(super) cpu: f64,
    pub(super) ended: Ended,
    pub(super) rollouts: Vec<RolledOut>,
    tasks: u32,
    /// How many tasks are in each phase.
    phases: BTreeMap<String, usize>,
    /// Tasks that no orchestrator knows.
    lost: Vec<String>,
    verdict: Verdict,
    /// From submission to the beginning of the work, shortest first.
    waits: Vec<f64>,
    /// From the submission of the first tasks to the first award of each, and to its claim.
    awarded: Vec<f64>,
    claimed: Vec<f64>,
}

/// What came of one rollout.
#[derive(Debug, Serialize)]
pub(super) struct RolledOut {
    pub(super) version: String,
    pub(super) stage: String,
    pub(super) reason: Option<String>,
    /// The robots that it reached.
    pub(super) robots: usize,
    pub(super) seconds: u64,
    pub(super) tasks_done: usize,
    pub(super) tasks_meanwhile: usize,
    pub(super) longest_pause: f64,
}

/// The report as JSON. Times are in seconds.
#[derive(Serialize)]
struct Figures<'a> {
    robots: usize,
    tasks: u32,
    phases: &'a BTreeMap<String, usize>,
    lost: &'a [String],
    overlaps: &'a [String],
    repeated: &'a [String],
    accepted_within: f64,
    working: f64,
    starting: f64,
    stopping: f64,
    awarded: Times,
    claimed: Times,
    submitted_to_running: Times,
    rollouts: &'a [RolledOut],
    next_award: Vec<f64>,
    cpu_seconds: f64,
    ended: Ended,
}

#[derive(Serialize)]
struct Times {
    count: usize,
    p50: f64,
    p99: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    rate: Option<f64>,
}

impl Report {
    /// From what the orchestrators keep, what they told, and what the robots wrote down.
    pub(super) fn judge(
        &mut self,
        tasks: u32,
        records: &[TaskState],
        news: &[Item],
        since: f64,
        logs: &[PathBuf],
    ) -> Result<(), String> {
        self.tasks = tasks;
        self.verdict = log::judge(&log::read(logs)?);
        let known: BTreeMap<&str, &TaskState> = records
            .iter()
            .map(|record| (record.task.id.as_str(), record))
            .collect();
        for k in 0..tasks {
            let id = work::id(k);
            let Some(record) = known.get(id.as_str()) else {
                self.lost.push(id);
                continue;
            };
            *self.phases.entry(record.phase.clone()).or_default() += 1;
            if let Some(begun) = self.verdict.begun.get(&id) {
                self.waits.push((begun - record.submitted).max(0.0));
            }
        }
        self.waits.sort_by(f64::total_cmp);
        let first = |what: &[&str]| {
            let mut seen = BTreeSet::new();
            let told = news.iter().filter(|item| what.contains(&item.what.as_str()));
            let mut times: Vec<f64> = told
                .filter(|item| seen.insert(&item.task))
                .map(|item| item.at - since)
                .collect();
            times.sort_by(f64::total_cmp);
            times
        };
        self.awarded = first(&["awarded"]);
        self.claimed = first(&["held", "running", "done"]);
        Ok(())
    }

    /// Whether what is promised held.
    pub(super) fn check(&self) -> Result<(), String> {
        let done = self.phases.get("done").copied().unwrap_or(0);
        let mut broken = Vec::new();
        if done != self.tasks as usize {
            broken.push(format!("{done} of {} tasks are done", self.tasks));
        }
        if !self.lost.is_empty() {
            broken.push(format!("lost: {}", self.lost.join(", ")));
        }
        if !self.verdict.overlaps.is_empty() {
            broken.push(format!(
                "two robots at one task: {}",
                self.verdict.overlaps.join("; ")
            ));
        }
        if self.ended.badly + self.ended.killed > 0 {
            broken.push(format!("processes that did not end well: {:?}", self.ended));
        }
        match broken.is_empty() {
            true => Ok(()),
            false => Err(broken.join("\n")),
        }
    }

    pub(super) fn print(&self, as_json: bool) {
        if as_json {
            return crate::out::data(&self.json());
        }
        if self.tasks > 0 {
            self.print_work();
        }
        outln!(
            "stopped               {} in good order, {} with an error, {} killed",
            self.ended.well,
            self.ended.badly,
            self.ended.killed
        );
    }

    /// Sums up a demo that has passed its [check](Self::check), and suggests `--stay` to those who have not tried it.
    pub(super) fn print_success(&self, has_stayed: bool) {
        match self.tasks {
            0 => outln!("All programs have stopped without an error."),
            tasks => outln!(
                "The fleet finished {tasks} of {tasks} tasks in {:.1} s, and no two robots worked on a task at once.",
                self.working.as_secs_f64()
            ),
        }
        if !has_stayed {
            outln!("To watch a fleet at work in your browser, run: demo --stay");
        }
    }

    fn print_work(&self) {
        let phases: Vec<String> = self
            .phases
            .iter()
            .map(|(phase, count)| format!("{count} {phase}"))
            .collect();
        outln!(
            "tasks                 {}: {}; lost {}",
            self.tasks,
            phases.join(", "),
            self.lost.len()
        );
        outln!(
            "accepted              a majority had stored the first batch of tasks after {:.2} s",
            self.accepting.as_secs_f64()
        );
        for rollout in &self.rollouts {
            let RolledOut { version, stage, .. } = rollout;
            outln!(
                "version {version:<14}{stage} after {} s; it reached {} robots; {} tasks done meanwhile, longest pause {:.1} s",
                rollout.seconds,
                rollout.robots,
                rollout.tasks_meanwhile,
                rollout.longest_pause
            );
        }
        for (what, times) in [("awarded", &self.awarded), ("claimed", &self.claimed)] {
            if times.is_empty() {
                continue; // where robots choose for themselves nobody awards
            }
            outln!(
                "{what:<21} {} seen; half after {:.2} s, 99 % after {:.2} s; {:.0} tasks a second for the first half, {:.0} for the first 90 %",
                times.len(),
                at(times, 0.5),
                at(times, 0.99),
                rate(times, 0.5),
                rate(times, 0.9)
            );
        }
        outln!(
            "submitted to running  p50 {:.2} s, p99 {:.2} s, of {}",
            at(&self.waits, 0.5),
            at(&self.waits, 0.99),
            self.waits.len()
        );
        let each = self.working.as_secs_f64() / f64::from(self.tasks.max(1));
        outln!(
            "time                  {:.1} s for all, {:.1} ms a task; {:.1} s to start, {:.1} s to stop",
            self.working.as_secs_f64(),
            each * 1e3,
            self.starting.as_secs_f64(),
            self.stopping.as_secs_f64()
        );
        outln!(
            "two robots at a task  {}; run again after a robot had finished it {}",
            self.verdict.overlaps.len(),
            self.verdict.repeated.len()
        );
        if !self.kills.is_empty() {
            let mut kills: Vec<f64> = self.kills.iter().map(Duration::as_secs_f64).collect();
            kills.sort_by(f64::total_cmp);
            outln!(
                "kills of the leader   {}; next award after {:.2} s (median), {:.2} s (longest)",
                kills.len(),
                at(&kills, 0.5),
                at(&kills, 1.0)
            );
        }
        let (cores, share) = self.cores();
        outln!(
            "processors            {:.1} s used by {} processes, {:.0} % of {cores}",
            self.cpu,
            self.robots + super::ORCHESTRATORS,
            share * 100.0
        );
    }

    fn cores(&self) -> (usize, f64) {
        let cores = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
        (
            cores,
            self.cpu / ((self.starting + self.working).as_secs_f64() * cores as f64),
        )
    }

    fn json(&self) -> Value {
        let times = |sorted: &[f64], rate| Times {
            count: sorted.len(),
            p50: at(sorted, 0.5),
            p99: at(sorted, 0.99),
            rate,
        };
        to_json(&Figures {
            robots: self.robots,
            tasks: self.tasks,
            phases: &self.phases,
            lost: &self.lost,
            overlaps: &self.verdict.overlaps,
            repeated: &self.verdict.repeated,
            accepted_within: self.accepting.as_secs_f64(),
            working: self.working.as_secs_f64(),
            starting: self.starting.as_secs_f64(),
            stopping: self.stopping.as_secs_f64(),
            awarded: times(&self.awarded, Some(rate(&self.awarded, 0.9))),
            claimed: times(&self.claimed, Some(rate(&self.claimed, 0.9))),
            submitted_to_running: times(&self.waits, None),
            rollouts: &self.rollouts,
            next_award: self.kills.iter().map(Duration::as_secs_f64).collect(),
            cpu_seconds: self.cpu,
            ended: self.ended,
        })
    }
}

/// The value below which such a share of them is.
fn at(sorted: &[f64], share: f64) -> f64 {
    let place = (sorted.len() as f64 * share).ceil() as usize;
    sorted.get(place.max(1) - 1).copied().unwrap_or(f64::NAN)
}

/// How many a second, until such a share of them had happened.
fn rate(sorted: &[f64], share: f64) -> f64 {
    sorted.len() as f64 * share / at(sorted, share).max(1e-3)
}
