//! Ready-made loops. A [`Driver`] runs a node over a transport, and an [`Executor`] carries out the node's orders with a
//! [`Body`]. A [`Pilot`] is both: a whole robot.
//!
//! Use this level for a transport other than Zenoh, for a machine without threads, or for a coordinator of your own.
//! You then make the calls that the `Joiner` of `fleet-zenoh` makes from a settings file. The sections below lead to
//! those calls.
//!
//! # A loop of your own
//! [`Pilot::step`] computes for up to about 20 ms on a fast core. If your control loop cannot wait that long, let the
//! `Runner` of `fleet-zenoh` drive the node on its own thread, and command the body with an [`Executor`], as the
//! example `ros2_bridge` does.
//!
//! To write the whole loop yourself, use a [`Driver`]. [`Event`], `Node::permit`, `Node::next_move` and
//! `Node::report` say what that loop must do. In particular:
//!
//! - Ask `Node::next_move` before each drive, and stop the robot on `Event::Resource` with `Change::Lost`.
//!   `Node::resource_permit` gives the slot and the epoch for a door's controller.
//! - Send `Report::Ready` before you begin work. Unlike `Report::Begun`, it waits until a majority has stored the
//!   commitment.
//! - Do not use such a loop under [traffic control](crate::movement). It does not follow the grants, so the witnesses
//!   refuse its robot, and **other robots do not avoid that robot**.
//!
//! # Long computations
//! A node must renew leases and obey halts while it plans. It therefore counts its work, and returns after a slice of
//! about 10 ms on a fast core. A step can hold two slices. If work is left, [`Driver::wake`] and `Node::poll_timeout`
//! ask for the next call at once. A loop that steps less often still works, but takes longer to finish a plan.
//!
//! The node cannot see how long your own code takes. A [`Travel`] of your own must state its costs. An
//! allocator of your own cannot be interrupted, so keep its calls well below `Config::suspicion`.
//!
//! If you have a thread to spare, move long work there with `Node::take_job` and `Node::handle_job`. That thread needs
//! its own copy of the map. `Runner::spawn_worker` starts such a thread, and `Joiner` and the programs call it. The
//! node first does what fits into the present call, so a small fleet on a simple map has hardly any jobs.
//!
//! The leader prepares its roadmap again when the resources change, or when a robot reports a new size. On a large
//! floor that can take a second or two, during which the leader plans with the former resources. A robot that is larger
//! than the roadmap's radius, or may not drive everywhere, waits until the roadmap is ready for it. Leases keep robots
//! apart in a new resource as soon as the robots know of it.
//!
//! If a call comes more than a heartbeat late, the node concludes that it was stalled itself. It gives the other nodes
//! two heartbeats to be heard before it considers them lost. Leases still run out by the clock.
//!
//! # Coordinators of your own
//! `Config::witnesses` lists the nodes that grant leases, in the same order on every node. `Config::new` names a single
//! one. Create a coordinator with `Node::coordinator`, under a number that no robot has, since `RobotId` 1 has the node
//! `NodeId` 1. Run it with [`Driver::step`], give it the calendar with `Turn::set_utc`, and give it commands through
//! [`Driver::turn`]. `cargo run --example failover` shows three coordinators, of which any one may die.
//!
//! | to | use |
//! |---|---|
//! | submit a task | `Turn::submit`. Repeat it until `Event::Accepted` says that a majority has stored the task |
//! | notice two different tasks with one id | `Event::Conflict`, then `Event::Displaced` at each witness whose task loses |
//! | ask which robot would do a task | `Node::begin_estimate`, then `Node::estimate` until it has an answer |
//! | see why a task or a robot waits | `Node::why_waiting`, `Node::condition` |
//! | let a task with `on_loss = ask` go on after `Event::Lost` | `Turn::reopen` |
//! | know that a majority has stored a command | `Turn::confirm_orders` |
//! | change a task | `Turn::change_task`, then `Node::change_outcome` until it has an answer |
//! | confirm a doubted pose | `orders::Command::ConfirmPoses` |
//! | run recurring tasks | the module [`recurring`](crate::recurring) |
//!
//! Show `Event::LeftBehind` to people. It names a witness that was away for too long, which may be this one.
//!
//! A witness with a slow disk leaves the lead to another witness, but `Driver::open` does not measure the disk.
//! Implement `Storage::is_slow`, or call `Node::set_slow_disk`.
//!
//! # Joining a fleet
//! At a real site, call `Node::joining` on each node, so that copied files, lost folders and different settings do no
//! harm. Nobody checks a node that does not join. `Pilot::open` makes this call for you, and `Driver::open` has an
//! example. Use `Node::copied` for a journal from a backup, and `Node::newcomer` for a robot that does not know its
//! witnesses.
//!
//! Show three events to people: `KeptOut` (another process has the node's name, or its settings are wrong), `Adopted`
//! (the fleet has overridden the node's settings) and `Recalled` (the node's journal was lost).
//!
//! # A lost journal
//! A node that joins learns from the other nodes what it has forgotten. A witness that does not join would grant tasks
//! that robots still own. So if a node does not join, and has lost its journal, take two precautions:
//!
//! 1. Use a restart count above any that this node has used. Pass `boot + 1_000_000` to `Node::coordinator` or
//!    `Node::robot`, with another million for each lost journal. Keep adding that amount at all later starts.
//! 2. If the witness stops within one guard (the lease plus the margin for clock drift) of that start, or before a
//!    `submit` succeeds, move the new journal away too, and begin again at step 1.
//!
//! A node without any journal needs a higher `boot` at each start. Otherwise a robot could resume a task that another
//! robot now owns. Witnesses may run without a journal, as long as a majority of them never loses its memory at once.
//!
//! # A fleet without a server
//! A node does none of the following by default. Set it up on every node, before the first step.
//!
//! | to | use |
//! |---|---|
//! | let the fleet replace its witnesses | `Node::manage_witnesses`, and `Node::hand_over` before a node leaves |
//! | follow those changes | `Event::Witnesses`, `Event::MajorityLost` |
//! | accept commands from other nodes | `Node::set_rights`, for example with `Rights::all()` |
//! | ask the fleet from any node | `Node::send_order`, `ask_end`, `ask_status`, `ask_for_robots`; repeat until answered |
//! | send messages | `Node::send_message`, `Event::Message` |
//! | let groups work while they are cut off | `Node::set_cut_off` |
//! | follow a fleet without a vote | `Node::observer` |
//!
//! Through an observer, `fleetctl` can also reach a witness of your own, if that witness calls `set_rights`.
//!
//! # Strategy and timings
//! The choices of a settings file are the fields `strategy`, `scheduling` and `scheme` of [`Config`](crate::Config).
//! There, `urgency-based` is `Scheme::Ageing`, and `auction-regret` is `rule = Rule::Regret`. To rank tasks by a rule
//! of your own, give every node the same `PriorityScheme` with `Node::with_scheme`. `Node::set_strategy` changes the
//! strategy of a working fleet. `Node::mode` shows how a robot gets its tasks at the moment, and `Event::Mode` reports
//! a change.
//!
//! To derive the timings, describe your worst link in a `LinkBudget`, or measure it with `fleet_zenoh::link`. Then give
//! all nodes the `Config` of a [`pattern`](crate::pattern), such as
//! `Pattern::RobotCloud.config(&robots, &servers, &link)`. With `fleet-zenoh`, pass `link.over_tcp()`.
//!
//! # Resources and loads
//! A [`Pilot`] waits for [resources](crate::resource) by itself, and calls [`Body::enter`], which must not block. The
//! example `door` shows how a door's controller checks epochs.
//!
//! A pilot also tracks loads. Its body must keep its load after a halt, and be able to start interrupted work again. If
//! the body cannot tell how far a pick has come, it returns [`Progress::InDoubt`].
//!
//! When a task is cancelled during its work, the body may need time to stow an arm. It says so by returning
//! [`Progress::Busy`] after the halt, and gets no drive until it has finished. Meanwhile `standstill` returns
//! `Standstill::Work`. If that takes longer than [`Notice::WindDown`] allows, the robot counts as unhealthy, so that
//! other robots get the tasks that it has not begun.
//!
//! `Node::commitments`, `Node::stranded_loads`, `Event::Stranded` and `Event::Carried` show what robots carry. To
//! recover a load, use `Turn::clear_load`, `Turn::deliver_load` or `Commitment::unloading_tasks`. Pass the commands of
//! people to `Node::give_order` instead, as `Command::Clear`, `Deliver` or `Unload`. Submit their tasks in that way
//! too, because `Command::Submit` refuses a forged unloading task, and `Turn::submit` does not.
//!
//! # When a pose counts as a jump
//! A robot whose pose has jumped neither drives nor works (promise P1 of the manual). A *jump* is a step between two
//! poses that is longer than the sum of three allowances:
//!
//! 1. **Noise and corrections** get 0.15 m, plus twice the stated pose error.
//! 2. **A person who pushes or steers the body** gets 0.5 s at 1.5 m/s, or at the body's own speed if that is higher. A
//!    body that states the age of its pose gets only the time between the two poses, plus 0.1 s. A body whose poses
//!    come more slowly gets up to 2 s. If the body's stated `dock` is longer than this distance, `dock` counts instead.
//! 3. **A drive** gets twice the robot's speed, for the time that it has driven since the last pose. After poses were
//!    held up, it gets up to 3 s more, and this extra time fades within 30 s. Under traffic control, the allowance
//!    counts only along the lines of the robot's path.
//!
//! So a standing humanoid that states nothing is doubted from 0.9 m on. A fall explains 2 m. A pose exactly at the end
//! of a drive is not a jump, and neither is a pose at either end of a ride in a lift.
//!
//! Without traffic control, the robot believes the first pose after a time without a pose. If its body rides lifts, it
//! also believes all poses from the start of a drive until the body has arrived.

