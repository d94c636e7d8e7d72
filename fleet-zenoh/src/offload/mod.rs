//! Sends a robot's requests to a service on an edge server or in a cloud, with a deadline and a local fallback.
//!
//! A [`Client`] measures the links to the servers of a [placement](fleet_core::placement), and sends each request to
//! the machine where its component runs now. A [`Server`] on that machine answers. With the feature `spool`,
//! `Client::uploads` carries large data that can wait.
//!
//! ```no_run
//! # use std::time::Duration;
//! # use fleet_zenoh::offload::{Client, Deadline, Server};
//! # fn example(session: &zenoh::Session, fleet: &fleet_zenoh::FleetId, robot: fleet_core::NodeId,
//! #     edge: fleet_core::NodeId, follower: fleet_core::placement::Follower) -> Result<(), Box<dyn std::error::Error>> {
//! // On the server:
//! let mut server = Server::start(session, fleet, edge)?;
//! server.serve("vision", 4, |image| Ok(b"a pallet".to_vec()))?;
//!
//! // On the robot:
//! let nodes = [("edge-1".to_owned(), edge)].into();
//! let client = Client::start(session, fleet, robot, follower, nodes, |now| println!("{:?}", now.loss()))?;
//! let deadline = Deadline::new(Duration::from_millis(200), Duration::from_millis(50));
//! let (answer, source) = client.request("vision", b"pixels", deadline, |image| Ok(b"something".to_vec()));
//! # Ok(()) }
//! ```
//!
//! # Protocol, version 1
//! Each exchange is a Zenoh query on `fleet/<fleet>/offload/1/<server>/<kind>/<name>/<robot>`. Server and robot are UUIDs.
//!
//! | kind | name | payload | reply |
//! |---|---|---|---|
//! | `probe` | `link` | a [probe](crate::link) | its answer |
//! | `request` | the component | the request; the parameter `ms` says how long the robot waits | the answer |
//! | `upload` | a file of a spool | its content | empty, once the file is stored |
//!
//! An error reply has the reason as text.

mod client;
mod server;
mod shared;
#[cfg(feature = "spool")]
mod upload;
mod watch;

use std::fmt::Display;

use fleet_core::NodeId;

pub use client::{Client, Deadline, Source, WhyLocal};
pub use server::Server;
#[cfg(feature = "spool")]
pub use upload::Uploads;

use crate::key::{self, FleetId};

/// Most bytes of a request that is sent to a server: 4 MiB.
pub const MAX_REQUEST: usize = 4 << 20;

/// The answer to a request, or the reason why there is none.
pub type Answer = Result<Vec<u8>, String>;

/// Why a client or a server did not start.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum OffloadError {
    /// This name of a component cannot be part of a key.
    #[error("a component's name has 1 to 128 ASCII letters, digits, `-`, `_` and `.`, but is {0:?}")]
    Name(String),
    /// The caller gave no node id for this server of the placement.
    #[error("the server {0} has no node id")]
    NoNode(String),
    /// The settings of the probes are not valid.
    #[error(transparent)]
    Settings(#[from] fleet_core::Invalid),
    /// Zenoh did not accept a declaration. The session may be closed.
    #[error("the session does not take requests: {0}")]
    Session(zenoh::Error),
    /// The operating system did not start a thread.
    #[error("no thread could be started: {0}")]
    Thread(#[from] std::io::Error),
}

fn key(fleet: &FleetId, server: NodeId, kind: &str, name: &str, robot: impl Display) -> String {
    format!("fleet/{fleet}/offload/1/{server}/{kind}/{name}/{robot}")
}

/// Refuses names that have another meaning in a key or in a path.
fn check_name(name: &str) -> Result<(), OffloadError> {
    let fits = name.len() <= 128 && name.chars().all(key::fits) && name.chars().any(|c| c != '.');
    fits.then_some(())
        .ok_or_else(|| OffloadError::Name(name.chars().take(128).collect()))
}
