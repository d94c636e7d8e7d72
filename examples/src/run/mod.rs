//! A run of a scenario: what was chosen, what happened, what it comes to.
//!
//! [`Choices`] turn a [`Scenario`](crate::scenario::Scenario) into a [`Setup`](fleet_core::sim::Setup), a [`Recorder`] watches the
//! simulation, a [`Summary`] counts what it saw, and [`report`] tells it as a [`Report`](crate::report::Report).

mod choices;
mod logged;
mod recorder;
mod resources;
mod rows;
mod story;
mod summary;
mod trace;

pub use choices::{Allocator, Choices, ObjectiveChoice, Settings, Strategy, UrgencyChoice, first_name};
pub use logged::{report_of_history, tell_history};
pub use recorder::Recorder;
pub(crate) use resources::Figures;
pub use rows::{clock, facts, rows};
pub use story::report;
pub use summary::{Class, Compute, Messages, Spread, Summary, Tasks};
pub use trace::Trace;
