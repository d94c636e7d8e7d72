//! What a node tells its program to do: frames to send, entries to store, and events for the application.

mod outside;

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

pub use self::outside::{Outside, Stranger};
pub use crate::agreement::Difference;
use crate::allocate::PlanRequest;
use crate::bid::{Bid, Decline};
use crate::epoch::Epoch;
use crate::holdup::Holdup;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::change::{self, ChangeMessage};
use crate::ledger::{Entry, Phase};
use crate::message::{Forfeit, Message};
use crate::objective::Cost;
use crate::place::Place;
use crate::regime::{Mode, Strategy};
use crate::stop_result::StopResult;
use crate::task::Task;
use crate::time::UtcTime;
use crate::transport::{Class, Destination, Outgoing};
use crate::wire;

/// One thing that a node wants done. [`Node::poll_output`](crate::Node::poll_output) returns these in order.
///
/// A [`Driver`](crate::Driver) does this work for you, and passes on only the events.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Output {
    /// Write this entry into the journal. It must be durable before you perform any output that follows it.
    ///
    /// If the write fails, perform none of the outputs that follow, and start the node again from the journal. Only the
    /// events [`Stop`](Event::Stop), [`Retreat`](Event::Retreat) and [`Halted`](Event::Halted) never wait.
    ///
    /// A node without a journal can ignore this output. It then loses its memory at each restart, and gets it back from
    /// the other witnesses.
    Store(Entry),
    /// Send this frame.
    Send(Outgoing),
    /// Tell the application about this event.
    Event(Event),
}

