//! The state machine of a robot or a coordinator: [`Node`].
//!
//! A node has four kinds of methods:
//!
//! - `handle_*`: tell the node that something has happened. They never fail. Calling them too early or too often does
//!   no harm.
//! - **Commands** of the application, such as `submit`, `cancel`, `report` and `moved`. Most of them return a `Result`.
//! - [`poll_output`](Node::poll_output): returns what the node wants done. Call it until it returns `None`, after every
//!   other call.
//! - [`poll_timeout`](Node::poll_timeout): returns when to call [`handle_timeout`](Node::handle_timeout) at the latest.
//!
//! The other methods only return what the node knows.

mod absence;
mod allocator;
mod briefing;
mod calendar;
mod change;
pub(crate) mod charge;
mod charger_turns;
mod clocks;
mod commands;
mod commitments;
mod confirmation;
mod cut_off;
mod disk;
mod dispatch;
mod documents;
mod drops;
mod energy;
mod enter;
mod estimates;
mod extensions;
mod follow;
mod gate;
pub(crate) mod halts;
pub(crate) mod handover;
mod health;
mod hearing;
pub(crate) mod identity;
mod input;
mod introduce;
mod jobs;
pub(crate) mod link;
mod mode;
mod movement;
pub(crate) mod observer;
mod orders;
mod pause;
mod prices;
mod progress;
mod readiness;
mod recording;
mod regime;
mod register;
mod replay;
pub(crate) mod requests;
mod resources;
mod results;
mod robot;
mod scheduler;
mod seat;
mod settings;
pub(crate) mod short_introduction;
mod store;
pub(crate) mod succession;
mod task_change;
mod top_up;
mod trial;
pub(crate) mod turn;
mod updates;
mod waiting;

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

pub use crate::orders::ChargeError;
pub use confirmation::{ConfirmationId, Subject};
pub use cut_off::CutOff;
use drops::DropCounts;
pub use drops::{DropCause, Drops};
pub use estimates::{Estimate, EstimateError, EstimateId, EstimatedBid};
use gate::Gate;
use hearing::Hearing;
pub use jobs::Job;
use mode::Ladder;
pub use recording::{FrameCounts, Recording};
use recording::{Input, Recorder};
pub use replay::{Replay, ReplayError};
pub use requests::{RobotStatus, TaskEnd, TaskStatus};
use robot::RobotRole;
pub use robot::{Report, ReportError};
pub use succession::Succession;
pub use task_change::{ChangeError, ChangeId};

use crate::allocate::custom::CustomAllocator;
use crate::bandwidth::Limiter;
use crate::config::Config;
use crate::context::Calendar;
use crate::custom::Custom;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::invalid::{Invalid, Problem};
use crate::ledger::{Entry, EntryError, TaskRecord};
use crate::membership::Member;
use crate::message::Drain;
use crate::output::{Event, Outbox};
use crate::place::Pose;
use crate::regime::Regime;
use crate::robot::Robot;
use crate::schedule::Planned;
use crate::strategy::{Coordinator, Distributed};
use crate::time::Time;
use crate::travel::{Meter, Travel};
use crate::urgency::PriorityScheme;

