//! A node takes an identity: that of a fleet which it joins, or the next one of its own fleet.

use alloc::vec::Vec;

use super::card::{Card, Majority, Memory};
use crate::agreement::{decode, encode};
use crate::edition::Edition;
use crate::features::Features;
use crate::halt::Halt;
use crate::identity::Identity;
use crate::ids::scramble;
use crate::ledger::Entry;
use crate::node::Node;
use crate::node::recording::Input;
use crate::orders::Outcome;
use crate::store::IDENTITY;
use crate::time::Time;
use crate::transport::Destination;
use crate::travel::Travel;

/// The version of the document.
const FORMAT: u8 = 1;
const AUTHOR: &str = "recovery";
const REASON: &str = "the fleet has lost its majority: first take silent robots off the floor, give lost halts and closures again, and check the loads and tasks";

/// Returns the halt with which a recovered fleet begins.
pub(super) fn halt_of_recovery() -> Halt {
    Halt::of_site().by(AUTHOR, REASON).locked(true)
}

impl Node {
    /// Keeps this node from ever beginning a fleet by itself. Call this on every node of a fleet that
    /// [replaces its witnesses](Self::manage_witnesses), after [`with_memory`](Self::with_memory).
    ///
    /// A first start looks the same as one after a lost disk. So a node with an empty journal is
    /// [kept out](crate::output::Outside::NotFounded) until it hears a fleet that has a majority, or until a person
    /// [founds](crate::orders::Command::Found) one. A node whose journal has a fleet goes on with that fleet.
    pub fn require_founding(&mut self) {
        self.note(|| Input::RequireFounding);
        let is_empty = !self.remembers || self.lacks_memory();
        let lineage = &mut self.extensions.lineage;
        (lineage.requires_founding, lineage.next) = (true, Some(Time::ZERO));
        if lineage.identity.is_none() && is_empty && self.extensions.rotation.edition.is_none() {
            (self.gate.inside, self.gate.is_barred) = (false, true);
        }
    }

    pub(in crate::node) fn recover_identity(&mut self, entries: &mut Vec<Entry>) {
        let lineage = &mut self.extensions.lineage;
        lineage.recover(entries);
        if lineage.is_superseded {
            (self.gate.inside, self.gate.is_barred, lineage.next) = (false, true, Some(Time::ZERO));
        }
    }

    /// The number that tells this process from others of its name. One that does not ask has a new restart count each time.
    pub(super) fn process_number(&self) -> u64 {
        self.gate.process().unwrap_or(self.boot.into())
    }

    /// Draws a number that no other fleet has.
    pub(super) fn draw_number(&self, now: Time) -> u64 {
        let moment = self.calendar.at(now).utc.as_micros() as u64;
        scramble(scramble(self.id.scrambled() ^ self.process_number()) ^ moment)
    }

    /// Whether the person's order has counted on this node as a witness.
    pub(super) fn is_named_in(&self, identity: &Identity) -> bool {
        identity.keepers.contains(&self.id) || identity.newcomers.contains(&(self.id, self.process_number()))
    }

