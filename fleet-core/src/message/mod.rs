//! The messages that nodes send to each other.
//!
//! No node compares its monotonic clock with another node's. A message that is lost, repeated or late does no harm:
//! nodes repeat what matters until the receiver has confirmed it.

mod between;
pub(crate) mod briefing;
mod details;
pub(crate) mod prices;
pub(crate) mod progress;
mod shortlist;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

pub use self::between::{Between, Digest, Scope};
use crate::bid::{Bid, Decline};
use crate::bundle::BundleNews;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::objective::Cost;
use crate::place::{Place, Pose};
use crate::record::{Order, TaskRecord, TaskState};
use crate::regime::Regime;
use crate::robot::Robot;
use crate::standing::Standing;
use crate::task::Task;
use crate::time::UtcTime;

/// One task on offer, with the number that its coordinator gave it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Lot {
    /// The number of the lot at its coordinator. A task that is offered again gets a new number.
    pub number: u32,
    /// The task on offer.
    pub task: Task,
    /// How urgent the task is, and how much each second of waiting costs.
    pub standing: Standing,
    /// The stop at which the work begins. Other robots have done the stops before it.
    pub first_stop: u32,
}

/// A robot's answer to one lot.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Answer {
    /// The robot would do the task at this price.
    Bid(Bid),
    /// The robot does not bid for the task, for this reason.
    Decline(Decline),
}

/// Why a robot gives back a task that it owned.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum Forfeit {
    /// The robot could not renew its lease in time, and stopped before the lease ended.
    #[error("its lease ran out")]
    LeaseLost,
    /// Another task took its place in the robot's plan, or the coordinator's plan gives the task to another robot.
    #[error("a more urgent task took its place")]
    Displaced,
    /// The robot's battery would not last for the task.
    #[error("too little charge")]
    Battery,
    /// The robot's plan fell behind, so that it can no longer keep the task's deadline.
    #[error("its deadline can no longer be kept")]
    Deadline,
    /// Under traffic control, the robot cannot get to a stop of the task any more, or cannot go on at all.
    #[error("no way there")]
    Unreachable,
    /// The robot has stopped claiming the task without a report, for example because it restarted.
    #[error("the robot lost it")]
    Forgotten,
    /// The application on the robot gave the task back.
    #[error("given back by its robot")]
    Application,
    /// People paused the task, and the robot had not begun it.
    #[error("it is to rest")]
    Paused,
    /// People take the robot out of service.
    #[error("its robot goes out of service")]
    Drained,
    /// The robots of the task's team did not come together in time.
    #[error("its team did not come together")]
    Team,
}

/// What a robot reports of a task that it owns, or owned.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum News {
    /// The robot has begun work at the first stop.
    Started,
    /// The robot has finished this many stops.
    Progress(u32),
    /// The robot gives the task back undone, for this reason.
    Forfeited(Forfeit),
    /// The robot tried the task and could not do it. The text is the reason that the application gave.
    Failed(String),
    /// The robot has finished all stops.
    Done,
}

impl News {
    /// Returns whether the news ends the robot's ownership. The robot repeats such news until a majority of the
    /// witnesses has noted it.
    pub const fn is_final(&self) -> bool {
        matches!(self, News::Forfeited(_) | News::Failed(_) | News::Done)
    }
}

/// What a robot is doing.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Activity {
    /// The robot has no task in hand, and does not charge.
    Idle,
    /// The robot is on its way to a stop, or waits there to begin.
    Travelling,
    /// The robot works at a stop.
    Working,
    /// The robot is at a charger, or on its way there.
    Charging,
}

impl Activity {
    /// Returns the activity's name in files and tables, such as `idle`.
    pub const fn name(self) -> &'static str {
        match self {
            Activity::Idle => "idle",
            Activity::Travelling => "travelling",
            Activity::Working => "working",
            Activity::Charging => "charging",
        }
    }
}

