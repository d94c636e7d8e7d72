//! The side of an async body that the robot loop sees.

use std::fmt;
use std::sync::Arc;
use std::task::Waker;
use std::time::Duration;

use fleet_core::drive::{BodyState, Notice};
use fleet_core::health::{Level, Status};
use fleet_core::ledger::Outcome;
use fleet_core::resource::Grant;
use fleet_core::settings::Parameters;
use fleet_core::{Body, OwnPrice, Place, Point, Pose, PriceList, Pricing, Progress, Task, Time};
use tokio::task::JoinHandle;

use super::motor::{Command, Motor, Shared};
use super::{AsyncBody, Job};

/// Where no lease limits a command, each step still grants only this much, so that no sum of times overflows.
const LONGEST_LEASE: Duration = Duration::from_secs(60);
const ENDED: &str =
    "the task that runs the body has ended: its runtime was shut down, or it has panicked in `halt`";

/// Makes a [`Body`] of an [`AsyncBody`]. [`Joiner::spawn`](crate::site::Joiner::spawn) does that for you, so you need this type
/// only for a robot loop of your own.
pub struct AsyncAdapter<B> {
    body: Arc<B>,
    shared: Shared,
    pricing: Arc<dyn Pricing>,
    /// When the robot loop last looked at the body. The node measures a lease after that, so it is safe to count from there.
    looked: Time,
    /// The latest time at which the present lease can end. Only a lease that ends later is a new one.
    surely_over: Time,
    leeway: f64,
    work_number: u64,
    /// Whether the robot loop has said that the next work may have been begun before.
    is_repeated: bool,
}

impl<B: AsyncBody> AsyncAdapter<B> {
    /// Starts the task that runs the futures of `body`, and returns it beside the adapter. That task ends when the adapter has
    /// been dropped and the body stands, so await it before your program ends.
    ///
    /// # Panics
    /// Outside a Tokio runtime. The runtime needs its timers, which `#[tokio::main]` turns on.
    pub fn spawn(body: B) -> (Self, JoinHandle<()>) {
        let (body, shared) = (Arc::new(body), Shared::new());
        let motor = Motor {
            body: body.clone(),
            shared: shared.clone(),
        };
        let adapter = AsyncAdapter {
            pricing: Arc::new(Prices(body.clone(), PriceList::new())),
            body,
            shared,
            looked: Time::ZERO,
            surely_over: Time::ZERO,
            leeway: 0.0,
            work_number: 0,
            is_repeated: false,
        };
        (adapter, tokio::spawn(motor.run()))
    }

    /// Lets the prices of the settings count for each task to which the body adds nothing.
    pub(in crate::site) fn fall_back_on(&mut self, list: PriceList) {
        self.pricing = Arc::new(Prices(self.body.clone(), list));
    }

    /// Wakes `robot_loop` whenever a future ends, so that the next command follows at once.
    pub(in crate::site) fn wake_with(&self, robot_loop: Waker) {
        self.shared.lock().robot_loop = Some(robot_loop);
    }
}

impl<B> AsyncAdapter<B> {
    fn start(&self, command: Command) {
        let mut state = self.shared.lock();
        (state.command, state.given) = (Some(command), state.given + 1);
        state.wake_motor();
    }

    /// Halts the body. When it stands, its progress is `end`.
    fn stop(&self, end: Progress) {
        let mut state = self.shared.lock();
        (state.command, state.given) = (None, state.given + 1);
        (state.needs_halt, state.end) = (true, end);
        state.wake_motor();
    }
}

impl<B: AsyncBody> Body for AsyncAdapter<B> {
    fn drive(&mut self, to: Place) {
        match to.point() {
            Some(to) => self.start(Command::Drive(to)),
            None => self.stop(Progress::Impossible(
                "an async body drives only to places that have coordinates".into(),
            )),
        }
    }

    fn set_leeway(&mut self, metres: f64) {
        self.leeway = metres;
    }

