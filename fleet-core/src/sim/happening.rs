//! What a simulation tells those who watch it.

use std::hash::Hash;
use std::sync::Arc;

use super::mishap::{Trouble, Wish};
use crate::domain::fingerprint::Fingerprint;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::output::Event;
use crate::place::{Point, Pose};
use crate::task::Task;
use crate::time::Time;
use crate::transport::Destination;

/// What a robot's body is doing.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Doing {
    /// The robot stands still and does nothing.
    Idle,
    /// The robot drives to a stop of this task.
    Travelling(TaskId),
    /// The robot is at a stop of this task. It waits for the task's release, or for the other robots of its team.
    Waiting(TaskId),
    /// The robot works at a stop of this task.
    Working(TaskId),
    /// The robot drives to a charger.
    ToCharger,
    /// The robot charges its battery at a charger.
    Charging,
    /// The robot is cut off from the fleet, and drives to a refuge.
    Retreating,
    /// The robot is out of order: it broke down, its process died, or its battery is empty.
    Broken,
}

/// One thing that happened in a simulation. All of them in order are the trace of the run.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Happening<'a> {
    /// A client submitted this task for the first time.
    Submitted(&'a Arc<Task>),
    /// A witness refused a task for good: the client does not submit it again.
    Rejected {
        /// The refused task.
        task: TaskId,
        /// The reason of the refusal, in words.
        error: String,
    },
    /// A node sent a frame.
    Sent {
        /// The node that sent the frame.
        from: NodeId,
        /// The address of the frame: one node, all robots, or all neighbours of the sender.
        to: Destination,
        /// The bytes of the frame.
        frame: &'a [u8],
        /// Number of nodes that the frame is for.
        recipients: u32,
        /// Number of these nodes that the frame does not reach, because the network loses it.
        lost: u32,
    },
    /// A frame arrived at a node that is up.
    Delivered {
        /// The node that sent the frame.
        from: NodeId,
        /// The node that received the frame.
        to: NodeId,
        /// The bytes of the frame.
        frame: &'a [u8],
    },
    /// A node reported an event to its application.
    Event {
        /// The node that reported the event.
        node: NodeId,
        /// The event.
        event: &'a Event,
    },
    /// The body of a robot began to do something else.
    Body {
        /// The robot that the body belongs to.
        robot: RobotId,
        /// Place and heading of the body at this moment.
        pose: Pose,
        /// What the body does from now on.
        doing: Doing,
        /// Charge of the battery, in millionths of its capacity; `None` without a battery.
        charge: Option<u32>,
        /// If the body drives: the points on its way, each with the time when the body reaches it. Between two points
        /// the way is straight. Empty if the map knows only distances.
        route: &'a [(Time, Point)],
    },
    /// A node was hit by a fault, or has recovered from it.
    Trouble {
        /// The node that the fault hits.
        node: NodeId,
        /// The kind of fault. A restart is reported as the end of a [`Crash`](Trouble::Crash) whose `restart` is
        /// `None`, also after a fault of the disk.
        what: Trouble,
        /// `true` if the fault begins, `false` if the node has recovered.
        begins: bool,
    },
    /// A person gave this order, and a witness took it.
    Ordered(Wish),
    /// A partition of the network began or healed.
    Partition {
        /// Index of the partition in [`Setup::partitions`](super::Setup::partitions).
        number: usize,
        /// `true` if the partition begins, `false` if it heals.
        begins: bool,
    },
}

/// Watches a simulation: the simulation tells it everything that happens.
pub trait Observer {
    /// Takes note of one thing that happened, at the simulated time `now`.
    fn observe(&mut self, now: Time, happening: &Happening<'_>);

    /// Announces which process of its node the next happening belongs to, if several processes have one name. The
    /// simulation calls this only for the second process, which has the number 1, and for later ones.
    fn process(&mut self, _number: u32) {}

    /// The simulation calls this just before `node` handles something, so that you can measure how long the node takes.
    fn enter(&mut self, _node: NodeId) {}

    /// The simulation calls this as soon as `node` has handled it.
    fn leave(&mut self, _node: NodeId) {}
}

/// An observer that ignores everything.
impl Observer for () {
    fn observe(&mut self, _now: Time, _happening: &Happening<'_>) {}
}

impl Observer for Fingerprint {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        (now, happening).hash(self);
    }
}
