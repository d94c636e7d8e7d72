//! Which robot should do which task, and in what order.
//!
//! A plan gives no robot the right to act. What is due goes to the [market](super::market), or to the robots as advice.
//!
//! | module | what it does |
//! |---|---|
//! | `horizon` | keeps one plan for the fleet, and revises it |
//! | `pricing` | asks robots for the own prices that a revision needs |
//! | `delivery` | turns the plan into awards, lots and advice |
//! | `proposals` | asks a custom allocator in place of the horizon |

pub(super) mod delivery;
pub(super) mod horizon;
mod pricing;
pub(super) mod proposals;
