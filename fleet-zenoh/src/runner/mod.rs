//! A thread of its own for a node: it owns the machine, and everybody else sends it what to do.

pub(crate) mod answer;
mod calendar;
mod handle;
mod worker;

use std::io;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

pub use answer::{Answer, AskError};
use calendar::Calendar;
pub use fleet_core::Turn;
use fleet_core::journal::{MemoryStorage, Storage};
use fleet_core::{Driver, Event, Time, Travel};
use handle::{Gate, Lane, Mailbox};
pub use handle::{Handle, PostError};
use worker::Worker;

use crate::arrivals::{Arrivals, this_thread};

/// Commands obeyed in one turn at most, so that they do not keep frames waiting.
const COMMANDS: usize = 256;
/// The longest sleep: a clock that went on while the machine slept is looked at after that time.
const LONGEST_SLEEP: Duration = Duration::from_secs(1);
/// How long [`Runner`] waits for its thread when it is dropped.
const DROP: Duration = Duration::from_secs(2);

type OnStep<T> = Box<dyn FnMut(&T, Duration) + Send>;

/// A running node, on a thread that owns it.
///
/// The thread wakes when a frame arrives, when a [`Handle`] gives it a command, and when the node has something to do
/// by its clock. It works with and without an async runtime.
///
/// Dropping the runner stops the node, and waits for that for two seconds at most. [`stop`](Self::stop) also reports
/// whether the node has stopped.
///
/// # Example
/// ```no_run
/// use fleet_core::{Config, Driver, Euclidean, Event, Node, NodeId};
/// use fleet_zenoh::{Runner, Seat, ZenohSettings, ZenohTransport, monotonic};
///
/// let mut settings = ZenohSettings::default();
/// settings.listen = vec!["quic/127.0.0.1:7447".into()];
/// let session = settings.open()?;
///
/// let id = NodeId::from_u128(100);
/// let transport = ZenohTransport::join(&session, Seat::node("warehouse-7".parse()?, id))?;
/// let driver = Driver::open("coordinator.journal", transport, |boot| {
///     Node::coordinator(Config::new(id), id, boot)
/// })?;
/// let runner = Runner::spawn(driver, Euclidean, monotonic(), |event, _turn| {
///     if let Event::Accepted(task) = event {
///         println!("{task} will not be lost");
///     }
/// })?;
/// let tasks = runner.handle().ask(|turn| turn.node.records().count());
/// println!("{} tasks", tasks.wait(std::time::Duration::from_secs(1))?);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
pub struct Runner<T: Arrivals, S: Storage = MemoryStorage> {
    handle: Handle,
    /// None once it was waited for.
    thread: Option<JoinHandle<Option<Driver<T, S>>>>,
    /// Disconnected when the thread has ended.
    ended: Receiver<()>,
}

/// The reason why a node has not stopped as it should.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StopError {
    /// A command or an event handler was still running after this time. The node stops as soon as that has ended.
    #[error("the node is still busy after {0:?}")]
    Busy(Duration),
    /// A command or an event handler had panicked, and the node stopped then. The text is the message of the panic.
    #[error("the node had stopped: {0}")]
    Panicked(String),
}

