//! The task that runs the futures of an async body, one at a time, and drops them when it must.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};

use fleet_core::ledger::Outcome;
use fleet_core::{Point, Progress, Time};
use tokio::time::{Instant, sleep_until};

use super::{AsyncBody, Failure, Job};
use crate::monotonic;

/// A robot has far less interrupted work than this to return to.
const DROPPED: usize = 16;

#[derive(Clone, Debug)]
pub(super) enum Command {
    Drive(Point),
    /// With the leeway.
    Follow(Point, f64),
    Work(Box<Job>),
    Charge(f64),
}

/// What the robot loop and the motor tell each other.
pub(super) struct State {
    /// The command that has not ended yet, and how many commands and halts the robot loop has given.
    pub(super) command: Option<Command>,
    pub(super) given: u64,
    /// Whether the body must be halted before it gets another command, and whether that goes on at present.
    pub(super) needs_halt: bool,
    is_halting: bool,
    /// Whether a future other than that of a halt exists.
    is_running: bool,
    /// How the latest command has ended.
    pub(super) end: Progress,
    /// The number of the latest work that has ended by itself, how it has ended, and its result.
    pub(super) work: Option<(u64, Outcome)>,
    pub(super) result: Option<String>,
    /// The numbers of the work whose future was dropped and that has not ended by itself since, the latest last.
    dropped_work: VecDeque<u64>,
    /// The body may move until then. This clock goes on while the machine sleeps, and Tokio's does not.
    pub(super) lease_end: Time,
    pub(super) clock: Box<dyn Fn() -> Time + Send>,
    /// Whether the adapter has been dropped, and whether the motor has.
    pub(super) is_closed: bool,
    pub(super) has_ended: bool,
    motor: Option<Waker>,
    pub(super) robot_loop: Option<Waker>,
}

impl State {
    /// Whether the body may be moving, or is about to.
    pub(super) const fn is_busy(&self) -> bool {
        self.command.is_some() || !self.stands()
    }

    /// Whether the body stands because its lease has ended, and goes on when it gets a new one.
    pub(super) fn is_paused(&self) -> bool {
        self.command.is_some() && self.stands() && !self.has_lease()
    }

    const fn stands(&self) -> bool {
        !(self.is_running || self.is_halting || self.needs_halt)
    }

    fn has_lease(&self) -> bool {
        (self.clock)() < self.lease_end
    }

    pub(super) fn wake_motor(&self) {
        self.motor.iter().for_each(Waker::wake_by_ref);
    }

    fn next_step(&mut self, cx: &Context<'_>) -> Poll<Option<Step>> {
        self.motor = Some(cx.waker().clone());
        if std::mem::take(&mut self.needs_halt) {
            self.is_halting = true;
            return Poll::Ready(Some(Step::Halt));
        }
        match &self.command {
            _ if self.is_closed => Poll::Ready(None),
            Some(command) if self.has_lease() => {
                let mut command = command.clone();
                if let Command::Work(job) = &mut command {
                    job.is_repeated |= self.dropped_work.contains(&job.number);
                }
                self.is_running = true;
                Poll::Ready(Some(Step::Run(self.given, command)))
            }
            _ => Poll::Pending,
        }
    }

    /// Notes whether the future of the work with this `number` `is_dropped`. Returns whether an earlier one was.
    fn note_end(&mut self, number: u64, is_dropped: bool) -> bool {
        let was_dropped = self.dropped_work.contains(&number);
        self.dropped_work.retain(|other| *other != number);
        self.dropped_work.extend(is_dropped.then_some(number));
        self.dropped_work
            .drain(..self.dropped_work.len().saturating_sub(DROPPED));
        was_dropped
    }

