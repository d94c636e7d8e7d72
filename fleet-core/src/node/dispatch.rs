//! Lends a node's parts to one input, and lets each of them do what follows from it.

use core::time::Duration;

use super::observer::ObserverMessage;
use super::{Node, Parts};
use crate::config::Config;
use crate::context::Context;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::{Between, Compare, Heartbeat, Message};
use crate::stop_result::StopResult;
use crate::time::Time;
use crate::travel::{HeldUp, Travel};
use crate::urgency::PriorityScheme;
use crate::wire;

/// The work of any call, such as reading a heartbeat and answering it.
const CALL: Duration = Duration::from_micros(3);

impl Node {
    /// Returns the work that this node has counted since it was created.
    pub(crate) const fn work(&self) -> Duration {
        self.meter.total()
    }

    /// Returns the settings that this node uses at present, with the built-in parameters and the resources of the
    /// [fleet's settings](crate::settings).
    pub const fn config(&self) -> &Config {
        match &self.live_config {
            Some(config) => config,
            None => &self.config,
        }
    }

    pub(super) fn with<R>(
        &mut self,
        now: Time,
        travel: &mut dyn Travel,
        act: impl FnOnce(&mut Parts<'_>, &mut Context<'_>) -> R,
    ) -> R {
        self.see_pause(now);
        self.meter.charge(CALL);
        self.refill_budget(now);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.see_standing(now);
        }
        let scheme: &dyn PriorityScheme = match &self.scheme {
            Some(custom) => &*custom.0,
            None => &self.config.scheme,
        };
        let (now, is_admitted) = (self.calendar.at(now), self.is_admitted());
        // A robot that is still joining sends no heartbeats, so the silence of the witnesses means nothing.
        let expects_answers = self.takes_part() || self.coordinator.is_some();
        let measured = self.coordinator.as_ref().and_then(|it| it.holdups());
        let holdups = measured.or_else(|| self.robot.as_ref()?.holdups()).cloned();
        let mut cx = Context {
            now,
            config: self.live_config.as_deref().unwrap_or(&self.config),
            scheme,
            allocator: self.allocator.as_ref().map(|custom| &*custom.0),
            travel: HeldUp::new(travel, &mut self.meter, holdups),
            out: &mut self.out,
        };
        let mut parts = Parts {
            robot: &mut self.robot,
            coordinator: &mut self.coordinator,
            distributed: &mut self.distributed,
            id: self.id,
            boot: self.boot,
            regime: &mut self.regime,
            next_regime: &mut self.next_regime,
            ladder: &mut self.ladder,
            calendar: &mut self.calendar,
            hearing: &mut self.hearing,
            is_introduced: self.gate.asks(),
            register: &self.gate.register,
            drops: &mut self.drops,
            extensions: &mut self.extensions,
        };
        let result = act(&mut parts, &mut cx);
        loop {
            while let Some((message, results)) = cx.out.next_own() {
                parts.handle_with_results(self.id, message, &results, &mut cx);
            }
            parts.choose(&mut cx);
            parts.send_regime(&mut cx);
            if expects_answers {
                parts.look_at_witnesses(&mut cx);
            }
            parts.step_extensions(is_admitted, &mut cx);
            if cx.out.has_no_own() {
                self.follow_parameters();
                return result;
            }
        }
    }
}