mod arrival;
mod body;
mod command;
mod course;
mod doubts;
mod executor;
mod falls;
mod guarded;
mod lines;
mod load_check;
mod machine;
mod misses;
mod motion;
mod pilot;
mod poses;
mod query;
mod reach;
mod readings;
mod reports;
mod retries;
mod speed;
mod stage;
#[cfg(feature = "std")]
mod start;
mod state;
#[cfg(feature = "tracing")]
mod trace;
mod trip;
pub mod velocity;
mod wind_down;
mod work;

use alloc::collections::VecDeque;
use alloc::vec::Vec;

pub use crate::ledger::Outcome;
pub use body::{Body, Notice, Progress};
pub use command::{BodyCommand, Target};
pub use executor::Executor;
pub use pilot::Pilot;
pub use query::{NodeAccess, Standstill};
#[cfg(feature = "std")]
pub use start::StartError;
pub use state::{BodyState, Mode};

use crate::journal::{AppendError, CompactError, Journal, MemoryStorage, Storage, SyncError};
use crate::ledger::Entry;
use crate::node::Node;
use crate::node::turn::Turn;
use crate::output::{Event, Output, Outside};
use crate::resource::{Change, Purpose};
use crate::sorted::Sort;
use crate::time::Time;
use crate::transport::Transport;
use crate::travel::{SLICE, Travel};

