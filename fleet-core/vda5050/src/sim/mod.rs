//! A simulated vehicle with the faults that real ones have, and storms of a fleet of them (feature `sim`).

mod broker;
mod connected;
mod faults;
mod fleet;
mod judge;
mod order;
mod person;
mod quirks;
mod report;
mod site;
mod storm;
mod unit;
mod vehicle;

pub use connected::ConnectedVehicle;
pub use faults::COVERED;
pub use quirks::Quirks;
pub use storm::{VehicleStorm, storm};
pub use vehicle::{Deed, SimulatedVehicle};
