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
        // An edition that the node has taken from the settings of a witness lacks the offer.
        if let Some(known) = &mut self.extensions.rotation.edition
            && known.number == edition.number
        {
            known.offered_boot = known.offered_boot.or(edition.offered_boot);
        }
        if edition.number <= self.config.edition || !self.fits_edition(&edition) {
            return;
        }
        let was_witness = self.config.is_witness(self.id);
        if was_witness && !edition.names(self.id) {
            self.pack_parcels();
        }
        self.out.store(Entry::Witnesses(edition.clone()));
        self.go_by(&edition, edition.offered_boot == Some(self.boot), now);
        if was_witness && !edition.names(self.id) {
            self.give_up_seat();
            self.extensions.rotation.retired = Some(now);
        }
        self.out.event(Event::Witnesses(edition.clone()));
        self.extensions.rotation.note_edition(edition, now);
    }

    /// Whether the node's settings are valid with these witnesses, and give no vote to an observer.
    pub(super) fn fits_edition(&self, edition: &Edition) -> bool {
        let mut config = self.config.clone();
        config.set_witnesses(edition);
        config.check().is_ok() && !(self.extensions.observer.is_some() && edition.names(self.id))
    }

    /// Goes by the `edition` of a fleet that is new to this node, whatever its number is. If that gives the node a seat, it lacks
    /// its memory, unless it `is_founder` and so knows that there is none.
    pub(super) fn begin_under(&mut self, edition: Edition, is_founder: bool, now: Time) {
        self.give_up_seat();
        if edition != self.config.witness_set() || self.extensions.rotation.edition.is_some() {
            self.out.store(Entry::Witnesses(edition.clone()));
            self.out.event(Event::Witnesses(edition.clone()));
            self.extensions.rotation.note_edition(edition.clone(), now);
        }
        self.go_by(&edition, false, now);
        if self.extensions.observer.is_some() {
            (self.extensions.store, self.extensions.halts, self.gate.register) = Default::default();
            self.coordinator = Some(Coordinator::new(self.id, self.boot, &self.config));
        } else if edition.names(self.id) {
            self.take_seat(false);
        }
        if let Some(coordinator) = self.coordinator.as_mut().filter(|_| is_founder) {
            self.out.store(Entry::Regained);
            coordinator.recover(alloc::vec![Entry::Regained], &self.config);
            self.remembers = true;
        }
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
            let (is_void, edition) = match entry {
                Entry::Witnesses(edition) => (is_witness != edition.names(me), Some(edition)),
                Entry::Unseated => (true, None),
                entry => {
                    kept.push(entry);
                    continue;
                }
            };
            if is_void {
                is_witness = edition
                    .as_ref()
                    .map_or(self.config.is_witness(me), |it| it.names(me));
                kept.retain(|entry| is_of_robot(entry, me));
                kept.extend(is_witness.then_some(Entry::Lost));
            }
            latest = edition;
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

    /// A witness with an empty journal takes halts while it waits to be let in. After a restart, those `entries` must not pass
    /// for a memory of what it has promised.
    pub(super) fn mark_lost_if_only_halted(&self, entries: &mut Vec<Entry>) {
        let has_peers = self.config.is_witness(self.id) && self.config.quorum().all().len() > 1;
        if has_peers && !entries.is_empty() && entries.iter().all(|entry| matches!(entry, Entry::Halt(_))) {
            entries.push(Entry::Lost);
        }
    }

    fn take_seat(&mut self, is_newcomer: bool) {
        let mut config = self.config.clone();
        config.strategy = self.regime.strategy;
        let mut coordinator = Coordinator::new(self.id, self.boot, &config);
        coordinator.forget();
        if is_newcomer {
            coordinator.note_newcomer();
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
