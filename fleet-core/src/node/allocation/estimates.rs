//! Asks the robots which of them would do a task, and when it would end. Nothing is submitted.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::bid::{Bid, Decline};
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::ids::{NodeId, RobotId, scramble};
use crate::node::admission::process::Process;
use crate::node::part::Part;
use crate::node::robot::RobotRole;
use crate::pricing::{OwnPrice, OwnTerm};
use crate::sorted::{Sort, SortedSet};
use crate::standing::Standing;
use crate::task::Task;
use crate::time::{Repeat, Time, UtcTime};
use crate::transport::{Class, Destination};

/// The kind of the frames. Only robots that state the feature get them.
pub(crate) const KIND: u8 = 80;
/// This many estimates may be under way at once, and this many are kept in all.
const UNDER_WAY: usize = 16;
const KEPT: usize = 256;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) enum EstimateMessage {
    Question(u64, Box<Task>, Standing),
    Answer(u64, Result<Quoted, Decline>),
}

/// The times count from the answer, because calendars may differ.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) struct Quoted {
    bid: Bid,
    begins_in: Duration,
    ends_in: Duration,
    own: OwnPrice,
    slowness: f64,
}

/// Names one call of [`Node::begin_estimate`](crate::Node::begin_estimate), at that node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct EstimateId(u64);

/// What the robots would bid for a task if it were auctioned now. It promises nothing.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct Estimate {
    /// The bids, the lowest first. That robot would get the task.
    pub bids: Vec<EstimatedBid>,
    /// The robots that cannot take the task now, and why.
    pub declined: Vec<(RobotId, Decline)>,
    /// The robots that have not answered in time, or run an earlier build.
    pub silent: Vec<RobotId>,
    /// How many tasks that are at least as urgent have no robot yet. The bids do not count them, so with any the task may end
    /// later.
    pub waiting: usize,
}

/// What one robot would bid, beside the tasks that it has.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct EstimatedBid {
    /// The robot.
    pub robot: RobotId,
    /// Its price.
    pub bid: Bid,
    /// When its work at the first stop would begin.
    pub begin: UtcTime,
    /// When the task would be finished.
    pub end: UtcTime,
    /// What the robot has added by itself, if anything.
    pub own: Option<OwnTerm>,
}

