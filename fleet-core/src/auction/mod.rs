//! Decides which robot should do which task: what a task costs a robot, and the auctions and searches that compare these costs.
//!
//! These are computations on plain values. They need no node, and send no message.

pub mod allocate;
pub(crate) mod computation;
pub mod schedule;
pub mod travel;
