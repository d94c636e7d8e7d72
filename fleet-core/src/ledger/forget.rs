//! Tasks that have ended.
//!
//! A witness forgets an ended task in three steps. After `keep` its content goes, and a tombstone with its digest stays. After
//! `remember`, and when every other witness was seen to have the same open tasks since, no witness takes the task for
//! open any more. After another `remember`, in which the last frames from before have arrived or never will, the
//! tombstone goes. A task that open tasks come after is kept.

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
            self.log.push_back(task);
            self.changed(task, None, state.clone());
        }
    }

    fn leave_tombstone(&mut self, task: TaskId, state: TaskState, now: Time) {
        self.store(Entry::Buried {
            task,
            state: state.clone(),
        });
        self.contests.remove(&task);
        self.ledger.leave_tombstone(task, state, now);
        self.tombstones.push_back((now, task));
    }

    /// Keeps of what ended a while ago only how it ended, and nothing of what ended long ago if all others are
    /// known to have got over it: from then on nobody can bring it back.
    pub(super) fn tidy(&mut self, now: Time) {
        while let Some((_, task)) = self.pop_ended(now) {
            if let Some(state) = self.ledger.get(task).map(|known| known.record.state.clone()) {
                self.leave_tombstone(task, state, now);
            }
        }
        while let Some((at, task)) = self.tombstones.front().copied() {
            if at + self.rules.remember > now || !self.peers.all_are_over_it(at) {
                break;
            }
            self.tombstones.pop_front();
            self.leaving.push_back((now, task));
        }
        self.forget(now);
    }

    /// Frames that others sent before they got over it may still be on their way.
    fn forget(&mut self, now: Time) {
        let hasty = planted::is(Bug::ForgetTooEarly);
        while let Some((at, task)) = self.leaving.front().copied() {
            if at + self.rules.remember > now && !hasty {
                return;
            }
            self.leaving.pop_front();
            if self.ledger.is_needed(task) {
                self.leaving.push_back((now, task)); // live tasks wait for it
                return;
            }
            self.ledger.forget(task);
            self.has_forgotten = true;
            self.store(Entry::Forgotten(task));
            while self
                .log
                .front()
                .is_some_and(|task| self.ledger.state(*task).is_none())
            {
                self.log.pop_front();
                self.log_from = self.log_from.saturating_add(1);
            }
        }
    }

    fn pop_ended(&mut self, now: Time) -> Option<(Time, TaskId)> {
        let due = self.ended.front().is_some_and(|(at, _)| *at + self.keep() <= now);
        due.then(|| self.ended.pop_front()).flatten()
    }
}
