//! Which orders a witness takes from other nodes.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::order::Command;
use crate::ids::NodeId;

/// One thing that robots may ask of their fleet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Right {
    /// To submit tasks, and to learn how tasks have ended.
    Submit,
    /// To cancel any task.
    Cancel,
    /// To halt any robot.
    Halt,
    /// To end halts, also those of people.
    Resume,
    /// To list the robots, and to learn how tasks have ended.
    List,
}

impl Right {
    /// Returns the right's name in files, such as `submit`.
    pub const fn name(self) -> &'static str {
        match self {
            Right::Submit => "submit",
            Right::Cancel => "cancel",
            Right::Halt => "halt",
            Right::Resume => "resume",
            Right::List => "list",
        }
    }

    /// `None` for a command that only trusted nodes may give.
    pub(crate) const fn needed_for(command: &Command) -> Option<Right> {
        match command {
            Command::Submit(_) => Some(Right::Submit),
            Command::Cancel(_) => Some(Right::Cancel),
            Command::Halt(_) => Some(Right::Halt),
            Command::Resume(_) => Some(Right::Resume),
            _ => None,
        }
    }
}

/// What a witness lets other nodes [ask](crate::Node::send_order) of it. By default nothing.
///
/// ```
/// use fleet_core::orders::{Right, Rights};
///
/// let rights = Rights::default().with(Right::Submit).with(Right::Halt);
/// assert!(rights.robots_may(Right::Halt) && !rights.robots_may(Right::Resume));
/// ```
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Rights {
    trusts_all: bool,
    of_robots: Vec<Right>,
    trusted: Vec<NodeId>,
}

impl Rights {
    /// Lets every node give every order, and [observe](crate::Node::observer) the fleet.
    pub fn all() -> Self {
        Rights {
            trusts_all: true,
            ..Rights::default()
        }
    }

    /// Gives all robots this right too.
    #[must_use]
    pub fn with(mut self, right: Right) -> Self {
        self.of_robots.push(right);
        self
    }

    /// Lets these nodes give every order, and observe the fleet.
    #[must_use]
    pub fn trusting(mut self, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        self.trusted.extend(nodes);
        self
    }

    /// Returns whether all robots have this right.
    pub fn robots_may(&self, right: Right) -> bool {
        self.trusts_all || self.of_robots.contains(&right)
    }

    pub(crate) fn trusts(&self, node: NodeId) -> bool {
        self.trusts_all || self.trusted.contains(&node)
    }

    /// Whether `node` may do what needs `right`, or trust if that is `None`.
    pub(crate) fn allow(&self, node: NodeId, right: Option<Right>) -> bool {
        self.trusts(node) || right.is_some_and(|right| self.robots_may(right))
    }
}
