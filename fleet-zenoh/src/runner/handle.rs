//! What the node's thread is told.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, Thread};
use std::time::Duration;

use fleet_core::drive::NodeAccess;

use super::Turn;
use super::answer::{self, Answer, AskError};
use super::worker::Worker;

/// Commands that wait; more are refused.
pub(super) const QUEUE: usize = 1_024;

/// How long an executor waits for the node before it halts its body.
const PATIENCE: Duration = Duration::from_secs(1);

type Command = Box<dyn FnOnce(&mut Turn<'_>) + Send>;

/// The queue in which a command waits.
#[derive(Clone, Copy)]
pub(super) enum Lane {
    First,
    Usual,
}

/// Gives commands to the node of a [`Runner`](super::Runner), from any thread. It is cheap to clone, and no call
/// blocks.
#[derive(Clone, Debug)]
pub struct Handle {
    mailbox: Arc<Mailbox>,
    owner: Thread,
}

/// The reason why a command was not taken. Nothing of the command was done.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PostError {
    /// Too many commands wait already. Try again later.
    #[error("too many commands wait already")]
    Full,
    /// The node has stopped.
    #[error("the node has stopped")]
    Stopped,
}

impl Handle {
    pub(super) fn new(mailbox: Arc<Mailbox>, owner: Thread) -> Self {
        Handle { mailbox, owner }
    }

    /// Gives the node a command, which its thread runs after all earlier ones. If the node stops first, the command is
    /// not run.
    ///
    /// ```no_run
    /// # fn example(handle: fleet_zenoh::Handle, task: fleet_core::Task) -> Result<(), fleet_zenoh::PostError> {
    /// handle.post(move |turn| {
    ///     let submitted = turn.submit(task);
    ///     println!("{submitted:?}");
    /// })
    /// # }
    /// ```
    ///
    /// # Errors
    /// If 1,024 commands already wait, or the node has stopped.
    pub fn post(&self, command: impl FnOnce(&mut Turn<'_>) + Send + 'static) -> Result<(), PostError> {
        self.put(Lane::Usual, Box::new(command))
    }

    fn put(&self, lane: Lane, command: Command) -> Result<(), PostError> {
        self.mailbox.put(lane, command)?;
        self.owner.unpark();
        Ok(())
    }

    /// Gives the node a command like [`post`](Self::post), and returns its answer, to wait for or to `.await`.
    ///
    /// Do not wait for an answer within a command or an event handler: these run on the thread that would have to
    /// answer. Use the [`Turn`] there.
    pub fn ask<R: Send + 'static>(
        &self,
        question: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Answer<R> {
        self.ask_in(Lane::Usual, question)
    }

    /// Like [`ask`](Self::ask), for what must not wait, such as a [halt](Turn::halt). The question goes before all other
    /// commands and events that wait, and its frames leave at once. Such questions have their own room, and keep their order.
    pub fn ask_first<R: Send + 'static>(
        &self,
        question: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Answer<R> {
        self.ask_in(Lane::First, question)
    }

    fn ask_in<R: Send + 'static>(
        &self,
        lane: Lane,
        question: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Answer<R> {
        let (sender, answer) = answer::pair();
        let posted = self.put(lane, Box::new(move |turn| _ = sender.send(question(turn))));
        match posted {
            Ok(()) => answer,
            Err(PostError::Full) => Answer::failed(AskError::Full),
            Err(PostError::Stopped) => Answer::failed(AskError::Stopped),
        }
    }

    /// Returns whether the node has stopped, or takes no more commands.
    pub fn is_stopped(&self) -> bool {
        !self.mailbox.lock().open || self.mailbox.is_stopping()
    }

    /// Whether the node is silent because it cannot write its journal.
    pub(crate) fn journal_fails(&self) -> bool {
        self.mailbox.journal_fails.load(Ordering::Acquire)
    }

    pub(super) fn stop(&self) {
        self.mailbox.stopping.store(true, Ordering::Release);
        self.owner.unpark();
    }

    pub(super) const fn owner(&self) -> &Thread {
        &self.owner
    }

    pub(super) fn is_owner(&self) -> bool {
        thread::current().id() == self.owner.id()
    }

    pub(super) fn mailbox(&self) -> &Mailbox {
        &self.mailbox
    }
}

/// Lets an [`Executor`](fleet_core::drive::Executor) on another thread use the node. Each call blocks for a second at most.
impl NodeAccess for Handle {
    fn with_turn<R: Send + 'static>(
        &mut self,
        call: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Option<R> {
        if self.journal_fails() {
            return None;
        }
        self.ask(call).wait(PATIENCE).ok()
    }
}

/// Where commands wait for the node's thread.
#[derive(Debug, Default)]
pub(super) struct Mailbox {
    commands: Mutex<Commands>,
    stopping: AtomicBool,
    keep_driver: AtomicBool,
    journal_fails: AtomicBool,
}

#[derive(Default)]
struct Commands {
    /// By [`Lane`].
    waiting: [VecDeque<Command>; 2],
    /// Whether somebody will come for them.
    open: bool,
    /// A worker that the node's thread has not taken over yet.
    worker: Option<Worker>,
}

impl std::fmt::Debug for Commands {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Commands")
            .field("waiting", &self.waiting.each_ref().map(VecDeque::len))
            .field("open", &self.open)
            .finish()
    }
}

impl Mailbox {
    fn put(&self, lane: Lane, command: Command) -> Result<(), PostError> {
        let mut commands = self.lock();
        if !commands.open || self.is_stopping() {
            return Err(PostError::Stopped);
        }
        let waiting = &mut commands.waiting[lane as usize];
        if waiting.len() >= QUEUE {
            return Err(PostError::Full);
        }
        waiting.push_back(command);
        Ok(())
    }

    pub(super) fn next(&self, lane: Lane) -> Option<Command> {
        self.lock().waiting[lane as usize].pop_front()
    }

    pub(super) fn offer_worker(&self, worker: Worker) {
        self.lock().worker = Some(worker);
    }

    pub(super) fn take_worker(&self) -> Option<Worker> {
        self.lock().worker.take()
    }

    pub(super) fn is_waiting(&self) -> bool {
        self.is_stopping() || !self.lock().waiting.iter().all(VecDeque::is_empty)
    }

    pub(super) fn is_stopping(&self) -> bool {
        self.stopping.load(Ordering::Acquire)
    }

    pub(super) fn set_journal_fails(&self, fails: bool) {
        self.journal_fails.store(fails, Ordering::Release);
    }

    pub(super) fn keep_driver(&self) {
        self.keep_driver.store(true, Ordering::Release);
    }

    pub(super) fn is_driver_kept(&self) -> bool {
        self.keep_driver.load(Ordering::Acquire)
    }

    fn lock(&self) -> MutexGuard<'_, Commands> {
        // Nothing panics while it is held.
        self.commands.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Keeps the mailbox open; closes it when the node's thread ends, in whatever way. What waits then is never done.
pub(super) struct Gate(Arc<Mailbox>);

impl Gate {
    pub(super) fn new(mailbox: Arc<Mailbox>) -> Self {
        mailbox.lock().open = true;
        Gate(mailbox)
    }

    pub(super) fn mailbox(&self) -> &Mailbox {
        &self.0
    }
}

impl Drop for Gate {
    fn drop(&mut self) {
        let mut commands = self.0.lock();
        commands.open = false;
        let waiting = std::mem::take(&mut commands.waiting);
        drop(commands);
        // Whoever asked is told, without the lock.
        drop(waiting);
    }
}
