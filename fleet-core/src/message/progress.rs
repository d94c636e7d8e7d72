//! How robots are getting on. Only nodes that state the feature get these frames.

use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::ids::TaskId;
use crate::overrun::Overrun;

pub(crate) const KIND: u8 = 89;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum ProgressMessage {
    /// A robot tells the witnesses after each heartbeat that it is overdue, and once that it no longer is.
    Overdue {
        /// The restart count of the robot, and the number of the heartbeat.
        beat: (u32, u32),
        overrun: Option<Overrun>,
    },
    /// The leader tells a robot how long the last of the other robots of its team needs at least to reach its first stop.
    TeamDue(TaskId, Duration),
}
