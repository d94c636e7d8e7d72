//! A node's part in the succession: the calls of its application, its frames and its timer.

use alloc::vec::Vec;

use super::message::{KIND, State, SuccessionMessage, Wish, from_document, to_document};
use super::rotation::{Majority, SELDOM, View};
use super::rules::Succession;
use crate::agreement;
use crate::edition::Edition;
use crate::features::Features;
use crate::ids::NodeId;
use crate::node::recording::Input;
use crate::node::{Node, identity};
use crate::output::Event;
use crate::planted::{self, Bug};
use crate::store::{Document, WITNESSES};
use crate::strategy::Distributed;
use crate::time::Time;
use crate::transport::{Class, Destination};
use crate::travel::Travel;
use crate::wire;

/// A witness that has handed over stays for this many heartbeats.
const LINGER: u32 = 3;

impl Node {
    /// Lets the fleet replace its witnesses by itself. Call this on every node, before its first step. Each needs a journal,
    /// unless its `rules` [keep it](Succession::never_this_robot) from becoming a witness.
    ///
    /// The settings then name only the first witnesses. Keep them the same on all nodes, also when those robots are gone.
    /// Nothing changes until all witnesses and running robots have stated that they follow:
    /// [`succession_waits_for`](Self::succession_waits_for) names the others. [`Event::Witnesses`] tells of each step.
    pub fn manage_witnesses(&mut self, rules: Succession) {
        self.note(|| Input::Succession(rules.clone()));
        self.extensions.rotation.rules = Some(rules);
    }

    /// Says that this node is about to leave the fleet. It does not become a witness any more, and if it is one, a robot
    /// takes its place. Keep the node running while it [is handing over](Self::is_handing_over).
    pub fn hand_over(&mut self) {
        self.note(|| Input::HandOver);
        let rotation = &mut self.extensions.rotation;
        if !core::mem::replace(&mut rotation.is_leaving, true) {
            rotation.next_look = Time::ZERO;
        }
    }

    /// Returns whether this node is still a witness after [`hand_over`](Self::hand_over), and the fleet can change that. A
    /// change takes a little longer than a lease.
    pub fn is_handing_over(&self, now: Time) -> bool {
        let (rotation, is_changing) = (&self.extensions.rotation, !self.config.successors.is_empty());
        // Right after a change, the offers of the robots are still for the edition before.
        let may_change = |view: View<'_>| is_changing || rotation.has_offers(&view);
        let may_last = self.hears_majority()
            && self.stored_edition().is_some()
            && self.view(now).is_some_and(may_change);
        // A successor that has missed the second step may still need this node to learn of it.
        let lingers = rotation
            .retired
            .is_some_and(|at| now.since(at) < self.config.heartbeat * LINGER);
        rotation.is_leaving && (may_last || lingers)
    }

    /// Returns the nodes that keep the fleet from replacing witnesses, because they have never stated that they follow. They
    /// run an earlier build, have not [opted in](Self::manage_witnesses), or were never heard. Only a witness knows.
    pub fn succession_waits_for(&self, now: Time) -> Vec<NodeId> {
        let rotation = &self.extensions.rotation;
        let waits = rotation.rules.is_some() && !self.gate.is_barred && self.stored_edition().is_none();
        let view = self.view(now).filter(|_| waits);
        view.map(|view| rotation.unstated(&view)).unwrap_or_default()
    }

    /// Handles a message, which `is_tagged` with the identity of this node's fleet or not.
    pub(in crate::node) fn handle_succession(
        &mut self,
        now: Time,
        (from, is_tagged): (NodeId, bool),
        message: SuccessionMessage,
    ) {
        let Some(rules) = &self.extensions.rotation.rules else {
            return;
        };
        let is_believed = rules.allows(from) || self.config.is_witness(from);
        self.extensions.rotation.is_asked |= self.config.is_witness(from);
        match message {
            SuccessionMessage::State(state) => {
                if self.config.is_witness(self.id) {
                    self.extensions
                        .rotation
                        .note_state(from, state, now, &self.config);
                }
                self.compare_editions(from, state.edition);
            }
            SuccessionMessage::Ask(edition) => self.compare_editions(from, edition),
            SuccessionMessage::Edition(edition) => {
                if is_believed && (is_tagged || self.takes_plain_edition(from)) {
                    self.take_edition(edition, now);
                }
            }
        }
    }

