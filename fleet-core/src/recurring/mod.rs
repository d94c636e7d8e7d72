//! Recurring work: rounds of tasks that come due by a calendar.
//!
//! Give every witness the same [`Timetable`], and call [`Recurring::submit_due`] about once a second. The witness that
//! leads submits each round.
//!
//! **No round runs twice.** The ids of its tasks follow from its moment, and witnesses ignore an id that they know. They
//! know it for [`remember`](crate::Config::remember), and no round is submitted later than half of that. The other
//! half allows for wrong calendars. So a restart or a new leader needs no stored progress.
//!
//! Rounds that [skip while the last one is open](Recurring::skipping_overlap) are the exception. A majority stores each
//! such decision first, so every leader goes by it.

mod decider;

use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use decider::{Decider, Decision};

use crate::coordinator::SubmitError;
use crate::ids::TaskId;
use crate::ledger::TaskState;
use crate::node::turn::Turn;
use crate::task::Task;
use crate::time::UtcTime;

/// After an outage, only this many of the latest rounds are caught up.
pub const MOST_MISSED: usize = 100;

/// When rounds are due, and which tasks they have.
pub trait Timetable {
    /// Returns the last moment at or before `at` at which a round is due.
    fn latest(&self, at: UtcTime) -> Option<UtcTime>;

    /// Returns the tasks of the round at `moment`, predecessors first. They must be the same on every witness, and have
    /// ids that no other round has.
    fn tasks(&self, moment: UtcTime) -> Vec<Task>;
}

/// Which rounds are caught up if several were missed.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Missed {
    /// Only the latest missed round is submitted.
    #[default]
    Latest,
    /// All missed rounds are submitted, up to [`MOST_MISSED`].
    All,
}

/// A round that a witness has tried to submit, or has skipped.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Submitted {
    /// When the round was due.
    pub moment: UtcTime,
    /// The tasks that the witness refused. It tries them again at each call, until the round is too late.
    pub refused: Vec<(TaskId, SubmitError)>,
    /// If the round is [skipped](Recurring::skipping_overlap): when the round was due that is still open. Only the
    /// witness that has decided so tells of it, and only once.
    pub skipped_for: Option<UtcTime>,
}

/// Submits the rounds of one timetable.
#[derive(Clone, Debug)]
pub struct Recurring<T> {
    timetable: T,
    catch_up: Duration,
    missed: Missed,
    /// The latest round, once it and those before it need nothing more. This only saves work.
    complete: Option<UtcTime>,
    /// Only if rounds skip while the last one is open.
    decider: Option<Decider>,
}

impl<T: Timetable> Recurring<T> {
    /// Creates recurring work. A round that is later than `catch_up` is skipped. Allow at least for a change of leader.
    pub const fn new(timetable: T, catch_up: Duration, missed: Missed) -> Self {
        Recurring {
            timetable,
            catch_up,
            missed,
            complete: None,
            decider: None,
        }
    }

    /// Makes a round skip if a task of the last round that ran has not ended. A skipped round is never submitted.
    ///
    /// `name` tells this timetable from the others of the fleet: give the same short one at every witness. A round is
    /// submitted one call after it was decided, and the timetables of a fleet take turns at deciding. Allow for that
    /// in `catch_up`.
    #[must_use]
    pub fn skipping_overlap(mut self, name: &str) -> Self {
        self.decider = Some(Decider::new(name.into()));
        self
    }

    /// Returns the timetable.
    pub const fn timetable(&self) -> &T {
        &self.timetable
    }

    /// Submits the rounds that are due at `now` and that this node does not know, if it leads a majority.
    pub fn submit_due(&mut self, turn: &mut Turn<'_>, now: UtcTime) -> Vec<Submitted> {
        let stored = self
            .decider
            .as_mut()
            .and_then(|decider| decider.take_stored(turn.node));
        let skipped = stored.filter(|decision| decision.ran != decision.decided);
        let mut submitted = Vec::from_iter(skipped.map(|decision| Submitted {
            moment: decision.decided,
            refused: Vec::new(),
            skipped_for: Some(decision.ran),
        }));
        // A witness that is cut off would keep its rounds, and bring them all when the link is back.
        if !turn.leads() || !turn.node.hears_majority() {
            return submitted;
        }
        let due = self.due(now, self.catch_up.min(turn.node.config().remember / 2));
        let last = self.decider.as_ref().and_then(|decider| decider.last(turn.node));
        let mut is_complete = true;
        for moment in due.iter().rev().copied() {
            let mut tasks = self.timetable.tasks(moment);
            let state = |task: &Task| turn.node.state(task.id());
            // A former leader may have submitted a part of the round.
            let has_begun = tasks.iter().any(|task| state(task).is_some());
            let runs = has_begun || last.is_some_and(|last| last.ran == moment);
            if self.missed == Missed::Latest && moment != due[0] && !runs {
                continue;
            }
            if self.decider.is_some() && !runs {
                if last.is_some_and(|last| last.covers(moment, now, self.catch_up)) {
                    continue;
                }
                self.decide(moment, last, turn);
                break;
            }
            is_complete &= tasks
                .iter()
                .all(|task| state(task).is_some_and(TaskState::is_accepted));
            if is_complete {
                self.complete = Some(moment);
            }
            tasks.retain(|task| state(task).is_none());
            if !tasks.is_empty() {
                let refused = tasks
                    .into_iter()
                    .filter_map(|task| Some((task.id(), turn.submit(task).err()?)));
                submitted.push(Submitted {
                    moment,
                    refused: refused.collect(),
                    skipped_for: None,
                });
            }
        }
        submitted
    }

    /// Decides whether the round at `moment` runs.
    fn decide(&mut self, moment: UtcTime, last: Option<Decision>, turn: &mut Turn<'_>) {
        let is_open = |task: &Task| {
            turn.node
                .state(task.id())
                .is_some_and(|state| !state.phase.is_terminal())
        };
        let open = last.filter(|last| self.timetable.tasks(last.ran).iter().any(is_open));
        let (ran, decided) = (open.map_or(moment, |last| last.ran), moment);
        if let Some(decider) = &mut self.decider {
            decider.store(Decision { ran, decided }, turn);
        }
    }

    /// Returns the moments of the rounds that may need to be submitted, the latest first.
    fn due(&self, now: UtcTime, catch_up: Duration) -> Vec<UtcTime> {
        let before = |moment: &UtcTime| self.timetable.latest(*moment - Duration::from_micros(1));
        core::iter::successors(self.timetable.latest(now), before)
            // Compared for equality: a calendar that was wrongly a year ahead must not stop the rounds for a year.
            .take_while(|moment| now.since(*moment) <= catch_up && Some(*moment) != self.complete)
            .take(MOST_MISSED)
            .collect()
    }
}
