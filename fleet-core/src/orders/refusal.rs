//! Why a command is not carried out.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::rights::Right;
use crate::halt::HaltId;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::invalid::Invalid;
use crate::movement::FloorError;
use crate::record::Phase;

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
    /// The witness knows no such task.
    #[error("there is no task {0}")]
    UnknownTask(TaskId),
    /// The task has ended so.
    #[error("it has ended: {}", .0.name())]
    Ended(Phase),
    /// A task with other content has this id.
    #[error("another task is called {0} already")]
    OtherContent(TaskId),
    /// Only [`Command::Unload`](super::Command::Unload) makes or changes a task of this id.
    #[error("is reserved for the order `unload`: take another id")]
    ReservedId,
    /// This robot has begun the task.
    #[error("robot {0} has begun it")]
    Begun(RobotId),
    /// This robot has had the task, and does not answer.
    #[error("robot {0} has had it and does not answer, so it may have begun")]
    Silent(RobotId),
    /// This node does not know the command.
    #[error("node {0} does not confirm that it knows the command: upgrade it, or mend its link")]
    Unsupported(NodeId),
    /// The command is for a lost robot, and this one reports.
    #[error("robot {0} still reports")]
    NotLost(RobotId),
    /// The task waits for no robot.
    #[error("it is open already")]
    Open,
    /// The robot has no such stranded load.
    #[error("the robot has no such stranded load")]
    NoLoad,
    /// The command must say which load it means.
    #[error("the robot has several loads: name the task")]
    SeveralLoads,
    /// The robot stopped while it picked up or put down.
    #[error("the robot may not have the load: look, take it off, and clear it")]
    UncertainLoad,
    /// The load has no id for an unloading left.
    #[error("the robot was sent too often with this load: take it off, and clear it")]
    TooManyUnloadings,
    /// A person cannot have delivered all that the task was to carry.
    #[error("the task has more to pick up: clear the load, and reopen or cancel the task")]
    PicksAhead,
    /// The robot holds no such resource.
    #[error("the robot holds no such resource")]
    NotHeld,
    /// This field of the command has this problem.
    #[error("{0}: {1}")]
    Invalid(String, String),
    /// Another error of the call that the command stands for, in words.
    #[error("{0}")]
    Other(String),
    /// This robot reports no doubted pose.
    #[error("robot {0} reports no doubted pose")]
    NoDoubt(RobotId),
    /// The doubted pose of this robot is outside the map.
    #[error("the pose of robot {0} is outside the map: localise the robot, or bring it back")]
    OffMap(RobotId),
    /// The sender lacks this [right](super::Rights). `None` stands for an order that no robot may give.
    #[error("{}", not_allowed(*.0))]
    NotAllowed(Option<Right>),
    /// This robot is silent, but a lease of it may still run.
    #[error(
        "robot {0} has only just fallen silent, and may still move: give the order again in a few seconds"
    )]
    MayMove(RobotId),
    /// This robot still has a load, of this task or of tasks that have ended.
    #[error("robot {0} still has a load: take it off, and clear it first")]
    Loaded(RobotId, Option<TaskId>),
    /// This task waits for this robot.
    #[error("task {1} waits for robot {0}: reopen or cancel it first")]
    Awaited(RobotId, TaskId),
}

fn not_allowed(right: Option<Right>) -> String {
    match right.map(Right::name) {
        Some(name) => {
            alloc::format!("robots may not {name} in this fleet: give them that right at the witnesses")
        }
        None => "only a node that the witnesses trust may do this".into(),
    }
}

impl From<Invalid> for Refusal {
    fn from(invalid: Invalid) -> Self {
        Refusal::Invalid(invalid.field, invalid.problem.to_string())
    }
}

/// Why a robot is not [sent to charge](crate::Turn::send_to_charge).
// Frames carry this enum, so new variants come last.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum ChargeError {
    /// This node is no witness, or does not take part in the fleet yet.
    #[error("this node is no witness, or is starting: ask another one, or again in a moment")]
    NotReady,
    /// The robot has not reported to this witness.
    #[error("it has not reported here")]
    Unknown,
    /// The robot does not answer. It may still have got the order.
    #[error("it does not answer: it is out of reach, or runs an earlier build")]
    Silent,
    /// The robot reports no battery.
    #[error("it has no battery")]
    NoBattery,
    /// The settings name no charger.
    #[error("the site has no charger: add `chargers`, or a resource of the kind `charger`")]
    NoCharger,
    /// The robot may use none of the chargers, or has no way to them.
    #[error("it has no way to a charger that it may use")]
    NoWay,
    /// The battery is at [`charge_to`](crate::Config::charge_to) or above.
    #[error("its battery is at `charge_to` already")]
    Full,
}