    /// The future of the command with this `number` is gone. Without an `end`, it was dropped.
    fn conclude(&mut self, number: u64, command: &Command, end: Option<Result<String, Failure>>) {
        self.is_running = false;
        self.needs_halt |= !matches!(end, Some(Ok(_)));
        let was_dropped = matches!(command, Command::Work(job) if self.note_end(job.number, end.is_none()));
        let Some(mut end) = end else { return };
        // A halt may have come while the future was ending. The record keeps such work from being done twice.
        if let Command::Work(job) = command {
            if was_dropped {
                end = end.map_err(Failure::in_doubt);
            }
            let outcome = match &end {
                Ok(_) => Outcome::Done,
                Err(Failure(Progress::InDoubt(_))) => Outcome::Unknown,
                Err(_) => Outcome::NotDone,
            };
            self.work = Some((job.number, outcome));
            self.result = end.clone().ok().filter(|text| !text.is_empty());
        }
        if number == self.given {
            self.command = None;
            self.end = end.map_or_else(|failure| failure.0, |_| Progress::Finished);
        }
    }
}

#[derive(Clone)]
pub(super) struct Shared(Arc<Mutex<State>>);

impl Shared {
    pub(super) fn new() -> Self {
        Shared(Arc::new(Mutex::new(State {
            command: None,
            given: 0,
            needs_halt: true,
            is_halting: false,
            is_running: false,
            end: Progress::Finished,
            work: None,
            result: None,
            dropped_work: VecDeque::new(),
            lease_end: Time::ZERO,
            clock: Box::new(monotonic()),
            is_closed: false,
            has_ended: false,
            motor: None,
            robot_loop: None,
        })))
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        // No code of the body runs while it is held.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

enum Step {
    Halt,
    Run(u64, Command),
}

pub(super) struct Motor<B> {
    pub(super) body: Arc<B>,
    pub(super) shared: Shared,
}

impl<B: AsyncBody> Motor<B> {
    /// Returns when the adapter has been dropped and the body stands.
    pub(super) async fn run(self) {
        while let Some(step) = poll_fn(|cx| self.shared.lock().next_step(cx)).await {
            match step {
                Step::Halt => {
                    self.body.halt().await;
                    self.shared.lock().is_halting = false;
                }
                Step::Run(number, command) => {
                    let end = self.supervise(number, &command).await;
                    self.shared.lock().conclude(number, &command, end);
                }
            }
            self.shared.lock().robot_loop.iter().for_each(Waker::wake_by_ref);
        }
    }

    /// Runs the command with this `number`. Returns `None` if another one replaces it, or if the lease ends.
    async fn supervise(&self, number: u64, command: &Command) -> Option<Result<String, Failure>> {
        let (mut future, mut alarm) = (pin!(self.carry_out(command)), pin!(sleep_until(Instant::now())));
        poll_fn(|cx| {
            // The check comes before each poll, so the future does nothing more after a pause of the process.
            let state = self.shared.lock();
            let left = state.lease_end.since((state.clock)());
            if state.given != number || left.is_zero() {
                return Poll::Ready(None);
            }
            drop(state);
            alarm.as_mut().reset(Instant::now() + left);
            if alarm.as_mut().poll(cx).is_ready() {
                cx.waker().wake_by_ref();
            }
            let polled = catch_unwind(AssertUnwindSafe(|| future.as_mut().poll(cx)));
            polled
                .unwrap_or_else(|_| Poll::Ready(Err("the body has panicked".into())))
                .map(Some)
        })
        .await
    }

    async fn carry_out(&self, command: &Command) -> Result<String, Failure> {
        match command {
            Command::Work(job) => return self.body.work(Job::clone(job)).await,
            Command::Drive(to) => self.body.drive(*to).await?,
            Command::Follow(to, leeway) => self.body.follow(*to, *leeway).await?,
            Command::Charge(level) => self.body.charge(*level).await?,
        }
        Ok(String::new())
    }
}

/// This also happens if the runtime ends, or if the body panics in its halt.
impl<B> Drop for Motor<B> {
    fn drop(&mut self) {
        self.shared.lock().has_ended = true;
    }
}
