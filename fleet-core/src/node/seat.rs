//! A node goes by another set of witnesses: it takes a seat among them, keeps it, or gives it up.

use alloc::vec::Vec;

use super::Node;
use crate::edition::Edition;
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::output::Event;
use crate::store;
use crate::strategy::Coordinator;
use crate::time::Time;

impl Node {
    /// Goes by these witnesses from now on. A node that joins them `is_newcomer` if no earlier start of it can have voted.
    pub(super) fn go_by(&mut self, edition: &Edition, is_newcomer: bool, now: Time) {
        let before = self.config.witness_set();
        self.config.set_witnesses(edition);
        let quorum = edition.quorum();
        if edition.names(self.id) && !before.names(self.id) {
            self.take_seat(is_newcomer);
            self.gate.introduce_soon(now);
        } else if let Some(coordinator) = &mut self.coordinator {
            coordinator.change_quorum(quorum.clone(), now);
        }
        // In the editions that this node has missed, a witness may have left and come back without its memory.
        let is_next = edition.number.checked_sub(1) == Some(before.number);
        self.extensions
            .store
            .keep_peers(|witness| is_next && edition.names(witness));
        for witness in quorum.all().iter().filter(|witness| !before.names(**witness)) {
            self.hearing.expect(*witness, now);
        }
        if let Some(robot) = &mut self.robot {
            robot.change_quorum(quorum);
        }
        self.refresh_config();
    }

    /// Goes by a later edition on which the fleet has agreed, and writes that down.
    pub(super) fn take_edition(&mut self, edition: Edition, now: Time) {
        let mut config = self.config.clone();
        config.set_witnesses(&edition);
        let makes_observer_vote = self.extensions.observer.is_some() && edition.names(self.id);
        if edition.number <= self.config.edition || config.check().is_err() || makes_observer_vote {
            return;
        }
        self.out.store(Entry::Witnesses(edition.clone()));
        let was_witness = self.config.is_witness(self.id);
        self.go_by(&edition, edition.offered_boot == Some(self.boot), now);
        if was_witness && !edition.names(self.id) {
            self.give_up_seat();
            self.extensions.rotation.retired = Some(now);
        }
        self.out.event(Event::Witnesses(edition.clone()));
        self.extensions.rotation.note_edition(edition, now);
    }

    /// The node has just taken over the settings of a witness, whose set may be older than the one that it had `before`.
    pub(super) fn keep_later_edition(&mut self, before: &Edition, now: Time) {
        let told = self.config.witness_set();
        if self.extensions.rotation.rules.is_some() && told.number != before.number {
            self.config.set_witnesses(before);
            self.take_edition(told, now);
        }
    }

    /// Takes the editions out of a journal's `entries`, and with them what the node has stored in seats that it has given up.
    pub(super) fn recover_seat(&mut self, entries: &mut Vec<Entry>) {
        let (me, mut is_witness) = (self.id, self.config.is_witness(self.id));
        let (mut kept, mut latest) = (Vec::with_capacity(entries.len()), None);
        for entry in entries.drain(..) {
            let Entry::Witnesses(edition) = entry else {
                kept.push(entry);
                continue;
            };
            if is_witness != edition.names(me) {
                is_witness = !is_witness;
                kept.retain(|entry| is_of_robot(entry, me));
                kept.extend(is_witness.then_some(Entry::Lost));
            }
            latest = Some(edition);
        }
        *entries = kept;
        let Some(edition) = latest.filter(|edition| edition.number >= self.config.edition) else {
            return;
        };
        self.config.set_witnesses(&edition);
        let has_ledger = is_witness || self.extensions.observer.is_some();
        self.coordinator = has_ledger.then(|| Coordinator::new(me, self.boot, &self.config));
        if let Some(robot) = &mut self.robot {
            robot.change_quorum(edition.quorum());
        }
        self.extensions.rotation.edition = Some(edition);
    }

    fn take_seat(&mut self, is_newcomer: bool) {
        let mut config = self.config.clone();
        config.strategy = self.regime.strategy;
        let mut coordinator = Coordinator::new(self.id, self.boot, &config);
        if is_newcomer {
            coordinator.begin_as_newcomer();
        } else {
            coordinator.forget();
        }
        (self.coordinator, self.remembers) = (Some(coordinator), false);
        self.extensions.resources.forget_as_witness();
        self.extensions.movement.begin_anew(true);
    }

    fn give_up_seat(&mut self) {
        self.coordinator = None;
        let parts = &mut self.extensions;
        parts.store.retire();
        parts.halts.retire(self.id.robot(), &parts.store);
        parts.resources.forget_as_witness();
        parts.movement.begin_anew(false);
        (parts.orders, parts.observers, parts.attendance) = Default::default();
    }
}

/// Whether the robot `me` would have this entry if it had never been a witness.
fn is_of_robot(entry: &Entry, me: NodeId) -> bool {
    match entry {
        Entry::Halt(flag) => flag.robot == me.robot(),
        Entry::Commitment(commitment) => commitment.robot() == me.robot(),
        Entry::Document { name, .. } => store::is_kept_by_robots(name),
        _ => false,
    }
}