    /// Whether an edition without a tag counts. Once the fleet has an identity, only its witnesses of an earlier build send those.
    fn takes_plain_edition(&self, from: NodeId) -> bool {
        let lineage = &self.extensions.lineage;
        let is_earlier = !self.gate.asks() || self.gate.register.lacks_now(from, Features::IDENTITY);
        !lineage.differs_from(from)
            && (lineage.tag().is_none() || (is_earlier && self.config.is_witness(from)))
    }

    /// Sends a message about editions. A fleet that does not tag all frames sends its tag first, with the edition if there is one.
    fn send_about_editions(&mut self, to: Destination, message: &SuccessionMessage) {
        let lineage = &self.extensions.lineage;
        let is_earlier =
            matches!(to, Destination::Node(node) if self.gate.register.lacks_now(node, Features::IDENTITY));
        if !lineage.is_ordered()
            && !is_earlier
            && let Some(tag) = lineage.tag()
        {
            let frame = match message {
                SuccessionMessage::Edition(_) => wire::encode_extension(KIND, message),
                _ => Vec::new(),
            };
            self.out
                .send_frame(to, Class::Control, identity::tagged(tag, &frame));
        }
        message.send(to, &mut self.out);
    }

    /// Sends `node` this node's edition if that is newer, and asks for `node`'s if it is older.
    pub(in crate::node) fn compare_editions(&mut self, node: NodeId, edition: u32) {
        let rotation = &self.extensions.rotation;
        if edition == self.config.edition
            || rotation.rules.is_none()
            || self.gate.register.lacks_now(node, Features::REQUESTS)
        {
            return;
        }
        let message = match edition > self.config.edition {
            true => Some(SuccessionMessage::Ask(self.config.edition)),
            false => rotation.edition.clone().map(SuccessionMessage::Edition),
        };
        if let Some(message) = message {
            self.send_about_editions(Destination::Node(node), &message);
        }
    }

    /// Runs after every frame and timeout.
    pub(in crate::node) fn step_succession(&mut self, now: Time, travel: &mut dyn Travel) {
        if self.extensions.rotation.rules.is_none() || self.gate.is_barred {
            return;
        }
        self.follow_document(now);
        if now < self.extensions.rotation.next_look {
            return;
        }
        self.extensions.rotation.next_look = now + self.config.heartbeat;
        // The witnesses that this node knows may all be gone. Or they are former ones that have lost their journals.
        let is_witness = self.config.is_witness(self.id);
        if !self.takes_part()
            || !self.hears_majority()
            || (is_witness && now >= self.extensions.rotation.next_ask)
        {
            self.extensions.rotation.next_ask = now + self.config.heartbeat * SELDOM;
            self.send_about_editions(Destination::Near, &SuccessionMessage::Ask(self.config.edition));
        }
        // Where the witnesses are servers, nobody would listen.
        if !self.is_admitted() || !self.extensions.rotation.is_in_use(is_witness) {
            return;
        }
        self.ask_for_states(now);
        self.send_state(now);
        let silent = Vec::from_iter(self.silent_witnesses());
        let lacks_quorum = |view: View<'_>| !view.coordinator.witness().has_quorum(now);
        let majority = match self.hears_majority() {
            false => Majority::Unheard,
            true if !silent.is_empty() && self.view(now).is_some_and(lacks_quorum) => Majority::Waits,
            true => Majority::Works,
        };
        if self
            .extensions
            .rotation
            .watch(&silent, majority, now, &self.config)
        {
            self.out.event(Event::MajorityLost(silent));
        }
        self.propose(now, travel);
        self.follow_document(now);
    }

