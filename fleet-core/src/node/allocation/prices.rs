//! Carries the [own prices](crate::Pricing) of robots to the witnesses.

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::prices::{KIND, PriceMessage};
use crate::node::admission::process::Process;
use crate::node::part::Part;
use crate::node::robot::RobotRole;
use crate::transport::{Class, Destination};

/// The restart count and the number of the last heartbeat that a notice of own prices could follow.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct PriceNotices(u32, u32);

impl Part for PriceNotices {}

impl PriceNotices {
    /// After each heartbeat: reads the robot's slowness, and tells the witnesses that it has own prices.
    pub(crate) fn step(&mut self, robot: &mut RobotRole, me: &Process, cx: &mut Context<'_>) {
        let beat = PriceNotices(robot.boot(), robot.last_ask());
        if core::mem::replace(self, beat.clone()) == beat {
            return;
        }
        robot.follow_slowness(cx);
        if !robot.has_pricing() {
            return;
        }
        let notice = PriceMessage::Notice {
            boot: robot.boot(),
            slowness: robot.slowness(),
        };
        for witness in cx.config.quorum().all() {
            if !me.knows_lack(*witness, Features::PRICES) {
                cx.out
                    .send_extension(Destination::Node(*witness), Class::State, KIND, &notice);
            }
        }
    }
}

pub(crate) fn receive(
    from: NodeId,
    message: PriceMessage,
    robot: Option<&mut RobotRole>,
    coordinator: Option<&mut Coordinator>,
    cx: &mut Context<'_>,
) {
    match (message, robot, coordinator) {
        (PriceMessage::Ask(tasks), Some(robot), _) if cx.config.is_witness(from) => {
            let prices = tasks.iter().map(|task| (task.id(), robot.own_price(task)));
            let answer = PriceMessage::Answer(prices.collect());
            cx.out
                .send_extension(Destination::Node(from), Class::Control, KIND, &answer);
        }
        (message, _, Some(coordinator)) => coordinator.handle_prices(from.robot(), message, cx),
        _ => {}
    }
}
