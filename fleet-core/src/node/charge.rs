//! People's order to a robot to charge. A witness passes it on, and the robot says whether it obeys.
//!
//! The same frames carry what the leader says of [free chargers](super::top_up).

use serde::{Deserialize, Serialize};

use super::recording::Input;
use super::turn::Turn;
use super::{Node, Parts};
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::orders::ChargeError;
use crate::sorted::SortedMap;
use crate::time::Time;
use crate::transport::{Class, Destination};
use crate::travel::Travel;

/// The kind of the frames that carry these orders.
pub(crate) const KIND: u8 = 73;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum ChargeMessage {
    /// The order that the witness took at this time of its clock. The time only names the order.
    Order(u64),
    Answer(u64, Result<(), ChargeError>),
    /// A charger is free, and the robot is the emptiest of those that are idle.
    TopUp,
    /// Another robot has more need of the charger that this one holds or waits for. Earlier builds obey only while idle.
    GiveWay,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Order {
    given: Time,
    /// When to send it again.
    next: Time,
    answer: Option<Result<(), ChargeError>>,
    /// From then on, a call is a new order.
    until: Time,
}

/// The orders that this witness has passed on lately.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct ChargeOrders(SortedMap<RobotId, Order>);

impl ChargeOrders {
    fn give(&mut self, robot: RobotId, cx: &mut Context<'_>) -> Result<bool, ChargeError> {
        let (now, patience) = (cx.now.time, cx.config.suspicion);
        self.0.retain(|_, order| now < order.until);
        let order = self.0.entry(robot).or_insert(Order {
            given: now,
            next: now,
            answer: None,
            until: now + patience * 2,
        });
        match order.answer {
            Some(answer) => return answer.map(|()| true),
            None if now >= order.given + patience => return Err(ChargeError::Silent),
            None if now < order.next => return Ok(false),
            None => order.next = now + cx.config.retry,
        }
        send(robot.node(), ChargeMessage::Order(order.given.as_micros()), cx);
        Ok(false)
    }

    fn receive(&mut self, robot: RobotId, given: u64, answer: Result<(), ChargeError>, cx: &Context<'_>) {
        let order = self.0.get_mut(&robot);
        if let Some(order) = order.filter(|order| order.given.as_micros() == given && order.answer.is_none())
        {
            (order.answer, order.until) = (Some(answer), cx.now.time + cx.config.suspicion);
        }
    }
}

pub(super) fn send(to: NodeId, message: ChargeMessage, cx: &mut Context<'_>) {
    cx.out
        .send_extension(Destination::Node(to), Class::Control, KIND, &message);
}

impl Node {
    /// Sends `robot` to charge, from any witness. Returns whether the robot has confirmed the order. Until then, repeat
    /// the call several times a second.
    ///
    /// The robot gives back the tasks that it has not begun, and finishes the one that it has. Then it charges to
    /// [`charge_to`](crate::Config::charge_to), and works again. The order also ends if the robot restarts, or fails at
    /// all of its chargers.
    ///
    /// # Errors
    /// If the robot cannot charge, need not, or does not answer within [`suspicion`](crate::Config::suspicion).
    pub fn send_to_charge(
        &mut self,
        now: Time,
        robot: RobotId,
        travel: &mut dyn Travel,
    ) -> Result<bool, ChargeError> {
        self.note(|| Input::Charge(now, robot));
        let is_admitted = self.is_admitted();
        self.with(now, travel, |parts, cx| {
            let witness = parts.coordinator.as_ref().filter(|_| is_admitted);
            let member = witness.ok_or(ChargeError::NotReady)?.member(robot);
            member
                .ok_or(ChargeError::Unknown)?
                .robot()
                .battery()
                .ok_or(ChargeError::NoBattery)?;
            parts.extensions.charge_orders.give(robot, cx)
        })
    }
}

impl Turn<'_> {
    /// Sends `robot` to charge, and returns whether it has confirmed that. See [`Node::send_to_charge`].
    ///
    /// # Errors
    /// If the robot cannot charge, need not, or does not answer.
    pub fn send_to_charge(&mut self, robot: RobotId) -> Result<bool, ChargeError> {
        self.node.send_to_charge(self.now, robot, self.travel)
    }
}

impl Parts<'_> {
    pub(super) fn handle_charge(&mut self, from: NodeId, message: ChargeMessage, cx: &mut Context<'_>) {
        let is_advice = self.extensions.top_ups.is_allowed && cx.config.is_witness(from);
        match (message, self.robot.as_mut()) {
            (ChargeMessage::Order(given), Some(robot)) if cx.config.is_witness(from) => {
                let answer = robot.go_to_charge(cx);
                send(from, ChargeMessage::Answer(given, answer), cx);
            }
            (ChargeMessage::TopUp, Some(robot)) if is_advice => robot.top_up(cx),
            (ChargeMessage::GiveWay, Some(robot)) if is_advice => robot.give_way(cx),
            (ChargeMessage::Order(_) | ChargeMessage::TopUp | ChargeMessage::GiveWay, _) => {}
            (ChargeMessage::Answer(given, answer), _) => {
                self.extensions
                    .charge_orders
                    .receive(from.robot(), given, answer, cx)
            }
        }
    }
}
