//! Decides where the software of a fleet runs, and updates it in stages.

pub mod placement;
pub mod rollout;
