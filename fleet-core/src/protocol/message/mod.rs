//! The messages that nodes send to each other.
//!
//! No node compares its monotonic clock with another node's. A message that is lost, repeated or late does no harm:
//! nodes repeat what matters until the receiver has confirmed it.

mod between;
pub(crate) mod briefing;
pub(crate) mod card;
pub(crate) mod charging;
pub(crate) mod confirmation;
pub(crate) mod estimates;
pub(crate) mod halts;
pub(crate) mod identity;
pub(crate) mod introduction;
mod neighbours;
pub(crate) mod piece;
pub(crate) mod prices;
pub(crate) mod progress;
pub(crate) mod requests;
mod results;
pub(crate) mod rollout;
mod shortlist;
pub(crate) mod store;
pub(crate) mod succession;
pub(crate) mod traffic;
pub(crate) mod witnesses;

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

pub use self::between::{Between, Digest, Scope, Statement};
pub use self::introduction::{Admission, Introduction, Setting};
pub use self::neighbours::{Beacon, Cells, Compare, Posting, Sign};
pub use self::shortlist::Shortlist;
use crate::bid::{Bid, Decline};
use crate::bundle::BundleNews;
use crate::epoch::Epoch;
use crate::health::Restriction;
use crate::ids::{RobotId, TaskId};
use crate::ledger::change::ChangeMessage;
use crate::ledger::commitment::CommitmentMessage;
use crate::objective::Cost;
use crate::place::Pose;
use crate::record::{Order, TaskRecord};
use crate::regime::Regime;
use crate::resource::{PresenceMessage, ResourceMessage};
use crate::robot::Robot;
use crate::standing::Standing;
use crate::stop_result::StopResult;
use crate::task::Task;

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
    /// What the body has said of the stops in `news`.
    pub results: Vec<StopResult>,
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

/// A message between nodes. A new variant comes last, and gets a name in [`KINDS`].
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[expect(
    private_interfaces,
    reason = "applications can tell these kinds apart, but only nodes need their content"
)]
pub enum Message {
    /// A robot introduces itself to the witnesses that do not know it.
    Hello {
        /// The robot's restart count.
        boot: u32,
        /// The robot's properties, and its present place and charge.
        robot: Robot,
        /// What its health forbids.
        restriction: Restriction,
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
        /// What the body has said of the finished stops.
        results: Vec<StopResult>,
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
    /// A message from one witness to another, with the [edition](crate::Config::edition) of the sender's settings, and
    /// the results of the tasks in it.
    Witness(u32, Between, Vec<StopResult>),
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
    /// Nodes compare the identities of their fleets, or a person founds one.
    Identity(identity::IdentityMessage),
    /// A fleet of robots replaces its witnesses.
    Succession(succession::SuccessionMessage),
    /// A former witness hands over the orders that it has taken.
    Handover(witnesses::HandoverMessage),
    /// A witness tells another one which robots it hears.
    Reach(witnesses::ReachMessage),
    /// A node without a vote follows the fleet.
    Observer(witnesses::ObserverMessage),
    /// A node sends the witnesses an order or a question, or gets their answer.
    Request(requests::RequestMessage),
    /// A witness has the others store the effect of an order.
    Confirmation(confirmation::ConfirmationMessage),
    /// The witnesses change a task that has not begun.
    Change(ChangeMessage),
    /// The witnesses store what a robot may have done, and what it carries.
    Commitment(CommitmentMessage),
    /// The witnesses write and spread a [document](crate::store).
    Store(store::StoreMessage),
    /// A witness tells a robot its [halts](crate::halt), or the robot reports them.
    Halt(halts::HaltMessage),
    /// A robot reports where it is and wants to go, or the leader grants it a path.
    Traffic(traffic::TrafficMessage),
    /// The witnesses learn which resources a body stands in.
    Presence(PresenceMessage),
    /// A witness sends a robot to a charger, or away from one.
    Charge(charging::ChargeMessage),
    /// The leader tells a robot what it must know to choose its tasks.
    Briefing(briefing::BriefingMessage),
    /// The leader learns the own prices of a robot.
    Prices(prices::PriceMessage),
    /// A robot is overdue, or learns when its team will be together.
    Progress(progress::ProgressMessage),
    /// A witness asks what a robot would bid for a task.
    Estimate(estimates::EstimateMessage),
    /// A robot reports on an update or on new settings, or the leader orders the next step.
    Rollout(rollout::RolloutMessage),
    /// The leader of a large fleet tells a robot which tasks it needs to know.
    Shortlist(Shortlist),
    /// A robot asks for [resources](crate::resource), or a witness answers. The number is the sender's edition.
    Resource(u32, ResourceMessage),
    /// A part of a frame that is too long for its link.
    Piece(piece::Piece),
}

/// Lets a part of the node send its own kind of message without naming the variant.
macro_rules! from_parts {
    ($($variant:ident($part:ty),)*) => {
        $(impl From<$part> for Message {
            fn from(part: $part) -> Self {
                Message::$variant(part)
            }
        })*
    };
}

from_parts! {
    Identity(identity::IdentityMessage),
    Succession(succession::SuccessionMessage),
    Handover(witnesses::HandoverMessage),
    Reach(witnesses::ReachMessage),
    Observer(witnesses::ObserverMessage),
    Request(requests::RequestMessage),
    Confirmation(confirmation::ConfirmationMessage),
    Change(ChangeMessage),
    Commitment(CommitmentMessage),
    Store(store::StoreMessage),
    Halt(halts::HaltMessage),
    Traffic(traffic::TrafficMessage),
    Presence(PresenceMessage),
    Charge(charging::ChargeMessage),
    Briefing(briefing::BriefingMessage),
    Prices(prices::PriceMessage),
    Progress(progress::ProgressMessage),
    Estimate(estimates::EstimateMessage),
    Rollout(rollout::RolloutMessage),
    Shortlist(Shortlist),
}

impl Message {
    /// Returns whether the message keeps to the bounds that its types do not enforce.
    pub(crate) fn is_valid(&self) -> bool {
        match self {
            Message::Briefing(message) => message.briefing.is_valid(),
            Message::Rollout(message) => message.is_valid(),
            _ => true,
        }
    }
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
pub const KINDS: [&str; 46] = [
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
    "identity",
    "succession",
    "handover",
    "reach",
    "observer",
    "request",
    "confirmation",
    "change",
    "commitment",
    "store",
    "halt",
    "traffic",
    "presence",
    "charge",
    "briefing",
    "prices",
    "progress",
    "estimate",
    "rollout",
    "shortlist",
    "resource",
    "piece",
];
