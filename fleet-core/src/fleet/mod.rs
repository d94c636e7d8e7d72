//! What all nodes of a fleet share: its settings, its members, its documents, and the events that a node reports.

pub(crate) mod agreement;
pub(crate) mod config;
pub(crate) mod context;
pub mod membership;
pub mod output;
pub mod pattern;
pub mod settings;
pub mod store;
