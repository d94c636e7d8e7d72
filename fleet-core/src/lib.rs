//! Fleet coordination for robots: who should do which task, and who may.
//!
//! A fleet shares a stream of tasks. This library decides which robot **should** do each task: by default, the one with
//! the lowest bid. It also makes sure that at most one robot **may** do a task at any moment, by leases and epochs. Only
//! [best-effort](Assurance::BestEffort) tasks are exempt. The fleet continues while robots and links fail.
//!
//! The library is a state machine that you link into your robot's program. It does no I/O, reads no clock, starts no
//! thread and has no hidden randomness.
//!
//! # The auction alone
//! If you only want to know which robot should do which task, you need no network and no clock:
//!
//! ```
//! use fleet_core::allocate::auction;
//! use fleet_core::{Euclidean, Place, Priority, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, UtcTime};
//!
//! let robot = |id, x| Robot::new(RobotSpec::new(RobotId::from_u128(id), Place::at(x, 0.0)));
//! let task = |id, x, priority| {
//!     let visit = TaskSpec::new(TaskId::from_u128(id), vec![Stop::at(Place::at(x, 0.0))]);
//!     Task::new(TaskSpec { priority, ..visit })
//! };
//! let robots = [robot(1, 0.0)?, robot(2, 100.0)?];
//! let tasks = [task(7, 10.0, Priority::Normal)?, task(8, 90.0, Priority::Normal)?, task(9, 30.0, Priority::High)?];
//!
//! let awards = auction(&robots, &tasks, UtcTime::from_secs(0), &mut Euclidean)?;
//! for decision in awards.decisions() {
//!     println!("{}", decision.describe(&|id| id.as_u128().to_string()));
//! }
//! assert_eq!(awards.route(RobotId::from_u128(2)), [TaskId::from_u128(8)]);
//! # Ok::<(), fleet_core::Invalid>(())
//! ```
//!
//! Each decision names the winning bid, the next best one, and why other robots did not bid. Other jobs have other solvers:
//!
//! | you want | take |
//! |---|---|
//! | awards with their reasons, at once | [`auction`](allocate::auction()) |
//! | a cheaper plan, and have a moment to search for it | [`sequential_auction`](allocate::sequential_auction), and then [`improve`](allocate::improve()) |
//! | to keep a plan up to date while tasks come and robots work | [`Replanner`](allocate::Replanner) |
//! | shifts, chargers, teams, predecessors, or thousands of tasks | [`search`](allocate::search) |
//! | exactly one task for each robot, from a table of costs | [`assignment`](allocate::assignment()) |
//!
//! # A robot in a fleet
//! Implement [`Body`] for your robot, and start it with the `Joiner` of the crate `fleet-zenoh`, which also takes a body made of
//! `async fn`s. That brings the network, the journal and the clock. You then need only these types from here:
//!
//! | types | for |
//! |---|---|
//! | [`Body`], [`Progress`], [`Pose`], [`Time`] | your robot: how it drives, works and stops |
//! | [`Task`], [`TaskSpec`], [`Stop`], [`Place`] | what is to be done, and where |
//! | [`TaskEnd`], [`TaskStatus`], [`Phase`], [`RobotStatus`], [`Halt`](halt::Halt) | what you ask of the fleet, and its answers |
//!
//! # The lower level
//! All else is for programs with a [`Transport`] of their own, or without threads.
//! They call [`Pilot::step`] in their control loop. The pilot joins the fleet, does the
//! robot's tasks, waits for doors and lifts, and charges. When in doubt, it halts the body.
//!
//! ```no_run
//! use fleet_core::{Body, Config, Euclidean, MemoryNetwork, NodeId, Pilot, Place, Pose, Progress};
//! use fleet_core::{Robot, RobotId, RobotSpec, Task, Time};
//!
//! /// A cart on a rail, which drives 1 m/s. Your body calls its navigation and its gripper.
//! #[derive(Default)]
//! struct Cart {
//!     x: f64,
//!     goal: f64,
//!     now: Time,
//!     works_until: Time,
//! }
//!
//! impl Body for Cart {
//!     fn drive(&mut self, to: Place) {
//!         self.goal = to.point().expect("a site without numbered places").x();
//!     }
//!
//!     fn work(&mut self, task: &Task, stop: usize) {
//!         println!("robot: works at {} m", self.x);
//!         self.works_until = self.now + task.stops()[stop].service;
//!     }
//!
//!     fn halt(&mut self) {
//!         (self.goal, self.works_until) = (self.x, self.now);
//!     }
//!
//!     fn look(&mut self, now: Time) -> Progress {
//!         let metres = now.since(self.now).as_secs_f64();
//!         (self.x, self.now) = (self.goal.clamp(self.x - metres, self.x + metres), now);
//!         match self.x == self.goal && now >= self.works_until {
//!             true => Progress::Finished,
//!             false => Progress::Busy,
//!         }
//!     }
//!
//!     fn pose(&self) -> Pose {
//!         Place::at(self.x, 0.0).into()
//!     }
//!     fn stops_by_itself(&self) -> bool {
//!         true // it is simulated by this program. A real body needs a watchdog for that
//!     }
//! }
//!
//! # let (clock, random) = (|| Time::ZERO, 7);
//! let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
//! let config = Config::new(NodeId::from_u128(100)); // the coordinator
//! let link = MemoryNetwork::new().join(robot.id().node()); // or your own `Transport`
//! let mut pilot = Pilot::open("robot.journal", config, robot, random, link, Euclidean, Cart::default())?;
//! loop {
//!     pilot.step(&clock, std::time::SystemTime::now().into()); // `clock` is monotonic
//!     std::thread::sleep(pilot.wake().since(clock()));
//! }
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! A coordinator has no body, and runs on a [`Driver`]. Below both is the [`Node`], which you can also drive yourself.
//!
//! # Modules
//! | module | content |
//! |---|---|
//! | this page | [`Pilot`], [`Body`], [`Task`], [`Robot`], [`Config`], [`Driver`], [`Node`], [`Turn`], [`Event`] and their parts |
//! | [`travel`] | maps, for the distance between two places: straight lines, matrix, road map, grid map |
//! | [`movement`] | roadmaps: where robots can stand and drive without touching each other |
//! | [`resource`] | doors, lifts, bays and chargers that robots take turns at |
//! | [`pattern`] | ready-made settings: where the witnesses are, and timings that suit the links |
//! | [`placement`] | where software runs: robot, edge or cloud, with fallbacks |
//! | [`urgency`] | how urgent a task is, so that no task starves |
//! | [`schedule`] | the plan of one robot, and the price of one more task |
//! | [`allocate`] | solvers that assign tasks to robots without nodes and messages |
//! | [`ledger`] | the records of tasks, and leases |
//! | [`message`], [`wire`], [`transport`] | the messages of nodes, their bytes, and how they travel |
//! | [`settings`], [`store`] | the settings of a working fleet, and the versioned documents that hold them |
//! | [`rollout`] | staged updates of the robots |
//! | [`journal`] | the file with everything that a node must not forget |
//! | [`node`], [`output`], [`drive`] | the state machine, what it wants done, and the loops around it |
//! | `sim` | the simulator (feature `sim`) |
//!
//! # Features
//! - `std` (default): standard error traits, hardware square roots and [`FileStorage`], which is the only I/O of this
//!   crate. Without `std`, the crate needs only `alloc`.
//! - `sim`: a simulator of a whole fleet, with moving robots and a faulty network. The same seed gives the same run.
//! - `parallel`: [several searches at once](allocate::search), in threads. These are the only threads of this crate.
//! - `tracing`: each [`Driver`] also reports the events of its node to the crate `tracing`.
//!
//! With `tracing`, the target is `fleet_core`, and the fields are `node`, `task`, `robot` and `detail`. These are the
//! levels:
//!
//! | level | meaning | example |
//! |---|---|---|
//! | `ERROR` | the node cannot do its part, and people must help | it hears no majority of the witnesses |
//! | `WARN` | people should know, but the fleet continues | a robot is lost |
//! | `INFO` | the state of the fleet or of this node has changed | a robot has joined |
//! | `DEBUG` | normal work on each task, which can be thousands of lines | a robot gets a task |
//!
//! Your program starts a subscriber, for example with `tracing_subscriber::fmt().init()`. That one shows `INFO` and
//! above. For all events, put `.with_max_level(tracing::Level::DEBUG)` before `.init()`.

