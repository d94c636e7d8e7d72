//! The simulator: a whole fleet in virtual time, with a faulty network and robots that move (feature `sim`).
//!
//! [`Sim`] runs a [`Setup`] of your own. [`trial`] runs a [`Storm`], a fleet with faults drawn from a seed, and checks
//! the promises of the library.
//!
//! The nodes and the [robot loop](crate::drive::Executor) are the same code as on real robots. Only the network, the
//! clocks and the bodies of the robots are simulated.
//!
//! All random choices come from the seed of the [`Setup`], so you can repeat a run message by message. Two
//! runs are the same if their [`Fingerprint`]s are equal.
//!
//! Computing is free, unless you say [how slow the cores are](Sim::set_slowness).
//!
//! Robots pass through each other, unless the fleet has [traffic control](Sim::with_movement). They brake and turn if you
//! give them a [model](Sim::set_bodies), and stop for [pallets and people](Sim::add_blocker). A robot can also move
//! [`Hardware`] that you simulate yourself.

mod actions;
mod agenda;
mod allocator;
mod alone;
mod attach;
mod body;
mod body_view;
mod calm;
mod case;
mod channel;
mod charger_faults;
mod client;
mod clock;
mod cluster;
mod computing;
mod draw;
mod energy;
mod frame_budget;
mod frames;
pub mod halts;
mod happening;
mod hardware;
mod human_error;
mod invariants;
mod loads;
mod mishap;
pub mod movement;
mod network;
mod obstacles;
mod operator;
mod parts;
mod person;
mod physics;
mod piloted;
mod pricing;
mod process;
mod recording;
mod resources;
mod route;
mod send;
pub mod settings;
mod setup;
mod slot;
mod stalls;
mod steering;
mod step;
mod storm;
mod submissions;
mod succession;
mod time_split;
pub mod trial;
mod trouble;
pub mod updates;
mod urgency;
mod waits;
mod world;

pub use crate::domain::fingerprint::Fingerprint;
pub use body_view::BodyView;
pub use clock::Clock;
pub use frames::describe_frame;
pub use happening::{Doing, Happening, Observer};
pub use hardware::Hardware;
pub use human_error::{Astray, Incident, Odd, Slip};
pub use invariants::{Invariants, Violation};
pub use mishap::{Command, DiskFault, Mishap, Trouble, Wish};
pub use movement::overlaps::Overlaps;
pub use network::{Direction, Fading, Faults, Network, Partition, Sites, Spike, Topology};
pub use obstacles::Blocker;
pub use physics::BodyModel;
pub use setup::{Arrivals, Breakdown, Setup, SetupError};
pub use storm::{Scale, Storm};
pub use time_split::TimeSplit;
pub use world::{RobotTotals, Sim};
