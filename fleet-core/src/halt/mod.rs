//! Halts: records of who has ordered which robots to stand still, and why.
//!
//! A robot moves only while no halt covers it. People give and end halts by [orders](crate::orders), and
//! [`Node::halts`](crate::Node::halts) lists those in force.
//!
//! **A halt is no safety function of a machine.** It needs a network and running programs.

mod record;
mod table;

pub use record::{Halt, HaltId, Resume};
pub(crate) use table::Table;
