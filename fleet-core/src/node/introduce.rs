//! How a process says who it is: to whom, how often, and in which form.

use alloc::vec::Vec;

use super::Node;
use super::short_introduction::{KIND as SHORT, Short};
use crate::ids::{NodeId, RobotId};
use crate::message::{Admission, Introduction, Message};
use crate::strategy::Coordinator;
use crate::time::Time;
use crate::transport::{Class, Destination};

/// This many heartbeats pass between two introductions of a witness that takes part.
const SELDOM: u32 = 10;

/// Whether an introduction has the shared settings, or only their hash.
#[derive(Clone, Copy)]
pub(super) enum Form {
    Whole,
    Short,
}

impl Node {
    /// Says who this process is, to those to whom that matters, when that is due.
    pub(super) fn introduce_to_all(&mut self, now: Time) {
        let retry = self.config().retry;
        if !self.gate.inside {
            self.gate.next = now + retry;
            return self.introduce_round(now, self.config.quorum().all().to_vec());
        }
        self.see_builds(now);
        let asked = self.ask_robots(now);
        if now >= self.gate.next_round {
            let pace = match self.gate.is_unsure() || self.gate.is_doubted(now, &self.config) {
                true => retry,
                false => self.config.heartbeat * SELDOM,
            };
            self.gate.next_round = now + pace;
            let witnesses = match core::mem::take(&mut self.gate.asks_all) {
                true => self.config.quorum().all().to_vec(),
                false => self.gate.silent(&self.config, self.id).collect(),
            };
            self.introduce_round(now, witnesses);
        }
        let soon = now + self.config.heartbeat;
        // A witness looks often enough to notice that it stood still.
        self.gate.next = match asked || self.config.is_witness(self.id) {
            true => self.gate.next_round.min(soon),
            false => self.gate.next_round,
        };
    }

    pub(super) fn see_builds(&mut self, now: Time) {
        self.gate.are_all_current = self.gate.register.are_all_current(self.id, now, &self.config);
    }

    /// A witness tells all, others these witnesses; a newcomer, who does not know them, all neighbours.
    fn introduce_round(&mut self, now: Time, mut witnesses: Vec<NodeId>) {
        let own = self.introduction(now, false, None, None);
        let is_witness = self.config.is_witness(self.id);
        if is_witness {
            witnesses = self.config.quorum().all().to_vec();
        }
        let form = |node: &Node, is_current: bool| match node.gate.inside && is_current {
            true => Form::Short,
            false => Form::Whole,
        };
        let me = self.id;
        for witness in witnesses.into_iter().filter(|witness| *witness != me) {
            let form = form(self, self.gate.register.is_current(witness));
            self.send_introduction(Destination::Node(witness), own.clone(), form);
        }
        if is_witness {
            let form = form(self, self.gate.are_all_current);
            self.send_introduction(Destination::Robots, own.clone(), form);
        }
        if self.gate.is_newcomer {
            self.send_introduction(Destination::Near, own, Form::Whole);
        }
    }

    pub(super) fn send_introduction(&mut self, to: Destination, own: Introduction, form: Form) {
        match form {
            Form::Whole => self.out.push(to, Class::Control, &Message::Introduction(own)),
            Form::Short => self
                .out
                .send_extension(to, Class::Control, SHORT, &Short::of(own)),
        }
    }

    /// Asks the robots that may know what this witness has forgotten; whether there are any.
    fn ask_robots(&mut self, now: Time) -> bool {
        let unreported = self.coordinator.as_mut().map(Coordinator::ask_unreported);
        let unreported: Vec<NodeId> = unreported.into_iter().flatten().map(RobotId::node).collect();
        if !unreported.is_empty() {
            let message = Message::Introduction(self.introduction(now, true, None, None));
            self.out.send_each(&unreported, Class::Control, message);
        }
        !unreported.is_empty()
    }

    /// A robot has come that may know what this witness has forgotten: it is asked soon.
    pub(super) fn see_unreported(&mut self, now: Time) {
        let soon = now + self.config.heartbeat;
        let unreported = Coordinator::has_unreported;
        if self.gate.asks() && self.gate.next > soon && self.coordinator.as_ref().is_some_and(unreported) {
            self.gate.next = soon;
        }
    }

    pub(super) fn introduction(
        &self,
        now: Time,
        blank: bool,
        answer: Option<(NodeId, Admission)>,
        question: Option<&Introduction>,
    ) -> Introduction {
        let (to, answer) = answer.unzip();
        let ask = self
            .robot
            .as_ref()
            .map_or(0, |robot| robot.last_ask().max(self.gate.first_ask()));
        let mut introduction = self
            .gate
            .introduction((self.boot, ask), blank, &self.config, answer);
        let reading = self.reading(now, question);
        introduction
            .settings
            .extend(reading.map(|reading| reading.setting()));
        introduction
            .settings
            .extend(to.and_then(|to| self.halts_setting(to)));
        introduction
    }

    pub(super) fn introduce(&mut self, now: Time, to: &[NodeId], answer: Option<Admission>) {
        let to: Vec<NodeId> = to.iter().copied().filter(|node| *node != self.id).collect();
        let own = self.introduction(now, false, to.first().copied().zip(answer), None);
        self.out
            .send_each(&to, Class::Control, Message::Introduction(own));
    }
}
