//! People's order to a robot to charge. A witness passes it on, and the robot says whether it obeys.
//!
//! The same frames carry what the leader says of [free chargers](crate::node::charging::top_up).

use serde::{Deserialize, Serialize};

use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::node::part::Part;
use crate::node::robot::RobotRole;
use crate::orders::ChargeError;
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};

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
struct ChargeOrder {
    given: Time,
    /// When to send it again.
    repeat: Repeat,
    answer: Option<Result<(), ChargeError>>,
    /// From then on, a call is a new order.
    until: Time,
}

/// The orders that this witness has passed on lately.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct ChargeOrders(SortedMap<RobotId, ChargeOrder>);

impl ChargeOrders {
    pub(crate) fn give(&mut self, robot: RobotId, cx: &mut Context<'_>) -> Result<bool, ChargeError> {
        let (now, patience) = (cx.now.time, cx.config.suspicion);
        self.0.retain(|_, order| now < order.until);
        let order = self.0.entry(robot).or_insert(ChargeOrder {
            given: now,
            repeat: Repeat::at(now),
            answer: None,
            until: now + patience * 2,
        });
        match order.answer {
            Some(answer) => return answer.map(|()| true),
            None if now >= order.given + patience => return Err(ChargeError::Silent),
            None => {}
        }
        if order.repeat.is_due(now, cx.config.retry) {
            send(robot.node(), ChargeMessage::Order(order.given.as_micros()), cx);
        }
        Ok(false)
    }

    fn note_answer(&mut self, robot: RobotId, given: u64, answer: Result<(), ChargeError>, cx: &Context<'_>) {
        let order = self.0.get_mut(&robot);
        if let Some(order) = order.filter(|order| order.given.as_micros() == given && order.answer.is_none())
        {
            (order.answer, order.until) = (Some(answer), cx.now.time + cx.config.suspicion);
        }
    }

    /// The robot follows advice only if its program `may_top_up`.
    pub(crate) fn receive(
        &mut self,
        from: NodeId,
        message: ChargeMessage,
        robot: Option<&mut RobotRole>,
        may_top_up: bool,
        cx: &mut Context<'_>,
    ) {
        match (message, robot) {
            (ChargeMessage::Answer(given, answer), _) => self.note_answer(from.robot(), given, answer, cx),
            _ if !cx.config.is_witness(from) => {}
            (ChargeMessage::Order(given), Some(robot)) => {
                let answer = robot.go_to_charge(cx);
                send(from, ChargeMessage::Answer(given, answer), cx);
            }
            (ChargeMessage::TopUp, Some(robot)) if may_top_up => robot.top_up(cx),
            (ChargeMessage::GiveWay, Some(robot)) if may_top_up => robot.give_way(cx),
            _ => {}
        }
    }
}

pub(crate) fn send(to: NodeId, message: ChargeMessage, cx: &mut Context<'_>) {
    cx.out
        .send_extension(Destination::Node(to), Class::Control, KIND, &message);
}

impl Part for ChargeOrders {}
