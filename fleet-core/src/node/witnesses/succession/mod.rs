//! The fleet moves the role of witness by itself, by the two steps of [`Node::change_witnesses`](crate::Node::change_witnesses).
//!
//! - The set of witnesses is a document of the store. The leader writes each step under the present edition, so each
//!   edition has one content, and any later leader takes the next step from there.
//! - The first version only repeats the set of the settings. It records that all nodes have stated that they follow.
//! - The second step waits until a majority of the old and of the new witnesses [agrees](crate::Node::can_complete_change).
//! - A node takes a newer edition from any node that it trusts, and writes it into its journal. It may skip editions: a witness that
//!   has missed some is like one that has missed frames.
//! - A robot that gets a seat learns from the others as a witness without memory does. One that loses its seat forgets.

mod handler;
mod message;
mod newcomer;
mod rotation;
mod rules;

pub(crate) use handler::{SuccessionHandler, stored_edition};
#[cfg(any(feature = "planted", feature = "sim"))]
pub(crate) use message::SuccessionMessage;
pub(crate) use message::{KIND, to_document};
pub(crate) use rotation::{Rotation, View};
pub use rules::Succession;
