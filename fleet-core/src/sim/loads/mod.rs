//! Loads in simulations: storms with loads, the promise B1, and what a person does about commitments.

mod checks;
mod draw;
mod tend;

pub(super) use checks::Checks;
pub(super) use tend::Tending;
