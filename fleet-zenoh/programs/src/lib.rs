//! A fleet as processes: orchestrators, robots, and the program that people speak to them with.
//!
//! | program | what |
//! |---|---|
//! | `orchestrator` | gives tasks to robots, records who owns them, and answers clients |
//! | `robot` | a robot's node, with a [body](body::Body), or a [gateway] for VDA 5050 vehicles |
//! | `router` | passes on what programs say to each other that have no link |
//! | `scheduler` | searches for better plans, for the orchestrator that leads |
//! | `fleetctl` | submits tasks, lists, watches, cancels, drains, explains; issues certificates, checks maps |
//! | `offload` | an example service for edge servers and clouds, and the robot's end of it |
//! | `demo` | all of them on one machine |
//! | `simulate`, `solve` | the simulator and the planner of `fleet-simulator` |

#![forbid(unsafe_code)]

mod alerts;
pub mod answers;
mod api;
pub mod ask;
pub mod body;
pub mod cli;
mod crypto;
pub mod ctl;
pub mod demo;
mod events;
mod feed;
mod fleet_settings;
mod folder;
pub mod gateway;
mod health;
mod holds;
mod http_client;
mod jitter;
pub mod links;
pub mod log;
pub mod manifests;
pub mod map;
mod metrics;
mod mqtt;
pub mod names;
pub mod offload;
pub mod orchestrator;
mod out;
pub mod page;
pub mod placement;
pub mod realtime;
pub mod reports;
pub mod requests;
mod restore;
pub mod robot;
mod ros2;
mod rounds;
pub mod router;
pub mod say;
pub mod scheduler;
pub mod setup;
mod site;
pub mod stop;
mod traces;
pub mod update;
mod wire_format;

use std::fmt::Display;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::thread::{self, JoinHandle};

pub use fleet_site::Wrong;
use fleet_site::tasks;
use fleet_zenoh::site::node;
use fleet_zenoh::site::shared::{access, keys};

/// Ends a program: what went wrong goes to the standard error, and the exit code says that something did.
pub fn exit(result: Result<(), String>) -> std::process::ExitCode {
    let code = match result {
        Ok(()) => std::process::ExitCode::SUCCESS,
        Err(error) => {
            say::last_words(&error);
            std::process::ExitCode::FAILURE
        }
    };
    say::flush();
    code
}

/// Starts a thread that is called `name`.
fn spawn<T: Send + 'static>(
    name: &str,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<JoinHandle<T>, String> {
    let thread = thread::Builder::new().name(name.to_owned()).spawn(work);
    thread.map_err(|error| format!("no thread could be started: {error}"))
}

/// Reads a file. `None` if it has more than `most` bytes.
fn read_at_most(path: &Path, most: u64) -> io::Result<Option<Vec<u8>>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(most + 1).read_to_end(&mut bytes)?;
    Ok((bytes.len() as u64 <= most).then_some(bytes))
}

/// The error for a setting that `is` not what is `expected`.
fn must_be(field: &str, expected: impl Display, is: impl Display) -> Wrong {
    Wrong::new(field, format_args!("must be {expected}, but is {is}"))
}
