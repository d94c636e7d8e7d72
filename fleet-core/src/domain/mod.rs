//! The types that all other rooms speak of: tasks, robots, places, times, bids, and what is recorded of them.
//!
//! This room imports no other. The root of the crate names each of its modules, so their paths are `crate::task` and
//! the like.

pub mod ability;
pub(crate) mod action;
pub(crate) mod bid;
#[doc(hidden)]
pub mod bundle;
pub(crate) mod condition;
pub(crate) mod custom;
pub(crate) mod details;
pub(crate) mod edition;
pub(crate) mod epoch;
pub(crate) mod features;
pub(crate) mod fingerprint;
pub(crate) mod holdup;
pub(crate) mod identity;
pub mod ids;
pub(crate) mod invalid;
pub mod limits;
pub(crate) mod load;
pub(crate) mod objective;
pub(crate) mod overrun;
pub(crate) mod panics;
pub(crate) mod place;
pub mod precedence;
pub(crate) mod pricing;
pub(crate) mod quorum;
pub(crate) mod random;
pub(crate) mod record;
pub(crate) mod regime;
pub(crate) mod robot;
pub(crate) mod sorted;
pub(crate) mod standing;
pub(crate) mod stop_result;
pub(crate) mod task;
pub(crate) mod time;
pub(crate) mod waiting;
