//! Fleet coordination for robots: who should do which task, and who may.
//!
//! A fleet shares a stream of tasks. This library decides which robot **should** do each task: by default, the one with
//! the lowest bid. It also makes sure that at most one robot **may** do a task at any moment, by leases and epochs. Only
//! [best-effort](Assurance::BestEffort) tasks are exempt. The fleet continues while robots and links fail.
//!
//! The library is a state machine that you link into your robot's program. It does no I/O, reads no clock, starts no
//! thread and has no hidden randomness.
//!
//! # How to use it
//! Most programs need a [`Driver`], which runs one member of the fleet: a robot, a coordinator, or both. Call
//! [`Driver::step`] in your control loop, do what each [`Event`] says, and give commands with [`Driver::turn`].
//! [`Driver::open`] starts a driver with a journal on disk.
//!
//! A driver does the following with a [`Node`]. You can also do it yourself: give the node frames and the time, and do
//! what [`poll_output`](Node::poll_output) returns.
//!
//! ```
//! use fleet_core::{Config, Euclidean, Event, MemoryNetwork, Node, NodeId, Output, Place, Robot, RobotId, RobotSpec};
//! use fleet_core::{Time, Transport};
//!
//! let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0)))?;
//! let mut network = MemoryNetwork::new().join(robot.id().node()); // or your own `Transport`
//! let mut node = Node::robot(Config::new(NodeId::from_u128(100)), robot, 1)?;
//!
//! for tick in 0..100 {
//!     let now = Time::from_micros(tick * 20_000); // your monotonic clock
//!     while let Some(incoming) = network.recv() {
//!         node.handle_frame(now, incoming.from, &incoming.frame, &mut Euclidean);
//!     }
//!     if node.poll_timeout().is_some_and(|timeout| timeout <= now) {
//!         node.handle_timeout(now, &mut Euclidean);
//!     }
//!     while let Some(output) = node.poll_output() {
//!         match output {
//!             Output::Send(outgoing) => drop(network.send(outgoing)),
//!             Output::Event(Event::Start { task, .. }) => println!("go to {:?}", task.stops()[0].place),
//!             Output::Event(event) => println!("{event:?}"),
//!             _ => {}
//!         }
//!     }
//! }
//! # Ok::<(), fleet_core::Invalid>(())
//! ```
//!
//! # Modules
//! | module | content |
//! |---|---|
//! | this page | [`Task`], [`Robot`], [`Config`], [`Driver`], [`Node`], [`Turn`], [`Event`] and their parts |
//! | [`travel`] | maps, for the distance between two places: straight lines, matrix, road map, grid map |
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
//! | [`node`], [`output`], [`drive`] | the state machine, what it wants done, and a loop around it |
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
mod config;
mod context;
mod domain;
pub mod drive;
pub mod health;
pub mod journal;
pub mod ledger;
pub mod membership;
pub mod message;
pub mod node;
mod old_names;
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
use domain::{
    bid, epoch, invalid, load, objective, place, quorum, record, regime, robot, standing, task, time, waiting,
};

pub use ability::{Abilities, Ability};
pub use bid::{Bid, Decline};
pub use config::{Config, Limits, Scheduling};
#[cfg(feature = "std")]
pub use drive::StartError;
pub use drive::{Body, Driver, Pilot, Progress};
pub use epoch::Epoch;
pub use ids::{NodeId, RobotId, TaskId};
pub use invalid::{Invalid, Problem};
#[cfg(feature = "std")]
pub use journal::FileStorage;
pub use journal::Journal;
pub use ledger::Phase;
pub use load::Load;
pub use message::Drain;
pub use node::turn::Turn;
pub use node::{Node, Report, ReportError};
pub use objective::{Cost, Objective, Terms};
#[allow(deprecated)]
pub use old_names::Panel;
pub use output::{Event, Output, StopReason};
pub use place::{Place, Point, Pose};
pub use precedence::PrecedenceError;
pub use quorum::Quorum;
pub use regime::{Mode, Regime, Strategy};
pub use robot::{Battery, BatterySpec, Robot, RobotSpec};
pub use standing::{Standing, Urgency};
pub use strategy::SubmitError;
pub use task::{Alone, Assurance, OnLoss, Priority, Stop, Task, TaskSpec};
pub use time::{Time, UtcTime};
pub use transport::{MemoryNetwork, MemoryTransport, Transport};
pub use travel::{Euclidean, Travel};
pub use waiting::{Obstacle, Unfit, Waiting};

/// Compiles the examples of these pages as tests.
#[cfg(doctest)]
#[doc = include_str!("../../README.md")]
#[doc = include_str!("../../docs/src/embedding.md")]
struct Manual;
