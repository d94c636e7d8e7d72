//! The simulation follows the witnesses of a fleet that replaces them, and storms such a fleet.

mod folders;
mod state;
mod storm;

pub(super) use state::State;
pub use storm::COVERED_SUCCESSION;