/// Something that the application must do, or should know. [`Driver::next_event`](crate::Driver::next_event) returns
/// these in order.
///
/// The events from [`Start`](Self::Start) to [`Resumed`](Self::Resumed) are orders to the robot on this node: a robot's
/// program must obey them. So is [`LeaveCharger`](Self::LeaveCharger). The others are news.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Event {
    /// The robot must do this task: go to its first stop that is not finished, work there, and go on to the next one.
    ///
    /// Ask [`permit`](crate::Node::permit) before each step that cannot be undone, and [`report`](crate::Node::report)
    /// the progress. A task that was stopped for [`Later`](StopReason::Later) or [`Paused`](StopReason::Paused) starts
    /// again with the stop that the robot was at.
    Start {
        /// The task to do.
        task: Arc<Task>,
        /// The epoch of the robot's ownership. Equipment of the site can check it, and refuse a former owner.
        epoch: Epoch,
        /// How many stops of the task the robot has finished already. 0 for a new task.
        stops_done: u32,
    },
    /// The robot must stop this task safely, at once.
    ///
    /// It keeps what it carries for the task: a later `Start` may go on from the same stop. Otherwise the load takes its
    /// room until it is [cleared](crate::Turn::clear_load).
    Stop {
        /// The task to stop.
        task: TaskId,
        /// Why the robot must stop it.
        why: StopReason,
    },
    /// All robots of this task's team are at their first stops, so the robot can begin. Report
    /// [`Begun`](crate::Report::Begun) again if the node has refused it with
    /// [`NotTogether`](crate::ReportError::NotTogether).
    Together(TaskId),
    /// The robot must go to this charger and charge, until the next [`Start`](Self::Start). If it cannot, call
    /// [`leave_charger`](crate::Turn::leave_charger).
    Charge {
        /// The place of the charger.
        at: Place,
    },
    /// The robot must go to this refuge and wait there. It was cut off from the witnesses, and so it lost a task with
    /// [`Alone::Retreat`](crate::Alone::Retreat).
    Retreat {
        /// The place of the nearest refuge.
        at: Place,
    },
    /// The robot must stand still, because people have [halted](crate::Turn::halt) it. Stop all motion, whatever the
    /// robot does, and begin nothing until [`Resumed`](Event::Resumed).
    ///
    /// If the robot works on a task, a [`Stop`](Event::Stop) follows, and the robot keeps the task. After a restart the
    /// node repeats this event if it has its journal.
    Halted,
    /// The robot may move again. New events tell it to continue with a task, to charge or to retreat.
    Resumed,
    /// The robot now gets its tasks in another way. It hears other nodes than before, or the strategy of the fleet has
    /// changed. The application need not do anything.
    Mode {
        /// How the robot got its new tasks before.
        before: Mode,
        /// How the robot gets its new tasks from now on.
        now: Mode,
    },
    /// This node takes part in the fleet from now on, or again. Only nodes that [ask](crate::Node::joining) the others
    /// first report this.
    Joined {
        /// The restart count of this node, as the other nodes know it.
        boot: u32,
        /// The witnesses that have answered. Witnesses of earlier builds never answer.
        heard: Vec<NodeId>,
    },
    /// This node does not take part in the fleet, for this reason. It holds no task. It goes on asking, and joins when
    /// the cause is gone.
    KeptOut(Outside),
    /// This node now uses the settings of the fleet, because its own were different. Correct its own.
    Adopted {
        /// The witness that sent the settings.
        from: NodeId,
        /// The settings that were different.
        differences: Vec<Difference>,
    },
    /// Two processes use the same node id. One of them is kept out until you stop the other one, or give it another id.
    Namesake {
        /// The id that both processes use.
        node: NodeId,
        /// How long ago this node last heard the process that takes part.
        silence: Duration,
    },
    /// This witness had lost its memory, and has now learned from other nodes what they know. Tasks that no other node
    /// knew are lost: submit them again.
    Recalled {
        /// How many tasks that have not ended the witness knows now.
        tasks: usize,
    },
    /// This witness leads from now on, as far as this node knows. It can be the node itself. `None` means that the node
    /// hears no leader.
    Leader(Option<NodeId>),
    /// This other witness is silent. This node has not heard it for [`Config::suspicion`](crate::Config::suspicion), or
    /// the link to it has ended.
    WitnessSilent(NodeId),
    /// This node hears a witness again that was silent.
    WitnessHeard(NodeId),
    /// This node hears a majority of the witnesses from now on (`true`), or no longer (`false`).
    ///
    /// Without a majority, the witnesses accept no task and grant no lease. A node that has just started assumes a
    /// majority.
    Majority(bool),
    /// The fleet has changed to this strategy.
    Strategy(Strategy),
    /// This task has a release time, a due time or a deadline, but the application has not told this node the time.
    /// Call [`set_utc`](crate::Node::set_utc).
    ///
    /// Without it the node's calendar begins in 1970, and a task that is released today waits for decades. The node
    /// reports this once after each start.
    CalendarUnset(TaskId),
    /// The calendar of this node's machine is wrong, and the node goes by that of the fleet. Correct the machine's clock.
    /// The node reports this again when the error changes, and with two equal times when it is gone.
    #[non_exhaustive]
    CalendarCorrected {
        /// The time by the calendar that [`set_utc`](crate::Node::set_utc) has given.
        own: UtcTime,
        /// The time by the calendar of the fleet.
        fleet: UtcTime,
    },
    /// A majority of the witnesses has this task in its journal, so the task cannot be lost. This acknowledges
    /// [`submit`](crate::Turn::submit). Every witness that knows the task reports it.
    Accepted(TaskId),
    /// Another witness has a different task with this id. The fleet accepts at most one of the two. A witness reports
    /// this once after each start. [`Displaced`](Self::Displaced) follows if its own task loses.
    Conflict(TaskId),
    /// The robot of this task is lost or has left it, and the task does not go to another robot by itself
    /// ([`OnLoss::Ask`](crate::OnLoss::Ask)). It waits until its robot goes on, or until you call
    /// [`reopen`](crate::Turn::reopen). The leader reports this.
    Lost {
        /// The task that waits.
        task: TaskId,
        /// The lost robot.
        robot: RobotId,
    },
    /// Two robots have worked on this task, which a [`BestEffort`](crate::Assurance::BestEffort) task allows. A witness
    /// reports this once for each task and robot.
    Duplicated {
        /// The task that was done twice.
        task: TaskId,
        /// The robot that was heard of last.
        robot: RobotId,
        /// The robot that the witness knew as the owner, if there is one.
        other: Option<RobotId>,
    },
    /// This robot was [taken out of service](crate::Turn::drain), and has no task left. The leader reports this.
    Drained(RobotId),
    /// This witness hears this robot for the first time, or again after the robot restarted or was lost.
    RobotJoined(RobotId),
    /// This robot is silent, and its leases have run out. Other robots can get its tasks, except those that
    /// [wait](Self::Lost) for it. A witness reports this.
    RobotLost(RobotId),
    /// A robot takes a task, at this price. The coordinator reports this when the robot accepts the award. A robot that
    /// chooses its tasks itself reports its own choices.
    Awarded(Box<Awarded>),
    /// No robot can take this task now. The coordinator offers it again after
    /// [`Config::reoffer`](crate::Config::reoffer).
    Unsold {
        /// The task that no robot takes.
        task: TaskId,
        /// The robots that declined, or that the coordinator did not ask because they cannot do the task, and why.
        declined: Vec<(RobotId, Decline)>,
    },
    /// This task has a new owner, its robot has made progress, or the task is open again or has ended. Every witness
    /// reports this.
    Task {
        /// The task that has changed.
        task: TaskId,
        /// The epoch of the task's latest ownership.
        epoch: Epoch,
        /// How far the task has come.
        phase: Phase,
        /// The robot that owns the task, or that has done it. `None` for an open task.
        robot: Option<RobotId>,
        /// Why the task is open again. `None` if it is not open, or if this witness does not know the reason.
        reopened: Option<Reopened>,
    },
    /// The coordinator wants a scheduler to search for a better plan. Only after
    /// [`use_scheduler`](crate::Node::use_scheduler).
    PlanRequested(Box<PlanRequest>),
    /// This node knows a newer version of a [document](crate::Node::document). It can skip versions. After a restart it
    /// reports each document in its journal.
    Document {
        /// The name of the document.
        name: String,
        /// The version that the node knows now.
        version: u64,
    },
    /// The application must use these values from the [settings of the fleet](crate::settings) from now on. After a
    /// restart the node repeats the values in its journal.
    Parameters(Arc<crate::settings::Parameters>),
    /// A request of this node for [resources](crate::resource) has changed.
    Resource {
        /// What the resources are for.
        purpose: crate::resource::Purpose,
        /// What has happened. [`Lost`](crate::resource::Change::Lost) stops the robot.
        change: crate::resource::Change,
    },
    /// The leader cannot store its decision on a rollout or on a trial of settings, which therefore stands still. The
    /// leader keeps trying, and tells of each reason once.
    NotStored {
        /// The name of the [document](crate::Node::document).
        name: String,
        /// The reason, for people.
        why: String,
    },
    /// The other witnesses go on without this one, which has been away for too long: see
    /// [`left_behind`](crate::Node::left_behind). It can be this node.
    LeftBehind(NodeId),
    /// A majority of the witnesses has stored the robot's commitment to this task. Report
    /// [`Ready`](crate::Report::Ready) again if the node has refused it with
    /// [`NotCommitted`](crate::ReportError::NotCommitted).
    Committed(TaskId),
    /// A robot may carry a load that no task moves on. The leader reports this once, and
    /// [`stranded_loads`](crate::Node::stranded_loads) lists the load until it is cleared.
    Stranded(Box<crate::ledger::Commitment>),
    /// Under [traffic control](crate::movement), the floor that this robot may drive on has changed. This comes about
    /// once for each lane, and an [`Executor`](crate::drive::Executor) acts on it.
    Way,
    /// This witness ignores a robot, because it does not keep to the grants of [traffic control](crate::movement). It
    /// runs an earlier build, or a loop without an [`Executor`](crate::drive::Executor). Take it off the floor.
    RobotRefused(RobotId),
    /// This witness has learned that people have [changed](crate::Turn::change_task) this task. Its record has the new
    /// values.
    TaskChanged(TaskId),
    /// This witness ignores a robot, because it does not know the resources in the [settings of the fleet](crate::settings).
    /// It runs an earlier build, or the settings do not reach it. It is heard again as soon as it knows them.
    RobotOutdated(RobotId),
    /// The bids of these robots included detours or queues. It follows [`Awarded`](Self::Awarded) at the coordinator.
    Holdups {
        /// The awarded task.
        task: TaskId,
        /// What the floor has added for each robot.
        robots: Vec<(RobotId, Holdup)>,
    },
    /// This witness has learned that a robot has finished a stop of a commitment, that its load has changed, or that a
    /// person has cleared it. A witness can skip stops.
    #[non_exhaustive]
    Carried {
        /// The commitment as it is now.
        commitment: Box<crate::ledger::Commitment>,
        /// How the last finished stop has changed the load, if the witness knew that this work was under way.
        change: Option<crate::load::Load>,
    },
    /// The task that this witness had under this id is refused, and a [different one](Self::Conflict) has taken its place.
    /// Later events with the id, [`Accepted`](Self::Accepted) too, are about that one.
    Displaced(TaskId),
    /// These robots had [own prices](crate::Pricing) for a task. It follows [`Awarded`](Self::Awarded) at the coordinator.
    #[non_exhaustive]
    OwnPrices {
        /// The awarded task.
        task: TaskId,
        /// What each robot has added, as the coordinator has last heard it.
        robots: Vec<(RobotId, crate::pricing::OwnTerm)>,
    },
    /// The robot must leave the charger to which it was [sent](Self::Charge), for example to another robot. Stop charging or
    /// driving there, and go on as an idle robot. It comes only after [`Node::allow_top_ups`](crate::Node::allow_top_ups).
    LeaveCharger,
    /// The fleet has taken a step in [replacing](crate::Succession) a witness, and this node goes by that from now on.
    Witnesses(crate::edition::Edition),
    /// These witnesses have been silent for so long that the fleet would [replace](crate::Succession) them, but it needs a
    /// majority for that, whose members have their memory. Unless only this node is cut off, a person must bring enough of them back.
    MajorityLost(Vec<NodeId>),
    /// Another node has [sent](crate::Node::send_message) this to the application.
    #[non_exhaustive]
    Message {
        /// The sender, as the transport names it.
        from: NodeId,
        /// What it has sent.
        bytes: Vec<u8>,
    },
    /// The queue of the transport stays full, although this node has slowed its repeats down as far as it can. The link is
    /// too narrow for this fleet, or its queue too short: widen it, or raise [`Config::heartbeat`](crate::Config::heartbeat).
    LinkTooNarrow,
    /// This node, whose fleet goes on, has met one that is [not of its fleet](crate::Node::strangers). A person must decide what
    /// becomes of the tasks and halts of that node.
    Stranger(Stranger),
    /// A minority of the witnesses had taken this task, and the fleet has not: it is too old to be passed on, or does not fit
    /// any more. Submit it again, unless it has been done.
    NotAccepted(TaskId),
    /// This robot has begun nothing but critical tasks for a while, and other tasks wait for it. They starve while the
    /// overload lasts. Only the leader reports this.
    Overloaded(RobotId),
    /// A [job](crate::Node::take_job) has not come back in time, so the node computes on its own thread until the job is back.
    JobOverdue,
    /// This node has refused another one, which speaks another [wire format](crate::wire::VERSION). The two cannot be in one
    /// fleet until the older one is upgraded. Each such node is reported once.
    OtherFormat {
        /// The refused node, as the transport names it.
        node: NodeId,
        /// The version of its wire format. [`FrameError::Version`](crate::wire::FrameError::Version) has a text for people.
        version: u8,
    },
}

