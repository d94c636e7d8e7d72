//! What the targets share.

pub mod cluster;
mod input;
mod solve;

/// The files themselves: their crate would bring all that its programs draw with, which takes minutes to build.
#[path = "../../examples/src/instances/mod.rs"]
pub mod instances;

pub use input::Input;
pub use solve::solve;
