//! Recurring work: rounds of tasks that come due by a calendar.
//!
//! Give every witness the same [`Timetable`], and call [`Recurring::submit_due`] about once a second. The witness that
//! leads submits each round.
//!
//! **No round runs twice.** The ids of its tasks follow from its moment, and witnesses ignore an id that they know. They
//! know it for [`remember`](crate::Config::remember), and no round is submitted later than half of that. The other
//! half allows for wrong calendars. So a restart or a new leader needs no stored progress.

use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::ids::TaskId;
use crate::ledger::TaskState;
use crate::node::turn::Turn;
use crate::strategy::SubmitError;
use crate::task::Task;
use crate::time::UtcTime;

/// After an outage, only so many of the latest rounds are caught up.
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

/// A round that a witness has tried to submit.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Submitted {
    /// When the round was due.
    pub moment: UtcTime,
    /// The tasks that the witness refused. It tries them again at each call, until the round is too late.
    pub refused: Vec<(TaskId, SubmitError)>,
}

/// Submits the rounds of one timetable.
#[derive(Clone, Debug)]
pub struct Recurring<T> {
    timetable: T,
    catch_up: Duration,
    missed: Missed,
    /// The latest round, once it and those before it need nothing more. This only saves work.
    complete: Option<UtcTime>,
}

impl<T: Timetable> Recurring<T> {
    /// Creates recurring work. A round that is later than `catch_up` is skipped. Allow at least for a change of leader.
    pub const fn new(timetable: T, catch_up: Duration, missed: Missed) -> Self {
        Recurring {
            timetable,
            catch_up,
            missed,
            complete: None,
        }
    }

    /// Returns the timetable.
    pub const fn timetable(&self) -> &T {
        &self.timetable
    }

    /// Submits the rounds that are due at `now` and that this node does not know, if it leads a majority.
    pub fn submit_due(&mut self, turn: &mut Turn<'_>, now: UtcTime) -> Vec<Submitted> {
        // A witness that is cut off would keep its rounds, and bring them all when the link is back.
        if !turn.leads() || !turn.node.hears_majority() {
            return Vec::new();
        }
        let due = self.due(now, self.catch_up.min(turn.node.config().remember / 2));
        let (mut submitted, mut is_complete) = (Vec::new(), true);
        for moment in due.iter().rev().copied() {
            let mut tasks = self.timetable.tasks(moment);
            let state = |task: &Task| turn.node.state(task.id());
            // A former leader may have submitted a part of the round.
            let has_begun = tasks.iter().any(|task| state(task).is_some());
            if self.missed == Missed::Latest && moment != due[0] && !has_begun {
                continue;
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
                });
            }
        }
        submitted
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