#![cfg_attr(not(feature = "std"), no_std)]
#![forbid(unsafe_code)]
#![warn(missing_docs)]

extern crate alloc;

mod agreement;
pub mod allocate;
pub mod bandwidth;
mod computation;
mod config;
mod context;
mod coordinator;
mod document_limits;
mod domain;
pub mod drive;
#[doc(hidden)]
pub mod graph;
pub mod halt;
pub mod health;
pub mod journal;
pub mod ledger;
pub mod membership;
pub mod message;
pub mod movement;
pub mod node;
pub mod orders;
pub mod output;
pub mod pattern;
pub mod placement;
#[doc(hidden)]
pub mod planted;
pub mod recurring;
pub mod resource;
pub mod rollout;
pub mod schedule;
pub mod settings;
#[cfg(feature = "sim")]
pub mod sim;
pub mod store;
mod strategy;
pub mod transport;
pub mod travel;
pub mod urgency;
pub mod wire;

#[doc(hidden)]
pub use domain::bundle;
pub use domain::{ability, ids, limits, precedence};
use domain::{action, custom, details, features, panics, pricing, random, sorted, stop_result};
use domain::{
    bid, condition, edition, epoch, holdup, identity, invalid, load, objective, overrun, place, quorum,
    record, regime, robot, standing, task, time, waiting,
};

