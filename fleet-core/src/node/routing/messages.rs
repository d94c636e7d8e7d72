//! Passes the messages of the protocol to the robot, the coordinator and the distributed strategy.

use super::Routing;
use crate::context::Context;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::{Between, Compare, Heartbeat, Message};
use crate::node::admission::calendar;
use crate::node::link::drops::misdirected;
use crate::node::witnesses::observer::ObserverMessage;
use crate::stop_result::StopResult;
use crate::wire;

impl Routing<'_> {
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
        let Some((sender, frame)) = self.observer().receive(from, message, cx) else {
            return;
        };
        match wire::extension(&frame) {
            Some(_) => self.handle_extension(sender, &frame, cx),
            None => match wire::decode(&frame, cx.config.limits.message()) {
                Ok(message) => self.handle_message(sender, message, cx),
                Err(error) => self.parts.drops.add_unreadable(error, &frame, from),
            },
        }
    }

    pub(super) fn handle_extension(&mut self, from: NodeId, frame: &[u8], cx: &mut Context<'_>) {
        self.observer().pass_on_extension(from, frame, cx);
        if let Err(error) = self.route(from, frame, cx) {
            self.parts.drops.add_unreadable(error, frame, from);
        }
    }

    pub(super) fn handle_message(&mut self, from: NodeId, mut message: Message, cx: &mut Context<'_>) {
        let from_witness = cx.config.is_witness(from);
        if self.parts.observing.serves(from) && !from_witness {
            if let (Message::Witness(_, between), Some(coordinator)) = (message, self.coordinator.as_mut()) {
                coordinator.answer_observer(from, between, cx);
            }
            return;
        }
        self.observer().pass_on_message(from, &message, cx);
        if let Message::Heard(heard) = &mut message {
            self.parts.apart.excuse(heard);
        }
        self.observe(from, &message, cx);
        if let Message::Hello { boot, .. } | Message::Heartbeat(Heartbeat { boot, .. }) = message {
            self.halts().cover_robot(from.robot(), boot, cx);
        }
        match message {
            Message::Heard(_)
            | Message::Announce(_)
            | Message::Award(_)
            | Message::Noted { .. }
            | Message::Cancel { .. }
            | Message::Return { .. } => {
                if let Some(robot) = self.robot
                    && from_witness
                {
                    robot.handle_message(from, message, cx);
                }
            }
            Message::Hello { boot, .. } | Message::Heartbeat(Heartbeat { boot, .. })
                if !self.parts.movement.admits(from.robot(), boot, cx)
                    || !self.resources().knows_resources(from.robot(), boot, cx) => {}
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
                if let Some(robot) = self.robot
                    && from_witness
                {
                    robot.take_advice(tasks, cx.config);
                }
                if let Some(distributed) = self.distributed
                    && from_witness
                {
                    distributed.handle_message(from, message, cx);
                }
            }
            Message::Regime(regime) => self.parts.switch.adopt(regime, self.coordinator.as_mut(), cx),
            Message::Introduction(_) => {} // the gate's
            Message::Halts(halts) => {
                if let Some(robot) = self.robot
                    && from_witness
                {
                    robot.obey_halts(from, &halts, cx);
                }
                self.halts().take_flags(from, halts, cx);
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
        let has_documents = self.store.lets_recover(witness, boot);
        let coordinator = self.coordinator.as_mut();
        let has_commitments = coordinator.is_some_and(|own| own.has_shared_commitments(witness, boot, cx));
        has_documents && (has_commitments || self.me.register().lacks(witness, boot, Features::COMMITMENTS))
    }

    /// Shows a message to the parts that only take note of it.
    fn observe(&mut self, from: NodeId, message: &Message, cx: &mut Context<'_>) {
        let (parts, coordinator) = (&mut *self.parts, self.coordinator.as_ref());
        // Coordinators hear their own announcements.
        if from != self.me.id
            && let Some(cause) = misdirected(from, message, self.robot.is_some(), coordinator, cx.config)
        {
            parts.drops.add(cause, from);
        }
        parts.hearing.receive(from, message, self.me.id, cx);
        if let Some(robot) = self.robot {
            parts.ladder.receive(from, message, robot, cx);
        }
        calendar::see_times(self.calendar, message, cx);
    }

    pub(super) fn keep_results(&mut self, results: &[StopResult], cx: &mut Context<'_>) {
        if let Some(coordinator) = self.coordinator
            && !results.is_empty()
        {
            coordinator.keep_results(results, cx);
        }
    }
}
