//! The event log of a simulated run. All else here is that of [`fleet_site::events`].

mod simulated;

pub use fleet_site::events::*;
pub use simulated::SimulatedLog;
