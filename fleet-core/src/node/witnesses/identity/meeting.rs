//! Nodes compare their identities, and those of another fleet stay out.

use super::card::{Card, Kinship, Majority, Memory};
use super::{IdentityHandler, Transition};
use crate::edition::Edition;
use crate::identity::{Forming, Identity, Tag, Youth};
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
        let is_own = tag == self.lineage.tag();
        if !is_own
            && let Some(peer) = self.lineage.hear(from, now, self.config)
            && peer.question.is_due(now, self.config.heartbeat)
        {
            self.send_card(Destination::Node(from), true, now);
        }
        (is_own || planted::is(Bug::NoFleetCheck)) && !self.me.gate.is_barred()
    }

    /// Whether this node may go over to another fleet. That holds for an observer, and for a witness of a fleet that has only
    /// just begun by itself.
    fn has_nothing_to_lose(&self, own: &Card) -> bool {
        let is_empty =
            self.records().next().is_none() && own.halts == 0 && self.robot.is_none_or(RobotRole::is_clear);
        let is_young = own.youth.is_provisional || own.youth.forming == Forming::FromNothing;
        self.me.is_observer || (is_empty && is_young)
    }

    /// Whether the witnesses with the `other` card will take the identity of this robot when they see its card.
    fn awaits_renaming(&self, other: &Card) -> bool {
        other.youth.is_provisional && self.coordinator.is_none()
    }

    /// Whether this node, with its `own` card, must stay out of the way of the fleet of the `other` card.
    fn yields_to(&self, own: &Card, (from, other): (NodeId, &Card)) -> bool {
        // Robots that meet share a floor, on which only one fleet can work. Servers that meet may only share a network.
        let is_among_robots = self.rotation.is_in_use(self.config.is_witness(self.me.id));
        let is_concerned = is_among_robots || own.is_newcomer || self.config.is_witness(from);
        if own.kinship(other) != Kinship::Foreign || !is_concerned || self.awaits_renaming(other) {
            return false;
        }
        let is_outranked = is_among_robots && own.is_outranked_by(other);
        match other.majority {
            Majority::Absent => false,
            Majority::Present => is_outranked,
            Majority::Working => is_outranked || own.majority == Majority::Absent,
        }
    }

    /// Whether this empty witness takes the identity of the `other` card, because two were drawn for one new fleet.
    fn gives_up_draw(&self, own: &Card, (from, other): (NodeId, &Card)) -> bool {
        let is_blank = own.youth.forming == Forming::FromNothing
            && own.memory.is_of_member()
            && !self.lineage.is_ordered();
        let is_older = other.youth.forming != Forming::Over && own.is_outranked_by(other);
        let works = other.has_own_memory() && other.majority == Majority::Working;
        is_blank && self.config.is_witness(from) && from != self.me.id && (is_older || works)
    }

    /// Why the node must not take part, if its identity is the cause.
    fn reason_for_bar(&self, now: Time) -> Option<Outside> {
        let own = self.card(now);
        if self.lineage.is_superseded {
            return Some(Outside::Superseded(stranger(self.me.id, &own)));
        }
        if own.youth.is_outdated {
            return Some(Outside::Outdated);
        }
        if self.awaits_fleet() {
            return Some(self.reason_to_wait(&own, now));
        }
        let mut cards = self.lineage.cards();
        cards
            .any(|(node, card)| {
                self.believes(node) && card.memory != Memory::OfObserver && self.yields_to(&own, (node, card))
            })
            .then(|| Outside::OtherFleet(stranger(self.me.id, &own)))
    }

    /// Decides what the card of another node means for this one.
    pub(crate) fn judge_card(&mut self, from: NodeId, other: &Card, now: Time) -> Option<Transition> {
        self.lineage.keep_card(from, other, now, self.config);
        if other.memory == Memory::OfObserver || !self.believes(from) {
            return None;
        }
        let (identity, own) = (other.identity.clone()?, self.card(now));
        // Where only people change the witnesses, the settings name them, and the gate compares those.
        let edition = match self.rotation.rules() {
            Some(_) => other.edition.clone(),
            None => self.config.witness_set(),
        };
        match own.kinship(other) {
            Kinship::Behind if other.has_renamed(&own) => {
                self.inherit_youth(other);
                self.lineage.keep(identity, self.out);
                None
            }
            // Servers that work have not been replaced, whatever a person has founded elsewhere with one of their robots.
            Kinship::Behind
                if self.is_among_servers() && own.identity.is_some() && own.majority > Majority::Absent =>
            {
                None
            }
            Kinship::Behind if self.may_follow(&own, (from, other), &identity) => {
                self.inherit_youth(other);
                self.follow_identity(&own, identity, edition)
            }
            // It has promised nothing yet, and keeps the tasks and halts that it was given meanwhile.
            Kinship::Foreign if self.gives_up_draw(&own, (from, other)) => {
                let former = self.lineage.tag();
                self.lineage.set_youth(
                    Youth {
                        former,
                        ..other.youth
                    },
                    self.out,
                );
                self.lineage.keep(identity, self.out);
                self.rotation.rules().map(|_| Transition::Edition(edition))
            }
            Kinship::Foreign if self.yields_to(&own, (from, other)) && self.has_nothing_to_lose(&own) => {
                self.inherit_youth(other);
                Some(Transition::Begin(identity, edition))
            }
            Kinship::Same if own.memory != Memory::Superseded => {
                let is_trusted = other.has_own_memory() && other.youth.forming == Forming::FromMemory;
                if is_trusted && self.me.lacks_memory(self.coordinator) {
                    self.inherit_youth(other);
                }
                self.rotation.rules().map(|_| Transition::Edition(edition))
            }
            _ => None,
        }
    }

    fn inherit_youth(&mut self, other: &Card) {
        let youth = match other.edition.names(self.me.id) && !self.me.is_observer {
            true => other.youth,
            false => Youth::default(),
        };
        self.lineage.set_youth(youth, self.out);
    }

    /// Notes whether the sender of the `other` card is a stranger, and tells people if it is.
    pub(crate) fn note_stranger(&mut self, from: NodeId, other: &Card, now: Time) {
        let own = self.card(now);
        // People must not be told to empty the folders of the fleet that goes on.
        let prevails = own.majority > Majority::Absent
            && !self.yields_to(&own, (from, other))
            && !self.me.gate.is_barred();
        let may_pass =
            self.awaits_renaming(other) || (own.youth.is_provisional && other.memory.is_of_member());
        // The servers may be back on their old folders after a person has founded the fleet again.
        let is_later = self.is_among_servers()
            && own.has_own_memory()
            && own.identity.is_some()
            && !own.youth.is_restored
            && own.kinship(other) == Kinship::Behind;
        let found = ((own.is_stranger(other) || is_later) && !may_pass).then(|| stranger(from, other));
        let Some(peer) = self.lineage.peers.get_mut(&from) else {
            return;
        };
        // Another process of the same name may be of this fleet, and must not make people hear of the stranger again.
        if found.is_none()
            && peer.reported.is_some_and(|(process, at)| {
                process != other.process && now.since(at) < self.config.suspicion
            })
        {
            peer.stranger = None;
            return;
        }
        peer.stranger = found;
        match found {
            Some(_) if peer.reported.is_some() => peer.reported = Some((other.process, now)),
            Some(stranger) if prevails => {
                peer.reported = Some((other.process, now));
                self.out.event(Event::Stranger(stranger));
            }
            _ => peer.reported = None,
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

    /// Whether this robot waits at the gate, and has heard a witness whose identity it may not take yet.
    fn awaits_admission(&self) -> bool {
        self.lineage.identity.is_none() && !self.me.takes_part() && self.lineage.cards().next().is_some()
    }

    /// Ends a look at the peers, and asks for the cards that this node needs.
    pub(crate) fn end_look(&mut self, now: Time) {
        let (is_barred, needs_roll_call) = (self.me.gate.is_barred(), self.needs_roll_call());
        if is_barred {
            self.ask_for_cards(now);
        } else if needs_roll_call || self.awaits_admission() {
            self.ask_witnesses(now);
        }
        if is_barred || needs_roll_call || !self.lineage.peers.is_empty() {
            self.lineage.next = Some(Repeat::at(now + self.config.heartbeat));
        }
    }
}
