//! What robots that choose for themselves tell their neighbours.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use super::Scope;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::objective::Cost;
use crate::place::Place;
use crate::record::{Order, TaskState};
use crate::task::Task;
use crate::time::UtcTime;

/// Which cell a node is in, and what it has heard of other cells.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Cells {
    /// Where the sender's robot is, and in how long it will be free; `None` if no robot there chooses for itself.
    pub robot: Option<(Place, Duration)>,
    /// The leader of the cell that the robot is in, or wants to join: its own id if it leads the cell. `None` if there
    /// is no such cell.
    pub follows: Option<RobotId>,
    /// The latest beacons of leaders that some neighbours may not have heard directly.
    pub beacons: Vec<Beacon>,
}

/// What the leader of a cell tells others about the cell.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Beacon {
    /// The robot that leads the cell. Its id also names the cell.
    pub leader: RobotId,
    /// The leader's restart count.
    pub boot: u32,
    /// The number of this beacon. Of two beacons from one start, the higher number is the later one.
    pub number: u32,
    /// The place from which the cell's distance to tasks counts: where its leader founded it.
    pub place: Place,
    /// Metres that are added to the cell's distance to a task. The cell with the lowest sum gets the task, so a busy
    /// cell asks more.
    pub price: Cost,
    /// The robots in the cell besides its leader. Only the leader's own message names them; in forwarded beacons the
    /// list is empty.
    pub members: Vec<RobotId>,
    /// How many robots are in the cell besides its leader.
    pub size: u32,
    /// Tasks that the cell leaves to other cells, whatever their price.
    pub passes: Vec<TaskId>,
}

/// A node's regular sign of life to its neighbours, where robots choose for themselves.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Sign {
    /// The sender's restart count.
    pub boot: u32,
    /// The number of this sign, counted from the sender's start.
    pub number: u32,
    /// A sum over all bundles that the sender knows, and one over all live tasks. A neighbour with other sums asks for
    /// the difference.
    pub digests: (u64, u64),
    /// A sum over the ids of all nodes that the sender hears directly, and its own.
    pub reach: u64,
    /// The nodes that the sender hears directly, if they have changed or a neighbour has asked. A sender that hears
    /// more than 32 names them only if asked.
    pub near: Option<Vec<NodeId>>,
    /// The latest signs of robots that some neighbours may not hear directly: robot, restart count and number of the
    /// sign.
    pub others: Vec<(RobotId, u32, u32)>,
}

/// One task, as robots that choose for themselves are told of it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Posting {
    /// The id of the task.
    pub task: TaskId,
    /// The task, and when it was submitted; `None` if the receivers know both already.
    pub content: Option<(Arc<Task>, UtcTime)>,
    /// The task's phase, epoch and owner.
    pub state: TaskState,
    /// People's latest order for the task.
    pub order: Order,
    /// Whether all predecessors of the task are done, and all tasks of its team are accepted.
    pub ready: bool,
    /// The epoch of an owner that is lost, if the task may be done twice: then others may take it. An epoch with
    /// `count` 0 means that there is none.
    pub lapsed: Epoch,
    /// Whether the task's team has begun. From then on, the task counts as one without a team.
    pub begun: bool,
    /// The stop at which the next robot begins. Other robots have done the stops before it.
    pub first_stop: u32,
}

impl Posting {
    /// The most bytes of the posting of a live task in a frame, without its content.
    pub(crate) const BYTES: usize = 160;
}

/// What a node knows or lacks, so that a neighbour can tell it the rest.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Compare {
    /// The bundles that the sender knows: robot, restart count and version. Version 0 stands for a bundle that it knows
    /// only in part.
    Bundles(Vec<(RobotId, u32, u32)>),
    /// Parts of all tasks, each with a sum over the sender's live tasks there. The neighbour looks for the difference.
    Tasks(Vec<(Scope, u64)>),
    /// The sender lacks the content of these tasks.
    Content(Vec<TaskId>),
    /// The sender asks which nodes the neighbour hears.
    Near,
    /// The sender missed earlier changes of these bundles: robot, restart count, and the last version that it knows.
    Missed(Vec<(RobotId, u32, u32)>),
}
