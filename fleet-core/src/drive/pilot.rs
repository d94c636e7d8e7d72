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
/// [`step`](Self::step) returns the node's events, which need no action. Call it again by [`wake`](Self::wake) at the
/// latest. A body that had to stand still goes on by itself when the cause is gone.
///
/// # What a pilot needs
/// - A file for its journal. If that file is lost or damaged, move it away and start again.
/// - A [`Config`](crate::Config), which names the witnesses. Its `stopping`, by default 0.5 s, must cover a safe stop
///   plus the longest time between two steps.
/// - A [`Robot`](crate::Robot). By default it drives 1 m/s, and has no abilities, load or battery.
/// - A number that you draw at random at each start, so that the fleet notices two processes with the same name.
/// - A [`Transport`], such as the `ZenohTransport` of `fleet-zenoh`, or a [`MemoryNetwork`](crate::MemoryNetwork)
///   within one thread.
/// - A [`Travel`] for distances: [`Euclidean`](crate::Euclidean) for straight lines, a site's map from the crate
///   `fleet-maps`, or your own, as in the example `custom_travel`.
///
/// If your control loop cannot wait for a step, see the [module's page](crate::drive) for other ways to run a node.
///
/// # Example
/// This is a whole robot, with a coordinator beside it, on a simulated network and clock.
/// `cargo run --example embed_robot` runs the same body.
///
/// ```
/// use fleet_core::{Body, Place, Pose, Progress, Task, Time};
///
/// /// A cart on a rail, which drives 1 m/s. Your body calls its navigation and its gripper.
/// #[derive(Default)]
/// struct Cart {
///     x: f64,
///     goal: f64,
///     now: Time,
///     works_until: Time,
/// }
///
/// impl Body for Cart {
///     fn drive(&mut self, to: Place) {
///         self.goal = to.point().expect("a site without numbered places").x();
///     }
///
///     fn work(&mut self, task: &Task, stop: usize) {
///         println!("robot: works at {} m", self.x);
///         self.works_until = self.now + task.stops()[stop].service;
///     }
///
///     fn halt(&mut self) {
///         (self.goal, self.works_until) = (self.x, self.now);
///     }
///
///     fn look(&mut self, now: Time) -> Progress {
///         let metres = now.since(self.now).as_secs_f64();
///         (self.x, self.now) = (self.goal.clamp(self.x - metres, self.x + metres), now);
///         match self.x == self.goal && now >= self.works_until {
///             true => Progress::Finished,
///             false => Progress::Busy,
///         }
///     }
///
///     fn pose(&self) -> Pose {
///         Place::at(self.x, 0.0).into()
///     }
///
///     fn stops_by_itself(&self) -> bool {
///         true // it is simulated by this program. A real body needs a watchdog for that
///     }
/// }
///
/// fn main() -> Result<(), Box<dyn std::error::Error>> {
///     use fleet_core::{Config, Driver, Euclidean, MemoryNetwork, Node, NodeId, Phase, Pilot};
///     use fleet_core::{Robot, RobotId, RobotSpec, Stop, TaskId, TaskSpec};
///
///     let (network, id, task) = (MemoryNetwork::new(), NodeId::from_u128(100), TaskId::from_u128(7));
///     let mut chief = Driver::new(Node::coordinator(Config::new(id), id, 1)?, network.join(id));
///     let visit = Task::new(TaskSpec::new(task, vec![Stop::at(Place::at(2.0, 0.0))]))?;
///     chief.turn(Time::ZERO, &mut Euclidean).submit(visit)?;
///
///     let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
///     let process = std::process::id().into(); // a real robot draws this at random
///     let journal = std::env::temp_dir().join(format!("cart-{process}.journal"));
///     let link = network.join(robot.id().node());
///     let mut pilot = Pilot::open(journal, Config::new(id), robot, process, link, Euclidean, Cart::default())?;
///
///     for tick in 0..200 {
///         let now = Time::from_micros(tick * 100_000);
///         chief.step(now, &mut Euclidean);
///         pilot.step(|| now, std::time::SystemTime::now().into());
///     }
///     assert_eq!(chief.node().record(task).unwrap().state.phase, Phase::Done);
///     Ok(())
/// }
/// ```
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