/// Why a robot must stop a task.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum StopReason {
    /// The robot must do something else first. The same task will start again later, so the robot keeps its load.
    Later,
    /// The coordinator has called the task off. It was cancelled, has ended in another way, or its award is out of
    /// date.
    Cancelled,
    /// People have paused the task or halted the robot. The robot keeps the task and its load, and the task starts
    /// again when people resume it.
    Paused,
    /// The node has given the task back for this reason, for example because the robot's lease has run out.
    Lost(Forfeit),
    /// The task does not belong to this robot any more. Another robot may own it, it may have ended, or this node was
    /// [kept out](Event::KeptOut) of the fleet.
    Revoked,
}

impl StopReason {
    /// Whether the robot only has something else to do, and neither people nor a lease want it to stand.
    pub(crate) const fn is_change_of_plan(&self) -> bool {
        matches!(self, StopReason::Later | StopReason::Lost(Forfeit::Displaced))
    }
}

/// Why a task that had an owner, or was awarded to a robot, is open again.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Reopened {
    /// The robot gave the task back, for this reason.
    Forfeited(Forfeit),
    /// The robot tried and failed. This is the reason that its application gave.
    Failed(String),
    /// The robot was silent until its leases had run out, or people [reopened](crate::Turn::reopen) the task.
    RobotLost,
    /// The robot never answered the award, or never came to own the task.
    Unanswered,
    /// The coordinator's plan now gives the task to another robot.
    Replanned,
}