    /// Tells the ledger what it may assume. This runs after each input, since the coordinator may be a new one.
    pub(super) fn brief_ledger(&mut self) {
        let lineage = &self.extensions.lineage;
        if !lineage.requires_founding && !lineage.is_ordered() {
            return;
        }
        let is_newcomer = lineage.identity.as_ref().is_some_and(|identity| {
            let me = (self.id, self.process_number());
            identity.recoveries > 0
                && identity.edition == self.config.edition
                && identity.newcomers.contains(&me)
        });
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.require_memory();
            if is_newcomer {
                coordinator.note_newcomer();
            }
        }
    }

    /// Lets a fleet that has started by itself agree on an identity. Returns whether this node has just taken it.
    pub(super) fn name_fleet(&mut self, now: Time, travel: &mut dyn Travel) -> bool {
        let (lineage, store) = (&self.extensions.lineage, &self.extensions.store);
        if lineage.identity.is_some()
            || self.extensions.rotation.rules.is_none()
            || !self.config.is_witness(self.id)
        {
            return false;
        }
        if let Some(document) = store.get(IDENTITY) {
            let Some((FORMAT, identity)) = decode::<(u8, Identity)>(document.value()) else {
                return false;
            };
            self.keep_identity(identity);
            return true;
        }
        if now < self.extensions.rotation.next_look {
            return false;
        }
        // Until all have this build, people can still go back to the earlier one, which could not read the identity.
        let is_upgraded = lineage.requires_founding
            || !self
                .gate
                .register
                .one_lacks(Destination::Robots, Features::IDENTITY);
        let can_write = self
            .coordinator
            .as_ref()
            .is_some_and(|it| it.leads(now) && it.witness().has_quorum(now));
        if is_upgraded && can_write && self.takes_part() && self.is_ready() && !store.is_writing(IDENTITY) {
            let identity = Identity::new(self.draw_number(now), self.calendar.at(now).utc);
            // A write that fails is tried again at the next look.
            let _ = self.with(now, travel, |parts, cx| {
                parts.write_document(IDENTITY, 0, encode(&(FORMAT, identity)), cx)
            });
        }
        false
    }

    /// Whether this node, with its `own` card, may take the identity that it lacks from the `other` card.
    pub(super) fn may_follow(&self, own: &Card, other: &Card, identity: &Identity) -> bool {
        if own.memory != Memory::Nothing || self.is_named_in(identity) {
            return true;
        }
        // A witness that may begin a fleet by itself would otherwise begin a second one.
        let is_witness = other.edition.names(self.id) || self.config.is_witness(self.id);
        let lineage = &self.extensions.lineage;
        // During a change, the fleet may need this witness before it can work again.
        let can_restore = other.edition.quorum().is_majority_of_present(|witness| {
            let mut cards = lineage.cards();
            cards.any(|(node, card)| {
                node == witness && card.memory == Memory::OfWitness && card.identity == other.identity
            })
        });
        other.majority == Majority::Working || (is_witness && (can_restore || !lineage.requires_founding))
    }

    /// Goes by an `identity` that this node has lacked, or that replaces its own.
    pub(super) fn follow_identity(
        &mut self,
        own: &Card,
        (identity, edition): (Identity, Edition),
        now: Time,
        travel: &mut dyn Travel,
    ) {
        let is_witness = own.memory == Memory::OfWitness;
        let recoveries = own.identity.as_ref().map_or(0, |own| own.recoveries);
        if own.memory == Memory::Superseded {
            return;
        }
        let is_in_fleet = (is_witness || !self.gate.is_barred) && edition.number >= self.config.edition;
        if is_in_fleet && !identity.is_ordered() {
            // The fleet has only got a name for what this node was part of already.
            self.keep_identity(identity);
            self.take_edition(edition, now);
        } else if !is_witness {
            self.begin_with(identity, edition, now, travel);
        } else if identity.keepers.contains(&self.id)
            && identity.recoveries.checked_sub(1) == Some(recoveries)
        {
            // The journal must have the halt before it has the new witnesses.
            let _ = self.with(now, travel, |parts, cx| {
                let halt = halt_of_recovery();
                parts.add_halt(&halt, (identity.draw, usize::MAX), &mut Outcome::default(), cx)
            });
            self.keep_identity(identity);
            self.take_edition(edition, now);
        } else {
            self.extensions.lineage.is_superseded = true;
            self.out.store(Entry::Superseded);
        }
    }

    /// Takes an `identity`, and drops what this node has had as a witness or an observer.
    pub(super) fn begin_with(
        &mut self,
        identity: Identity,
        edition: Edition,
        now: Time,
        travel: &mut dyn Travel,
    ) {
        if !self.fits_edition(&edition) {
            return;
        }
        let own = self.extensions.lineage.identity.as_ref();
        let is_foreign = own.is_some_and(|own| own.fleet != identity.fleet);
        // A witness that waits for its fleet can take a halt all the same.
        if !is_foreign && self.extensions.observer.is_none() {
            self.pack_parcels();
        }
        // A robot of a recovered fleet stays, so that it still reports the tasks that it has finished.
        if self.coordinator.is_some() || is_foreign {
            self.leave(now, travel);
            // It comes back through the gate, as any node does that has just got its identity.
            self.gate.is_barred = true;
        }
        let is_founder =
            identity.recoveries == 0 && edition.number == identity.edition && self.is_named_in(&identity);
        self.out.store(Entry::Unseated);
        self.keep_identity(identity);
        self.begin_under(edition, is_founder, now);
    }

    fn keep_identity(&mut self, identity: Identity) {
        self.out.store(Entry::Fleet(identity.clone().into()));
        self.extensions.lineage.identity = Some(identity);
    }
}
