//! How a process says who it is: to whom, how often, and in which form.

use alloc::vec::Vec;
use core::time::Duration;

use super::calendar;
use super::process::Process;
use super::register::{Met, Passage};
use super::short_introduction::{KIND as SHORT, Short, are_alike};
use crate::agreement;
use crate::config::Config;
use crate::context::Calendar;
use crate::coordinator::Coordinator;
use crate::ids::{NodeId, RobotId};
use crate::message::{Admission, Between, Introduction, Message};
use crate::node::halts::Halts;
use crate::node::robot::RobotRole;
use crate::output::{Event, Outbox};
use crate::planted::{self, Bug};
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};

/// This many heartbeats pass between two introductions of a witness that takes part.
const SELDOM: u32 = 10;

/// Whether an introduction has the shared settings, or only their hash.
#[derive(Clone, Copy)]
pub(crate) enum Form {
    Whole,
    Short,
}

/// Introduces this process, and answers the introductions of others.
pub(crate) struct Introducer<'a> {
    pub(crate) me: &'a mut Process,
    pub(crate) out: &'a mut Outbox,
    pub(crate) coordinator: &'a mut Option<Coordinator>,
    pub(crate) robot: &'a Option<RobotRole>,
    pub(crate) config: &'a Config,
    pub(crate) retry: Duration,
    pub(crate) calendar: Calendar,
    pub(crate) halts: &'a Halts,
}

