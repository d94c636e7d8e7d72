//! Resources in the simulator: storms with resources, and their promises.

mod access;
mod bodies;
mod checks;
mod draw;
mod halts;
mod rescue;
mod waits;
mod watched;

pub use checks::COVERED_RESOURCES;
pub(super) use checks::Checks;
pub(super) use watched::Sighting;
