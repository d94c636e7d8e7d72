//! The logs of several orchestrators, merged into one history of the fleet. All its lines are in memory.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::PathBuf;

use fleet_core::{Abilities, Phase};
use fleet_encryption::Keys;

use super::read::{ReadError, read, unreadable};
use super::{Header, Line, LogEvent, Progress, TaskDetails};

/// Seconds by which orchestrators may disagree on when one task was submitted.
const SAME_TASK: f64 = 600.0;

/// What happened in a period.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct History {
    /// The header of the last file that begins before the period ends.
    pub header: Option<Header>,
    /// The tasks, by name. Some may have no line in the period. A later task with the same name is `NAME (2)`.
    pub tasks: BTreeMap<String, TaskDetails>,
    /// The abilities of the robots, by name.
    pub robots: BTreeMap<String, Abilities>,
    /// The events in order of time, each once. Notes start with the name of their orchestrator.
    pub lines: Vec<Line>,
    /// Damage that was skipped.
    pub damage: Vec<String>,
    /// The current key in `tasks`, for names that were used again.
    renamed: BTreeMap<String, String>,
}

impl History {
    /// Reads the part of the `logs` that lies in `period`. A log is a folder or a file.
    ///
    /// # Errors
    /// If a log cannot be read, or the logs are of different fleets.
    pub fn read(logs: &[PathBuf], keys: &Keys, period: &Range<f64>) -> Result<Self, ReadError> {
        let (mut history, mut covered) = (History::default(), Vec::new());
        for log in logs {
            let fleet = history.header.as_ref().map(|header| header.fleet.clone());
            let mut runs = BTreeMap::<u32, Range<f64>>::new();
            let damage = read(log, keys, |line| {
                let at = line.at;
                history.add(line, period, &covered);
                let run = history.header.as_ref().map_or(0, |header| header.run);
                if period.contains(&at) {
                    let span = runs.entry(run).or_insert(at..at);
                    *span = span.start.min(at)..span.end.max(at.next_up());
                }
            })?;
            if let Some((fleet, header)) = fleet.zip(history.header.as_ref())
                && fleet != header.fleet
            {
                return Err(unreadable(
                    log,
                    format!("is of the fleet {}, not {fleet}", header.fleet),
                ));
            }
            history.damage.extend(damage);
            covered.extend(runs.into_values());
        }
        history.lines.sort_by(|a, b| a.at.total_cmp(&b.at));
        history.drop_repeated_phases();
        Ok(history)
    }

    fn add(&mut self, Line { at, entry }: Line, period: &Range<f64>, covered: &[Range<f64>]) {
        match entry {
            _ if at >= period.end => {}
            LogEvent::Log(header) => self.header = Some(*header),
            LogEvent::Task(details) => self.describe(*details),
            LogEvent::Robot { robot, abilities } => self.robots.entry(robot).or_default().extend(abilities),
            LogEvent::Unknown => {}
            _ if at < period.start => {}
            // Every orchestrator sees the robots. The first log that covers a moment counts.
            LogEvent::State(_)
            | LogEvent::Gone { .. }
            | LogEvent::Joined { .. }
            | LogEvent::Messages { .. }
                if covered.iter().any(|span| span.contains(&at)) => {}
            LogEvent::Note { text, fault } => {
                let node = self.header.as_ref().map_or("?", |header| &header.node);
                let entry = LogEvent::Note {
                    text: format!("{node}: {text}"),
                    fault,
                };
                self.lines.push(Line { at, entry });
            }
            mut entry => {
                if let Some(task) = entry.task_mut()
                    && let Some(name) = self.renamed.get(task)
                {
                    task.clone_from(name);
                }
                self.lines.push(Line { at, entry });
            }
        }
    }

    /// A fleet forgets ended tasks, so a daily job may use the same name each day.
    fn describe(&mut self, mut details: TaskDetails) {
        let (name, mut uses) = (details.task.clone(), 1);
        self.renamed.remove(&name);
        while self
            .tasks
            .get(&details.task)
            .is_some_and(|other| (other.submitted - details.submitted).abs() > SAME_TASK)
        {
            uses += 1;
            details.task = format!("{name} ({uses})");
            self.renamed.insert(name.clone(), details.task.clone());
        }
        self.tasks.insert(details.task.clone(), details);
    }

    /// Every orchestrator logs every phase, some much later. Keeps the lines that take a task further.
    fn drop_repeated_phases(&mut self) {
        let mut reached = BTreeMap::new();
        self.lines.retain(|line| {
            let (task, epoch, phase) = match &line.entry {
                LogEvent::Accepted { task } => (task, 0, Phase::Submitted),
                LogEvent::Phase(progress) => (&progress.task, progress.epoch, progress.to_phase()),
                _ => return true,
            };
            let (step, last) = (
                Some((phase.is_terminal(), epoch, phase)),
                reached.entry(task.clone()).or_default(),
            );
            let is_further = step > *last;
            if is_further {
                *last = step;
            }
            is_further
        });
    }
}

impl Progress {
    /// Returns the phase as the library has it.
    pub fn to_phase(&self) -> Phase {
        let running = Phase::Running(self.stops_done.unwrap_or(0));
        let failed = Phase::Failed(self.reason.clone().unwrap_or_default());
        let phases = [Phase::Held, running, failed, Phase::Cancelled, Phase::Done];
        phases
            .into_iter()
            .find(|phase| phase.name() == self.phase)
            .unwrap_or(Phase::Open)
    }
}
