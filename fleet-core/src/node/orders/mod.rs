//! The state machine of [orders](crate::orders).
//!
//! An order is carried out only within a call that gives it. So one that its caller has given up never acts later. The node
//! stores receipts and confirms effects by itself.

mod act;
mod awaited;
mod calls;
mod effect;
mod loads;
mod pending;
mod storing;
mod tasks;

pub(super) use pending::Orders;
