//! Carries the news that a robot is overdue to the witnesses, and the leader's word on when a team will be together.

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::progress::{KIND, ProgressMessage};
use crate::node::admission::process::Process;
use crate::node::movement::Movement;
use crate::node::resources::Resources;
use crate::node::robot::RobotRole;
use crate::transport::{Class, Destination};

pub(crate) fn step(
    robot: Option<&mut RobotRole>,
    coordinator: Option<&mut Coordinator>,
    (resources, movement): (&Resources, &Movement),
    me: &Process,
    cx: &mut Context<'_>,
) {
    let mut messages = coordinator.map(|it| it.take_team_news()).unwrap_or_default();
    if let Some(robot) = robot {
        // The pose of a body does not change while it rides in a lift.
        let may_ride = resources.holds_lift(cx);
        let drives = robot.body_stands() == Some(false) && !may_ride;
        let tries = drives || movement.is_obstructed();
        if let Some(report) = robot.watch_progress(tries, movement.needs_person(), cx) {
            messages.extend(cx.config.quorum().all().iter().map(|witness| (*witness, report)));
        }
    }
    for (node, message) in messages {
        if !me.knows_lack(node, Features::PROGRESS) {
            cx.out
                .send_extension(Destination::Node(node), Class::State, KIND, &message);
        }
    }
}

pub(crate) fn receive(
    from: NodeId,
    message: ProgressMessage,
    robot: Option<&mut RobotRole>,
    coordinator: Option<&mut Coordinator>,
    cx: &mut Context<'_>,
) {
    match (message, robot, coordinator) {
        (ProgressMessage::Overdue { beat, overrun }, _, Some(coordinator)) => {
            coordinator.see_overrun(from.robot(), beat, overrun, cx);
        }
        (ProgressMessage::TeamDue(task, wait), Some(robot), _) if cx.config.is_witness(from) => {
            robot.expect_team(task, wait, cx);
        }
        _ => {}
    }
}