/// One member of the fleet: a robot, a coordinator, or both in one.
///
/// A node is a state machine. Its outputs depend only on the arguments of the calls, so the same calls give the same
/// outputs. Pass the time of one clock that never goes back as `now`, and the same map as `travel`, in all calls.
///
/// A [`Driver`](crate::Driver) calls the node for you. [`turn`](Self::turn) makes commands shorter.
///
/// # Example
/// A robot that is its own coordinator, with a task:
/// ```
/// use fleet_core::travel::Euclidean;
/// use fleet_core::{Config, Event, Node, Output, Place, Report, Robot, RobotId, RobotSpec, Stop, Task, TaskId};
/// use fleet_core::{TaskSpec, Time};
///
/// let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
/// let config = Config::new(robot.id().node());
/// let mut node = Node::robot(config, robot, 1)?; // the only witness of its settings, and so its own coordinator
///
/// let desk = TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(2.0, 0.0))]);
/// node.submit(Time::ZERO, Task::new(desk)?, &mut Euclidean).unwrap();
///
/// let mut now = Time::ZERO;
/// let epoch = loop {
///     match node.poll_output() {
///         Some(Output::Event(Event::Start { epoch, .. })) => break epoch,
///         Some(_) => {}
///         None => {
///             now = node.poll_timeout().unwrap(); // a real loop waits until then, or for a frame
///             node.handle_timeout(now, &mut Euclidean);
///         }
///     }
/// };
/// assert_eq!(node.permit(TaskId::from_u128(7), now), Some(epoch));
/// node.report(now, TaskId::from_u128(7), Report::Begun, &mut Euclidean).unwrap();
/// node.report(now, TaskId::from_u128(7), Report::StopDone, &mut Euclidean).unwrap();
/// assert!(node.record(TaskId::from_u128(7)).unwrap().state.phase.is_terminal());
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Node {
    id: NodeId,
    config: Config,
    /// `config` with the built-in parameters and the added resources, once the fleet has settings.
    live_config: Option<Box<Config>>,
    calendar: Calendar,
    /// The calendars of the other nodes.
    clocks: clocks::Clocks,
    robot: Option<RobotRole>,
    coordinator: Option<Coordinator>,
    /// Its part in the distributed strategy, once that is or was in use.
    distributed: Option<Distributed>,
    /// Its restart count.
    boot: u32,
    /// The strategy in use, and when to tell others of it.
    regime: Regime,
    next_regime: Time,
    /// What its robot can go by.
    ladder: Ladder,
    /// [`Config::degrade`] and [`Config::restore`] as the settings have them.
    patience: (Duration, Duration),
    hearing: Hearing,
    out: Outbox,
    limiter: Limiter,
    link: link::Link,
    drops: DropCounts,
    /// Instead of the scheme in the settings.
    scheme: Option<Custom<dyn PriorityScheme + Send + Sync>>,
    /// Instead of the coordinator's plan.
    allocator: Option<Custom<dyn CustomAllocator>>,
    /// Whether this process may take part, and who else is there.
    gate: Gate,
    /// Whether it began with the memory of a former start.
    remembers: bool,
    /// Whether it was started more often than its journal knows.
    recounted: bool,
    extensions: extensions::Extensions,
    recorder: Option<Recorder>,
    pauses: pause::Pauses,
    meter: Meter,
    loans: jobs::Loans,
}

impl Node {
    /// Creates the node of `robot`.
    ///
    /// `boot` is the restart count, which must be higher at each start. If `config` names this node among the
    /// witnesses, it is a witness too, and coordinates while it leads. So robots can do without a server.
    ///
    /// # Errors
    /// If the settings are not valid.
    pub fn robot(config: Config, robot: Robot, boot: u32) -> Result<Self, Invalid> {
        let id = robot.id().node();
        let mut node = Node::empty(config, id)?;
        node.robot = Some(RobotRole::new(robot, boot, &node.config));
        if node.config.is_witness(id) {
            node.coordinator = Some(Coordinator::new(id, boot, &node.config));
        }
        node.take_part(boot);
        Ok(node)
    }

    /// Creates the witness `id`, which coordinates while it leads. `boot` is the restart count: 1 at first, and higher
    /// after each restart.
    ///
    /// A witness that restarts without its [memory](Self::with_memory) first asks the other witnesses for theirs. It
    /// grants nothing until every lease that it may have granted before has run out.
    ///
    /// The only witness of a fleet has nobody to ask. Submit all its tasks again, or robots lose those that they own.
    /// Or use [`joining`](Self::joining): then it learns the tasks from the robots.
    ///
    /// # Errors
    /// If the settings are not valid, or do not name `id` among the witnesses.
    pub fn coordinator(config: Config, id: NodeId, boot: u32) -> Result<Self, Invalid> {
        let mut node = Node::empty(config, id)?;
        if !node.config.is_witness(id) {
            return Err(Invalid::new("witnesses", Problem::Other("must name this node")));
        }
        node.coordinator = Some(Coordinator::new(id, boot, &node.config));
        node.take_part(boot);
        Ok(node)
    }

    /// Creates an observer: a node without a robot and without a vote, which may come and go.
    ///
    /// It follows the [records](Self::records), the [robots](Self::members) and the [halts](Self::halts) of a fleet, about a
    /// heartbeat late, and sends the [orders](Self::give_order) that it is given to the witnesses. They must
    /// [trust](crate::orders::Rights::trusting) it.
    ///
    /// # Errors
    /// If the settings are not valid, or name `id` among the witnesses.
    pub fn observer(config: Config, id: NodeId, boot: u32) -> Result<Self, Invalid> {
        let mut node = Node::empty(config, id)?;
        if node.config.is_witness(id) {
            return Err(Invalid::new(
                "witnesses",
                Problem::Other("must not name an observer"),
            ));
        }
        node.extensions.observer = Some(observer::Observer::default());
        node.coordinator = Some(Coordinator::new(id, boot, &node.config));
        node.take_part(boot);
        Ok(node)
    }

