//! What happens to nodes, besides their network.

use std::time::Duration;

use crate::ids::{NodeId, RobotId, TaskId};
use crate::message::Drain;
use crate::regime::Strategy;
use crate::time::Time;

/// A fault that hits one node at a given time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Mishap {
    /// The node that the fault hits.
    pub node: NodeId,
    /// Simulated time at which the fault begins.
    pub at: Time,
    /// The kind of fault.
    pub what: Trouble,
}

/// A kind of fault that can hit a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Trouble {
    /// The process of the node dies. If the node is a robot, its body stops.
    Crash {
        /// Time until the process starts again; `None` if it never does.
        restart: Option<Duration>,
        /// Whether the process still has its journal when it starts again. Only witnesses and robots with
        /// [hardware](super::Hardware) have a journal.
        memory: bool,
    },
    /// The process of the node stands still for this time, and a robot's body with it. The process gets the frames that
    /// arrived meanwhile when it goes on.
    Pause(Duration),
    /// The next write to the journal fails. The process dies, and starts again with what was durable. A node without a
    /// journal does not notice this fault.
    Disk {
        /// Time from the death of the process until it starts again.
        restart: Duration,
        /// How the write fails.
        fault: DiskFault,
    },
}

impl Trouble {
    /// A crash after which the process has its journal, if it starts again.
    pub(super) const fn crash(restart: Option<Duration>) -> Self {
        Trouble::Crash {
            restart,
            memory: true,
        }
    }
}

/// How a write to a journal fails.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum DiskFault {
    /// The disk writes at most this many bytes of the entry.
    Torn(u8),
    /// The disk is full.
    Full,
    /// The sync fails: the disk has not made the entry durable.
    Sync,
}

/// An order that a person gives at a given time, to the first witness that takes it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Command {
    /// Simulated time of the order.
    pub at: Time,
    /// The order.
    pub what: Wish,
}

/// An operator command: an order that a person can give to the fleet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Wish {
    /// Cancel this task.
    Cancel(TaskId),
    /// Pause this task (`true`), or resume it (`false`).
    Pause(TaskId, bool),
    /// Let another robot have this task, because its own robot is lost.
    Reopen(TaskId),
    /// Take this robot out of service, or put it back into service (`None`).
    Drain(RobotId, Option<Drain>),
    /// Change the strategy of the fleet to this one.
    Strategy(Strategy),
}