impl Introducer<'_> {
    /// Says who this process is, to those to whom that matters, when that is due.
    pub(crate) fn introduce_to_all(&mut self, now: Time) {
        if now < self.me.gate.next {
            return;
        }
        let retry = self.retry;
        if !self.me.gate.inside {
            self.me.gate.next = now + retry;
            return self.introduce_round(now, self.config.quorum().all().to_vec());
        }
        self.see_builds(now);
        let asked = self.ask_robots(now);
        if self.me.gate.next_round.has_come(now) {
            let pace = match self.me.gate.is_unsure() || self.me.gate.is_doubted(now, self.config) {
                true => retry,
                false => self.config.heartbeat * SELDOM,
            };
            self.me.gate.next_round = Repeat::at(now + pace);
            let witnesses = match core::mem::take(&mut self.me.gate.asks_all) {
                true => self.config.quorum().all().to_vec(),
                false => self.me.gate.silent(self.config, self.me.id).collect(),
            };
            self.introduce_round(now, witnesses);
        }
        let soon = now + self.config.heartbeat;
        // A witness looks often enough to notice that it stood still.
        self.me.gate.next = match asked || self.config.is_witness(self.me.id) {
            true => self.me.gate.next_round.next().min(soon),
            false => self.me.gate.next_round.next(),
        };
    }

    fn see_builds(&mut self, now: Time) {
        self.me.gate.are_all_current = self
            .me
            .gate
            .register
            .are_all_current(self.me.id, now, self.config);
    }

    /// A witness tells all, others these witnesses; a newcomer, who does not know them, all neighbours.
    fn introduce_round(&mut self, now: Time, mut witnesses: Vec<NodeId>) {
        let own = self.introduction(now, false, None, None);
        let is_witness = self.config.is_witness(self.me.id);
        if is_witness {
            witnesses = self.config.quorum().all().to_vec();
        }
        // Whole introductions at the pace of `retry` would fill a slow link before the first answer has arrived.
        let gate = &mut self.me.gate;
        let is_whole = !gate.inside && gate.next_whole.is_due(now, self.config.heartbeat);
        let form = if is_whole { Form::Whole } else { Form::Short };
        let me = self.me.id;
        for witness in witnesses.into_iter().filter(|witness| *witness != me) {
            self.send_to(witness, own.clone(), form);
        }
        if is_witness {
            self.send_introduction(Destination::Robots, own.clone(), form);
        }
        if self.me.gate.is_newcomer {
            self.send_introduction(Destination::Near, own, Form::Whole);
        }
    }

    /// Sends the short form to a `node` that has the same settings. Repeats of the whole one would fill a slow link.
    fn send_to(&mut self, node: NodeId, own: Introduction, form: Form) {
        let is_alike = are_alike(&own.settings, self.me.gate.settings_of(node));
        self.send_introduction(
            Destination::Node(node),
            own,
            if is_alike { Form::Short } else { form },
        );
    }

    fn send_introduction(&mut self, to: Destination, own: Introduction, form: Form) {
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
        let me = self.me.id;
        for robot in unreported.iter().filter(|robot| **robot != me) {
            self.send_to(*robot, self.introduction(now, true, None, None), Form::Whole);
        }
        !unreported.is_empty()
    }

    /// A robot has come that may know what this witness has forgotten: it is asked soon.
    pub(crate) fn see_unreported(&mut self, now: Time) {
        let soon = now + self.config.heartbeat;
        let unreported = Coordinator::has_unreported;
        if self.me.gate.asks()
            && self.me.gate.next > soon
            && self.coordinator.as_ref().is_some_and(unreported)
        {
            self.me.gate.next = soon;
        }
    }

    fn introduction(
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
            .map_or(0, |robot| robot.last_ask().max(self.me.gate.first_ask()));
        let mut introduction = self
            .me
            .gate
            .introduction((self.me.boot, ask), blank, self.config, answer);
        let reading = calendar::reading(self.calendar, now, question);
        introduction
            .settings
            .extend(reading.map(|reading| reading.setting()));
        introduction
            .settings
            .extend(to.and_then(|to| self.halts.setting_for(to)));
        let bodies = self.me.gate.bodies.settings(self.config.is_witness(self.me.id));
        introduction.settings.extend(bodies);
        introduction
    }

    pub(crate) fn introduce(&mut self, now: Time, to: &[NodeId], answer: Option<Admission>) {
        let me = self.me.id;
        for node in to.iter().copied().filter(|node| *node != me) {
            let own = self.introduction(now, false, answer.map(|answer| (node, answer)), None);
            self.send_to(node, own, Form::Whole);
        }
    }

    /// Decides whether a message is for this process, and from the process that works under the sender's name. It returns
    /// [`Passage::Stranger`] for every message that the node must drop, whatever the reason.
    pub(crate) fn pass(&mut self, now: Time, from: NodeId, message: &Message) -> Passage {
        let gate = &mut self.me.gate;
        let passage = if planted::is(Bug::NoNameCheck) {
            Passage::Free
        } else {
            if self.me.is_observer {
                gate.register.forget_if_gone(from, now, self.config);
            }
            gate.register.pass(from, message, now, self.config)
        };
        if let Message::Witness(_, Between::Digest(digest)) = message
            && digest.ready
            && passage != Passage::Stranger
        {
            gate.note_memory(from, digest.boot);
        }
        let answer = match passage {
            _ if !self.me.is_admitted() => return Passage::Stranger,
            Passage::Free if self.must_learn(from, message) => self.me.register().admission(from),
            // The sender answers, and is then told that the name is in use.
            Passage::Stranger => None,
            _ => return passage,
        };
        self.introduce(now, &[from], answer);
        Passage::Stranger
    }

    /// Whether a robot asks this witness for leases, and joined while it heard nobody: it has to take over the settings
    /// of this witness first.
    fn must_learn(&self, from: NodeId, message: &Message) -> bool {
        let is_asked = self.me.gate.asks() && self.config.is_witness(self.me.id);
        let asks = is_asked && matches!(message, Message::Heartbeat(_));
        asks && self.me.gate.register.must_learn(from) && !planted::is(Bug::NoSettingsCheck)
    }

    /// Returns the whole introduction for a `short` one. If this node does not know its settings, it asks for them.
    pub(crate) fn complete(&mut self, now: Time, from: NodeId, short: Short) -> Option<Introduction> {
        let own = agreement::settings(self.config);
        let whole = short.completed([&own, self.me.gate.settings_of(from)]);
        let register = &mut self.me.gate.register;
        if whole.is_none()
            && (register.get(from).is_none() || register.may_contradict(from, now, self.config))
        {
            let own = self.introduction(now, false, None, None);
            self.send_introduction(Destination::Node(from), own, Form::Whole);
        }
        whole
    }

    /// Another process says who it is.
    pub(crate) fn meet(&mut self, now: Time, from: NodeId, other: &Introduction) -> Met {
        let met = self.me.gate.meet(from, other, self.me.boot, now, self.config);
        if self.me.gate.bodies.hear(from, other, now, self.config) && self.config.is_witness(self.me.id) {
            self.me.gate.introduce_soon(now);
        }
        if !self.config.is_witness(self.me.id) || !self.me.gate.register.is_current(from) {
            self.see_builds(now);
        }
        met
    }

    /// Finds out which of two processes of one name is still at work.
    pub(crate) fn ask_about_rivals(&mut self, now: Time, from: NodeId, other: &Introduction, met: &mut Met) {
        if let Some(rival) = self.me.gate.hears_of_rival(from, other, now, self.config)
            && self.me.takes_part()
        {
            // Both processes are told what one of them is: that this one answers proves that it still works.
            let admission = Admission {
                process: rival,
                boot: self.me.boot,
                rival: Some(Duration::ZERO),
            };
            self.introduce(now, &[from], Some(admission));
        }
        if planted::is(Bug::NoNameCheck) {
            (met.admission.rival, met.doubt) = (None, false);
        }
        if met.doubt && self.me.gate.register.may_contradict(from, now, self.config) {
            self.introduce(now, &[from], None); // the former process answers, if it is there
        }
    }

    /// Answers an introduction that asks, or to which this node objects.
    pub(crate) fn answer(&mut self, now: Time, (from, form): (NodeId, Form), other: &Introduction, met: Met) {
        let Admission { rival, boot, .. } = met.admission;
        if met.news
            && let Some(silence) = rival
        {
            self.out.event(Event::Namesake { node: from, silence });
        }
        let objects = rival.is_some() || boot > other.boot;
        let is_due = other.answer.is_none()
            || (objects && self.me.gate.register.may_contradict(from, now, self.config));
        if other.process.is_some() && is_due {
            let answer = self.introduction(now, false, Some((from, met.admission)), Some(other));
            // The register may have the settings of another process of that name.
            let is_alike = are_alike(&answer.settings, &other.settings);
            self.send_introduction(
                Destination::Node(from),
                answer,
                if is_alike { Form::Short } else { form },
            );
        }
    }
}
