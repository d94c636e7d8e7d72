//! Publishes and receives ROS 2 topics over a Zenoh session. The program needs no ROS installation.
//!
//! The module reaches two kinds of ROS nodes; [`Ros2Settings`] says which:
//!
//! - nodes with `rmw_zenoh`, which are in the Zenoh network themselves;
//! - nodes with DDS, behind a `zenoh-bridge-ros2dds`.
//!
//! The main types are:
//!
//! - [`Ros2Fleet`] publishes a [`FleetReport`], which is what a node knows of its fleet.
//! - [`TaskRequests`] receives tasks from ROS nodes.
//! - [`Navigator`] drives a robot of ROS 2 by the action `NavigateToPose`, and [`Worker`] lets it work at a stop.
//! - [`Ros2Node`] publishes and receives any topic whose type is among the [messages](message). [`cdr`] encodes them.
//!
//! In the manual, `docs/src/ros2.md` is the guide, and `docs/src/robot-interfaces.md` has the topics.
//!
//! # On the wire
//! | part | form |
//! |---|---|
//! | payload | [CDR](cdr): XCDR1, little-endian. The size of a message bounds the memory that reading it needs |
//! | key for `rmw_zenoh` | `<domain>/<topic>/<type as DDS spells it>/<type hash>` |
//! | key for a bridge | `<namespace>/<topic>` |
//! | type hash | `RIHS01_` and the SHA-256 of the type's description. The hashes are constants; a test computes them from the fields by which messages are encoded |
//! | attachment | sequence number, time in nanoseconds, and a 16-byte id of the publisher, as in `rmw_zenoh` since 0.2.4 (Jazzy) and 0.1.2 (Humble). The id is the XXH3 hash of the publisher's token |
//! | tokens | liveliness tokens `@ros2_lv/...` for the node and its topics, from which other nodes know the ROS graph; `@/<session>/@ros2_lv/...` for a bridge |
//!
//! # Example
//! ```no_run
//! use fleet_core::UtcTime;
//! use fleet_zenoh::{Mode, ZenohSettings};
//! use fleet_zenoh::ros2::{FleetReport, Ros2Fleet, Ros2Node, Ros2Settings, TASK_REQUESTS, TaskRequests};
//!
//! # fn example(runner: fleet_zenoh::Runner<fleet_zenoh::ZenohTransport>) -> Result<(), Box<dyn std::error::Error>> {
//! let mut settings = ZenohSettings::default();
//! settings.connect = vec!["tcp/127.0.0.1:7447".into()]; // where `rmw_zenohd` listens
//! settings.mode = Mode::Client; // that router passes nothing from one peer to another
//! let session = settings.open()?;
//! let mut fleet = Ros2Fleet::new(Ros2Node::open(&session, Ros2Settings::default())?)?;
//!
//! let handle = runner.handle();
//! let requests = TaskRequests::hear(fleet.node(), TASK_REQUESTS, move |task, log| {
//!     let log = log.clone();
//!     let submit = handle.post(move |turn| {
//!         if let Err(why) = turn.submit(task) {
//!             log.refuse(&why.to_string());
//!         }
//!     });
//!     submit.map_err(|why| why.to_string())
//! })?;
//!
//! let (utc, settings) = (UtcTime::from_secs(1_700_000_000), fleet.node().settings().clone());
//! let report = runner.handle().ask(move |turn| FleetReport::of(turn.node, turn.now, utc, &settings));
//! let mut report = report.wait(std::time::Duration::from_secs(1))?;
//! report.statuses.push(requests.log().status("fleet: task requests"));
//! fleet.publish(&report)?;
//! # Ok(())
//! # }
//! ```

mod abort;
mod action;
pub mod cdr;
mod fleet;
#[cfg(test)]
mod hash;
mod latest;
mod links;
pub mod message;
mod name;
mod navigator;
mod node;
mod pose;
mod readiness;
mod report;
mod requests;
mod service;
mod worker;

pub use abort::Cause;
pub use fleet::Ros2Fleet;
pub use latest::Latest;
pub use links::link_status;
pub use name::{Distribution, NameError, check_name};
pub use navigator::{Drive, Navigator};
pub use node::{Ros2Error, Ros2Node, Ros2Publisher, Ros2Settings, Ros2Subscription, Unreadable};
pub use report::{CurrentTasks, FleetReport, RobotReport};
pub use requests::{RequestLog, TASK_REQUESTS, TaskRequests};
pub use worker::{Work, Worker};