/// Why a node gives no [`Estimate`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum EstimateError {
    /// The node is no witness, or does not take part in its fleet yet.
    #[error("this node is no witness that takes part in its fleet: ask one that does")]
    NotReady,
    /// The node has too many estimates under way.
    #[error("{UNDER_WAY} estimates are under way: ask again in a second")]
    Busy,
    /// The node keeps only the latest estimates, and none over a restart.
    #[error("the estimate is not kept any more: ask again")]
    Unknown,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Estimates {
    count: u32,
    under_way: Vec<Inquiry>,
    /// The latest first.
    finished: VecDeque<(EstimateId, Estimate)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Inquiry {
    id: EstimateId,
    task: Task,
    standing: Standing,
    awaited: SortedSet<RobotId>,
    repeat: Repeat,
    end: Time,
    so_far: Estimate,
}

impl Estimates {
    /// Asks the robots that have not answered, and finishes the estimates for which that is over.
    pub(crate) fn step(&mut self, cx: &mut Context<'_>) {
        let now = cx.now.time;
        for inquiry in self
            .under_way
            .extract_if(.., |it| it.awaited.is_empty() || now >= it.end)
        {
            let mut estimate = inquiry.so_far;
            estimate
                .bids
                .order_by_key(|it| (OrderedFloat(it.bid.cost()), it.robot));
            estimate.declined.order();
            estimate.silent.extend(inquiry.awaited);
            estimate.silent.order();
            self.finished.truncate(KEPT - 1);
            self.finished.push_front((inquiry.id, estimate));
        }
        for inquiry in &mut self.under_way {
            if !inquiry.repeat.is_due(now, cx.config.retry) {
                continue;
            }
            let question =
                EstimateMessage::Question(inquiry.id.0, Box::new(inquiry.task.clone()), inquiry.standing);
            for robot in &inquiry.awaited {
                send(robot.node(), &question, cx);
            }
        }
    }

    fn note_answer(&mut self, robot: RobotId, id: EstimateId, answer: Result<Quoted, Decline>, now: UtcTime) {
        let Some(inquiry) = self.under_way.iter_mut().find(|it| it.id == id) else {
            return;
        };
        if !inquiry.awaited.remove(&robot) {
            return;
        }
        match answer {
            Ok(quoted) => inquiry.so_far.bids.push(EstimatedBid {
                robot,
                bid: quoted.bid,
                begin: now + quoted.begins_in,
                end: now + quoted.ends_in,
                own: OwnTerm::of(&quoted.own, quoted.slowness),
            }),
            Err(why) => inquiry.so_far.declined.push((robot, why)),
        }
    }

    pub(crate) fn begin(
        &mut self,
        task: Task,
        coordinator: &mut Coordinator,
        me: &Process,
        cx: &mut Context<'_>,
    ) -> Result<EstimateId, EstimateError> {
        if self.under_way.len() >= UNDER_WAY {
            return Err(EstimateError::Busy);
        }
        let standing = cx.standing(&task, cx.now.utc);
        let (invited, declined) = coordinator.bidders_for(&task, cx);
        let is_earlier = |robot: &RobotId| me.knows_lack(robot.node(), Features::PRICES);
        let (mut silent, awaited): (Vec<RobotId>, Vec<RobotId>) = invited.into_iter().partition(is_earlier);
        let has_declined = |robot: &RobotId| declined.iter().any(|(other, _)| other == robot);
        silent.extend(
            coordinator
                .unheard(cx)
                .into_iter()
                .filter(|robot| !has_declined(robot)),
        );
        let briefing = coordinator.brief_for(&task, cx);
        let now = cx.now.time;
        self.count = self.count.wrapping_add(1);
        // An answer to an earlier process must not count.
        let id = EstimateId(scramble(u64::from(me.boot) << 32 | u64::from(self.count)));
        self.under_way.push(Inquiry {
            id,
            task,
            standing,
            awaited: awaited.into_iter().collect(),
            repeat: Repeat::at(now + briefing),
            end: now + cx.config.auction,
            so_far: Estimate {
                bids: Vec::new(),
                declined,
                silent,
                waiting: coordinator.waiting_with(standing.urgency, cx),
            },
        });
        Ok(id)
    }

    pub(crate) fn receive(
        &mut self,
        from: NodeId,
        message: EstimateMessage,
        robot: Option<&mut RobotRole>,
        cx: &mut Context<'_>,
    ) {
        match (message, robot) {
            (EstimateMessage::Question(number, task, standing), Some(robot))
                if cx.config.is_witness(from) =>
            {
                let quoted = robot.quote(&task, &standing, cx).map(|quote| Quoted {
                    bid: quote.bid(),
                    begins_in: quote.begin.since(cx.now.utc),
                    ends_in: quote.end.since(cx.now.utc),
                    own: robot.own_price(&task),
                    slowness: robot.slowness(),
                });
                send(from, &EstimateMessage::Answer(number, quoted), cx);
            }
            (EstimateMessage::Question(..), _) => {}
            (EstimateMessage::Answer(number, answer), _) => {
                self.note_answer(from.robot(), EstimateId(number), answer, cx.now.utc);
            }
        }
    }

    pub(crate) fn get(&self, id: EstimateId) -> Result<Option<&Estimate>, EstimateError> {
        match self.finished.iter().find(|(known, _)| *known == id) {
            Some((_, estimate)) => Ok(Some(estimate)),
            None if self.under_way.iter().any(|it| it.id == id) => Ok(None),
            None => Err(EstimateError::Unknown),
        }
    }
}

fn send(to: NodeId, message: &EstimateMessage, cx: &mut Context<'_>) {
    cx.out
        .send_extension(Destination::Node(to), Class::Control, KIND, message);
}

impl Part for Estimates {
    fn next_timeout(&self) -> Option<Time> {
        self.under_way.iter().map(|it| it.repeat.next().min(it.end)).min()
    }
}