impl<T, S> Runner<T, S>
where
    T: Arrivals + Send + 'static,
    S: Storage + Send + 'static,
    S::Error: Send,
{
    /// Starts a thread that drives `driver` with this `travel` and `clock`, and calls `on_event` for each event.
    /// [`monotonic`](crate::monotonic) returns a clock that suits leases.
    ///
    /// The runner sets the node's calendar by that of the system, unless the application [sets it](Turn::set_utc).
    ///
    /// `on_event` runs on the node's thread, and the node does nothing meanwhile. Do long work on another thread.
    ///
    /// # Errors
    /// If the system cannot start a thread.
    pub fn spawn(
        driver: Driver<T, S>,
        travel: impl Travel + Send + 'static,
        clock: impl FnMut() -> Time + Send + 'static,
        on_event: impl FnMut(Event, &mut Turn<'_>) + Send + 'static,
    ) -> io::Result<Self> {
        Self::spawn_observed(driver, travel, clock, on_event, |_, _| {})
    }

    /// Like [`spawn`](Self::spawn), for metrics. After each step of the node, `on_step` gets the transport and the time
    /// that the step took: for reading frames, planning, and writing the journal.
    ///
    /// # Errors
    /// If the system cannot start a thread.
    pub fn spawn_observed(
        driver: Driver<T, S>,
        travel: impl Travel + Send + 'static,
        clock: impl FnMut() -> Time + Send + 'static,
        on_event: impl FnMut(Event, &mut Turn<'_>) + Send + 'static,
        on_step: impl FnMut(&T, Duration) + Send + 'static,
    ) -> io::Result<Self> {
        let mailbox = Arc::new(Mailbox::default());
        let (end, ended) = channel();
        let owner = Owner {
            driver,
            travel,
            clock,
            on_event,
            on_step: Box::new(on_step),
            calendar: Calendar::default(),
        };
        let gate = Gate::new(mailbox.clone());
        let thread = thread::Builder::new()
            .name("fleet-node".to_owned())
            .spawn(move || work(owner, gate, end))?;
        Ok(Runner {
            handle: Handle::new(mailbox, thread.thread().clone()),
            thread: Some(thread),
            ended,
        })
    }
}

impl<T: Arrivals, S: Storage> Runner<T, S> {
    /// Returns a handle that gives commands to the node from any thread. The handle may outlive the runner.
    pub fn handle(&self) -> Handle {
        self.handle.clone()
    }

    /// Starts a second thread that does the node's [jobs](fleet_core::Node::take_job), such as the search for a better plan.
    /// `travel` must be another copy of the node's map.
    ///
    /// Without this, the node's own thread does them in short slices, between its answers.
    ///
    /// # Errors
    /// If the system cannot start a thread.
    pub fn spawn_worker(&self, travel: impl Travel + Send + 'static) -> io::Result<()> {
        let worker = Worker::spawn(travel, self.handle.owner().clone())?;
        self.handle.mailbox().offer_worker(worker);
        Ok(())
    }

    /// Stops the node, and closes its journal and its transport. Blocks for `within` at most.
    ///
    /// # Errors
    /// If the node's thread was busy for longer, or had panicked.
    pub fn stop(mut self, within: Duration) -> Result<(), StopError> {
        self.end(within).map(drop)
    }

    /// Stops the node, and returns its driver with the journal and the transport. Blocks for `within` at most.
    ///
    /// # Errors
    /// If the node's thread was busy for longer, or had panicked.
    pub fn into_driver(mut self, within: Duration) -> Result<Driver<T, S>, StopError> {
        self.handle.mailbox().keep_driver();
        let driver = self.end(within)?;
        driver.ok_or_else(|| StopError::Panicked("without its driver".to_owned()))
    }

    fn end(&mut self, within: Duration) -> Result<Option<Driver<T, S>>, StopError> {
        self.handle.stop();
        if self.ended.recv_timeout(within) == Err(RecvTimeoutError::Timeout) {
            self.thread = None; // it goes by itself
            return Err(StopError::Busy(within));
        }
        let Some(thread) = self.thread.take() else {
            return Ok(None);
        };
        thread.join().map_err(|panic| {
            let text = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
            let text = text.or_else(|| panic.downcast_ref::<String>().cloned());
            StopError::Panicked(text.unwrap_or_else(|| "it panicked".to_owned()))
        })
    }
}

impl<T: Arrivals, S: Storage> Drop for Runner<T, S> {
    fn drop(&mut self) {
        self.handle.stop();
        let own = self.handle.is_owner();
        if self.thread.is_some() && !own {
            // Whether it was in time: nobody is there to be told.
            let _ = self.ended.recv_timeout(DROP);
        }
    }
}

/// The thread. The driver is dropped here, unless somebody asked for it: a session may not be closed everywhere.
fn work<T, S, V, C, E>(mut owner: Owner<T, S, V, C, E>, gate: Gate, end: Sender<()>) -> Option<Driver<T, S>>
where
    T: Arrivals,
    S: Storage,
    V: Travel,
    C: FnMut() -> Time,
    E: FnMut(Event, &mut Turn<'_>),
{
    owner.run(gate.mailbox());
    let driver = gate.mailbox().is_driver_kept().then_some(owner.driver);
    drop(gate);
    drop(end);
    driver
}

/// Owns the machine.
struct Owner<T: Arrivals, S: Storage, V, C, E> {
    driver: Driver<T, S>,
    travel: V,
    clock: C,
    on_event: E,
    on_step: OnStep<T>,
    calendar: Calendar,
}

impl<T, S, V, C, E> Owner<T, S, V, C, E>
where
    T: Arrivals,
    S: Storage,
    V: Travel,
    C: FnMut() -> Time,
    E: FnMut(Event, &mut Turn<'_>),
{
    fn run(&mut self, mailbox: &Mailbox) {
        self.driver.transport_mut().wake(this_thread());
        let mut worker = None;
        while !mailbox.is_stopping() {
            self.calendar.keep(self.driver.node_mut(), (self.clock)());
            self.obey(mailbox, COMMANDS);
            let began = Instant::now();
            self.driver.step((self.clock)(), &mut self.travel);
            (self.on_step)(self.driver.transport(), began.elapsed());
            self.dispatch_events(mailbox);
            worker = mailbox.take_worker().or(worker);
            if let Some(worker) = &mut worker {
                worker.exchange(&mut self.driver.turn((self.clock)(), &mut self.travel));
            }
            mailbox.set_journal_fails(self.driver.journal_failure().is_some());
            self.park(mailbox);
        }
        // What was commanded before the end is done and sent.
        self.obey(mailbox, handle::QUEUE);
        self.driver.step((self.clock)(), &mut self.travel);
        self.dispatch_events(mailbox);
    }

    fn obey(&mut self, mailbox: &Mailbox, most: usize) {
        for _ in 0..most {
            self.obey_first(mailbox);
            let Some(command) = mailbox.next(Lane::Usual) else {
                break;
            };
            command(&mut self.driver.turn((self.clock)(), &mut self.travel));
        }
    }

    fn obey_first(&mut self, mailbox: &Mailbox) {
        for _ in 0..COMMANDS {
            let Some(command) = mailbox.next(Lane::First) else {
                break;
            };
            command(&mut self.driver.turn((self.clock)(), &mut self.travel));
            self.driver.flush();
        }
    }

    fn dispatch_events(&mut self, mailbox: &Mailbox) {
        while let Some(event) = self.driver.next_event() {
            let mut turn = self.driver.turn((self.clock)(), &mut self.travel);
            (self.on_event)(event, &mut turn);
            self.obey_first(mailbox);
        }
    }

    /// Until there is something to do. Whatever comes after a look has unparked the thread.
    fn park(&mut self, mailbox: &Mailbox) {
        let wake = self.driver.wake().unwrap_or(Time::NEVER);
        let left = wake.since((self.clock)()).min(LONGEST_SLEEP);
        let idle = !mailbox.is_waiting() && !self.driver.transport().has_arrived();
        if idle && !left.is_zero() {
            thread::park_timeout(left);
        }
    }
}
