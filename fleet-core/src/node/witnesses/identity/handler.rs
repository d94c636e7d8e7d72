//! What a node needs to compare its identity with those of others, and the card that it shows them.

use super::Lineage;
use super::card::{Card, Majority, Memory};
use super::message::IdentityMessage;
use crate::config::Config;
use crate::context::Calendar;
use crate::coordinator::Coordinator;
use crate::edition::Edition;
use crate::identity::{Forming, Identity, Youth};
use crate::ids::{NodeId, scramble};
use crate::ledger::TaskRecord;
use crate::node::admission::process::Process;
use crate::node::halts::Halts;
use crate::node::robot::RobotRole;
use crate::node::witnesses::absence::Attendance;
use crate::node::witnesses::hearing::Hearing;
use crate::node::witnesses::succession::Rotation;
use crate::output::Outbox;
use crate::sorted::SortedSet;
use crate::store::Store;
use crate::time::Time;
use crate::transport::Destination;

/// A change of fleet or of witnesses, which concerns the whole node.
pub(crate) enum Transition {
    /// Go by this edition of the node's own fleet.
    Edition(Edition),
    /// Take an identity that no person has ordered, and keep all else.
    Name(Identity, Youth),
    /// Take the identity, and drop what the node has had as a witness or an observer.
    Begin(Identity, Edition),
    /// Keep the seat and the memory in a fleet that a person has recovered, which begins with a halt.
    Recover(Identity, Edition),
}

/// Compares identities. It decides on a [`Transition`], and leaves it to its caller to make it.
pub(crate) struct IdentityHandler<'a> {
    pub(crate) lineage: &'a mut Lineage,
    pub(crate) out: &'a mut Outbox,
    pub(crate) me: &'a Process,
    pub(crate) config: &'a Config,
    pub(crate) calendar: Calendar,
    pub(crate) rotation: &'a Rotation,
    pub(crate) hearing: &'a Hearing,
    pub(crate) attendance: &'a Attendance,
    pub(crate) halts: &'a Halts,
    pub(crate) store: &'a Store,
    pub(crate) robot: Option<&'a RobotRole>,
    pub(crate) coordinator: Option<&'a Coordinator>,
}

impl IdentityHandler<'_> {
    /// Whether `node` may tell this one who the witnesses are.
    pub(crate) fn believes(&self, node: NodeId) -> bool {
        let rules = self.rotation.rules();
        self.config.is_witness(node) || rules.map_or(self.me.gate.is_newcomer(), |rules| rules.allows(node))
    }

    /// Whether only people change the witnesses of this fleet.
    pub(super) const fn is_among_servers(&self) -> bool {
        self.rotation.rules().is_none()
    }

    pub(super) fn card(&self, now: Time) -> Card {
        let (lineage, rotation) = (&*self.lineage, self.rotation);
        let memory = if self.me.is_observer {
            Memory::OfObserver
        } else if lineage.is_superseded {
            Memory::Superseded
        } else if self.config.is_witness(self.me.id) && !self.me.lacks_memory(self.coordinator) {
            Memory::OfWitness
        } else if lineage.identity.is_some() || rotation.edition().is_some() {
            if self.store.has_shared() {
                Memory::OfMemberWithDocuments
            } else {
                Memory::OfMember
            }
        } else {
            Memory::Nothing
        };
        let open = self.records().filter(|record| !record.state.phase.is_terminal());
        let mut card = Card {
            identity: lineage.identity.clone(),
            youth: lineage.youth,
            edition: rotation
                .edition()
                .cloned()
                .unwrap_or_else(|| self.config.witness_set()),
            is_newcomer: self.me.gate.is_newcomer(),
            requires_founding: lineage.requires_founding,
            process: self.me.number(),
            memory,
            is_copy: self.me.gate.is_copy() && self.config.quorum().all().len() > 1,
            majority: Majority::Absent,
            admits: false,
            left_behind: self.attendance.left_behind().collect(),
            tasks: open.count() as u32,
            halts: self.halts.list(self.coordinator).len() as u32,
            setup: self.me.gate.setup(self.config),
            offers_seat: self.robot.is_some() && rotation.is_willing(),
        };
        card.majority = self.majority(&card, now);
        // A witness that is still learning needs the robots, which may know tasks that it has lost.
        let is_forming = card.youth.forming != Forming::Over && self.me.takes_part();
        card.admits = (card.has_own_memory() && card.majority == Majority::Working)
            || (is_forming && self.is_majority(&card, |_| true));
        card
    }

    /// Whether most witnesses have shown a card with the identity of this node's `own`, of which `is_such` holds.
    fn is_majority(&self, own: &Card, is_such: impl Fn(&Card) -> bool) -> bool {
        let cards = self.lineage.cards().chain([(self.me.id, own)]);
        let such = cards.filter(|(_, card)| card.identity == own.identity && is_such(card));
        let quorum = self.config.quorum();
        quorum.is_majority(|witness| such.clone().any(|(node, _)| node == witness))
    }

    fn majority(&self, own: &Card, now: Time) -> Majority {
        let is_witness = self.config.is_witness(self.me.id);
        let works = match self.coordinator {
            Some(coordinator) if is_witness => coordinator.witness().has_proven_quorum(now),
            _ => self.hearing.has_majority() && self.hearing.leader().is_some(),
        };
        if works && self.me.takes_part() {
            return Majority::Working;
        }
        match self.is_majority(own, Card::has_own_memory) {
            true => Majority::Present,
            false => Majority::Absent,
        }
    }

    pub(crate) fn send_card(&mut self, to: Destination, asks: bool, now: Time) {
        let mut card = self.card(now);
        // Any other node assumes a majority until it learns better, which is no ground for others to act on.
        if card.memory != Memory::OfWitness {
            card.majority = Majority::Absent;
        }
        IdentityMessage::Card(card.into(), asks).send(to, self.out);
    }

    pub(crate) fn ask_for_cards(&mut self, now: Time) {
        self.send_card(Destination::Near, true, now);
        self.ask_witnesses(now);
    }

    /// Asks the witnesses that have not just sent their cards. Where frames are forwarded, they need not be neighbours.
    pub(super) fn ask_witnesses(&mut self, now: Time) {
        let lineage = &*self.lineage;
        let named = lineage.cards().flat_map(|(_, card)| &card.edition.witnesses);
        let is_current = |node: &NodeId| {
            let shown = lineage.peers.get(node).and_then(|peer| peer.card.as_ref());
            shown.is_some_and(|(at, card)| {
                now.since(*at) < self.config.heartbeat && card.identity == lineage.identity
            })
        };
        let quorum = self.config.quorum();
        let witnesses = quorum.all().iter().chain(named).copied();
        for witness in SortedSet::from_iter(witnesses.filter(|node| *node != self.me.id && !is_current(node)))
        {
            self.send_card(Destination::Node(witness), true, now);
        }
    }

    /// Draws a number that no other fleet has.
    pub(super) fn draw_number(&self, now: Time) -> u64 {
        let moment = self.calendar.at(now).utc.as_micros() as u64;
        scramble(scramble(self.me.id.scrambled() ^ self.me.number()) ^ moment)
    }

    pub(super) fn records(&self) -> impl Iterator<Item = &TaskRecord> {
        self.coordinator.into_iter().flat_map(Coordinator::records)
    }
}
