//! Tasks that have ended.
//!
//! A witness forgets an ended task in three steps. After `keep` its content goes, and a tombstone with its digest stays. After
//! `remember`, and when every other witness was seen to have the same open tasks since, no witness takes the task for
//! open any more. After another `remember`, in which the last frames from before have arrived or never will, the
//! tombstone goes. A task that open tasks come after is kept.
//!
//! These times are [uptime](super::uptime), so they outlast restarts. A witness that stays away is
//! [left behind](super::absence), and nobody waits for it.

use alloc::vec::Vec;
use core::time::Duration;

use super::uptime::{Dates, UptimeMark};
use super::{Entry, Witness};
use crate::ids::TaskId;
use crate::planted::{self, Bug};
use crate::record::TaskState;
use crate::sorted::Sort;
use crate::time::Time;

/// The marks in one `remember`. A restart takes the time since the last one off each age.
const MARKS: u32 = 64;

impl Witness {
    pub(super) fn on_ended(&mut self, task: TaskId, state: &TaskState, now: Time) {
        if !state.settled || !state.phase.is_terminal() {
            return;
        }
        if self.ledger.get(task).is_some() {
            self.change(task, now, |record| record.state.join(state));
        } else if self.ledger.state(task).is_none() && self.has_room() {
            self.leave_tombstone(task, state.clone(), now);
            self.changed(task, None, state.clone());
        }
    }

    fn leave_tombstone(&mut self, task: TaskId, state: TaskState, now: Time) {
        self.store(Entry::Buried {
            task,
            state: state.clone(),
        });
        self.contests.remove(&task);
        self.ledger.leave_tombstone(task, state);
        self.tombstones.push_back((self.uptime.at(now), task));
    }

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
    fn is_news(&self, task: TaskId) -> bool {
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

    /// When [`tidy`](Self::tidy) has work.
    pub(super) fn next_tidying(&self) -> Option<Time> {
        let ended = self.ended.front().map(|(at, _)| *at + self.keep());
        let tombstones = self.tombstones.front().filter(|(at, _)| self.is_agreed(*at));
        let remembered = tombstones.into_iter().chain(self.leaving.front());
        let times = remembered.map(|(at, _)| *at + self.rules.remember);
        let due = times.chain(ended).chain(self.next_mark()).min();
        due.map(|uptime| self.uptime.when(uptime))
    }

    fn next_mark(&self) -> Option<Time> {
        self.has_ended_tasks()
            .then(|| self.uptime.marked + self.mark_step())
    }

    fn is_agreed(&self, uptime: Time) -> bool {
        self.peers.all_are_over_it(self.uptime.when(uptime))
    }

    /// Keeps of what ended a while ago only how it ended, and nothing of what ended long ago if all others are
    /// known to have got over it: from then on nobody can bring it back.
    pub(super) fn tidy(&mut self, now: Time) {
        let uptime = self.uptime.at(now);
        while let Some((_, task)) = self.pop_ended(uptime) {
            if let Some(state) = self.ledger.get(task).map(|known| known.record.state.clone()) {
                self.leave_tombstone(task, state, now);
            }
        }
        while let Some((at, task)) = self.tombstones.front().copied() {
            if at + self.rules.remember > uptime || !self.is_agreed(at) {
                break;
            }
            self.tombstones.pop_front();
            self.ledger.note_agreement(task);
            self.leaving.push_back((uptime, task));
            self.agreed = Some(at);
        }
        self.forget(uptime);
        while self.log.front().is_some_and(|task| !self.is_news(*task)) {
            self.log.pop_front();
            self.log_from = self.log_from.saturating_add(1);
        }
        if self.next_mark().is_some_and(|at| at <= uptime) {
            self.uptime.marked = uptime;
            let agreed = self.agreed;
            self.store(Entry::Uptime(UptimeMark { uptime, agreed }));
        }
    }

    /// Frames that others sent before they got over it may still be on their way.
    fn forget(&mut self, uptime: Time) {
        let hasty = planted::is(Bug::ForgetTooEarly);
        while let Some((at, task)) = self.leaving.front().copied() {
            if at + self.rules.remember > uptime && !hasty {
                return;
            }
            self.leaving.pop_front();
            if self.ledger.is_needed(task) {
                self.leaving.push_back((uptime, task)); // live tasks wait for it
                return;
            }
            self.ledger.forget(task);
            self.has_forgotten = true;
            self.store(Entry::Forgotten(task));
        }
    }

    fn pop_ended(&mut self, uptime: Time) -> Option<(Time, TaskId)> {
        let due = self
            .ended
            .front()
            .is_some_and(|(at, _)| *at + self.keep() <= uptime);
        due.then(|| self.ended.pop_front()).flatten()
    }
}
