//! What has become of an order.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::halt::{Halt, HaltId};
use crate::ids::{RobotId, TaskId};
use crate::movement::FloorError;

/// How far an order has come at one witness.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Progress {
    /// What happens next.
    pub stage: Stage,
    /// Empty until the order is carried out or refused.
    pub outcome: Outcome,
    /// Whether this very call has carried the order out, or has refused it. That is the time to write an audit.
    pub is_new: bool,
    /// Whether the outcome is that of another [attempt](super::Order::attempt).
    pub is_repeated: bool,
}

/// The stage of an order. Give the order again in each stage but [`Done`](Self::Done).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Stage {
    /// The node is no witness, or does not know the fleet's tasks yet.
    NotReady,
    /// Only the leader carries this order out.
    NotLeading,
    /// A majority has yet to store the receipt or the effect.
    Waiting,
    /// The application is to carry the order out, and then to call [`finish_order`](crate::Node::finish_order).
    Act,
    /// The order is in force, and a majority is about to store that.
    InForce,
    /// The order is in force, and the witness hears no majority.
    Alone,
    /// The outcome is final.
    Done,
}

/// What an order has done. Receipts store it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Outcome {
    /// Why the node has refused a command.
    pub refusal: Option<Refusal>,
    /// The robots that the order is for, as far as the witness knew them. Other halts may still cover a resumed one.
    pub robots: Vec<RobotId>,
    /// The tasks that it could not pause or resume, because they are unknown or have ended.
    pub refused_tasks: Vec<TaskId>,
    /// The halt that it has given.
    pub given: Option<Halt>,
    /// The halts that it has ended, wholly or for some robots.
    pub ended: Vec<Halt>,
    /// What the application has [answered](crate::Node::finish_order).
    pub answer: Vec<u8>,
}

/// Why a node has refused an order. Receipts store this enum: new variants come last.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum Refusal {
    /// An order with other content has had the id.
    #[error("another order has had this id: give each order an id of its own")]
    IdInUse,
    /// The witnesses keep only the id of the order.
    #[error("this order was given before, and is not repeated. Its answer is no longer kept")]
    Forgotten,
    /// The order was begun, and a later one about the same thing has followed.
    #[error(
        "a later order has set the same thing, so this one is not repeated. It may have taken effect before"
    )]
    Replaced,
    /// The order is for no robot.
    #[error("no robot that has reported is in this group")]
    NoRobot,
    /// This robot has not reported to the witness.
    #[error("the robot {0} has not reported here")]
    UnknownRobot(RobotId),
    /// The witness knows no halt of this name.
    #[error("there is no halt {0}")]
    UnknownHalt(HaltId),
    /// A halt of these robots may have [overtaken](super::Order::is_slow) the order.
    #[error("this order may be older than the halt: ask who has halted it, and resume again")]
    Overtaken(Vec<RobotId>),
    /// The witness has no room for the record. It has halted the robots that it knows all the same.
    #[error(
        "too many halts are in force: end some. The known robots are halted, but without a lock, and later ones are not"
    )]
    TooManyHalts,
    /// The leader cannot change the floor so.
    #[error("{0}")]
    Floor(FloorError),
}

impl From<Refusal> for Outcome {
    fn from(refusal: Refusal) -> Self {
        Outcome {
            refusal: Some(refusal),
            ..Outcome::default()
        }
    }
}

impl From<Stage> for Progress {
    fn from(stage: Stage) -> Self {
        Progress {
            stage,
            outcome: Outcome::default(),
            is_new: false,
            is_repeated: false,
        }
    }
}