    fn follow(&mut self, to: Point) {
        self.start(Command::Follow(to, self.leeway));
    }

    fn number_work(&mut self, number: u64) {
        self.work_number = number;
    }

    fn work(&mut self, task: &Task, stop: usize) {
        let (task, number) = (task.clone(), self.work_number);
        let is_repeated = std::mem::take(&mut self.is_repeated);
        self.shared.lock().work = None;
        self.start(Command::Work(Box::new(Job {
            task,
            stop,
            number,
            is_repeated,
        })));
    }

    fn charge(&mut self, level: f64) {
        self.start(Command::Charge(level));
    }

    fn halt(&mut self) {
        self.stop(Progress::Finished);
    }

    fn look(&mut self, _now: Time) -> Progress {
        let state = self.shared.lock();
        self.looked = (state.clock)();
        match state.is_busy() {
            true => Progress::Busy,
            false => state.end.clone(),
        }
    }

    fn renew(&mut self, left: Duration) {
        let mut state = self.shared.lock();
        let (now, left) = ((state.clock)(), left.min(LONGEST_LEASE));
        let (before, end) = (state.lease_end, self.looked + left);
        // Each step measures the same lease a little differently. Its last moments must not start the future again.
        if before <= now && end <= self.surely_over {
            return;
        }
        (state.lease_end, self.surely_over) = (end, now + left);
        // The motor's alarm is set for the former end. That is soon enough, unless the motor waits for a lease or has less now.
        if before <= now || end < before {
            state.wake_motor();
        }
        // A runtime that is stuck cannot deliver a halt. The watchdog must then run out.
        let is_halt_due = state.needs_halt;
        drop(state);
        if !is_halt_due {
            self.body.renew(end.since(now));
        }
    }

    fn result(&mut self) -> Option<String> {
        self.shared.lock().result.clone()
    }

    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        let (latest, outcome) = self.shared.lock().work?;
        (latest == number).then_some(outcome)
    }

    fn pose(&self) -> Pose {
        self.body.pose()
    }

    fn stops_by_itself(&self) -> bool {
        B::STOPS_BY_ITSELF
    }

    fn read_state(&self) -> BodyState {
        let mut state = BodyState::of(self);
        self.body.report(&mut state);
        state.stops_by_itself = Some(B::STOPS_BY_ITSELF);
        state.is_paused |= self.shared.lock().is_paused();
        state
    }

    fn health(&mut self) -> Vec<Status> {
        let mut readings = self.body.health();
        if self.shared.lock().has_ended {
            readings.push(Status::new("safety", Level::Error, ENDED));
        }
        readings
    }

    fn pricing(&self) -> Option<Arc<dyn Pricing>> {
        Some(self.pricing.clone())
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.body.configure(parameters);
    }

    fn enter(&mut self, grant: &Grant) {
        self.body.enter(grant);
    }

    fn notice(&mut self, notice: &Notice) {
        self.is_repeated |= *notice == Notice::Repeated;
        self.body.notice(notice);
    }
}

impl<B> Drop for AsyncAdapter<B> {
    fn drop(&mut self) {
        self.stop(Progress::Finished);
        let mut state = self.shared.lock();
        state.is_closed = true;
        state.wake_motor();
    }
}

impl<B> fmt::Debug for AsyncAdapter<B> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("AsyncAdapter").finish_non_exhaustive()
    }
}

struct Prices<B>(Arc<B>, PriceList);

impl<B: AsyncBody> Pricing for Prices<B> {
    fn price(&self, task: &Task) -> OwnPrice {
        match self.0.price(task) {
            own if own.is_nothing() => self.1.price(task),
            own => own,
        }
    }

    fn slowness(&self) -> f64 {
        self.1.slowness()
    }
}

impl<B> fmt::Debug for Prices<B> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Prices").finish_non_exhaustive()
    }
}
