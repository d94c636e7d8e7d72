//! Loads in simulations: storms with loads, the promises B1 and B5, and what a person does about commitments.

mod checks;
mod draw;
mod stops;
mod tend;

pub(super) use checks::Checks;
pub(super) use stops::Stops;
pub(super) use tend::Tending;
