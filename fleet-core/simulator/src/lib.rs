//! The programs `simulate` and `solve`, and what they share with the studies: scenarios and their readers, the warehouse
//! generator, the report of a run, and how they are told to stop.

mod distinct;
pub mod events;
pub mod grants;
pub mod instances;
pub mod lockstep;
pub mod program;
pub mod readers;
pub mod run;
pub mod scenario;
pub mod simulate;
pub mod solve;
#[doc(hidden)]
pub mod study;
pub mod warehouse;

pub use fleet_live::report;