    /// Returns whether this node is an [observer](Self::observer).
    pub const fn is_observer(&self) -> bool {
        self.extensions.observer.is_some()
    }

    /// Creates a [`coordinator`](Self::coordinator) that records all its inputs. Fetch them regularly with
    /// [`take_recording`](Self::take_recording). [`Replay`] has an example.
    ///
    /// A [custom scheme](Self::with_scheme) is code and is not recorded, so a replay of such a node diverges.
    ///
    /// # Errors
    /// As for [`coordinator`](Self::coordinator).
    pub fn recording_coordinator(config: Config, id: NodeId, boot: u32) -> Result<Self, Invalid> {
        let mut node = Node::coordinator(config.clone(), id, boot)?;
        node.recorder = Some(Recorder::new(config));
        node.note(|| Input::Create(id, boot));
        Ok(node)
    }

    /// Gives the node everything that it had stored before this start, in the same order. Then it can continue at once.
    ///
    /// Call this directly after creating the node. A [`Journal`](crate::Journal) returns the entries when it is opened.
    ///
    /// # Errors
    /// If one of `entries` is damaged, or another release wrote it.
    pub fn with_memory<B: AsRef<[u8]>>(
        mut self,
        entries: impl IntoIterator<Item = B>,
    ) -> Result<Self, EntryError> {
        let mut entries = Entry::decode_all(entries, self.id)?;
        self.note(|| Input::Memory(entries.iter().map(Entry::encode).collect()));
        self.extensions.rotation.no_vote_since = succession::recover_abstention(&mut entries);
        // That it was started is no memory of what it has promised.
        let started = entries.extract_if(.., |entry| matches!(entry, Entry::Started(_)));
        let started = started.filter_map(|entry| match entry {
            Entry::Started(boot) => Some(boot),
            _ => None,
        });
        if let Some(last) = started.max().filter(|last| *last >= self.boot) {
            self.count_from(last.saturating_add(1));
        }
        Entry::remove_dropped(&mut entries, self.id);
        self.recover_identity(&mut entries);
        self.extensions.handover.recover(&mut entries);
        self.recover_seat(&mut entries);
        self.extensions.recover(&mut entries);
        if self.coordinator.is_none() && self.extensions.rotation.edition.is_some() {
            // The journal may still have the halts that it has kept as a witness.
            let parts = &mut self.extensions;
            parts.halts.retire(self.id.robot(), &parts.store);
        }
        self.recover_settings();
        self.mark_lost_if_only_halted(&mut entries);
        self.remembers = !entries.is_empty();
        if let Some(robot) = &mut self.robot
            && robot.recover(&entries, self.extensions.halts.table.covers(self.id.robot()))
        {
            self.out.event(Event::Halted);
        }
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.recover(entries, &self.config);
        }
        self.obey_absences();
        Ok(self)
    }

    /// Returns everything that this node must remember, as entries for a journal that begins again. Pass them to
    /// [`with_memory`](Self::with_memory) after a restart.
    pub fn memory(&self) -> impl Iterator<Item = Vec<u8>> + '_ {
        let started = self.recounted.then_some(Entry::Started(self.boot));
        let of_witness = self.coordinator.iter().flat_map(Coordinator::memory);
        let of_robot = self.robot.iter().flat_map(RobotRole::memory);
        let edition = self.extensions.rotation.edition.clone().map(Entry::Witnesses);
        let rest = of_witness.chain(of_robot).chain(self.extensions.memory());
        let entries = started
            .into_iter()
            .chain(self.extensions.lineage.memory())
            .chain(self.extensions.rotation.no_vote_since.map(Entry::NoVoteSince))
            .chain(edition);
        entries
            .chain(rest.filter(|_| !self.is_observer()))
            .map(|entry| entry.encode())
    }

    fn empty(config: Config, id: NodeId) -> Result<Self, Invalid> {
        config.check()?;
        let mut extensions = extensions::Extensions::default();
        extensions.handover.first_witnesses.clone_from(&config.witnesses);
        Ok(Node {
            id,
            calendar: Calendar::default(),
            clocks: clocks::Clocks::default(),
            robot: None,
            coordinator: None,
            distributed: None,
            boot: 1,
            regime: Regime {
                number: 0,
                strategy: config.strategy,
            },
            next_regime: Time::ZERO,
            ladder: Ladder::new(config.strategy),
            patience: (config.degrade, config.restore),
            config,
            live_config: None,
            hearing: Hearing::default(),
            out: Outbox::new(id),
            limiter: Limiter::default(),
            link: link::Link::default(),
            drops: DropCounts::default(),
            scheme: None,
            allocator: None,
            gate: Gate::open(),
            remembers: false,
            recounted: false,
            extensions,
            recorder: None,
            pauses: pause::Pauses::default(),
            meter: Meter::default(),
            loans: jobs::Loans::default(),
        })
    }

    /// Makes the node compute urgency by `scheme`, and not by [`Config::scheme`].
    ///
    /// Give all coordinators the same scheme, and also the robots if they may
    /// [choose their tasks themselves](crate::Mode). While a coordinator awards the tasks, it sends the robots the
    /// urgency of each task.
    #[must_use]
    pub fn with_scheme(mut self, scheme: Arc<dyn PriorityScheme + Send + Sync>) -> Self {
        self.set_scheme(scheme);
        self
    }

    pub(crate) fn set_scheme(&mut self, scheme: Arc<dyn PriorityScheme + Send + Sync>) {
        self.scheme = Some(Custom(scheme));
    }

    /// Returns the id of this node in the network.
    pub const fn id(&self) -> NodeId {
        self.id
    }

    /// Returns the robot on this node, as the node knows it. `None` if the node has no robot.
    pub fn body(&self) -> Option<&Robot> {
        self.robot.as_ref().map(RobotRole::state)
    }

    /// Returns whether this node leads: it is a witness, has its memory, and takes all witnesses before it for lost.
    ///
    /// The order is that of the settings. But a witness that some robots do not reach, while another one hears them, comes
    /// after the witnesses that fewer robots fail to reach. Among equals, one with a [slow disk](Self::set_slow_disk) comes last.
    pub fn leads(&self, now: Time) -> bool {
        self.takes_part()
            && !self.journal_fails()
            && self
                .coordinator
                .as_ref()
                .is_some_and(|coordinator| coordinator.leads(now))
    }

    /// Returns everything that this witness knows of a task. `None` if it does not know the task, or has kept only
    /// [how it ended](Self::state).
    pub fn record(&self, task: TaskId) -> Option<&TaskRecord> {
        self.coordinator.as_ref()?.record(task)
    }

    /// Returns all tasks that this witness keeps, in the order of their ids.
    pub fn records(&self) -> impl Iterator<Item = &TaskRecord> {
        self.coordinator.iter().flat_map(Coordinator::records)
    }

    /// Returns the same as [`records`](Self::records), from the id `first` on. So you can read many tasks in several turns.
    pub fn records_from(&self, first: TaskId) -> impl Iterator<Item = &TaskRecord> {
        let coordinator = self.coordinator.iter();
        coordinator.flat_map(move |it| it.witness().ledger().records_from(first))
    }

    /// Returns all robots that have reported to this witness, in the order of their ids. Lost robots are included.
    pub fn members(&self) -> impl Iterator<Item = &Member> {
        self.coordinator.iter().flat_map(Coordinator::members)
    }

    /// Returns how `robot` is to leave service, as far as this witness knows. `None` if the robot is in service.
    pub fn drain_of(&self, robot: RobotId) -> Option<Drain> {
        self.coordinator.as_ref()?.drain_of(robot)
    }

    /// Tells the node where its robot is. Call this several times a second, because the node plans from there.
    ///
    /// # Errors
    /// If this node has no robot, or a coordinate is not finite.
    pub fn moved(&mut self, pose: Pose) -> Result<(), Invalid> {
        match &mut self.robot {
            Some(robot) => {
                let moved = robot.moved(pose);
                // Without resources, a robot without a pose is in nobody's way.
                if moved.is_ok() || !self.config().resources.is_empty() {
                    self.extensions.resources.note_pose(moved.is_ok());
                }
                moved
            }
            None => Err(not_a_robot("pose")),
        }
    }

    /// Tells the node the battery level of its robot, from 0 (empty) to 1 (full). Call this several times a second if
    /// the robot has a battery.
    ///
    /// # Errors
    /// If this node has no robot, or the level is not from 0 to 1.
    pub fn charged(&mut self, now: Time, level: f64, travel: &mut dyn Travel) -> Result<(), Invalid> {
        let takes_part = self.takes_part();
        self.with(now, travel, |parts, cx| match &mut parts.robot {
            Some(robot) => robot.charged(level, takes_part, cx),
            None => Err(not_a_robot("battery.level")),
        })
    }

    /// Tells the node how its robot got on with a task that [`Event::Start`] gave it.
    ///
    /// # Errors
    /// The node refuses the report, and nothing has changed. After `NotReleased`, `NotTogether` and `NotCommitted` the
    /// robot stays at the stop and reports again later.
    /// After `NotStarted` it waits for `Event::Start`. After `NotOwned` it stops the task.
    pub fn report(
        &mut self,
        now: Time,
        task: TaskId,
        report: Report,
        travel: &mut dyn Travel,
    ) -> Result<(), ReportError> {
        if matches!(report, Report::Begun | Report::Ready { .. })
            && self.missing_at_stop(task, now).next().is_some()
        {
            return Err(ReportError::NoResource);
        }
        self.with(now, travel, |parts, cx| match &mut parts.robot {
            Some(robot) => robot.report(task, report, cx),
            None => Err(ReportError::NotOwned),
        })
    }

    /// Returns the plan of the robot on this node: its next stops in order, with times, and the task of each. Empty if
    /// this node has no robot.
    ///
    /// The plan also has tasks that the robot has claimed and does not own yet.
    pub fn plan(&self) -> impl Iterator<Item = (TaskId, Planned)> + '_ {
        self.robot.iter().flat_map(RobotRole::plan)
    }

    /// Returns whether the robot may still act on `task` at `now`. Ask this before each step that cannot be undone.
    ///
    /// The answer is the epoch of the robot's ownership. `None` means that the robot must not act. Its lease has run
    /// out, people have [halted](Self::halt) it, it [lacks a resource](Self::lacks_resource), or the task is not its
    /// own. The answer is also right after the process was asleep.
    pub fn permit(&self, task: TaskId, now: Time) -> Option<Epoch> {
        self.robot
            .as_ref()?
            .permit(task, now)
            .filter(|_| !self.lacks_resource(task, now))
    }

    /// How long from `now` until the robot must begin to stop, for the lease on `task` or on one of its resources.
    pub(crate) fn time_to_act(&self, task: Option<TaskId>, now: Time) -> Duration {
        let lease = self.robot.as_ref().zip(task);
        let lease = lease.and_then(|(robot, task)| robot.lease_end(task));
        let end = lease.into_iter().chain(self.resource_lease_ends()).min();
        end.map_or(Duration::MAX, |end| end.since(now + self.config.stopping))
    }

    /// Makes the robot on this node take new tasks (`true`, as at the start), or none (`false`). It keeps the tasks
    /// that it owns.
    pub fn take_tasks(&mut self, take: bool) {
        if let Some(robot) = &mut self.robot {
            robot.take_tasks(take);
        }
    }

    /// Returns whether the robot on this node can leave the fleet without leaving work behind. It has no task then, and
    /// a majority of the witnesses has stored how each of its tasks ended.
    pub fn is_clear(&self) -> bool {
        self.robot.as_ref().is_none_or(RobotRole::is_clear)
    }
}

fn not_a_robot(field: &str) -> Invalid {
    Invalid::new(field, Problem::Other("is a robot's, and this node has none"))
}

/// The parts of a node, while its settings and its outbox are lent out.
struct Parts<'a> {
    robot: &'a mut Option<RobotRole>,
    coordinator: &'a mut Option<Coordinator>,
    distributed: &'a mut Option<Distributed>,
    id: NodeId,
    boot: u32,
    regime: &'a mut Regime,
    next_regime: &'a mut Time,
    ladder: &'a mut Ladder,
    calendar: &'a mut Calendar,
    hearing: &'a mut Hearing,
    /// Whether this node and the others of its fleet state their features.
    is_introduced: bool,
    register: &'a register::Register,
    drops: &'a mut DropCounts,
    extensions: &'a mut extensions::Extensions,
}

#[cfg(test)]
mod model;
