//! Carries the leader's [briefings](crate::message::briefing) to the robots.

use super::Parts;
use crate::context::Context;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::briefing::{BriefingMessage, KIND};
use crate::transport::{Class, Destination};
use crate::wire::FrameError;

impl Parts<'_> {
    pub(super) fn send_briefings(&mut self, cx: &mut Context<'_>) {
        let Some(coordinator) = self.coordinator else {
            return;
        };
        for (robot, briefing) in coordinator.take_briefings() {
            let boot = coordinator.member(robot).map_or(0, |member| member.boot());
            // Where nodes do not introduce themselves, all are of one build.
            let knows = |feature| match self.register.features(robot.node(), boot) {
                Some(stated) => stated.has(feature),
                None => !self.is_introduced || robot.node() == self.id,
            };
            if knows(Features::BRIEFINGS) {
                let message = BriefingMessage::new((self.boot, cx.now.time), briefing, knows);
                cx.out
                    .send_extension(Destination::Node(robot.node()), Class::Control, KIND, &message);
            }
        }
    }

    pub(super) fn handle_briefing(
        &mut self,
        from: NodeId,
        message: BriefingMessage,
        cx: &mut Context<'_>,
    ) -> Result<(), FrameError> {
        let (stamp, briefing) = message.into_briefing();
        if !briefing.is_valid() {
            return Err(FrameError::Damaged);
        }
        if let Some(robot) = self.robot.as_mut().filter(|_| cx.config.is_witness(from)) {
            robot.take_briefing(from, stamp, briefing, cx);
        }
        Ok(())
    }
}
