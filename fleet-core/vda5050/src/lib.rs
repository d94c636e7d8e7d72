//! A vehicle that speaks VDA 5050 2.0, 2.1 or 3.0, as the [`Body`](fleet_core::Body) of a robot.
//!
//! A [`Vehicle`] is a state machine without I/O. Give it the messages of the vehicle's MQTT topics, publish what it
//! returns, and let a [`Pilot`](fleet_core::Pilot) command it.
//!
//! ```
//! use fleet_core::{Body, Time};
//! use fleet_vda5050::{Address, Dialect, Vehicle};
//!
//! let mut vehicle = Vehicle::new(Address::new("acme", "a1")?, Dialect::default(), 7)?;
//! assert_eq!(vehicle.subscriptions()[0], "uagv/v2/acme/a1/state");
//! vehicle.handle_connected();
//! vehicle.look(Time::ZERO);
//! assert_eq!(vehicle.poll_output().unwrap().topic, "uagv/v2/acme/a1/instantActions");
//! assert_eq!(vehicle.trouble().unwrap().to_string(), "the vehicle has sent no state");
//! # Ok::<(), String>(())
//! ```
//!
//! # Why work is not done twice
//! A vehicle carries out the released part of its order, the *base*, also when its link is lost. So:
//!
//! - Work is an order of its own: one node with one action. It is sent only when a majority has stored the commitment.
//! - Only one message waits for its confirmation. If it is not wanted any more, or another process may have sent one, a *barrier*
//!   follows: an order that asks nothing. When the state shows that, no earlier message can come. Before a barrier that could follow
//!   work, the states of five seconds are read.
//! - The id of an action names the work, and the id of each other order says how the latest work has ended. So another
//!   process can read from the vehicle's state what has happened.
//!
//! This needs one connection for each vehicle, with a fixed client id and a clean session. Nobody else may publish
//! orders, and the broker must not keep them for later.

mod actions;
mod brake;
mod dialect;
mod drive;
mod factsheet;
mod ids;
mod json;
mod layout;
mod link;
mod message;
mod mode;
mod orders;
#[cfg(feature = "sim")]
pub mod sim;
mod state;
mod trouble;
mod vehicle;
mod write;

pub use dialect::{ActionSettings, Address, Dialect, Version};
pub use factsheet::Factsheet;
pub use link::{MESSAGE_BYTES, Publish};
pub use state::State;
pub use trouble::Trouble;
pub use vehicle::Vehicle;
