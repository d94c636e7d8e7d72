//! The fencing token of a task.

use serde::{Deserialize, Serialize};

use crate::ids::NodeId;

/// The number of one period of ownership of a task. Each new owner gets a higher epoch, so witnesses and equipment can
/// refuse what a former owner still says or does.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Epoch {
    /// The main part of the number: one more than in the highest epoch of the task that the issuer knew.
    pub count: u32,
    /// The restart count that the issuer had. So a node that restarts without its memory never reuses an epoch.
    pub boot: u32,
    /// The node that gave out the epoch.
    pub issuer: NodeId,
}

impl Epoch {
    /// The epoch of a task that no robot has owned yet.
    pub const ZERO: Epoch = Epoch {
        count: 0,
        boot: 0,
        issuer: NodeId::from_u128(0),
    };

    /// Returns the next epoch, given out by `issuer` with the restart count `boot`.
    #[must_use]
    pub const fn next(self, boot: u32, issuer: NodeId) -> Self {
        Epoch {
            count: self.count.saturating_add(1),
            boot,
            issuer,
        }
    }
}
