//! Carries out what the succession of witnesses, and the watch over absent ones, have decided.

use alloc::vec::Vec;

use crate::coordinator::Coordinator;
use crate::ledger::Entry;
use crate::node::Node;
use crate::node::witnesses::absence::Duty;
use crate::node::witnesses::succession::to_document;
use crate::planted::{self, Bug};
use crate::store::{Document, WITNESSES};
use crate::strategy::Distributed;
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Runs after every frame and timeout.
    pub(super) fn step_succession(&mut self, now: Time, travel: &mut dyn Travel) {
        if self.parts.rotation.rules().is_none() || self.me.gate.is_barred() {
            return;
        }
        self.follow_stored_edition(now);
        if !self.parts.rotation.is_due(now) {
            return;
        }
        let can_complete = self.can_complete_change(now);
        let neighbours = self.distributed.as_ref().map_or(0, Distributed::neighbour_count);
        if let Some(next) = self.succession().step(now, can_complete, neighbours) {
            let version = self.store.get(WITNESSES).map_or(0, Document::version);
            // A write that is refused or fails is tried again at the next look.
            let _ = self.with(now, travel, |node, cx| {
                node.write_document(WITNESSES, version, to_document(&next), cx)
            });
            if planted::is(Bug::EditionWithoutVote) {
                self.take_edition(next, now);
            }
            self.follow_stored_edition(now);
        }
    }

    fn follow_stored_edition(&mut self, now: Time) {
        if let Some(edition) = self.succession().read_document() {
            self.take_edition(edition.clone(), now);
            self.succession().announce(edition);
        }
    }

    /// Runs after every frame and timeout.
    pub(super) fn step_absences(&mut self, now: Time, travel: &mut dyn Travel) {
        self.obey_absences();
        let is_ready = self.config.is_witness(self.me.id) && self.is_ready();
        let coordinator = if is_ready { self.coordinator.as_ref() } else { None };
        match self
            .parts
            .attendance
            .step(coordinator.map(Coordinator::witness), &self.store, now)
        {
            Some(Duty::Write(decision)) => self.with(now, travel, |node, cx| {
                node.parts.decisions.write(decision, node.store, cx)
            }),
            Some(Duty::DropRecords) => self.drop_records(now, travel),
            None => {}
        }
    }

    pub(crate) fn obey_absences(&mut self) {
        self.parts
            .attendance
            .obey(&self.store, self.coordinator.as_mut(), &mut self.out);
    }

    /// Begins anew, under the next restart count, as a witness that has lost its tasks and commitments.
    fn drop_records(&mut self, now: Time, travel: &mut dyn Travel) {
        self.out.store(Entry::Dropped);
        self.leave(now, travel);
        let memory = self.coordinator.iter().flat_map(Coordinator::memory);
        let kept: Vec<Entry> = memory.filter(|entry| !entry.is_dropped_at(self.me.id)).collect();
        let mut coordinator = Coordinator::new(self.me.id, self.me.boot, &self.config);
        coordinator.recover(kept, &self.config);
        coordinator.forget();
        (self.coordinator, self.me.remembers) = (Some(coordinator), false);
        if !self.me.gate.asks() {
            self.enter(now, travel);
        }
    }
}
