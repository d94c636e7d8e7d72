//! What the application says about the succession of witnesses.

use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::ids::NodeId;

/// The default patience is this many times [`Config::suspicion`].
const PATIENCE: u32 = 10;

/// How a fleet replaces its witnesses by itself. Give it to [`Node::manage_witnesses`](crate::Node::manage_witnesses).
///
/// A running robot takes the place of a witness that [hands over](crate::Node::hand_over), or that stays silent. The number
/// of witnesses stays the same, and each replacement needs a majority of them.
///
/// ```
/// use std::time::Duration;
///
/// use fleet_core::{Config, Node, Place, Robot, RobotId, RobotSpec, Succession};
///
/// let robot = Robot::new(RobotSpec::new(RobotId::from_u128(4), Place::at(0.0, 0.0)))?;
/// let mut config = Config::new(RobotId::from_u128(1).node());
/// config.witnesses = [1, 2, 3].map(|k| RobotId::from_u128(k).node()).into(); // only the first ones
/// let mut node = Node::robot(config, robot, 1)?;
/// node.manage_witnesses(Succession::default().after(Duration::from_secs(60)));
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Succession {
    patience: Option<Duration>,
    allowed: Option<Vec<NodeId>>,
    pub(super) is_unwilling: bool,
}

impl Succession {
    /// Sets how long a witness must be silent before it is replaced. Default: ten times [`Config::suspicion`], which is 30 s.
    /// Choose more than a restart, and than a usual outage.
    #[must_use]
    pub const fn after(mut self, silence: Duration) -> Self {
        self.patience = Some(silence);
        self
    }

    /// Lets only these robots become witnesses. The node then believes only them, and its present witnesses, when they tell
    /// it of another set. By default it believes every node.
    #[must_use]
    pub fn among(mut self, robots: impl IntoIterator<Item = NodeId>) -> Self {
        self.allowed = Some(robots.into_iter().collect());
        self
    }

    /// Keeps this robot from becoming a witness, for example because it has no journal. It still follows the changes.
    #[must_use]
    pub const fn never_this_robot(mut self) -> Self {
        self.is_unwilling = true;
        self
    }

    pub(super) fn patience(&self, config: &Config) -> Duration {
        self.patience.unwrap_or(config.suspicion * PATIENCE)
    }

    pub(crate) fn allows(&self, node: NodeId) -> bool {
        self.allowed
            .as_ref()
            .is_none_or(|allowed| allowed.contains(&node))
    }
}
