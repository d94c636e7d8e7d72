//! Any node is a client of the witnesses: it sends them orders, and asks about tasks, robots and halts.
//!
//! As with [`Node::give_order`](crate::Node::give_order), the application repeats its call until that has the answer. The
//! node repeats the frame only within such a call, so a request that no witness has taken never acts after its caller has given
//! up. A halt, a submission or a cancellation that a witness has taken is different, since the caller may have been told so.
//! The node repeats such an order by itself, until a majority has it.

mod answers;
mod client;
mod message;
mod witness;

pub use answers::{RobotStatus, TaskEnd, TaskStatus};
pub(crate) use client::{Client, ClientHandler, HEAD};
pub(crate) use message::{KIND, RequestMessage};
pub(crate) use witness::Awaited;
