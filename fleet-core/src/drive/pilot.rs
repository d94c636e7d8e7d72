//! A whole robot in the caller's control loop: [`Pilot`].

use alloc::vec::Vec;
use core::time::Duration;

use super::Driver;
use super::body::Body;
use super::executor::Executor;
use super::query::{NodeAccess, Standstill};
use crate::ids::TaskId;
use crate::journal::{MemoryStorage, Storage};
use crate::node::turn::Turn;
use crate::output::Event;
use crate::time::{Time, UtcTime};
use crate::transport::Transport;
use crate::travel::Travel;

/// The node's calendar is set again when it is off by more than this. Two clocks are never read at the same moment.
const CALENDAR_ERROR: Duration = Duration::from_millis(100);

/// Makes a [`Body`] a member of a fleet. Call [`step`](Self::step) in each turn of your control loop.
///
/// The pilot reports pose and battery, does the robot's tasks, and charges. It acts on a task only while its lease
/// holds, and enters a [resource](crate::resource) only while it holds that. It halts the body when people order it, when
/// a lease runs out, when the pose is not valid, when a [safety check](Body::health) fails, when the journal
/// fails, and when it is dropped. [`standstill`](Self::standstill) says why the body stands.
///
/// The [crate's first page](crate) has a whole example.
#[derive(Debug)]
pub struct Pilot<B: Body, M: Travel, T: Transport, S: Storage = MemoryStorage> {
    /// The first field, so that a drop halts the body before it closes anything.
    executor: Executor<B>,
    driver: Driver<T, S>,
    map: M,
}

#[cfg(feature = "std")]
impl<B: Body, M: Travel, T: Transport> Pilot<B, M, T, crate::journal::FileStorage> {
    /// Starts a robot that [joins](crate::Node::joining) the fleet of the witnesses in `config`.
    ///
    /// The file `journal` counts the starts, and remembers a halt. `process` is a number that you draw at random at each
    /// start.
    ///
    /// # Errors
    /// If the file cannot be used, the settings are not valid, or the robot has the number of a witness. Start a robot
    /// that is meant to be a witness with [`new`](Self::new).
    pub fn open(
        journal: impl AsRef<std::path::Path>,
        config: crate::config::Config,
        robot: crate::robot::Robot,
        process: u64,
        transport: T,
        map: M,
        body: B,
    ) -> Result<Self, super::start::StartError> {
        // First, so that the body is halted also if the start fails.
        let executor = Executor::new(body);
        let id = robot.id().node();
        if config.is_witness(id) {
            return Err(super::start::StartError::Witness(id));
        }
        let driver = Driver::open(journal, transport, |boot| {
            Ok(crate::node::Node::robot(config, robot, boot)?.joining(process))
        })?;
        Ok(Pilot {
            executor,
            driver,
            map,
        })
    }
}

impl<B: Body, M: Travel, T: Transport, S: Storage> Pilot<B, M, T, S> {
    /// Creates a pilot for the robot's node in `driver`. Use this for a node that [`open`](Self::open) does not make: a
    /// witness, a [newcomer](crate::Node::newcomer), or one with another storage.
    pub fn new(driver: Driver<T, S>, map: M, body: B) -> Self {
        Pilot {
            executor: Executor::new(body),
            driver,
            map,
        }
    }

    /// Handles the frames that have arrived, obeys the node, and looks at the body once. Returns the node's events, which
    /// need no action.
    ///
    /// `clock` reads the robot's monotonic clock. The pilot reads it again before each permit, because a step can take
    /// long. `utc` is the time on the calendar.
    pub fn step(&mut self, mut clock: impl FnMut() -> Time, utc: UtcTime) -> Vec<Event> {
        let (now, mut events) = (clock(), Vec::new());
        let node = self.driver.node_mut();
        let is_right = |shown: UtcTime| shown.since(utc).max(utc.since(shown)) <= CALENDAR_ERROR;
        if !node.own_utc(now).is_some_and(is_right) {
            node.set_utc(now, utc);
        }
        // The node must not bid from an old place. The executor deals with a pose that is not valid.
        let _ = node.moved(self.executor.read_pose(now));
        self.driver.step(now, &mut self.map);
        self.obey(now, &mut events);
        let now = clock();
        let mut access = Access {
            driver: &mut self.driver,
            map: &mut self.map,
            clock,
        };
        self.executor.step(now, &mut access);
        self.obey(now, &mut events);
        events
    }

    /// Returns the latest time for the next [`step`](Self::step), if no frame arrives before.
    pub fn wake(&self) -> Time {
        self.executor
            .wake()
            .min(self.driver.wake().unwrap_or(Time::NEVER))
    }

    /// Makes the robot plan by `map` from now on, which has this [`hash`](crate::Node::set_map). A body that drives is
    /// halted, and sets out again by the new map.
    pub fn set_map(&mut self, now: Time, map: M, hash: u64) {
        self.map = map;
        self.executor.set_map(now, hash);
    }

    /// Halts the body and gives back the task in hand, if there is one.
    pub fn give_back(&mut self) {
        self.executor.give_back();
    }

    /// Returns the task in hand.
    pub fn task(&self) -> Option<TaskId> {
        self.executor.task()
    }

    /// Returns why the body must stand still. `None` if nothing keeps it.
    pub fn standstill(&self) -> Option<Standstill> {
        self.executor.standstill()
    }

    /// Returns the body.
    pub const fn body(&self) -> &B {
        self.executor.body()
    }

    /// Returns the body, to feed it with readings. Leave its commands to the pilot.
    pub const fn body_mut(&mut self) -> &mut B {
        self.executor.body_mut()
    }

    /// Returns the driver, to read the state of node, transport and journal.
    pub const fn driver(&self) -> &Driver<T, S> {
        &self.driver
    }

    /// Returns the driver, to set up its transport or to repair its journal. Leave its steps and events to the pilot.
    pub const fn driver_mut(&mut self) -> &mut Driver<T, S> {
        &mut self.driver
    }

    /// Returns the node for commands, such as `submit` on a robot that is a witness. Leave `report` to the pilot.
    pub fn turn(&mut self, now: Time) -> Turn<'_> {
        self.driver.turn(now, &mut self.map)
    }

    fn obey(&mut self, now: Time, events: &mut Vec<Event>) {
        while let Some(event) = self.driver.next_event() {
            self.executor.handle_event(now, &event);
            events.push(event);
        }
    }
}

/// Gives each turn the present time.
struct Access<'a, T: Transport, S: Storage, C> {
    driver: &'a mut Driver<T, S>,
    map: &'a mut dyn Travel,
    clock: C,
}

impl<T: Transport, S: Storage, C: FnMut() -> Time> NodeAccess for Access<'_, T, S, C> {
    fn with_turn<R: Send + 'static>(
        &mut self,
        call: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Option<R> {
        let is_sound = self.driver.journal_failure().is_none();
        is_sound.then(|| call(&mut self.driver.turn((self.clock)(), self.map)))
    }
}