pub use ability::{Abilities, Ability};
pub use action::{Action, Parameter};
pub use bid::{Bid, Decline};
pub use condition::{Awaited, Blockage, BlockedDrive, Condition, LoadMismatch, Occupant, PoseDoubt};
pub use config::{Config, Limits, Scheduling};
pub use coordinator::SubmitError;
#[cfg(feature = "std")]
pub use drive::StartError;
pub use drive::{Body, Driver, Pilot, Progress};
pub use edition::Edition;
pub use epoch::Epoch;
pub use holdup::Holdup;
pub use identity::Identity;
pub use ids::{NodeId, RobotId, TaskId};
pub use invalid::{Invalid, Problem};
#[cfg(feature = "std")]
pub use journal::FileStorage;
pub use journal::Journal;
pub use ledger::Phase;
pub use load::Load;
pub use message::Drain;
pub use node::turn::Turn;
pub use node::{
    ChangeError, ChangeId, ChargeError, ConfirmationId, CutOff, Estimate, EstimateError, EstimateId,
    EstimatedBid, Node, Report, ReportError, RobotStatus, StatedBody, Subject, Succession, TaskEnd,
    TaskStatus,
};
pub use objective::{Cost, Objective, Terms};
pub use ordered_float;
pub use output::{Event, Output, StopReason};
pub use overrun::Overrun;
pub use place::{Place, Point, Pose};
pub use precedence::PrecedenceError;
pub use pricing::{OwnPrice, OwnTerm, PriceList, Pricing};
pub use quorum::Quorum;
pub use regime::{Mode, Regime, Strategy};
pub use robot::{Battery, BatterySpec, Robot, RobotSpec};
pub use standing::{Standing, Urgency};
pub use stop_result::StopResult;
pub use task::{Alone, Assurance, OnLoss, Priority, Stop, Task, TaskChange, TaskSpec};
pub use time::{Time, UtcTime};
pub use transport::{MemoryNetwork, MemoryTransport, Transport};
pub use travel::{Euclidean, Travel};
pub use uuid;
pub use waiting::{Obstacle, Unfit, Waiting};

/// Compiles the examples of these pages as tests.
#[cfg(doctest)]
#[doc = include_str!("../../README.md")]
#[doc = include_str!("../../docs/src/embedding.md")]
#[doc = include_str!("../../docs/src/allocation.md")]
#[doc = include_str!("../../docs/src/auction.md")]
struct Manual;