/// Frames handled in one [`step`](Driver::step) at most, so that a flood does not keep the application waiting.
const FRAMES: usize = 1_024;
/// This many frames share one sync of the journal. Their answers wait for it.
const FRAMES_PER_SYNC: usize = 32;
/// A journal longer than this, in bytes, may be worth writing anew.
const LONG: u64 = 1 << 20;

/// Runs a [`Node`] over a [`Transport`], with a journal if you like.
///
/// Call [`step`](Self::step) in each turn of your control loop, at the latest at the time that [`wake`](Self::wake)
/// returns. Then do what the events from [`next_event`](Self::next_event) say, and give commands with
/// [`turn`](Self::turn). For a robot, a [`Pilot`] does all this safely.
///
/// A robot and a coordinator need different numbers. If the transport [sees](Transport::claim) that they have the same,
/// the driver that came later does nothing but report [`Outside::SameNumber`].
///
/// # Example
/// A coordinator and a robot in one thread, over the in-memory network:
/// ```
/// use fleet_core::{Config, Driver, Euclidean, Event, MemoryNetwork, Node, NodeId, Place, Robot, RobotId, RobotSpec};
/// use fleet_core::{Stop, Task, TaskId, TaskSpec, Time};
///
/// let (network, config) = (MemoryNetwork::new(), Config::new(NodeId::from_u128(100)));
/// let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
/// let mut chief = Driver::new(Node::coordinator(config.clone(), config.witnesses[0], 1)?, network.join(config.witnesses[0]));
/// let mut body = Driver::new(Node::robot(config, robot.clone(), 1)?, network.join(robot.id().node()));
///
/// let shelf = TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(3.0, 0.0))]);
/// chief.turn(Time::ZERO, &mut Euclidean).submit(Task::new(shelf)?).unwrap();
///
/// let started = (0..100).find_map(|tick| {
///     let now = Time::from_micros(tick * 100_000);
///     chief.step(now, &mut Euclidean);
///     body.step(now, &mut Euclidean);
///     while let Some(event) = body.next_event() {
///         if let Event::Start { task, .. } = event {
///             return Some(task.id());
///         }
///     }
///     None
/// });
/// assert_eq!(started, Some(TaskId::from_u128(7)));
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
///
/// # With a journal
/// A [`Journal`] keeps what a node must not forget, such as the promises of a witness. Use [`open`](Driver::open) for a
/// file, and [`with_journal`](Driver::with_journal) for any other medium. The driver sends a frame, or returns an
/// event, only when everything that the node stored before it is durable.
///
/// While the journal fails, the node sends nothing, so other nodes take it for lost. The application gets only the
/// events that stop the robot. Each step tries to write the whole memory of the node again, and the node continues when
/// that succeeds.
#[derive(Debug)]
pub struct Driver<T: Transport, S: Storage = MemoryStorage> {
    node: Node,
    transport: T,
    events: VecDeque<Event>,
    /// Events that wait for the journal.
    held: VecDeque<Event>,
    refused: u64,
    journal: Option<Journal<S>>,
    /// Whether something was taken into the journal and is not known to be durable.
    unsynced: bool,
    /// Bytes of the journal at which it is seen whether it is worth compacting: that takes a look at all that is
    /// remembered.
    look_at: u64,
    failing: Option<JournalFailure<S::Error>>,
    silenced: u64,
    /// Whether the transport has refused the node's number.
    is_refused: bool,
    /// The time of the last step, if that has left frames unread because they took long.
    behind: Option<Time>,
}

