//! A node goes by another set of witnesses: it takes a seat among them, keeps it, or gives it up.

use alloc::vec::Vec;

use super::parts::Parts;
use crate::coordinator::Coordinator;
use crate::edition::Edition;
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::node::Node;
use crate::node::part::Part;
use crate::output::Event;
use crate::planted::{self, Bug};
use crate::store;
use crate::time::Time;

impl Node {
    /// Goes by these witnesses from now on. A node that joins them `is_newcomer` if no earlier start of it can have voted.
    pub(crate) fn go_by(&mut self, edition: &Edition, is_newcomer: bool, now: Time) {
        let before = self.config.witness_set();
        self.config.set_witnesses(edition);
        let quorum = edition.quorum();
        if edition.names(self.me.id) && !before.names(self.me.id) {
            self.take_seat(is_newcomer);
            self.me.gate.introduce_soon(now);
        } else if let Some(coordinator) = &mut self.coordinator {
            coordinator.change_quorum(quorum.clone(), now);
        }
        // In the editions that this node has missed, a witness may have left and come back without its memory.
        let is_next = edition.number.checked_sub(1) == Some(before.number);
        self.store.keep_peers(|witness| is_next && edition.names(witness));
        for witness in quorum.all().iter().filter(|witness| !before.names(**witness)) {
            self.parts.hearing.expect(*witness, now);
        }
        if let Some(robot) = &mut self.robot {
            robot.change_quorum(quorum);
        }
        self.refresh_config();
    }

    /// Goes by a later edition on which the fleet has agreed, and writes that down.
    pub(super) fn take_edition(&mut self, edition: Edition, now: Time) {
        self.parts.rotation.complete_edition(&edition);
        if edition.number <= self.config.edition || !self.fits_edition(&edition) {
            return;
        }
        let was_witness = self.config.is_witness(self.me.id);
        if was_witness && !edition.names(self.me.id) {
            self.pack_parcels();
        }
        self.out.store(Entry::Witnesses(edition.clone()));
        self.go_by(&edition, edition.offered_boot == Some(self.me.boot), now);
        if was_witness && !edition.names(self.me.id) {
            self.give_up_seat();
            self.parts.rotation.note_retirement(now);
        }
        self.out.event(Event::Witnesses(edition.clone()));
        self.parts.rotation.note_edition(edition, now);
    }

    /// Whether the node's settings are valid with these witnesses, and give no vote to an observer.
    pub(super) fn fits_edition(&self, edition: &Edition) -> bool {
        let mut config = self.config.clone();
        config.set_witnesses(edition);
        config.check().is_ok() && !(self.me.is_observer && edition.names(self.me.id))
    }

    /// Goes by the `edition` of a fleet that is new to this node, whatever its number is. If that gives the node a seat, it lacks
    /// its memory, unless it `is_founder` and so knows that there is none.
    pub(super) fn begin_under(&mut self, edition: Edition, is_founder: bool, now: Time) {
        self.give_up_seat();
        if edition != self.config.witness_set() || self.parts.rotation.edition().is_some() {
            self.out.store(Entry::Witnesses(edition.clone()));
            self.out.event(Event::Witnesses(edition.clone()));
            self.parts.rotation.note_edition(edition.clone(), now);
        }
        self.go_by(&edition, false, now);
        if self.me.is_observer {
            (self.store, self.parts.halts) = Default::default();
            self.me.gate.forget_others();
            self.coordinator = Some(Coordinator::new(self.me.id, self.me.boot, &self.config));
        } else if edition.names(self.me.id) {
            self.take_seat(false);
        }
        if let Some(coordinator) = &mut self.coordinator
            && is_founder
        {
            self.out.store(Entry::Regained);
            coordinator.recover(alloc::vec![Entry::Regained], &self.config);
            self.me.remembers = true;
        }
    }

    /// The node has just taken over the settings of a witness, whose set may be older than the one that it had `before`.
    pub(super) fn keep_later_edition(&mut self, before: &Edition, now: Time) {
        let told = self.config.witness_set();
        if self.parts.rotation.rules().is_some() && told.number != before.number {
            self.config.set_witnesses(before);
            self.take_edition(told, now);
        }
    }

    /// Takes the editions out of a journal's `entries`, and with them what the node has stored in seats that it has given up.
    pub(super) fn recover_seat(&mut self, entries: &mut Vec<Entry>) {
        let (me, mut is_witness) = (self.me.id, self.config.is_witness(self.me.id));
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
                kept.retain(|entry| outlasts_seat(entry, me));
                kept.extend(is_witness.then_some(Entry::Lost));
            }
            latest = edition;
        }
        *entries = kept;
        let Some(edition) = latest.filter(|edition| edition.number >= self.config.edition) else {
            return;
        };
        self.config.set_witnesses(&edition);
        let has_ledger = is_witness || self.me.is_observer;
        self.coordinator = has_ledger.then(|| Coordinator::new(me, self.me.boot, &self.config));
        if let Some(robot) = &mut self.robot {
            robot.change_quorum(edition.quorum());
        }
        self.parts.rotation.recover_edition(edition);
    }

    fn take_seat(&mut self, is_newcomer: bool) {
        let mut config = self.config.clone();
        config.strategy = self.regime().strategy;
        let mut coordinator = Coordinator::new(self.me.id, self.me.boot, &config);
        coordinator.forget();
        if is_newcomer {
            coordinator.note_newcomer();
        }
        (self.coordinator, self.me.remembers) = (Some(coordinator), false);
        self.parts.take_seat();
    }

    fn give_up_seat(&mut self) {
        self.coordinator = None;
        self.store.retire();
        self.parts.give_up_seat(self.me.id.robot(), &self.store);
    }

    /// Packs what this witness must hand over, and writes it down. Call this before the journal says that the seat is gone.
    pub(super) fn pack_parcels(&mut self) {
        if let Some(coordinator) = &self.coordinator
            && !planted::is(Bug::NoHandover)
        {
            let Parts { handover, halts, .. } = &mut self.parts;
            handover.pack(coordinator, halts.table(), &self.config.limits, &mut self.out);
        }
    }
}

/// Whether the robot `me` keeps this entry when it takes a seat as a witness, or gives one up.
fn outlasts_seat(entry: &Entry, me: NodeId) -> bool {
    match entry {
        Entry::Halt(flag) => flag.robot == me.robot(),
        Entry::Commitment(commitment) => commitment.robot() == me.robot(),
        Entry::Document { name, .. } => store::is_kept_by_robots(name),
        Entry::Fleet(_) | Entry::Youth(_) | Entry::Superseded | Entry::Parcel(_) | Entry::HandedOver => true,
        _ => false,
    }
}
