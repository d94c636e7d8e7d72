//! A run of a fleet, real or simulated: what happened, and what it comes to.
//!
//! A [`RunLog`] is told what happens. It counts the [`Results`], and makes the [`Report`](crate::report::Report). The
//! simulator fills one as it runs, and [`tell_history`] fills one from the event log of a site.

mod figures;
mod log;
mod logged;
mod resources;
mod results;
mod rows;
mod service;
mod story;

pub use figures::{Class, Compute, Messages, Spread, Tasks};
pub use log::{Doing, RunLog};
pub use logged::{tell_history, write_history};
pub use resources::ResourceFigures;
pub use results::Results;
pub use rows::clock;
pub use service::{Lateness, Throughput};
