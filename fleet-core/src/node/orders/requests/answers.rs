//! What the witnesses answer.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::RobotId;
use crate::membership::HaltState;
use crate::message::Activity;
use crate::record::Phase;
use crate::robot::Robot;
use crate::stop_result::StopResult;

/// How a task has ended. A majority of the witnesses has stored that.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TaskEnd {
    /// Done, failed or cancelled.
    pub phase: Phase,
    /// The robot that has done the task.
    pub robot: Option<RobotId>,
    /// What the body has said of its work at the stops. The witnesses keep that for [`keep`](crate::Config::keep).
    pub results: Vec<StopResult>,
}

/// A task, as the leader sees it at the moment.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TaskStatus {
    /// How far the task has come.
    pub phase: Phase,
    /// The robot that has the task, or had it last.
    pub robot: Option<RobotId>,
    /// If no robot works on the task, the [reason](crate::Waiting) as a sentence for people.
    pub waiting: Option<String>,
    /// Whether the work has failed in such a way that the task waits for a person.
    pub needs_person: bool,
}

/// A robot, as the leader sees it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RobotStatus {
    /// Its id, its abilities, and where it was last heard, with which charge.
    pub robot: Robot,
    /// What it did then.
    pub activity: Activity,
    /// Whether it is still heard. Otherwise it is lost.
    pub is_alive: bool,
    /// Whether it is halted.
    pub halt: HaltState,
    /// Whether it is a witness.
    pub is_witness: bool,
}
