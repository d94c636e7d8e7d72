//! Staged updates of the robots' software or settings files.
//!
//! The witnesses keep one [`Rollout`]. The leader stores each decision with a majority before it tells a robot. So any
//! witness can continue, and two leaders cannot both take robots out of service.
//!
//! - **Operators** give a [`Command`] to [`Turn::command_rollout`](crate::Turn::command_rollout).
//! - **A robot** takes part once it calls [`Turn::set_software`](crate::Turn::set_software). Its program does each [`Job`]
//!   from [`Turn::take_update_job`](crate::Turn::take_update_job). The node drains and charges the robot first.
//!
//! A file is known by its hash. If a rollout brings another file under the version of the last one, each robot that has
//! the old file goes back, installs the new one, and proves it like any other robot.
//!
//! The leader looks at the rollout twice per heartbeat. For n robots that costs O(n log n), and O(n log n) more for each
//! robot that it admits. Each decision stores the whole rollout, about 35 bytes per robot.

mod command;
mod leader;
mod message;
mod plan;
mod rules;
mod state;
#[cfg(test)]
mod tests;
mod updater;
mod verdict;
mod view;

pub use command::{Command, CommandError, Resume};
pub(crate) use leader::Leader;
pub(crate) use message::Message;
pub use plan::{Artefact, Group, OnFailure, Plan, Threshold, check_version};
pub use rules::Wait;
pub use state::{Fault, Outcome, Progress, Rollout, Stage, Step};
pub(crate) use updater::{Condition, Updater};
pub use updater::{Job, Software};
pub(crate) use view::View;

/// The kind of the frames.
pub(crate) const KIND: u8 = 66;
/// The name of the document in which the witnesses keep the rollout.
pub const DOCUMENT: &str = "rollout";
/// The largest number of robots in a rollout.
pub const ROBOTS: usize = 1_000;