/// How a robot got a task, with all bids and refusals.
///
/// If the robot chose the task itself, only its own bid is known. If the coordinator awarded the task
/// [by plan](crate::Scheduling::PlanBased), there are no bids and the price is zero.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Awarded {
    /// The awarded task.
    pub task: TaskId,
    /// The epoch of the ownership that begins with this award.
    pub epoch: Epoch,
    /// The robot that takes the task.
    pub robot: RobotId,
    /// The price of the task for this robot.
    pub cost: Cost,
    /// The lowest price of another robot. `None` if no other robot bid, or if the coordinator awarded a whole team.
    pub second: Option<Cost>,
    /// When the coordinator opened the auction. If the robot chose the task itself, this is when the task was
    /// submitted.
    pub opened: UtcTime,
    /// The latest bid of each robot that bid.
    pub bids: Vec<(RobotId, Bid)>,
    /// The robots that did not bid, or that the coordinator did not ask because they cannot do the task, and why.
    pub declined: Vec<(RobotId, Decline)>,
    /// The robots that were asked and did not answer in time.
    pub silent: Vec<RobotId>,
}

/// Where the parts of a node put what they want done.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Outbox {
    me: NodeId,
    outputs: VecDeque<Output>,
    /// Messages to this very node.
    own: VecDeque<(Message, Vec<StopResult>)>,
    own_extensions: VecDeque<Arc<[u8]>>,
}

