//! Carries the [own prices](crate::Pricing) of robots to the witnesses.

use alloc::sync::Arc;

use super::{Node, Parts};
use crate::context::Context;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::prices::{KIND, PriceMessage};
use crate::pricing::Pricing;
use crate::transport::{Class, Destination};

impl Node {
    /// Lets the robot on this node add its own price to its bids, or with `None` stop that. It does nothing on a node
    /// without a robot.
    ///
    /// A robot loop calls this for a body that has a [`pricing`](crate::Body::pricing). A leader of an earlier build plans
    /// without own prices, but its auctions count them.
    pub fn set_pricing(&mut self, pricing: Option<Arc<dyn Pricing>>) {
        if let Some(robot) = &mut self.robot {
            robot.set_pricing(pricing);
        }
    }
}

impl Parts<'_> {
    /// After each heartbeat: reads the robot's slowness, and tells the witnesses that it has own prices.
    pub(super) fn step_prices(&mut self, cx: &mut Context<'_>) {
        let Some(robot) = self.robot.as_mut() else { return };
        let beat = (robot.boot(), robot.last_ask());
        if core::mem::replace(&mut self.extensions.priced_beat, beat) == beat {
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
            if !self.register.lacks_now(*witness, Features::PRICES) {
                cx.out
                    .send_extension(Destination::Node(*witness), Class::State, KIND, &notice);
            }
        }
    }

    pub(super) fn handle_prices(&mut self, from: NodeId, message: PriceMessage, cx: &mut Context<'_>) {
        match (message, self.robot.as_ref(), self.coordinator.as_mut()) {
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
}
