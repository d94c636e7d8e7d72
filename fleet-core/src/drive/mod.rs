//! Ready-made loops. A [`Driver`] runs a node over a transport, and an [`Executor`] carries out the node's orders with a
//! [`Body`]. A [`Pilot`] is both: a whole robot.

mod arrival;
mod body;
mod command;
mod course;
mod doubts;
mod executor;
mod falls;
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
