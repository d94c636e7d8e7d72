//! What people write and read at a site. This crate needs neither Zenoh nor the simulator.

pub mod names;
mod wrong;

pub use wrong::Wrong;
