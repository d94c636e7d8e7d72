//! The messages and the timers of a witness: which part takes each.

use alloc::vec::Vec;

use super::recovery::Recovery;
use super::{Entry, Witness};
use crate::ids::{NodeId, TaskId};
use crate::message::Between;
use crate::time::Time;

impl Witness {
    /// Handles a message from another witness, whose settings have this `edition`.
    pub fn handle(&mut self, from: NodeId, edition: u32, message: Between, now: Time) {
        self.begin(now);
        // What a witness that was left behind takes for open may have ended, and be forgotten.
        let is_stale = self.peers.is_left_behind(from) && !matches!(message, Between::Recover { .. });
        if is_stale || !self.peers.receive_edition(from, edition, now) {
            return;
        }
        // What one set of witnesses agrees on is nothing to another; what is over, is over.
        let of_this_set = edition == self.rules.panel.edition();
        if !of_this_set && !matches!(message, Between::Digest(_) | Between::Ended(_) | Between::Ask(_)) {
            return;
        }
        match message {
            Between::Digest(digest) => self.on_digest(from, digest, of_this_set, now),
            Between::Records { records, scope, echo } => self.on_records(from, &records, scope, echo, now),
            Between::Ask(tasks) => self.on_ask(from, &tasks),
            Between::Since { boot, from: number } if boot == self.boot => self.on_since(from, number),
            Between::Since { .. } => {}
            Between::Settled {
                boot,
                from: number,
                tasks,
            } => self.on_settled(from, boot, number, &tasks),
            Between::Ended(ended) => ended
                .into_iter()
                .for_each(|(task, state)| self.on_ended(task, &state, now)),
            Between::Prepare { task, epoch, end } => self.on_prepare(from, task, epoch, end, now),
            Between::Prepared { task, epoch, promise } => self.on_prepared(from, task, epoch, promise, now),
            Between::Recover { boot, after } => self.on_recover(from, boot, after),
            Between::Drains(_) => {} // the coordinator's
            Between::Memory { boot, .. } if boot != self.boot => {}
            Between::Memory {
                after,
                records,
                progress,
                ended,
                more,
                ready,
                ..
            } => {
                self.on_memory(from, after, records, ended, more, ready, now);
                for (task, stops) in progress {
                    self.note_progress(task, stops);
                }
            }
        }
    }

    /// Returns when to call [`tick`](Self::tick) at the latest; `None` if nothing is due. Before the first call with a
    /// time that is at once.
    pub fn next_timeout(&self) -> Option<Time> {
        if self.born.is_none() {
            return Some(Time::ZERO); // all timers start with the first call
        }
        let pending = self.pending.values().map(|pending| pending.next).min();
        let rulings = self.rulings.values().map(|ruling| ruling.next).min();
        let owed = self.owed.values().map(|owed| owed.at).min();
        let peers = [
            self.peers.next_beat(),
            self.peers.next_suspicion(self.me, &self.rules),
        ];
        let times = [pending, rulings, owed, self.next_tidying()]
            .into_iter()
            .chain(peers);
        times.flatten().min()
    }

    /// Does what is due at `now`. A late call does no harm, and an early one does nothing.
    pub fn tick(&mut self, now: Time) {
        self.begin(now);
        // After a restart, an empty journal counts as lost. The witness would then need all others to go on.
        if core::mem::take(&mut self.is_journal_empty)
            && self.recovery.is_none()
            && !self.peers.ids().is_empty()
        {
            self.store(Entry::Regained);
        }
        let due: Vec<TaskId> = self
            .pending
            .iter()
            .filter(|(_, m)| m.next <= now)
            .map(|(task, _)| *task)
            .collect();
        due.into_iter().for_each(|task| self.repeat_or_rule(task, now));
        self.tick_rulings(now);
        self.tick_peers(now);
        self.tidy(now);
    }

    fn tick_peers(&mut self, now: Time) {
        let regained = |recovery: &Recovery| recovery.has_memory && recovery.until <= now;
        if self.recovery.take_if(|recovery| regained(recovery)).is_some() {
            self.store(Entry::Regained);
        }
        if !self.peers.tick(now) {
            return;
        }
        let remembers = self.is_ready();
        let pace = if remembers {
            self.rules.heartbeat
        } else {
            self.rules.retry
        };
        self.peers.beat_at(now + pace);
        self.beat(now);
        self.ask_for_missing();
        if !remembers {
            self.ask_for_memory(now);
        }
    }
}
