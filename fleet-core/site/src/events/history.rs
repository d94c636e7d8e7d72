//! The logs of several orchestrators, merged into one history of the fleet. All its lines are in memory.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::PathBuf;

use fleet_core::{Abilities, Phase};
use fleet_encryption::Keys;

use super::conditions::Subject;
use super::read::{ReadError, read, unreadable};
use super::{Header, Line, LogEvent, Progress, ResourceDetails, TaskDetails};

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
    /// The resources, by name.
    pub resources: BTreeMap<String, ResourceDetails>,
    /// The events in order of time, each once. Notes start with the name of their orchestrator. Health, queues and
    /// rollouts that began before the period have a line at its first moment.
    pub lines: Vec<Line>,
    /// Damage that was skipped.
    pub damage: Vec<String>,
    /// The current key in `tasks`, for names that were used again.
    renamed: BTreeMap<String, String>,
    /// The last line of each condition before the period.
    earlier: BTreeMap<Subject, Line>,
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
            let mut runs = BTreeMap::<(u32, bool), Range<f64>>::new();
            let damage = read(log, keys, |line| {
                let (at, is_late) = (line.at, begins_late(&line.entry));
                history.add(line, period, &covered);
                let run = history.header.as_ref().map_or(0, |header| header.run);
                if period.contains(&at) {
                    runs.entry((run, is_late)).or_insert(at..at);
                    // The first late line begins their span, and any line extends it.
                    for ((_, late), span) in runs.range_mut((run, false)..=(run, true)) {
                        let start = if *late { span.start } else { span.start.min(at) };
                        *span = start..span.end.max(at.next_up());
                    }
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
            covered.extend(runs.into_iter().map(|((_, late), span)| (late, span)));
        }
        history.lines.sort_by(|a, b| a.at.total_cmp(&b.at));
        history.drop_repeated_phases();
        history.settle_conditions();
        Ok(history)
    }

    fn add(&mut self, Line { at, entry }: Line, period: &Range<f64>, covered: &[(bool, Range<f64>)]) {
        let is_late = begins_late(&entry);
        match entry {
            _ if at >= period.end => {}
            LogEvent::Log(header) => self.header = Some(*header),
            LogEvent::Task(details) => self.describe(*details),
            LogEvent::Robot { robot, abilities } => {
                crate::names::keep(&robot);
                self.robots.entry(robot).or_default().extend(abilities);
            }
            LogEvent::Unknown => {}
            LogEvent::Resource(details) => _ = self.resources.insert(details.name.clone(), *details),
            entry if at < period.start => {
                if let Some(subject) = entry.subject()
                    && self.earlier.get(&subject).is_none_or(|last| last.at <= at)
                {
                    self.earlier.insert(subject, Line { at, entry });
                }
            }
            // Every orchestrator sees the robots. The first log that covers a moment counts.
            LogEvent::State(_)
            | LogEvent::Gone { .. }
            | LogEvent::Left { .. }
            | LogEvent::Joined { .. }
            | LogEvent::Messages { .. }
            | LogEvent::Health(_)
            | LogEvent::Usage(_)
            | LogEvent::Rollout(_)
            | LogEvent::Update(_)
                if covered
                    .iter()
                    .any(|(late, span)| *late == is_late && span.contains(&at)) => {}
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

    /// Begins the period with the conditions that it inherits, and drops those that a new file only repeats.
    fn settle_conditions(&mut self) {
        let earlier = std::mem::take(&mut self.earlier).into_values();
        if let Some(at) = self.lines.first().map(|first| first.at) {
            self.lines.splice(..0, earlier.map(|line| Line { at, ..line }));
        }
        let mut latest = BTreeMap::new();
        self.lines.retain(|line| line.entry.is_news(&mut latest));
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

/// Whether a run writes such lines only once it has caught up. Until then the log of another orchestrator counts.
const fn begins_late(entry: &LogEvent) -> bool {
    matches!(
        entry,
        LogEvent::Usage(_) | LogEvent::Rollout(_) | LogEvent::Update(_)
    )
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
