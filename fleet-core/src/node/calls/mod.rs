//! The methods of [`Node`](super::Node) and of [`Turn`](turn::Turn), with one file for each subject.
//!
//! A call records its input, and then passes it to a part or to the [routing](super::routing).

// The API documentation shows the subjects in this order, which the blank lines keep.
mod create;

mod inputs;

mod joining;

mod bodies;

mod robot;

mod orders;

mod requests;

mod tasks;

mod fleet;

mod witnesses;

mod resources;

mod traffic;

mod settings;

mod updates;

mod planning;

mod diagnostics;

mod robot_loop;
#[cfg(feature = "sim")]
mod simulator;
mod single_commands;
pub(crate) mod turn;
