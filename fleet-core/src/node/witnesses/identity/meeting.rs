//! Nodes compare their identities, and those of another fleet stay out.

use super::card::{Card, Kinship, Majority, Memory};
use super::{IdentityHandler, Transition};
use crate::edition::Edition;
use crate::identity::{Identity, Tag};
use crate::ids::NodeId;
use crate::node::robot::RobotRole;
use crate::output::{Event, Outside, Stranger};
use crate::planted::{self, Bug};
use crate::time::{Repeat, Time};
use crate::transport::Destination;

fn stranger(node: NodeId, card: &Card) -> Stranger {
    Stranger {
        node,
        tasks: card.tasks,
        halts: card.halts,
    }
}

impl IdentityHandler<'_> {
    /// Whether a frame with this `tag` is from this node's fleet. If it is not, the two nodes exchange their cards.
    pub(crate) fn is_of_own_fleet(&mut self, now: Time, from: NodeId, tag: Option<Tag>) -> bool {
        let lineage = &*self.lineage;
        let is_own = match tag {
            Some(_) => tag == lineage.tag(),
            None => !lineage.is_ordered() && lineage.peers.get(&from).is_none_or(|it| it.stranger.is_none()),
        };
        if !is_own
            && let Some(peer) = self.lineage.hear(from, now, self.config)
            && peer.question.is_due(now, self.config.heartbeat)
        {
            self.send_card(Destination::Node(from), true, now);
        }
        (is_own || planted::is(Bug::NoFleetCheck)) && !self.me.gate.is_barred()
    }

    /// Whether this node may go over to another fleet. That holds for an observer, and for a fleet that has only just begun by itself.
    fn has_nothing_to_lose(&self, own: &Card) -> bool {
        let lineage = &*self.lineage;
        let is_empty =
            self.records().next().is_none() && own.halts == 0 && self.robot.is_none_or(RobotRole::is_clear);
        self.me.is_observer || (is_empty && !lineage.has_found_past && !lineage.is_ordered())
    }

    /// Why the node must not take part, if its identity is the cause.
    fn reason_for_bar(&self, now: Time) -> Option<Outside> {
        let (lineage, own) = (&*self.lineage, self.card(now));
        if lineage.is_superseded {
            return Some(Outside::Superseded(stranger(self.me.id, &own)));
        }
        if lineage.requires_founding && lineage.identity.is_none() {
            let is_empty = matches!(own.memory, Memory::Nothing | Memory::OfObserver);
            if is_empty && self.rotation.edition().is_none() {
                return Some(Outside::NotFounded);
            }
        }
        let mut cards = lineage.cards();
        cards
            .any(|(node, card)| {
                self.believes(node) && card.memory != Memory::OfObserver && own.yields_to(card)
            })
            .then(|| Outside::OtherFleet(stranger(self.me.id, &own)))
    }

    /// Decides what the card of another node means for this one.
    pub(crate) fn judge_card(&mut self, from: NodeId, other: &Card, now: Time) -> Option<Transition> {
        if other.memory == Memory::OfObserver || !self.believes(from) {
            return None;
        }
        let (identity, edition, own) = (other.identity.clone()?, other.edition.clone(), self.card(now));
        match own.kinship(other) {
            Kinship::Behind if self.may_follow(&own, other, &identity) => {
                self.follow_identity(&own, identity, edition)
            }
            Kinship::Foreign if own.yields_to(other) && self.has_nothing_to_lose(&own) => {
                Some(Transition::Begin(identity, edition))
            }
            Kinship::Same if self.rotation.rules().is_some() && own.memory != Memory::Superseded => {
                Some(Transition::Edition(edition))
            }
            _ => None,
        }
    }

    /// Keeps the card of another node, and tells people if that node is a stranger.
    pub(crate) fn note_card(&mut self, from: NodeId, other: Card, now: Time) {
        let own = self.card(now);
        // People must not be told to empty the folders of the fleet that goes on.
        let prevails = own.majority > Majority::Absent && !own.yields_to(&other) && !self.me.gate.is_barred();
        let found = own.is_stranger(&other).then(|| stranger(from, &other));
        let Some(peer) = self.lineage.hear(from, now, self.config) else {
            return;
        };
        peer.card = Some(other.into());
        peer.stranger = found;
        peer.is_reported &= found.is_some();
        if let Some(stranger) = found
            && prevails
            && !core::mem::replace(&mut peer.is_reported, true)
        {
            self.out.event(Event::Stranger(stranger));
        }
    }

    /// Returns this node's card if it must follow the `identity` that a person has ordered.
    pub(crate) fn obeys(&self, identity: &Identity, edition: &Edition, now: Time) -> Option<Card> {
        let own = self.card(now);
        let other = Card {
            identity: Some(identity.clone()),
            edition: edition.clone(),
            ..own.clone()
        };
        // The majority may have come back since the person's node has looked.
        let is_needed = own.kinship(&other) == Kinship::Behind && own.majority != Majority::Working;
        (is_needed && self.me.is_named_in(identity)).then_some(own)
    }

    /// Returns why the node must not take part, if its identity is the cause. The node then keeps looking at its peers.
    pub(crate) fn bar(&mut self, now: Time) -> Option<Outside> {
        let outside = self.reason_for_bar(now)?;
        self.lineage.next.get_or_insert(Repeat::at(now));
        Some(outside)
    }

    /// Ends a look at the peers. A node that is barred asks for their cards.
    pub(crate) fn end_look(&mut self, now: Time) {
        if self.me.gate.is_barred() {
            self.ask_for_cards(now);
        }
        if self.me.gate.is_barred() || !self.lineage.peers.is_empty() {
            self.lineage.next = Some(Repeat::at(now + self.config.heartbeat));
        }
    }
}