/// A robot's regular sign of life to all witnesses, with all tasks that it claims. Each witness answers with [`Heard`].
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Heartbeat {
    /// The number of this heartbeat; it rises by one each time. The answer repeats it, and leases count from when the
    /// heartbeat was sent.
    pub ask: u32,
    /// The robot's restart count.
    pub boot: u32,
    /// The [edition](crate::Config::edition) of the robot's settings. A witness of another edition grants none of the
    /// claims.
    pub edition: u32,
    /// Where the robot is.
    pub pose: Pose,
    /// The charge of the robot's battery, from 0 (empty) to 65,535 (full); `None` if it has no battery.
    pub charge: Option<u16>,
    /// What the robot is doing.
    pub activity: Activity,
    /// Where the robot will have finished its plan, and in how long. The plan counts up to the first task that must not
    /// begin yet.
    pub free: (Pose, Duration),
    /// The tasks that the robot claims or owns.
    pub claims: Vec<Claim>,
    /// Final news that no majority of the witnesses has noted yet: the task, its epoch, and the news. If the robot has left
    /// a task half done, its [`Progress`](News::Progress) comes first.
    pub news: Vec<(TaskId, Epoch, News)>,
    /// People's orders for the claimed tasks, as far as the robot knows them. It forwards them, because the witness
    /// that took an order may have told nobody else.
    pub orders: Vec<(TaskId, Order)>,
    /// People's latest order to the robot to leave service or to return: its number, and the way to leave. `None` means
    /// normal service, and number 0 that there was no order.
    pub drain: (u64, Option<Drain>),
    /// Whether the robot hears no leader, and wants [advice](Message::Advice) from any coordinator that hears it.
    pub adrift: bool,
}

/// A robot's claim to one task: it asks for a lease, or asks to renew it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Claim {
    /// The claimed task.
    pub task: TaskId,
    /// The epoch under which the robot claims the task.
    pub epoch: Epoch,
    /// Whether a majority of the witnesses has granted the claim, so that the robot is the owner.
    pub leased: bool,
    /// How many stops the robot has finished; `None` if it has not begun the task.
    pub stops_done: Option<u32>,
    /// Whether the robot waits at the first stop for the other robots of the task's team.
    pub there: bool,
}

/// How far the other robots of a team are. Witnesses tell it to a robot whose task has not begun. Later variants are
/// nearer to the start.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Fellows {
    /// At least one other task of the team has no robot of its own.
    Missing,
    /// Each other task has its own robot, but some of these robots are not at their first stop yet.
    Coming,
    /// Each other task has its own robot waiting at the first stop, or has begun or ended.
    There,
}

/// Why a witness does not grant a claim, or does not promise an epoch to another witness.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize, thiserror::Error,
)]
#[non_exhaustive]
pub enum Refusal {
    /// The witness cannot decide yet, and says neither yes nor no. For example, it is starting, or the task is not
    /// accepted yet.
    #[error("the witness is starting")]
    Later,
    /// The witness knows no such task.
    #[error("no such task")]
    Unknown,
    /// The task has ended.
    #[error("the task has ended")]
    Ended,
    /// The epoch is too low: the witness has already granted, promised or heard of this one.
    #[error("there was a later epoch")]
    Stale(Epoch),
    /// Another robot may still act on the task. The value is the highest epoch that the witness has granted or
    /// promised.
    #[error("another robot owns it")]
    Taken(Epoch),
}

/// A witness's answer to a [`Heartbeat`]: it grants the claims that it does not refuse.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Heard {
    /// The robot's restart count in the heartbeat. A robot that has restarted since ignores the answer.
    pub boot: u32,
    /// The number of the answered heartbeat, whose claims are granted unless `refused` names them. It is 0 if the
    /// witness does not know the robot.
    pub ask: u32,
    /// The claims that the witness refuses, and final news of tasks that it does not know.
    pub refused: Vec<(TaskId, Epoch, Refusal)>,
    /// The final news that the witness has noted: the task and its epoch.
    pub noted: Vec<(TaskId, Epoch)>,
    /// People's latest orders for the claimed tasks.
    pub orders: Vec<(TaskId, Order)>,
    /// People's latest order to the robot to leave service or to return: its number, and the way to leave. `None` means
    /// normal service, and number 0 that there was no order.
    pub drain: (u64, Option<Drain>),
    /// All lots of this coordinator with lower numbers are closed, and the robot forgets them.
    pub open_from: u32,
    /// Whether the witness knows the robot. If not, the robot has to send a [`Message::Hello`].
    pub known: bool,
    /// Whether the witness leads.
    pub leads: bool,
    /// How far the other robots of a team are, for each claimed task of a team that the robot has not begun.
    pub fellows: Vec<(TaskId, Fellows)>,
    /// The newly claimed tasks that some robot has begun before, each with the number of its finished stops. A grant holds only
    /// together with this, so a robot cannot own a task without knowing what is done.
    pub progress: Vec<(TaskId, u32)>,
}

