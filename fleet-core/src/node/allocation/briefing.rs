//! Carries the leader's [briefings](crate::message::briefing) to the robots.

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::briefing::{BriefingMessage, KIND};
use crate::node::admission::process::Process;
use crate::node::robot::RobotRole;
use crate::transport::{Class, Destination};
use crate::wire::FrameError;

pub(crate) fn step(coordinator: &mut Coordinator, me: &Process, cx: &mut Context<'_>) {
    for (robot, briefing) in coordinator.take_briefings() {
        let boot = coordinator.member(robot).map_or(0, |member| member.boot());
        // Where nodes do not introduce themselves, all are of one build.
        let knows = |feature| match me.register().features(robot.node(), boot) {
            Some(stated) => stated.has(feature),
            None => !me.gate.asks() || robot.node() == me.id,
        };
        if knows(Features::BRIEFINGS) {
            let message = BriefingMessage::new((me.boot, cx.now.time), briefing, knows);
            cx.out
                .send_extension(Destination::Node(robot.node()), Class::Control, KIND, &message);
        }
    }
}

pub(crate) fn receive(
    from: NodeId,
    message: BriefingMessage,
    robot: Option<&mut RobotRole>,
    cx: &mut Context<'_>,
) -> Result<(), FrameError> {
    let (stamp, briefing) = message.into_briefing();
    if !briefing.is_valid() {
        return Err(FrameError::Damaged);
    }
    if let Some(robot) = robot
        && cx.config.is_witness(from)
    {
        robot.take_briefing(from, stamp, briefing, cx);
    }
    Ok(())
}
