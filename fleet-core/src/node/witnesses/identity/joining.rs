//! A node takes an identity: that of a fleet which it joins, or the next one of its own fleet.

use alloc::vec::Vec;

use super::card::{Card, Majority, Memory};
use super::{IdentityHandler, Transition};
use crate::agreement::{decode, encode};
use crate::edition::Edition;
use crate::features::Features;
use crate::halt::Halt;
use crate::identity::Identity;
use crate::ledger::Entry;
use crate::store::IDENTITY;
use crate::time::Time;
use crate::transport::Destination;

/// The version of the document.
const FORMAT: u8 = 1;
const AUTHOR: &str = "recovery";
const REASON: &str = "the fleet has lost its majority: first take silent robots off the floor, give lost halts and closures again, and check the loads and tasks";

/// Returns the halt with which a recovered fleet begins.
pub(crate) fn halt_of_recovery() -> Halt {
    Halt::of_site().by(AUTHOR, REASON).locked(true)
}

impl IdentityHandler<'_> {
    /// Whether this node, with its `own` card, may take the identity that it lacks from the `other` card.
    pub(super) fn may_follow(&self, own: &Card, other: &Card, identity: &Identity) -> bool {
        if own.memory != Memory::Nothing || self.me.is_named_in(identity) {
            return true;
        }
        // A witness that may begin a fleet by itself would otherwise begin a second one.
        let is_witness = other.edition.names(self.me.id) || self.config.is_witness(self.me.id);
        let lineage = &*self.lineage;
        // During a change, the fleet may need this witness before it can work again.
        let can_restore = other.edition.quorum().is_majority_of_present(|witness| {
            let mut cards = lineage.cards();
            cards.any(|(node, card)| {
                node == witness && card.memory == Memory::OfWitness && card.identity == other.identity
            })
        });
        other.majority == Majority::Working || (is_witness && (can_restore || !lineage.requires_founding))
    }

    /// Lets a fleet that has started by itself agree on an identity. Returns the document for that, if this node is to write it.
    pub(crate) fn name_fleet(&mut self, now: Time) -> Option<Vec<u8>> {
        if self.lineage.identity.is_some()
            || self.rotation.rules().is_none()
            || !self.config.is_witness(self.me.id)
        {
            return None;
        }
        if let Some(document) = self.store.get(IDENTITY) {
            if let Some((FORMAT, identity)) = decode::<(u8, Identity)>(document.value()) {
                self.lineage.keep(identity, self.out);
                self.send_card(Destination::Robots, false, now);
            }
            return None;
        }
        if !self.rotation.is_due(now) {
            return None;
        }
        // Until all have this build, people can still go back to the earlier one, which could not read the identity.
        let is_upgraded = self.lineage.requires_founding
            || !self
                .me
                .register()
                .one_lacks(Destination::Robots, Features::IDENTITY);
        let (coordinator, witness) = (self.coordinator?, self.coordinator?.witness());
        let can_write = coordinator.leads(now) && witness.has_quorum(now) && witness.is_ready();
        (is_upgraded && can_write && self.me.is_admitted() && !self.store.is_writing(IDENTITY)).then(|| {
            encode(&(
                FORMAT,
                Identity::new(self.draw_number(now), self.calendar.at(now).utc),
            ))
        })
    }

    /// Decides how to go by an `identity` that this node has lacked, or that replaces its `own`.
    pub(crate) fn follow_identity(
        &mut self,
        own: &Card,
        identity: Identity,
        edition: Edition,
    ) -> Option<Transition> {
        let is_witness = own.memory == Memory::OfWitness;
        let recoveries = own.identity.as_ref().map_or(0, |own| own.recoveries);
        let is_in_fleet = (is_witness || !self.me.gate.is_barred()) && edition.number >= self.config.edition;
        if own.memory == Memory::Superseded {
            None
        } else if is_in_fleet && !identity.is_ordered() {
            // The fleet has only got a name for what this node was part of already.
            self.lineage.keep(identity, self.out);
            Some(Transition::Edition(edition))
        } else if !is_witness {
            Some(Transition::Begin(identity, edition))
        } else if identity.keepers.contains(&self.me.id)
            && identity.recoveries.checked_sub(1) == Some(recoveries)
        {
            Some(Transition::Recover(identity, edition))
        } else {
            self.lineage.is_superseded = true;
            self.out.store(Entry::Superseded);
            None
        }
    }
}