/// A coordinator's offer of a task to the robot that won it, or that is to do it by the coordinator's plan.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Award {
    /// The lot with its content, because the robot may not have heard an announcement of it.
    pub lot: Lot,
    /// The epoch under which the robot is to claim the task.
    pub epoch: Epoch,
    /// The robot's restart count, as the coordinator knows it. A robot that has restarted since ignores the offer.
    pub boot: u32,
    /// The second lowest bid; `None` if there is none. The robot refuses the task if it costs more than that by now.
    pub limit: Option<Cost>,
    /// The numbers of the other lots that the robot may bid for, in ascending order. It prices them again, also if it
    /// refuses. At most [`Limits::lots`](crate::Limits::lots) are named, the latest.
    pub rebid: Vec<u32>,
}

/// A message between nodes. New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Message {
    /// A robot introduces itself to the witnesses that do not know it.
    Hello {
        /// The robot's restart count.
        boot: u32,
        /// The robot's properties, and its present place and charge.
        robot: Robot,
    },
    /// A robot tells all witnesses that it is there, and what it claims.
    Heartbeat(Heartbeat),
    /// A witness answers a heartbeat.
    Heard(Heard),
    /// The coordinator announces lots and asks for bids.
    Announce(Vec<Lot>),
    /// A robot answers lots, each by its number.
    Bids(Vec<(u32, Answer)>),
    /// The coordinator offers a task to a robot.
    Award(Award),
    /// A robot accepts an award, and prices the other lots again.
    Accept {
        /// The awarded task.
        task: TaskId,
        /// The epoch of the award.
        epoch: Epoch,
        /// The number of the first heartbeat that claims the task.
        since: u32,
        /// The robot's new answers to other lots, by their numbers.
        bids: Vec<(u32, Answer)>,
    },
    /// A robot refuses an award, or gives up a task that it accepted and was not granted. It never takes the task under
    /// this epoch.
    Refuse {
        /// The awarded task.
        task: TaskId,
        /// The epoch of the award.
        epoch: Epoch,
        /// Why the robot refuses.
        reason: Decline,
        /// The epoch that a witness named when it refused the robot's claim; `None` if no witness did. The coordinator
        /// has to choose a higher one.
        known: Option<Epoch>,
        /// The robot's new answers to this lot and others, by their numbers.
        bids: Vec<(u32, Answer)>,
    },
    /// A robot reports to all witnesses how far it is with a task, or how that ended.
    Report {
        /// The task that the news is about.
        task: TaskId,
        /// The epoch under which the robot owns, or owned, the task.
        epoch: Epoch,
        /// What the robot reports.
        news: News,
    },
    /// A witness confirms that it has noted a robot's final news.
    Noted {
        /// The task that the news was about.
        task: TaskId,
        /// The epoch that the news was about.
        epoch: Epoch,
    },
    /// The coordinator tells a robot to stop a task, because the task has ended or is not the robot's.
    Cancel {
        /// The task that the robot has to stop.
        task: TaskId,
        /// The robot's ownership under this epoch, or a lower one, ends.
        epoch: Epoch,
    },
    /// A robot withdraws its claims to tasks that it never owned, so that other robots need not wait.
    Release(Vec<(TaskId, Epoch)>),
    /// A message from one witness to another, with the [edition](crate::Config::edition) of the sender's settings.
    Witness(u32, Between),
    /// A node tells its neighbours that it is there.
    Sign(Sign),
    /// A node tells neighbours which tasks robots claim and bid for.
    Bundles(Vec<BundleNews>),
    /// A node tells neighbours which tasks there are, and how they stand.
    Tasks {
        /// The tasks, and how they stand.
        tasks: Vec<Posting>,
        /// If set, `tasks` has all live tasks of this part that the sender knows. The receiver answers with others that
        /// it knows there.
        scope: Option<Scope>,
    },
    /// A node tells a neighbour what it knows, and is told what it lacks.
    Compare(Compare),
    /// A node tells others which strategy the fleet uses, by the latest order that it knows.
    Regime(Regime),
    /// A node tells its neighbours which cell it is in, and which cells there are.
    Cells(Cells),
    /// The coordinator tells a robot its part of the plan for the fleet. Where robots bid, they bid as if they had that
    /// part. Where they choose for themselves, they choose from it.
    Advice {
        /// The tasks that the robot should do, in this order; at most [`Limits::plan`](crate::Limits::plan).
        tasks: Vec<TaskId>,
        /// Whether some robot has nothing to do, now and by the plan. Only robots of earlier builds read it: they
        /// then claim more of their advice at once.
        idle: bool,
    },
    /// A process says which node it is, or wants to be, and which settings it has.
    Introduction(Introduction),
    /// A robot tells a witness that has lost its memory which tasks it knows.
    Recall {
        /// The tasks that the robot owns or has heard of.
        records: Vec<TaskRecord>,
        /// Tasks that the robot finished lately, and their epochs. [`Epoch::ZERO`] stands for tasks that some robot
        /// must have done.
        done: Vec<(TaskId, Epoch)>,
        /// The number of this part of the answer, from 0.
        part: u32,
        /// Whether another part follows.
        more: bool,
    },
    /// A witness forwards people's orders to stand still or to go on. A robot confirms the order that it obeys.
    Halts(Vec<Halt>),
    /// The coordinator asks a robot to give a task back, because its plan gives the task to another one. A robot that
    /// has begun the task keeps it.
    Return {
        /// The task that the robot should give back.
        task: TaskId,
        /// The epoch under which the robot owns the task.
        epoch: Epoch,
    },
}

