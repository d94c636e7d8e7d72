//! One turn of a control loop: a node, with the time and the map that its commands need.

use alloc::vec::Vec;
use core::time::Duration;

use super::{Node, Report, ReportError};
use crate::allocate::PlanReply;
use crate::epoch::Epoch;
use crate::health::Restriction;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::invalid::Invalid;
use crate::message::Drain;
use crate::place::Pose;
use crate::regime::Strategy;
use crate::strategy::SubmitError;
use crate::task::Task;
use crate::time::{Time, UtcTime};
use crate::travel::Travel;
use crate::waiting::Waiting;

/// A node for one turn of a control loop, with the time and the map that its commands need.
///
/// [`Driver::turn`](crate::Driver::turn) and [`Node::turn`] make one. Each method is the method of [`Node`] with the
/// same name. It passes on `now` and `travel`, so that you give only what is new.
///
/// Make a turn, use it at once, and drop it: `now` does not go on by itself. Make a new one after anything that may
/// take long, such as a step of the robot. Messages that a command causes are sent with the next
/// [`Driver::step`](crate::Driver::step).
///
/// # Example
/// A robot that is its own coordinator gets a task and does it:
/// ```
/// use fleet_core::{Config, Driver, Euclidean, Event, MemoryNetwork, Node, Place, Report, Robot, RobotId, RobotSpec};
/// use fleet_core::{Stop, Task, TaskId, TaskSpec, Time};
///
/// let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
/// let (id, mut map) = (robot.id().node(), Euclidean);
/// let mut fleet = Driver::new(Node::robot(Config::new(id), robot, 1)?, MemoryNetwork::new().join(id));
///
/// let desk = Task::new(TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(2.0, 0.0))]))?;
/// fleet.turn(Time::ZERO, &mut map).submit(desk)?;
///
/// for tick in 0..100 {
///     let now = Time::from_micros(tick * 100_000); // your monotonic clock
///     fleet.step(now, &mut map);
///     while let Some(event) = fleet.next_event() {
///         if let Event::Start { task, .. } = event {
///             let mut turn = fleet.turn(now, &mut map);
///             assert!(turn.permit(task.id()).is_some());
///             turn.report(task.id(), Report::Begun)?;
///             turn.report(task.id(), Report::StopDone)?;
///         }
///     }
/// }
/// assert!(fleet.node().record(TaskId::from_u128(7)).unwrap().state.phase.is_terminal());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Turn<'a> {
    /// The time of this turn, by the node's own monotonic clock.
    pub now: Time,
    /// The node, for all calls that need neither time nor map.
    pub node: &'a mut Node,
    /// The map that the node uses for its plans.
    pub travel: &'a mut dyn Travel,
}

impl Node {
    /// Returns this node with the time and the map for one turn of a control loop.
    ///
    /// `now` is the time of the node's own monotonic clock. `travel` is the map that all calls of this node get.
    pub fn turn<'a>(&'a mut self, now: Time, travel: &'a mut dyn Travel) -> Turn<'a> {
        let node = self;
        Turn { now, node, travel }
    }
}

/// What a robot's program tells its node, and asks it.
impl Turn<'_> {
    /// Tells the node where its robot is. Call this several times a second: the node plans from there.
    ///
    /// # Errors
    /// If this node has no robot, or a coordinate is not finite.
    pub fn moved(&mut self, pose: Pose) -> Result<(), Invalid> {
        self.node.moved(pose)
    }

    /// Tells the node the battery level of its robot, from 0 (empty) to 1 (full). Call this several times a second if
    /// the robot has a battery.
    ///
    /// # Errors
    /// If this node has no robot, or the level is not from 0 to 1.
    pub fn charged(&mut self, level: f64) -> Result<(), Invalid> {
        self.node.charged(self.now, level, self.travel)
    }

    /// Sets what the robot must not do because of its health. See [`Node::restrict`].
    ///
    /// # Errors
    /// If this node has no robot.
    pub fn restrict(&mut self, restriction: Restriction) -> Result<(), Invalid> {
        self.node.restrict(self.now, restriction, self.travel)
    }

    /// Asks the node whether its robot may still act on `task`. Call this before each step that cannot be undone, in a
    /// turn made just then.
    ///
    /// The answer is the epoch of the robot's ownership. `None` means that the robot must not act: its lease has run
    /// out, people have halted it, or the task is not its own.
    pub fn permit(&self, task: TaskId) -> Option<Epoch> {
        self.node.permit(task, self.now)
    }

    /// Tells the node how its robot got on with `task`, which [`Event::Start`](crate::Event::Start) gave it.
    ///
    /// # Errors
    /// The node refuses the report, and nothing has changed. After `NotReleased`, `NotTogether` and `NotCommitted` the
    /// robot stays at the stop and reports again later.
    /// After `NotStarted` it waits for `Event::Start`. After `NotOwned` it stops the task.
    pub fn report(&mut self, task: TaskId, report: Report) -> Result<(), ReportError> {
        self.node.report(self.now, task, report, self.travel)
    }
}

