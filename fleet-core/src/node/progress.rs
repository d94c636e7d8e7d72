//! Carries the news that a robot is overdue to the witnesses, and the leader's word on when a team will be together.

use super::{Node, Parts};
use crate::context::Context;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::progress::{KIND, ProgressMessage};
use crate::transport::{Class, Destination};

impl Node {
    /// The body moves, although its pose does not show that.
    pub(crate) fn note_unseen_motion(&mut self) {
        if let Some(robot) = &mut self.robot {
            robot.note_unseen_motion();
        }
    }
}

impl Parts<'_> {
    pub(super) fn step_progress(&mut self, cx: &mut Context<'_>) {
        let mut messages = self
            .coordinator
            .as_mut()
            .map(|it| it.take_team_news())
            .unwrap_or_default();
        if let Some(robot) = self.robot {
            // The pose of a body does not change while it rides in a lift.
            let may_ride = self.extensions.resources.holds_lift(cx);
            let drives = robot.body_stands() == Some(false) && !may_ride;
            if let Some(report) = robot.watch_progress(drives || self.extensions.movement.is_obstructed(), cx)
            {
                messages.extend(cx.config.quorum().all().iter().map(|witness| (*witness, report)));
            }
        }
        for (node, message) in messages {
            if !self.register.lacks_now(node, Features::PROGRESS) {
                cx.out
                    .send_extension(Destination::Node(node), Class::State, KIND, &message);
            }
        }
    }

    pub(super) fn handle_progress(&mut self, from: NodeId, message: ProgressMessage, cx: &mut Context<'_>) {
        match (message, self.robot.as_mut(), self.coordinator.as_mut()) {
            (ProgressMessage::Overdue { beat, overrun }, _, Some(coordinator)) => {
                coordinator.see_overrun(from.robot(), beat, overrun, cx);
            }
            (ProgressMessage::TeamDue(task, wait), Some(robot), _) if cx.config.is_witness(from) => {
                robot.expect_team(task, wait, cx);
            }
            _ => {}
        }
    }
}
