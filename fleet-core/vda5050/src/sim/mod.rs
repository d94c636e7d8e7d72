//! A simulated vehicle with the faults that real ones have, and storms of a fleet of them (feature `sim`).

mod broker;
mod faults;
mod judge;
mod network;
mod order;
mod person;
mod report;
mod site;
mod storm;
mod vehicle;
mod world;

pub use faults::COVERED;
pub use storm::storm;
pub use vehicle::{Deed, Quirks, SimulatedVehicle};