/// How a process introduces itself to other nodes, before it takes part and from time to time after that.
///
/// Processes introduce themselves to the witnesses, and witnesses to the robots too. The receiver answers with its own
/// introduction if one of the two is a witness.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Introduction {
    /// A number that the process drew at random when it started. It tells two processes of one node apart. `None` if
    /// the process does not [ask](crate::Node::joining) before it takes part.
    pub process: Option<u64>,
    /// The node's restart count.
    pub boot: u32,
    /// Whether the process takes part in the fleet already.
    pub inside: bool,
    /// The number of the robot's last heartbeat, which tells its heartbeats from those of another process; 0 if the
    /// node is no robot.
    pub ask: u32,
    /// Whether the sender is a witness without its memory, and asks the receiver which tasks it knows.
    pub blank: bool,
    /// The oldest and the newest version of the wire format that the process reads.
    pub versions: (u8, u8),
    /// The settings that the nodes of one fleet have to agree on, as the sender has them.
    pub settings: Vec<Setting>,
    /// The answer to the receiver's own introduction; `None` if this is no answer.
    pub answer: Option<Admission>,
}

/// One setting by its name. The value is encoded, so that a version that does not know the setting can ignore it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Setting {
    /// The name of the field in [`Config`](crate::Config).
    pub key: String,
    /// The value of the field, encoded with `postcard`.
    pub value: Vec<u8>,
}

/// A node's answer to an introduction: whether the process may take part, as far as this node knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Admission {
    /// The number of the process that introduced itself.
    pub process: u64,
    /// The lowest restart count that the process may have, because lower ones were in use.
    pub boot: u32,
    /// How long ago another process of the same name was last heard; `None` if there is none. If this is less than
    /// [`suspicion`](crate::Config::suspicion), the process must stay out.
    pub rival: Option<Duration>,
}

/// People's latest order to a robot to stand still, or to go on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Halt {
    /// The robot that the order is for.
    pub robot: RobotId,
    /// The [number](crate::ledger::Order::number_after) of the order. Of two orders the higher number holds; of equal
    /// ones, the order to stand still.
    pub number: u64,
    /// Whether the robot has to stand still; `false` lets it go on.
    pub halted: bool,
}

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
    ///
    /// With 0, the leading witness of a large fleet confirms the receiver's [shortlist](Scope::SHORTLIST). Then the
    /// second digest is that of the shortlist, and `near` names the robots that the receiver sends its bids to.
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

/// How a robot leaves service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Drain {
    /// The robot finishes the tasks that it owns, and takes no new ones.
    Finish,
    /// The robot finishes the tasks that it has begun, gives back the others, and takes no new ones.
    Reassign,
    /// The tasks that the robot owns are cancelled, and it takes no new ones.
    Cancel,
}

/// The names of all kinds of messages, by their numbers in the wire format.
pub const KINDS: [&str; 24] = [
    "hello",
    "heartbeat",
    "heard",
    "announce",
    "bids",
    "award",
    "accept",
    "refuse",
    "report",
    "noted",
    "cancel",
    "release",
    "witness",
    "sign",
    "bundles",
    "tasks",
    "compare",
    "regime",
    "cells",
    "advice",
    "introduction",
    "recall",
    "halts",
    "return",
];