/// Why the journal of a node fails, so that the node sends nothing.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum JournalFailure<E: core::error::Error + 'static> {
    /// The journal did not take an entry.
    #[error("the journal does not take what the node must remember: {0}")]
    Append(#[from] AppendError),
    /// The journal took the entries, but could not make them durable.
    #[error("what the node must remember could not be written: {0}")]
    Sync(#[from] SyncError<E>),
    /// The journal could not be written again as a whole.
    #[error("the journal could not be written anew: {0}")]
    Compact(#[from] CompactError<E>),
}

impl<T: Transport> Driver<T> {
    /// Creates a driver for `node` over `transport`, without a journal. Everything that the node must remember is lost
    /// when its process ends.
    ///
    /// Use [`open`](Driver::open) for a witness, and for a robot that must stay [halted](crate::Turn::halt) after a restart.
    /// Without a journal, you have to pass a higher restart count to the node at each start.
    pub fn new(node: Node, transport: T) -> Self {
        Driver::build(node, transport, None)
    }
}

impl<T: Transport, S: Storage> Driver<T, S> {
    /// Creates a driver for `node` over `transport`, with a journal on any medium. For a file, use
    /// [`open`](Driver::open), which does all this in one call.
    ///
    /// Opening the journal gives the number of starts, and everything that the node had stored before:
    ///
    /// ```
    /// use fleet_core::journal::MemoryStorage; // or your own `Storage`
    /// use fleet_core::{Config, Driver, Journal, MemoryNetwork, Node, NodeId};
    ///
    /// let id = NodeId::from_u128(100);
    /// let (journal, kept) = Journal::open(MemoryStorage::new())?;
    /// let node = Node::coordinator(Config::new(id), id, kept.boot)?.with_memory(kept.entries)?;
    /// let driver = Driver::with_journal(node, MemoryNetwork::new().join(id), journal);
    /// # let _ = driver;
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn with_journal(node: Node, transport: T, journal: Journal<S>) -> Self {
        Driver::build(node, transport, Some(journal))
    }

    fn build(node: Node, mut transport: T, journal: Option<Journal<S>>) -> Self {
        let is_refused = !transport.claim(node.body().is_some());
        let refusal = Event::KeptOut(Outside::SameNumber(node.id()));
        let mut driver = Driver {
            node,
            transport,
            events: VecDeque::new(),
            held: VecDeque::new(),
            refused: 0,
            journal,
            unsynced: false,
            look_at: LONG,
            failing: None,
            silenced: 0,
            is_refused,
            behind: None,
        };
        if is_refused {
            driver.emit(refusal);
        }
        driver
    }

    /// Handles the frames that have arrived, at most 1,024 of them, and the time that has passed. Then it sends the
    /// frames of the node. A step computes for about 20 ms on a fast core, though traffic control on a large floor can
    /// take longer. If more is to be done, [`wake`](Self::wake) asks for the next step at once.
    ///
    /// `now` is the time of the node's own monotonic clock. Pass the same map as `travel` in all calls.
    pub fn step(&mut self, now: Time, travel: &mut dyn Travel) {
        if self.is_refused {
            return;
        }
        self.mend();
        self.flush();
        // With a sync for every few frames, a slow disk would fall ever further behind.
        let batch = if self.node.has_slow_disk() {
            FRAMES
        } else {
            FRAMES_PER_SYNC
        };
        let enough = self.node.work() + SLICE;
        self.behind = None;
        for count in 1..=FRAMES {
            if self.node.work() >= enough {
                self.behind = Some(now);
                break;
            }
            let Some(incoming) = self.transport.recv() else {
                break;
            };
            self.node
                .handle_frame(now, incoming.from, &incoming.frame, travel);
            if count.is_multiple_of(batch) {
                self.flush();
            }
        }
        self.flush();
        if self.node.poll_timeout().is_some_and(|timeout| timeout <= now) {
            self.node.handle_timeout(now, travel);
            self.flush();
        }
    }

    /// Returns the latest time for the next [`step`](Self::step), if no frame arrives before. `None` if the node waits
    /// only for frames.
    pub fn wake(&self) -> Option<Time> {
        if self.is_refused {
            return None;
        }
        self.behind.or(self.node.poll_timeout())
    }

    /// Returns the next event: something that the application must do or should know. `None` if there is none now.
    pub fn next_event(&mut self) -> Option<Event> {
        self.flush();
        self.events.pop_front()
    }

    /// Returns the node for one turn of the control loop, with the time and the map. Give commands with it. The next
    /// call of [`step`](Self::step) or [`next_event`](Self::next_event) sends the frames that follow from them.
    ///
    /// `now` is the time of the node's own monotonic clock. `travel` is the same map as in `step`.
    pub fn turn<'a>(&'a mut self, now: Time, travel: &'a mut dyn Travel) -> Turn<'a> {
        self.node.turn(now, travel)
    }

    /// Returns the node, to read its state.
    pub const fn node(&self) -> &Node {
        &self.node
    }

    /// Returns the node, to change it without a [turn](Self::turn). The next call of [`step`](Self::step) or
    /// [`next_event`](Self::next_event) sends the frames that follow from the change.
    pub const fn node_mut(&mut self) -> &mut Node {
        &mut self.node
    }

    /// Returns the transport, to read its state.
    pub const fn transport(&self) -> &T {
        &self.transport
    }

    /// Returns the transport, to change its settings. The node does not notice frames that you send or receive here.
    pub const fn transport_mut(&mut self) -> &mut T {
        &mut self.transport
    }

    /// Returns how many frames the transport has refused to send. The node repeats those that matter.
    pub const fn refused(&self) -> u64 {
        self.refused
    }

    /// Returns why the journal fails, so that the node sends nothing at present. `None` if all is well, or without a
    /// journal.
    pub const fn journal_failure(&self) -> Option<&JournalFailure<S::Error>> {
        self.failing.as_ref()
    }

    /// Returns the journal, to look at it or to repair it. `None` if the node has none.
    pub const fn journal_mut(&mut self) -> Option<&mut Journal<S>> {
        self.journal.as_mut()
    }

    /// Ends the driver and returns its journal. `None` if the node has none.
    pub fn into_journal(self) -> Option<Journal<S>> {
        self.journal
    }

    /// Returns how many frames were not sent because the journal failed.
    pub const fn silenced(&self) -> u64 {
        self.silenced
    }

    /// Stores and sends at once what follows from the commands so far. [`step`](Self::step) and
    /// [`next_event`](Self::next_event) do that too.
    pub fn flush(&mut self) {
        let mut outputs: Vec<Output> = core::iter::from_fn(|| self.node.poll_output()).collect();
        if self.is_refused {
            return;
        }
        // Entries first, so that one sync covers all. To write early does no harm, but to speak early would.
        outputs.order_by_key(|output| !matches!(output, Output::Store(_)));
        for output in outputs {
            match output {
                Output::Store(entry) => self.append(&entry),
                Output::Send(outgoing) if self.is_durable() => {
                    if let Err(error) = self.transport.send(outgoing) {
                        self.refused += 1;
                        self.node.handle_refusal(error);
                    }
                }
                Output::Send(_) => self.silenced += 1,
                // To stop is never too early.
                Output::Event(
                    event @ (Event::Stop { .. }
                    | Event::Retreat { .. }
                    | Event::Halted
                    | Event::Resource {
                        purpose: Purpose::Way | Purpose::Charging,
                        change: Change::Lost,
                    }),
                ) => self.emit(event),
                Output::Event(event) if self.is_durable() => self.emit(event),
                Output::Event(event) => self.held.push_back(event),
            }
        }
        let fails = !self.is_durable();
        let is_slow = self
            .journal
            .as_ref()
            .and_then(|journal| journal.storage().is_slow());
        self.node
            .set_disk(is_slow.unwrap_or(self.node.has_slow_disk()), fails);
    }

    fn append(&mut self, entry: &Entry) {
        let Some(journal) = &mut self.journal else {
            return;
        };
        if let Entry::Started(boot) = entry {
            // The journal has a place of its own for it, which earlier builds read too.
            journal.count_from(*boot);
            return self.write_anew();
        }
        if self.failing.is_some() {
            return; // the next step writes the whole memory, with this entry
        }
        self.unsynced = true;
        let taken = match journal.append(&entry.encode()) {
            // There is no room before what was taken is written, or before what is out of date is dropped.
            Err(AppendError::Unsynced | AppendError::Full) => return self.write_anew(),
            taken => taken,
        };
        if let Err(error) = taken {
            self.failing.get_or_insert(error.into());
        }
    }

    /// Makes all that was taken durable, and returns whether it is.
    fn is_durable(&mut self) -> bool {
        if self.failing.is_some() {
            return false;
        }
        let Some(journal) = self.journal.as_mut().filter(|_| self.unsynced) else {
            return true;
        };
        match journal.sync() {
            Ok(()) => {
                self.unsynced = false;
                let bytes = journal.len_bytes();
                if bytes > self.look_at {
                    self.look_at = next_look(bytes);
                    if journal.is_worth_compacting(live_bytes(&self.node)) {
                        self.write_anew();
                    }
                }
            }
            Err(error) => self.failing = Some(error.into()),
        }
        self.failing.is_none()
    }

    /// Writes all that the node must remember into a journal that begins anew.
    fn write_anew(&mut self) {
        let Some(journal) = &mut self.journal else {
            return;
        };
        let mut memory = self.node.memory().peekable();
        memory.next_if(|entry| matches!(Entry::decode(entry), Ok(Entry::Started(_)))); // the journal counts
        match journal.compact(memory) {
            Ok(()) => {
                (self.unsynced, self.failing) = (false, None);
                self.look_at = next_look(journal.len_bytes());
            }
            Err(error) => self.failing = Some(error.into()),
        }
    }

    /// After a failure: tries again, and tells what had to wait.
    fn mend(&mut self) {
        if self.failing.is_some() {
            self.flush();
            self.write_anew();
        }
        if self.failing.is_none() {
            while let Some(event) = self.held.pop_front() {
                self.emit(event);
            }
        }
    }

    /// Has `event` ready for the application.
    fn emit(&mut self, event: Event) {
        #[cfg(feature = "tracing")]
        trace::log(&self.node, &event);
        self.events.push_back(event);
    }
}

/// When to look again at a journal of this many bytes: looks at all that is remembered cost less than it took to write
/// it.
fn next_look(bytes: u64) -> u64 {
    LONG.max(bytes + bytes / 4)
}

/// Bytes that a journal of all that `node` must remember would have, about.
fn live_bytes(node: &Node) -> u64 {
    node.memory().map(|entry| entry.len() as u64 + 4).sum()
}