impl Outbox {
    pub(crate) fn new(me: NodeId) -> Self {
        Outbox {
            me,
            outputs: VecDeque::new(),
            own: VecDeque::new(),
            own_extensions: VecDeque::new(),
        }
    }

    pub(crate) fn send(&mut self, to: NodeId, class: Class, message: Message) {
        self.send_each(&[to], class, message);
    }

    pub(crate) fn broadcast(&mut self, class: Class, message: Message) {
        self.push(Destination::Robots, class, &message);
        self.own.push_back((message, Vec::new()));
    }

    /// To all robots but this one.
    pub(crate) fn robots(&mut self, class: Class, message: &Message) {
        self.push(Destination::Robots, class, message);
    }

    /// To all neighbours.
    pub(crate) fn neighbours(&mut self, class: Class, message: &Message) {
        self.push(Destination::Near, class, message);
    }

    /// To each of `nodes`.
    pub(crate) fn send_each(&mut self, nodes: &[NodeId], class: Class, message: Message) {
        self.send_with_results(nodes, class, message, Vec::new(), 0);
    }

    /// To each of `nodes`, with as many of `results` as fit into a frame of `limit` bytes.
    pub(crate) fn send_with_results(
        &mut self,
        nodes: &[NodeId],
        class: Class,
        message: Message,
        results: Vec<StopResult>,
        limit: usize,
    ) {
        let (me, mut encoded) = (self.me, None);
        for node in nodes.iter().filter(|node| **node != me) {
            let frames = encoded.get_or_insert_with(|| frames(&message, &results, limit));
            self.push_frames(Destination::Node(*node), class, frames.clone());
        }
        if nodes.contains(&me) {
            self.own.push_back((message, results));
        }
    }

    /// Sends a message of an optional part. Only `Destination::Node` can reach this node itself.
    pub(crate) fn send_extension(
        &mut self,
        to: Destination,
        class: Class,
        kind: u8,
        message: &impl Serialize,
    ) {
        let frame = wire::encode_extension(kind, message).into();
        if to == Destination::Node(self.me) {
            self.own_extensions.push_back(frame);
        } else {
            self.send_frame(to, class, frame);
        }
    }

    /// Sends a frame that is encoded already, to other nodes.
    pub(crate) fn send_frame(&mut self, to: Destination, class: Class, frame: Arc<[u8]>) {
        self.outputs
            .push_back(Output::Send(Outgoing { to, class, frame }));
    }

    pub(crate) fn send_change(&mut self, to: NodeId, message: &ChangeMessage) {
        self.send_extension(Destination::Node(to), Class::Control, change::KIND, message);
    }

    pub(crate) fn next_own_extension(&mut self) -> Option<Arc<[u8]>> {
        self.own_extensions.pop_front()
    }

    pub(crate) fn store(&mut self, entry: Entry) {
        self.outputs.push_back(Output::Store(entry));
    }

    /// To other nodes.
    pub(crate) fn push(&mut self, to: Destination, class: Class, message: &Message) {
        self.push_frames(to, class, frames(message, &[], 0));
    }

    fn push_frames(&mut self, to: Destination, class: Class, frames: Frames) {
        for frame in frames.into_iter().flatten() {
            self.send_frame(to, class, frame);
        }
    }

    pub(crate) fn event(&mut self, event: Event) {
        self.outputs.push_back(Output::Event(event));
    }

    pub(crate) fn next(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    pub(crate) fn is_event_next(&self) -> bool {
        matches!(self.outputs.front(), Some(Output::Event(_)))
    }

    pub(crate) fn has_no_own(&self) -> bool {
        self.own.is_empty() && self.own_extensions.is_empty()
    }

    pub(crate) fn next_own(&mut self) -> Option<(Message, Vec<StopResult>)> {
        self.own.pop_front()
    }
}

/// The frame of a message, and its fallback for earlier builds if they cannot read that frame.
type Frames = [Option<Arc<[u8]>>; 2];

fn frames(message: &Message, results: &[StopResult], limit: usize) -> Frames {
    if results.is_empty() && !message.has_details() {
        return [Some(wire::encode(message).into()), None];
    }
    let detailed = wire::encode_detailed(message, results, limit);
    [detailed, wire::encode_fallback(message)].map(|frame| Some(frame.into()))
}
