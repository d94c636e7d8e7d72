//! A node takes an identity: that of a fleet which it joins, or the next one of its own fleet.

use super::card::{Card, Memory};
use super::{IdentityHandler, Transition};
use crate::edition::Edition;
use crate::halt::Halt;
use crate::identity::{Forming, Identity};
use crate::ids::NodeId;
use crate::ledger::Entry;

const AUTHOR: &str = "recovery";

/// What a fleet has lost, so that a person must look before its robots go on.
#[derive(Clone, Copy)]
pub(crate) enum Loss {
    Majority,
    Folder,
}

impl Loss {
    /// Returns the halt with which the fleet goes on.
    pub(crate) fn halt(self) -> Halt {
        let reason = match self {
            Loss::Majority => {
                "the fleet has lost its majority: first take silent robots off the floor, give lost halts and closures again, and check the loads and tasks"
            }
            Loss::Folder => {
                "the orchestrator has lost its data folder: first take silent robots off the floor, give closures, holds, settings and revocations again, and check the loads and tasks"
            }
        };
        Halt::of_site().by(AUTHOR, reason).locked(true)
    }
}

impl IdentityHandler<'_> {
    /// Whether this node, with its `own` card, may take the identity that it lacks from the `other` card.
    pub(super) fn may_follow(&self, own: &Card, (from, other): (NodeId, &Card), identity: &Identity) -> bool {
        if own.memory != Memory::Nothing || self.me.is_named_in(identity) {
            return true;
        }
        // A neighbouring fleet of the same name has other witnesses.
        let is_listed = self.config.is_witness(from) || other.edition.number > self.config.edition;
        if !is_listed && !own.is_newcomer {
            return false;
        }
        if !other.edition.names(self.me.id) && !self.config.is_witness(self.me.id) {
            return other.admits;
        }
        // The fleet may need this witness before it can work again.
        let can_restore = other
            .edition
            .quorum()
            .is_in_every_majority(self.me.id, |witness| {
                let mut cards = self.lineage.cards();
                other.left_behind.contains(&witness)
                    || cards.any(|(node, card)| {
                        node == witness && card.has_own_memory() && card.identity == other.identity
                    })
            });
        match other.youth.forming {
            Forming::Over => other.admits || (can_restore && other.has_own_memory()),
            Forming::FromNothing => identity.is_ordered() || !own.requires_founding,
            Forming::FromMemory => true,
        }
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
        let has_seat = self.coordinator.is_some() || edition.names(self.me.id);
        let keeps_its_place = match (is_witness, self.rotation.rules()) {
            (true, _) => !identity.is_ordered(),
            (false, Some(_)) => {
                !has_seat && !self.me.gate.is_barred() && edition.number >= self.config.edition
            }
            (false, None) => !self.me.is_named_in(&identity),
        };
        if own.memory == Memory::Superseded {
            None
        } else if own.identity.is_none() && keeps_its_place {
            self.lineage.keep(identity, self.out);
            self.rotation.rules().map(|_| Transition::Edition(edition))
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
