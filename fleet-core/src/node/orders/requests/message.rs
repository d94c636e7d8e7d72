//! The frames of requests and of their answers.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use super::answers::{RobotStatus, TaskEnd, TaskStatus};
use crate::halt::{Halt, HaltId};
use crate::ids::{RobotId, TaskId};
use crate::orders::{Order, Progress, Refusal};

/// The kind of the frames.
pub(crate) const KIND: u8 = 82;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum RequestMessage {
    /// An order, under a number that the answer repeats.
    Order(u64, Order),
    Progress(u64, Box<Progress>),
    /// The witness answers when the task has ended, or at once if it knows no such task.
    Await(TaskId),
    Ended(TaskId, Result<TaskEnd, Refusal>),
    /// Asks for the robots after this one, under a number that the answer repeats.
    List(u64, Option<RobotId>),
    /// The next robots, and whether more follow.
    Robots(u64, Option<RobotId>, Result<(Vec<RobotStatus>, bool), Refusal>),
    /// For the application of the receiver.
    Message(Vec<u8>),
    /// An observer passes on the [marker](Order::marker) of a halt.
    Marker(u64),
    /// Asks for the halts in force, for the order with this number.
    ListHalts(u64),
    /// Each halt, and for how long the witness has known it.
    Halts(u64, Vec<(HaltId, Duration)>),
    /// Asks the leader how a task stands, under a number that the answer repeats.
    Explain(u64, TaskId),
    Status(u64, TaskId, Result<TaskStatus, Refusal>),
    /// Asks the leader for the whole records of the halts in force, under a number that the answer repeats.
    DescribeHalts(u64),
    HaltRecords(u64, Result<Vec<Halt>, Refusal>),
}
