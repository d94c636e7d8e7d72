//! A node's part in the succession: its frames and its timer.

use alloc::vec::Vec;

use super::Rotation;
use super::message::{State, SuccessionMessage, Wish, from_document};
use super::rotation::{Majority, SELDOM, View};
use crate::config::Config;
use crate::coordinator::Coordinator;
use crate::edition::Edition;
use crate::features::Features;
use crate::ids::NodeId;
use crate::node::admission::process::Process;
use crate::node::witnesses::hearing::Hearing;
use crate::output::{Event, Outbox};
use crate::store::{Store, WITNESSES};
use crate::time::{Repeat, Time};
use crate::transport::Destination;

/// Takes part in the succession. It decides on editions, and leaves it to its caller to go by them.
pub(crate) struct SuccessionHandler<'a> {
    pub(crate) rotation: &'a mut Rotation,
    pub(crate) out: &'a mut Outbox,
    pub(crate) me: &'a Process,
    pub(crate) config: &'a Config,
    /// Whether a person has founded or recovered the fleet.
    pub(crate) is_ordered: bool,
    pub(crate) hearing: &'a Hearing,
    pub(crate) store: &'a Store,
    pub(crate) coordinator: Option<&'a Coordinator>,
    pub(crate) has_robot: bool,
}

impl SuccessionHandler<'_> {
    /// Handles a message, and returns an edition to go by.
    pub(crate) fn receive(&mut self, now: Time, from: NodeId, message: SuccessionMessage) -> Option<Edition> {
        let is_believed = self.rotation.rules()?.allows(from) || self.config.is_witness(from);
        self.rotation.is_asked |= self.config.is_witness(from);
        match message {
            SuccessionMessage::State(state) => {
                if self.config.is_witness(self.me.id) {
                    self.rotation.note_state(from, state, now, self.config);
                }
                self.compare_editions(from, state.edition);
            }
            SuccessionMessage::Ask(edition) => self.compare_editions(from, edition),
            SuccessionMessage::Edition(edition) => return is_believed.then_some(edition),
        }
        None
    }

    /// Sends `node` this node's edition if that is newer, and asks for `node`'s if it is older.
    pub(crate) fn compare_editions(&mut self, node: NodeId, edition: u32) {
        let rotation = &*self.rotation;
        if edition == self.config.edition
            || rotation.rules.is_none()
            || self.me.knows_lack(node, Features::REQUESTS)
        {
            return;
        }
        let message = match edition > self.config.edition {
            true => Some(SuccessionMessage::Ask(self.config.edition)),
            false => rotation.edition.clone().map(SuccessionMessage::Edition),
        };
        if let Some(message) = message {
            message.send(Destination::Node(node), self.out);
        }
    }

    /// Returns the edition in the store, if that is new and later than the present one.
    pub(crate) fn read_document(&mut self) -> Option<Edition> {
        let stamp = self.store.get(WITNESSES).map(|document| document.stamp);
        if core::mem::replace(&mut self.rotation.stamp, stamp) == stamp {
            return None;
        }
        stored_edition(self.store).filter(|edition| edition.number > self.config.edition)
    }

    /// Tells the robots of a new edition at once, because no lease is renewed until they have it.
    pub(crate) fn announce(&mut self, edition: Edition) {
        SuccessionMessage::Edition(edition).send(Destination::Robots, self.out);
    }

    /// Runs once a heartbeat. Returns the edition that the leader should write next.
    pub(crate) fn step(&mut self, now: Time, can_complete: bool, neighbours: usize) -> Option<Edition> {
        self.rotation.next_look = Repeat::at(now + self.config.heartbeat);
        // The witnesses that this node knows may all be gone. Or they are former ones that have lost their journals.
        let is_witness = self.config.is_witness(self.me.id);
        if !self.me.takes_part()
            || !self.hearing.has_majority()
            || (is_witness && self.rotation.next_ask.has_come(now))
        {
            self.rotation.next_ask = Repeat::at(now + self.config.heartbeat * SELDOM);
            SuccessionMessage::Ask(self.config.edition).send(Destination::Near, self.out);
        }
        // Where the witnesses are servers, nobody would listen.
        if !self.me.is_admitted() || !self.rotation.is_in_use(is_witness) {
            return None;
        }
        self.ask_for_states(now);
        self.send_state(now, can_complete, neighbours);
        let silent = Vec::from_iter(self.hearing.silent());
        let lacks_quorum = |view: View<'_>| !view.coordinator.witness().has_quorum(now);
        let majority = match self.hearing.has_majority() {
            false => Majority::Unheard,
            true if !silent.is_empty() && self.view(now).is_some_and(lacks_quorum) => Majority::Waits,
            true => Majority::Works,
        };
        if self.rotation.watch(&silent, majority, now, self.config) {
            self.out.event(Event::MajorityLost(silent));
        }
        self.proposal(now)
    }

    fn view(&self, now: Time) -> Option<View<'_>> {
        View::of(self.coordinator, self.config, self.is_ordered, now)
    }

    /// The leader lets the robots that have stated nothing know that the fleet replaces its witnesses.
    fn ask_for_states(&mut self, now: Time) {
        let rotation = &*self.rotation;
        let view = self
            .view(now)
            .filter(|view| rotation.next_state.has_come(now) && view.coordinator.leads(now));
        for robot in view.map(|view| rotation.unstated(&view)).unwrap_or_default() {
            if !self.config.is_witness(robot) && !self.me.knows_lack(robot, Features::REQUESTS) {
                SuccessionMessage::Ask(self.config.edition).send(Destination::Node(robot), self.out);
            }
        }
    }

    fn send_state(&mut self, now: Time, can_complete: bool, neighbours: usize) {
        let config = self.config;
        let (quorum, is_changing) = (config.quorum(), !config.successors.is_empty());
        let heard = quorum.all().len() - self.hearing.silent().count().min(quorum.all().len());

        let rotation = &mut *self.rotation;
        let is_willing = self.has_robot && rotation.offers_seat(now, config);
        // If the whole fleet stops, the robots must take back their offers before a witness asks for one.
        let was_leaving = core::mem::replace(&mut rotation.was_leaving, rotation.is_leaving);
        let leaves = rotation.is_leaving && (was_leaving || !config.is_witness(self.me.id));
        let wish = match (leaves, is_willing) {
            (true, _) => Wish::Leave,
            (false, true) => Wish::Seat,
            (false, false) => Wish::Nothing,
        };
        let content = (config.edition, wish, is_changing && can_complete);
        let told = rotation.told.filter(|told| told.stamp.0 == self.me.boot);
        let is_new = told.is_none_or(|told| (told.edition, told.wish, told.can_complete) != content);
        let is_awaited = config.is_witness(self.me.id) && (is_changing || rotation.is_leaving);
        if !is_new && !is_awaited && !rotation.next_state.has_come(now) {
            return;
        }
        let state = State {
            stamp: (
                self.me.boot,
                told.map_or(0, |told| told.stamp.1 + u32::from(is_new)),
            ),
            edition: config.edition,
            wish,
            can_complete: content.2,
            setup: self.me.gate.setup(config).to_le_bytes(),
            reach: (heard as u8, u16::try_from(neighbours).unwrap_or(u16::MAX)),
        };
        rotation.told = Some(state);
        rotation.next_state = Repeat::at(now + config.heartbeat * SELDOM);
        for witness in quorum.all() {
            if *witness == self.me.id {
                rotation.note_state(self.me.id, state, now, config);
            } else if !self.me.knows_lack(*witness, Features::REQUESTS) {
                SuccessionMessage::State(state).send(Destination::Node(*witness), self.out);
            }
        }
    }

    fn proposal(&self, now: Time) -> Option<Edition> {
        let may = |view: &View<'_>| view.coordinator.leads(now) && view.coordinator.witness().has_quorum(now);
        let (rotation, present) = (&*self.rotation, self.config.witness_set());
        let view = self.view(now).filter(may)?;
        match stored_edition(self.store) {
            Some(stored) if stored.number == present.number => rotation.next_step(&present, &view),
            // The write fails if this witness is only behind. It succeeds if the witnesses have lost the later versions.
            Some(_) => Some(present),
            None => (rotation.edition.is_some() || rotation.unstated(&view).is_empty()).then_some(present),
        }
    }
}

pub(crate) fn stored_edition(store: &Store) -> Option<Edition> {
    from_document(store.get(WITNESSES)?.value())
}
