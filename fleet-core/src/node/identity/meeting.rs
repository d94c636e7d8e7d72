//! Nodes compare their identities, and those of another fleet stay out.

use super::card::{Card, Kinship, Majority, Memory};
use super::message::{IdentityMessage, is_sign_of_life};
use crate::agreement;
use crate::edition::Edition;
use crate::features::Features;
use crate::identity::{Identity, Tag};
use crate::ids::NodeId;
use crate::node::Node;
use crate::output::{Event, Outside, Stranger};
use crate::planted::{self, Bug};
use crate::sorted::SortedSet;
use crate::time::Time;
use crate::transport::{Destination, Outgoing};
use crate::travel::Travel;

fn stranger(node: NodeId, card: &Card) -> Stranger {
    Stranger {
        node,
        tasks: card.tasks,
        halts: card.halts,
    }
}

impl Node {
    /// Returns the nodes in reach whose journals are of another fleet, or of witnesses that a
    /// [recovery](crate::orders::Command::Recover) has replaced. This fleet lacks their tasks and halts.
    pub fn strangers(&self) -> impl Iterator<Item = Stranger> + '_ {
        let peers = self.extensions.lineage.peers.values();
        peers.filter_map(|peer| peer.stranger)
    }

    /// The tag for an `outgoing` frame, if it needs one.
    pub(in crate::node) fn tag_for(&self, outgoing: &Outgoing) -> Option<Tag> {
        let (lineage, to) = (&self.extensions.lineage, outgoing.to);
        let tag = lineage.tag()?;
        let is_between_witnesses = matches!(to, Destination::Node(node) if self.config.is_witness(node))
            && self.config.is_witness(self.id)
            && self.gate.asks()
            && !self.gate.register.one_lacks(to, Features::IDENTITY);
        // During a change, a sign of life also says that the sender has caught up.
        let counts = || !self.config.successors.is_empty() || !is_sign_of_life(&outgoing.frame);
        (lineage.is_ordered() || (is_between_witnesses && counts())).then_some(tag)
    }

    /// Whether a frame with this `tag` is from this node's fleet. If it is not, the two nodes exchange their cards.
    pub(in crate::node) fn is_of_own_fleet(&mut self, now: Time, from: NodeId, tag: Option<Tag>) -> bool {
        let lineage = &self.extensions.lineage;
        let is_own = match tag {
            Some(_) => tag == lineage.tag(),
            None => !lineage.is_ordered() && lineage.peers.get(&from).is_none_or(|it| it.stranger.is_none()),
        };
        if !is_own
            && let Some(peer) = self.extensions.lineage.hear(from, now, &self.config)
            && now >= peer.next_question
        {
            peer.next_question = now + self.config.heartbeat;
            self.send_card(Destination::Node(from), true, now);
        }
        (is_own || planted::is(Bug::NoFleetCheck)) && !self.gate.is_barred
    }

    pub(in crate::node) fn handle_identity(
        &mut self,
        now: Time,
        from: NodeId,
        message: IdentityMessage,
        travel: &mut dyn Travel,
    ) {
        match message {
            // The reader of frames has looked at the tag already.
            IdentityMessage::Tag(_) => {}
            IdentityMessage::Card(card, asks) => {
                if !planted::is(Bug::NoFleetCheck) || self.extensions.lineage.identity.is_none() {
                    self.take_card(from, *card, now, travel);
                }
                if asks {
                    self.send_card(Destination::Node(from), false, now);
                }
            }
            IdentityMessage::Decree(identity, edition) => {
                if self.believes(from) || self.extensions.rights.trusts(from) {
                    self.take_decree(*identity, edition, now, travel);
                }
                self.send_card(Destination::Node(from), false, now);
            }
        }
        self.see_bar(now, travel);
    }

    /// Runs after every frame and timeout.
    pub(in crate::node) fn step_identity(&mut self, now: Time, travel: &mut dyn Travel) {
        self.brief_ledger();
        self.track_abstention();
        if self.name_fleet(now, travel) {
            self.send_card(Destination::Robots, false, now);
        }
        let lineage = &mut self.extensions.lineage;
        if lineage.next.take_if(|next| *next <= now).is_none() {
            return;
        }
        lineage.forget_silent_peers(now, &self.config);
        self.see_bar(now, travel);
        if self.gate.is_barred {
            self.ask_for_cards(now);
        }
        if self.gate.is_barred || !self.extensions.lineage.peers.is_empty() {
            self.extensions.lineage.next = Some(now + self.config.heartbeat);
        }
    }

    pub(super) fn ask_for_cards(&mut self, now: Time) {
        self.send_card(Destination::Near, true, now);
        // Where frames are forwarded, the witnesses need not be neighbours.
        let lineage = &self.extensions.lineage;
        let named = lineage.cards().flat_map(|(_, card)| &card.edition.witnesses);
        let is_unheard = |node: &NodeId| *node != self.id && !lineage.peers.contains_key(node);
        let witnesses = self.config.witnesses.iter().chain(named).copied();
        for witness in SortedSet::from_iter(witnesses.filter(is_unheard)) {
            self.send_card(Destination::Node(witness), true, now);
        }
    }

    /// Whether `node` may tell this one who the witnesses are.
    pub(in crate::node) fn believes(&self, node: NodeId) -> bool {
        let rules = self.extensions.rotation.rules.as_ref();
        self.config.is_witness(node) || rules.map_or(self.gate.is_newcomer, |rules| rules.allows(node))
    }

    pub(super) fn card(&self, now: Time) -> Card {
        let (lineage, rotation) = (&self.extensions.lineage, &self.extensions.rotation);
        let memory = if self.is_observer() {
            Memory::OfObserver
        } else if lineage.is_superseded {
            Memory::Superseded
        } else if self.config.is_witness(self.id) && !self.lacks_memory() {
            Memory::OfWitness
        } else if lineage.identity.is_some() || rotation.edition.is_some() {
            Memory::OfMember
        } else {
            Memory::Nothing
        };
        let open = self.records().filter(|record| !record.state.phase.is_terminal());
        let mut card = Card {
            identity: lineage.identity.clone(),
            edition: rotation
                .edition
                .clone()
                .unwrap_or_else(|| self.config.witness_set()),
            process: self.process_number(),
            memory,
            majority: Majority::Absent,
            tasks: open.count() as u32,
            halts: self.halts().len() as u32,
            setup: agreement::setup(&self.config, &self.gate.agreed, self.gate.map) as u32,
            offers_seat: self.robot.is_some() && rotation.is_willing(),
        };
        card.majority = self.majority(&card, now);
        card
    }

    fn majority(&self, own: &Card, now: Time) -> Majority {
        let works = match self
            .coordinator
            .as_ref()
            .filter(|_| self.config.is_witness(self.id))
        {
            Some(coordinator) => coordinator.witness().has_proven_quorum(now),
            None => self.hears_majority() && self.leader().is_some(),
        };
        if works && self.takes_part() {
            return Majority::Working;
        }
        let cards = self.extensions.lineage.cards().chain([(self.id, own)]);
        let present =
            cards.filter(|(_, card)| card.memory == Memory::OfWitness && card.identity == own.identity);
        match self
            .config
            .quorum()
            .is_majority(|witness| present.clone().any(|(node, _)| node == witness))
        {
            true => Majority::Present,
            false => Majority::Absent,
        }
    }

    fn send_card(&mut self, to: Destination, asks: bool, now: Time) {
        let mut card = self.card(now);
        // Any other node assumes a majority until it learns better, which is no ground for others to act on.
        if card.memory != Memory::OfWitness {
            card.majority = Majority::Absent;
        }
        IdentityMessage::Card(card.into(), asks).send(to, &mut self.out);
    }

    fn take_card(&mut self, from: NodeId, other: Card, now: Time, travel: &mut dyn Travel) {
        let mut own = self.card(now);
        if let Some(identity) = other.identity.clone()
            && other.memory != Memory::OfObserver
            && self.believes(from)
        {
            let edition = other.edition.clone();
            match own.kinship(&other) {
                Kinship::Behind if self.may_follow(&own, &other, &identity) => {
                    self.follow_identity(&own, (identity, edition), now, travel);
                }
                Kinship::Foreign if own.yields_to(&other) && self.has_nothing_to_lose(&own) => {
                    self.begin_with(identity, edition, now, travel);
                }
                Kinship::Same
                    if self.extensions.rotation.rules.is_some() && own.memory != Memory::Superseded =>
                {
                    self.take_edition(edition, now);
                }
                _ => {}
            }
            own = self.card(now);
        }
        // People must not be told to empty the folders of the fleet that goes on.
        let prevails = own.majority > Majority::Absent && !own.yields_to(&other) && !self.gate.is_barred;
        let found = own.is_stranger(&other).then(|| stranger(from, &other));
        let Some(peer) = self.extensions.lineage.hear(from, now, &self.config) else {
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

    /// Whether this node may go over to another fleet. That holds for an observer, and for a fleet that has only just begun by itself.
    fn has_nothing_to_lose(&self, own: &Card) -> bool {
        let lineage = &self.extensions.lineage;
        let is_empty = self.records().next().is_none() && own.halts == 0 && self.is_clear();
        self.is_observer() || (is_empty && !lineage.has_found_past && !lineage.is_ordered())
    }

    pub(super) fn take_decree(
        &mut self,
        identity: Identity,
        edition: Edition,
        now: Time,
        travel: &mut dyn Travel,
    ) {
        let own = self.card(now);
        let other = Card {
            identity: Some(identity.clone()),
            edition: edition.clone(),
            ..own.clone()
        };
        // The majority may have come back since the person's node has looked.
        if self.is_named_in(&identity)
            && own.kinship(&other) == Kinship::Behind
            && own.majority != Majority::Working
        {
            self.follow_identity(&own, (identity, edition), now, travel);
            self.see_bar(now, travel);
        }
    }

    /// Why the node must not take part, if its identity is the cause.
    fn bar(&self, now: Time) -> Option<Outside> {
        let (lineage, own) = (&self.extensions.lineage, self.card(now));
        if lineage.is_superseded {
            return Some(Outside::Superseded(stranger(self.id, &own)));
        }
        if lineage.requires_founding && lineage.identity.is_none() {
            let is_empty = matches!(own.memory, Memory::Nothing | Memory::OfObserver);
            if is_empty && self.extensions.rotation.edition.is_none() {
                return Some(Outside::NotFounded);
            }
        }
        let mut cards = lineage.cards();
        cards
            .any(|(node, card)| {
                self.believes(node) && card.memory != Memory::OfObserver && own.yields_to(card)
            })
            .then(|| Outside::OtherFleet(stranger(self.id, &own)))
    }

    fn see_bar(&mut self, now: Time, travel: &mut dyn Travel) {
        if let Some(outside) = self.bar(now) {
            self.gate.bar(now);
            self.extensions.lineage.next.get_or_insert(now);
            self.stay_outside(outside, now, travel);
        } else if self.gate.is_barred {
            self.gate.lift_bar(now);
            if !self.gate.asks() {
                self.enter(now, travel);
            }
        }
    }
}