impl Parts<'_> {
    /// Handles a message, and the results that have come with it.
    pub(super) fn handle_with_results(
        &mut self,
        from: NodeId,
        message: Message,
        results: &[StopResult],
        cx: &mut Context<'_>,
    ) {
        let may_tell = match message {
            Message::Report { .. } | Message::Heartbeat(_) => true,
            Message::Witness(..) => cx.config.is_witness(from),
            _ => false,
        };
        let results = if may_tell { results } else { &[] };
        // The journal must have the results before the witness confirms the end of their task.
        self.keep_results(results, cx);
        self.handle_message(from, message, cx);
        // The message may have brought the task itself.
        self.keep_results(results, cx);
    }

    /// Handles a frame about observers, and the frame of a robot that may be in it.
    pub(super) fn handle_for_observer(
        &mut self,
        from: NodeId,
        message: ObserverMessage,
        cx: &mut Context<'_>,
    ) {
        let Some((sender, frame)) = self.handle_observer(from, message, cx) else {
            return;
        };
        match wire::extension(&frame) {
            Some(_) => self.handle_extension(sender, &frame, cx),
            None => match wire::decode(&frame, cx.config.limits.message()) {
                Ok(message) => self.handle_message(sender, message, cx),
                Err(error) => self.drops.add_unreadable(error, &frame, from),
            },
        }
    }

    pub(super) fn handle_message(&mut self, from: NodeId, mut message: Message, cx: &mut Context<'_>) {
        let from_witness = cx.config.is_witness(from);
        if self.is_observed_by(from) && !from_witness {
            if let (Message::Witness(_, between), Some(coordinator)) = (message, self.coordinator.as_mut()) {
                coordinator.answer_observer(from, between, cx);
            }
            return;
        }
        self.pass_on_message(from, &message, cx);
        if let Message::Heard(heard) = &mut message {
            self.extensions.apart.excuse(heard);
        }
        self.count_misdirected(from, &message, cx.config);
        self.receive_from_witness(from, &message, cx);
        self.receive(from, &message, cx);
        self.see_times(&message, cx);
        if let Message::Hello { boot, .. } | Message::Heartbeat(Heartbeat { boot, .. }) = message {
            self.cover_robot(from.robot(), boot, cx);
        }
        match message {
            Message::Heard(_)
            | Message::Announce(_)
            | Message::Award(_)
            | Message::Noted { .. }
            | Message::Cancel { .. }
            | Message::Return { .. } => {
                if let Some(robot) = self.robot.as_mut().filter(|_| from_witness) {
                    robot.handle_message(from, message, cx);
                }
            }
            Message::Hello { boot, .. } | Message::Heartbeat(Heartbeat { boot, .. })
                if !self.extensions.movement.admits(from.robot(), boot, cx)
                    || !self.knows_resources(from.robot(), boot, cx) => {}
            Message::Hello { .. }
            | Message::Heartbeat(_)
            | Message::Bids(_)
            | Message::Accept { .. }
            | Message::Refuse { .. }
            | Message::Report { .. }
            | Message::Recall { .. }
            | Message::Release(_) => {
                if let Some(coordinator) = self.coordinator {
                    coordinator.handle_message(from.robot(), message, cx);
                }
            }
            Message::Compare(question) if question == Compare::shortlist() => {
                if let Some(coordinator) = self.coordinator {
                    coordinator.repeat_shortlist(from, cx);
                }
            }
            Message::Sign(_)
            | Message::Bundles(_)
            | Message::Tasks { .. }
            | Message::Compare(_)
            | Message::Cells(_) => {
                if let (Some(coordinator), Message::Tasks { tasks, .. }) = (&mut *self.coordinator, &message)
                {
                    let live = tasks.iter().filter(|posting| !posting.state.phase.is_terminal());
                    let live = live.take(cx.config.limits.batch);
                    coordinator.post_ended(live.map(|posting| posting.task));
                }
                if let Some(distributed) = self.distributed {
                    distributed.handle_message(from, message, cx);
                }
            }
            Message::Advice { ref tasks, .. } => {
                if let Some(robot) = self.robot.as_mut().filter(|_| from_witness) {
                    robot.take_advice(tasks, cx.config);
                }
                if let Some(distributed) = self.distributed.as_mut().filter(|_| from_witness) {
                    distributed.handle_message(from, message, cx);
                }
            }
            Message::Regime(regime) => self.adopt(regime, cx),
            Message::Introduction(_) => {} // the gate's
            Message::Halts(halts) => {
                if let Some(robot) = self.robot.as_mut().filter(|_| from_witness) {
                    robot.obey_halts(from, &halts, cx);
                }
                self.take_flags(from, halts, cx);
            }
            Message::Witness(_, Between::Recover { boot, .. })
                if from_witness && !self.lets_recover(from, boot, cx) => {}
            Message::Witness(edition, between) => {
                if let Some(coordinator) = self.coordinator {
                    coordinator.handle_witness(from, edition, between, cx);
                }
            }
        }
    }

    /// Whether a witness that asks for its memory may be answered. It votes after the answers, so it must first have
    /// copied the documents and the commitments.
    fn lets_recover(&mut self, witness: NodeId, boot: u32, cx: &Context<'_>) -> bool {
        let has_documents = self.extensions.store.lets_recover(witness, boot);
        let coordinator = self.coordinator.as_mut();
        let has_commitments = coordinator.is_some_and(|own| own.has_shared_commitments(witness, boot, cx));
        has_documents && (has_commitments || self.register.lacks(witness, boot, Features::COMMITMENTS))
    }

    /// What a robot may not do any longer ends, whatever else waits.
    pub(super) fn expire(&mut self, cx: &mut Context<'_>) {
        if let Some(robot) = &mut self.robot {
            robot.handle_timeout(cx);
        }
    }

    pub(super) fn handle_timeout(&mut self, cx: &mut Context<'_>) {
        if let Some(robot) = &mut self.robot {
            robot.handle_timeout(cx);
        }
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.handle_timeout(self.extensions.disk.is_slow, cx);
        }
        self.extensions.movement.handle_timeout(cx);
    }
}
