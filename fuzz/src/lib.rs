//! What the targets share.

pub mod cluster;
mod input;
mod solve;
mod strict;

/// The network of the core's own tests.
#[path = "../../fleet-core/tests/shared/testbed.rs"]
pub mod testbed;

/// The files themselves: their crate would bring all that its programs draw with, which takes minutes to build.
#[path = "../../fleet-core/simulator/src/instances/mod.rs"]
pub mod instances;

pub use input::{Input, of_this_version};
pub use solve::solve;
