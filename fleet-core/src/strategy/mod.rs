//! How tasks get to robots while a fleet works.
//!
//! Under the centralized strategy, the leader's [`coordinator`] awards the tasks. Under the distributed strategy, robots
//! choose their tasks by themselves, which is in [`distributed`]. The hybrid strategy uses both: robots choose, and the
//! coordinator advises them.

pub(crate) mod coordinator;
mod distributed;

pub(crate) use distributed::{Claims, Distributed, Recalled, Robot};
