//! How far a robot has come with its halts.

use serde::{Deserialize, Serialize};

/// Whether a robot stands still because [people want it so](crate::Turn::halt).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum HaltState {
    /// The robot may move.
    Free,
    /// The robot was told to stand still, and has not confirmed that.
    Halting,
    /// The robot has confirmed its halt. [`Node::stands_still`](crate::Node::stands_still) says whether its body has too.
    Halted,
    /// The robot was told to go on, and has not confirmed that: it may still stand.
    Resuming,
}

impl HaltState {
    /// Returns the state's name in files and tables, such as `halting`.
    pub const fn name(self) -> &'static str {
        match self {
            HaltState::Free => "free",
            HaltState::Halting => "halting",
            HaltState::Halted => "halted",
            HaltState::Resuming => "resuming",
        }
    }
}