    fn view(&self, now: Time) -> Option<View<'_>> {
        let coordinator = self.coordinator.as_ref()?;
        let config = &self.config;
        config.is_witness(self.id).then_some(View {
            coordinator,
            config,
            now,
            is_ordered: self.extensions.lineage.is_ordered(),
        })
    }

    fn stored_edition(&self) -> Option<Edition> {
        from_document(self.extensions.store.get(WITNESSES)?.value())
    }

    fn follow_document(&mut self, now: Time) {
        let stamp = self
            .extensions
            .store
            .get(WITNESSES)
            .map(|document| document.stamp);
        if core::mem::replace(&mut self.extensions.rotation.stamp, stamp) == stamp {
            return;
        }
        let is_later = |edition: &Edition| edition.number > self.config.edition;
        if let Some(edition) = self.stored_edition().filter(is_later) {
            // No lease is renewed until robots and witnesses have the same edition.
            let message = SuccessionMessage::Edition(edition.clone());
            self.take_edition(edition, now);
            self.send_about_editions(Destination::Robots, &message);
        }
    }

    /// The leader lets the robots that have stated nothing know that the fleet replaces its witnesses.
    fn ask_for_states(&mut self, now: Time) {
        let rotation = &self.extensions.rotation;
        let view = self
            .view(now)
            .filter(|view| now >= rotation.next_state && view.coordinator.leads(now));
        for robot in view.map(|view| rotation.unstated(&view)).unwrap_or_default() {
            if !self.config.is_witness(robot) && !self.gate.register.lacks_now(robot, Features::REQUESTS) {
                SuccessionMessage::Ask(self.config.edition).send(Destination::Node(robot), &mut self.out);
            }
        }
    }

    fn send_state(&mut self, now: Time) {
        let (config, can_complete) = (&self.config, self.can_complete_change(now));
        let (quorum, is_changing) = (config.quorum(), !config.successors.is_empty());
        let heard = quorum.all().len() - self.silent_witnesses().count().min(quorum.all().len());
        let neighbours = self.distributed.as_ref().map_or(0, Distributed::neighbour_count);
        let rotation = &mut self.extensions.rotation;
        let is_willing = self.robot.is_some() && rotation.offers_seat(now, config);
        // If the whole fleet stops, the robots must take back their offers before a witness asks for one.
        let was_leaving = core::mem::replace(&mut rotation.was_leaving, rotation.is_leaving);
        let leaves = rotation.is_leaving && (was_leaving || !config.is_witness(self.id));
        let wish = match (leaves, is_willing) {
            (true, _) => Wish::Leave,
            (false, true) => Wish::Seat,
            (false, false) => Wish::Nothing,
        };
        let content = (config.edition, wish, is_changing && can_complete);
        let told = rotation.told.filter(|told| told.stamp.0 == self.boot);
        let is_new = told.is_none_or(|told| (told.edition, told.wish, told.can_complete) != content);
        let is_awaited = config.is_witness(self.id) && (is_changing || rotation.is_leaving);
        if !is_new && !is_awaited && now < rotation.next_state {
            return;
        }
        let state = State {
            stamp: (self.boot, told.map_or(0, |told| told.stamp.1 + u32::from(is_new))),
            edition: config.edition,
            wish,
            can_complete: content.2,
            setup: (agreement::setup(config, &self.gate.agreed, self.gate.map) as u32).to_le_bytes(),
            reach: (heard as u8, u16::try_from(neighbours).unwrap_or(u16::MAX)),
        };
        (rotation.told, rotation.next_state) = (Some(state), now + config.heartbeat * SELDOM);
        for witness in quorum.all() {
            if *witness == self.id {
                rotation.note_state(self.id, state, now, config);
            } else if !self.gate.register.lacks_now(*witness, Features::REQUESTS) {
                SuccessionMessage::State(state).send(Destination::Node(*witness), &mut self.out);
            }
        }
    }

    fn propose(&mut self, now: Time, travel: &mut dyn Travel) {
        let may = |view: &View<'_>| view.coordinator.leads(now) && view.coordinator.witness().has_quorum(now);
        let (rotation, present) = (&self.extensions.rotation, self.config.witness_set());
        let Some(view) = self.view(now).filter(may) else {
            return;
        };
        let next = match self.stored_edition() {
            Some(stored) if stored.number == present.number => rotation.next_step(&present, &view),
            // The write fails if this witness is only behind. It succeeds if the witnesses have lost the later versions.
            Some(_) => Some(present),
            None => (rotation.edition.is_some() || rotation.unstated(&view).is_empty()).then_some(present),
        };
        let Some(next) = next else { return };
        let version = self.extensions.store.get(WITNESSES).map_or(0, Document::version);
        // A write that is refused or fails is tried again at the next look.
        let _ = self.with(now, travel, |parts, cx| {
            parts.write_document(WITNESSES, version, to_document(&next), cx)
        });
        if planted::is(Bug::EditionWithoutVote) {
            self.take_edition(next, now);
        }
    }
}