/// Commands of people and of other programs. A witness takes them, whichever witness leads.
impl Turn<'_> {
    /// Gives the fleet a task. Submit the task again, here or at another witness, until
    /// [`Event::Accepted`](crate::Event::Accepted) tells that a majority has stored it. The fleet does it only once.
    ///
    /// # Errors
    /// If this node is no witness, or cannot take the task. Nothing has changed then.
    pub fn submit(&mut self, task: Task) -> Result<(), SubmitError> {
        self.node.submit(self.now, task, self.travel)
    }

    /// Cancels a task, even if a robot works on it. The task ends when a majority of the witnesses agrees. Returns
    /// `false` if the task had ended before.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn cancel(&mut self, task: TaskId) -> Result<bool, SubmitError> {
        self.node.cancel(self.now, task, self.travel)
    }

    /// Pauses a task (`rest` is `true`), or lets it go on (`false`). A robot that has begun the task stops and keeps
    /// it. No other robot gets a paused task.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn pause(&mut self, task: TaskId, rest: bool) -> Result<(), SubmitError> {
        self.node.pause(self.now, task, rest, self.travel)
    }

    /// Gives a task to another robot, when its own robot is lost and [`Event::Lost`](crate::Event::Lost) asked what to
    /// do. The other robot gets it once the old lease has run out.
    ///
    /// Only the witness that leads can do this. Another witness returns `false`, as the leader does if no robot owns
    /// the task.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn reopen(&mut self, task: TaskId) -> Result<bool, SubmitError> {
        self.node.reopen(self.now, task, self.travel)
    }

    /// Takes a robot out of service. `drain` says what happens to its tasks; `None` puts the robot back into service.
    /// [`Event::Drained`](crate::Event::Drained) tells when the robot has no task left.
    ///
    /// # Errors
    /// If this node is no witness, or cannot take commands yet.
    pub fn drain(&mut self, robot: RobotId, drain: Option<Drain>) -> Result<(), SubmitError> {
        self.node.drain(self.now, robot, drain, self.travel)
    }

    /// Orders a robot to stand still (`halt` is `true`), or to go on (`false`). The robot keeps its tasks.
    /// [`Node::halt_of`] tells whether the robot has confirmed the order.
    ///
    /// **This is no safety function of a machine.** The order needs a network and a robot program that obeys
    /// [`Event::Halted`](crate::Event::Halted). Where people can be hurt, the robot needs an emergency stop of its own.
    ///
    /// # Errors
    /// If this node is no witness.
    pub fn halt(&mut self, robot: RobotId, halt: bool) -> Result<(), SubmitError> {
        self.node.halt(self.now, robot, halt, self.travel)
    }

    /// Returns why no robot works on a task. `None` means that a robot does, that the task has ended, or that this node
    /// does not know it. Ask the witness that leads, which knows most.
    pub fn why_waiting(&self, task: TaskId) -> Option<Waiting> {
        self.node.why_waiting(self.now, task)
    }

    /// Makes this witness leave the search for better plans to a scheduler that replies within `patience`, or search by
    /// itself (`None`). See [`Node::use_scheduler`].
    pub fn use_scheduler(&mut self, patience: Option<Duration>) {
        self.node.use_scheduler(patience);
    }

    /// Gives this witness a scheduler's reply to [`Event::PlanRequested`](crate::Event::PlanRequested).
    pub fn handle_plan(&mut self, reply: PlanReply) {
        self.node.handle_plan(reply);
    }

    /// Returns whether this node is the witness that leads: the one that gives tasks to robots.
    pub fn leads(&self) -> bool {
        self.node.leads(self.now)
    }
}

/// What any node can be told.
impl Turn<'_> {
    /// Tells the node what time it is on the calendar. Call this on every node, at its start and after each correction
    /// of the system's calendar. Without it, a task with a release time of today waits for decades.
    pub fn set_utc(&mut self, utc: UtcTime) {
        self.node.set_utc(self.now, utc);
    }

    /// Returns the calendar time that the node goes by. It is that of the fleet, even if this machine's is wrong.
    pub fn utc(&self) -> UtcTime {
        self.node.calendar_time(self.now)
    }

    /// Changes the strategy of the whole fleet. Any node takes this command, and the nodes tell each other. Robots keep
    /// the tasks that they own.
    pub fn set_strategy(&mut self, strategy: Strategy) {
        self.node.set_strategy(self.now, strategy, self.travel);
    }

    /// Tells the node that the network has lost its link to `node`. A witness then counts `node` as gone at once, and
    /// not only after [`Config::suspicion`](crate::Config::suspicion). A wrong hint costs time and nothing else.
    pub fn link_down(&mut self, node: NodeId) {
        self.node.link_down(self.now, node, self.travel);
    }

    /// Takes one of the two steps of a change of witnesses. Call this on every node of the fleet, first with the new
    /// witnesses as `successors`, then with them as `witnesses`. `edition` is one higher at each step.
    ///
    /// Take the second step when [`can_complete_change`](Self::can_complete_change) is true at every witness, old and
    /// new.
    ///
    /// # Errors
    /// If the step is not the next one, or comes too early. Nothing has changed then.
    pub fn change_witnesses(
        &mut self,
        edition: u32,
        witnesses: Vec<NodeId>,
        successors: Vec<NodeId>,
    ) -> Result<(), Invalid> {
        self.node
            .change_witnesses(self.now, edition, witnesses, successors)
    }

    /// Returns whether this witness is ready for the second step of a [change of witnesses](Self::change_witnesses).
    pub fn can_complete_change(&self) -> bool {
        self.node.can_complete_change(self.now)
    }
}
