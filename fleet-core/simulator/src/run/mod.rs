//! A run of a scenario: what was chosen, what happened, what it comes to.
//!
//! [`Choices`] turn a [`Scenario`](crate::scenario::Scenario) into a [`Setup`](fleet_core::sim::Setup), a [`Recorder`] watches the
//! simulation, a [`Summary`] counts what it saw, and [`report`] tells it as a [`Report`](crate::report::Report).

mod choices;
mod recorder;
mod summary;
mod trace;

pub use choices::{Allocator, Choices, ObjectiveChoice, Settings, Strategy, UrgencyChoice};
pub use fleet_live::run::{Class, Compute, Messages, Spread, Tasks, clock, tell_history};
pub use recorder::Recorder;
pub(crate) use summary::results;
pub use summary::{Summary, facts, report, rows};
pub use trace::Trace;
