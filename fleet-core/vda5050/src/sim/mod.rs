//! A simulated vehicle with the faults that real ones have, and storms of a fleet of them (feature `sim`).

mod broker;
mod connected;
mod faults;
mod fleet;
mod judge;
mod order;
mod person;
mod report;
mod site;
mod storm;
mod vehicle;

pub use connected::ConnectedVehicle;
pub use faults::COVERED;
pub use storm::{VehicleStorm, storm};
pub use vehicle::{Deed, Quirks, SimulatedVehicle};
