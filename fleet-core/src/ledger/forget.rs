//! Tasks that have ended.
//!
//! A witness forgets an ended task in three steps. After `keep` its content goes, and a tombstone with its digest stays. After
//! `remember`, and when every other witness was seen to have the same open tasks since, no witness takes the task for
//! open any more. After another `remember`, in which the last frames from before have arrived or never will, the
//! tombstone goes. A task that open tasks come after is kept.
//!
//! These times are [uptime](super::uptime), so they outlast restarts. A witness that stays away is
//! [left behind](super::absence), and nobody waits for it.

use super::uptime::UptimeMark;
use super::{Entry, Witness};
use crate::ids::TaskId;
use crate::planted::{self, Bug};
use crate::record::TaskState;
use crate::time::Time;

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
