//! How old the ended tasks of a witness are, also in its journal.

use alloc::vec::Vec;
use core::time::Duration;

use super::uptime::{Dates, UptimeMark};
use super::{Entry, Witness};
use crate::ids::TaskId;
use crate::sorted::Sort;
use crate::time::Time;

/// The marks in one `remember`. A restart takes the time since the last one off each age.
const MARKS: u32 = 64;

impl Witness {
    /// `task` is settled from now on.
    pub(super) fn note_end(&mut self, task: TaskId, now: Time) {
        self.ended.push_back((self.uptime.at(now), task));
        self.log.push_back(task);
    }

    /// Gives the ended tasks of a replayed journal their ages.
    pub(super) fn restore_ages(&mut self, dates: &Dates<TaskId>) {
        self.uptime = dates.uptime();
        let mut queues = [Vec::new(), Vec::new(), Vec::new()];
        for (task, at, agreed) in dates.dated() {
            match (self.ledger.tombstone(task), agreed) {
                (Some(_), Some(since)) => {
                    self.ledger.note_agreement(task);
                    queues[0].push((since, task));
                }
                (Some(_), None) => queues[1].push((at, task)),
                (None, _) if self.ledger.has_ended(task) => queues[2].push((at, task)),
                (None, _) => {}
            }
        }
        [self.leaving, self.tombstones, self.ended] = queues.map(|mut queue| {
            queue.order();
            queue.into()
        });
        let tasks = self.tombstones.iter().chain(&self.ended).map(|(_, task)| *task);
        self.log = tasks.filter(|task| self.is_news(*task)).collect();
    }

    /// Whether the others are to learn of this end from here. They would keep it anew if they had just forgotten it.
    pub(super) fn is_news(&self, task: TaskId) -> bool {
        match self.ledger.tombstone(task) {
            Some(tombstone) => !tombstone.is_agreed && tombstone.digest.is_some(),
            None => self.ledger.has_ended(task),
        }
    }

    /// The tasks that have ended, as the entries of a new journal. `entries_of` gives those of one task.
    pub(super) fn ended_memory<'a, I: Iterator<Item = Entry> + 'a>(
        &'a self,
        entries_of: impl Fn(TaskId) -> I + Copy + 'a,
    ) -> impl Iterator<Item = Entry> + 'a {
        let queues = [
            (&self.leaving, true),
            (&self.tombstones, false),
            (&self.ended, false),
        ];
        let runs = queues.into_iter().flat_map(move |(queue, is_agreed)| {
            let runs = self.uptime.runs(queue.iter().copied(), self.mark_step());
            runs.into_iter().flat_map(move |(tasks, at)| {
                let agreed = at.filter(|_| is_agreed);
                let mark = at.map(|uptime| Entry::Uptime(UptimeMark { uptime, agreed }));
                tasks.into_iter().flat_map(entries_of).chain(mark)
            })
        });
        let latest = Some(self.uptime.marked).filter(|at| *at > Time::ZERO);
        runs.chain(latest.map(|uptime| Entry::Uptime(UptimeMark { uptime, agreed: None })))
    }

    pub(super) fn mark_step(&self) -> Duration {
        (self.rules.remember / MARKS).max(self.rules.heartbeat)
    }

    /// The time that this witness has run at `now`, over all its starts.
    pub(crate) fn uptime(&self, now: Time) -> Time {
        self.born.map_or(self.uptime.marked, |_| self.uptime.at(now))
    }

    /// Whether it keeps a task that has ended.
    pub(crate) fn has_ended_tasks(&self) -> bool {
        !self.ended.is_empty() || self.ledger.remembered() > 0
    }
}
