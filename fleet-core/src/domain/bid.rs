//! What a robot answers when it is asked for the price of a task.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ability::Ability;
use crate::objective::Terms;

/// The price of one task for one robot: what the task adds to the cost of the robot's schedule.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[serde(try_from = "Sparse", into = "Sparse")]
pub struct Bid {
    /// The price, split into the terms of the objective.
    pub terms: Terms,
}

impl Bid {
    /// Returns the price: the sum of all terms.
    pub fn cost(&self) -> f64 {
        self.terms.total()
    }
}

/// A bid as it travels: most terms of most objectives are zero.
#[derive(Serialize, Deserialize)]
struct Sparse {
    /// Bit `k` says that term `k` is among the values.
    present: u8,
    values: Vec<f64>,
}

impl From<Bid> for Sparse {
    fn from(bid: Bid) -> Sparse {
        let mut sparse = Sparse {
            present: 0,
            values: Vec::new(),
        };
        for (k, (_, value)) in bid.terms.named().into_iter().enumerate() {
            if value != 0.0 {
                sparse.present |= 1 << k;
                sparse.values.push(value);
            }
        }
        sparse
    }
}

impl TryFrom<Sparse> for Bid {
    type Error = &'static str;

    fn try_from(sparse: Sparse) -> Result<Bid, &'static str> {
        let mut values = sparse.values.iter();
        let mut term = |k: u8| {
            if sparse.present >> k & 1 == 1 {
                values.next().copied()
            } else {
                Some(0.0)
            }
        };
        let mut next = |k| {
            term(k)
                .filter(|value| value.is_finite())
                .ok_or("a bid's terms must be finite")
        };
        let terms = Terms {
            travel: next(0)?,
            flowtime: next(1)?,
            makespan: next(2)?,
            tardiness: next(3)?,
            energy: next(4)?,
            unserved: next(5)?,
            interruption: next(6)?,
        };
        let bid = Bid { terms };
        if values.next().is_none() && bid.cost().is_finite() {
            Ok(bid)
        } else {
            Err("a bid has too many terms")
        }
    }
}

impl Eq for Bid {}

impl core::hash::Hash for Bid {
    fn hash<H: core::hash::Hasher>(&self, state: &mut H) {
        for (_, value) in self.terms.named() {
            ordered_float::OrderedFloat(value).hash(state);
        }
    }
}

/// Why a robot does not bid for a task, or refuses an award. The reasons are ordered: a later one is closer to a bid.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum Decline {
    /// The robot lacks this ability, which the task needs.
    #[error("cannot {0}")]
    Needs(Ability),
    /// The robot takes no new work: it is being drained, is halted, or its application said so.
    #[error("takes no new work")]
    NotTaking,
    /// The robot has as many tasks as [`Limits::plan`](crate::Limits::plan) allows.
    #[error("has a full plan")]
    Full,
    /// There is no way to the task, or none between its stops.
    #[error("has no way there")]
    Unreachable,
    /// The robot cannot carry the load of the task.
    #[error("cannot carry that much")]
    Load,
    /// The charge of the robot's battery would fall below the reserve, at the latest on the way to a charger afterwards.
    #[error("has too little charge")]
    Battery,
    /// The robot is charging, or is on its way to a charger.
    #[error("is charging")]
    Charging,
    /// The task, or another task of the robot, would miss its deadline.
    #[error("cannot keep all deadlines")]
    Deadline,
    /// The robot could do the task only by making a more urgent one late.
    #[error("would make a more urgent task late")]
    MoreUrgent,
    /// The task would cost more than leaving it undone.
    #[error("costs more than leaving it undone")]
    TooCostly,
    /// The price has risen since the robot's bid. The robot refuses the award and sends new bids with the refusal.
    #[error("has become dearer since the bid")]
    Dearer,
    /// No majority of the witnesses granted the task to the robot.
    #[error("got no majority of grants")]
    NotGranted,
    /// The robot already has a task of this or another team that has not begun.
    #[error("waits for another team, or is in this one already")]
    Team,
    /// The robot reported a while ago that it could not do the task. Coordinators and planners give this reason. Robots
    /// never send it, because earlier versions do not know it.
    #[error("failed at it a while ago")]
    Failed,
    /// Not even a full battery lasts from any of the robot's chargers through the task and to a charger, and the same holds
    /// for all robots that are able to do the task. Witnesses give this reason. Robots never send it.
    #[error(
        "has too small a battery for it and the way to a charger, even when full, or has no way to a charger"
    )]
    OutOfRange,
    /// The robot's application [declines](crate::OwnPrice::declined) the task, for this reason. In an auction the robot
    /// sends [`TooCostly`](Self::TooCostly), which earlier versions know, and the coordinator gives this reason.
    #[error("declines: {0}")]
    Own(#[serde(deserialize_with = "shown")] String),
}

/// A reason from another node is cut and cleaned like one's own.
fn shown<'de, D: serde::Deserializer<'de>>(input: D) -> Result<String, D::Error> {
    let price = crate::pricing::OwnPrice::declined(&String::deserialize(input)?);
    Ok(price.refusal().unwrap_or_default().into())
}
