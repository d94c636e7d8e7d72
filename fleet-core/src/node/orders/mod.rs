//! People's [orders](crate::orders): how they reach a witness, and how a majority confirms them.
//!
//! An order is carried out only within a call that gives it. So one that its caller has given up never acts later. The node
//! stores receipts and confirms effects by itself.

pub(crate) mod confirmation;
pub(crate) mod effect;
pub(crate) mod intake;
pub(crate) mod pending;
pub(crate) mod requests;
pub(crate) mod storing;
pub(crate) mod task_change;
