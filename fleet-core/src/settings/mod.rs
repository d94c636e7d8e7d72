//! The settings of a whole fleet, which people change while it works.
//!
//! [`FleetSettings`] is one [document](crate::store) with all values and their history, so a node never has half of a
//! change. A robot takes each value from the last of these layers that sets it: the default of the [`Parameter`], the
//! fleet, a group of the robot, the robot itself.
//!
//! A staged version that sets the built-in `promote_after` is *on trial*. The leader promotes it when each robot of its
//! group has been healthy on it for this many seconds: to the next group in `promote_through`, or to all robots. The
//! leader rolls it back if one of them becomes unhealthy, or is `promote_timeout` seconds late. A version can be staged
//! only if its group runs each value that it changes.
//!
//! The settings also have parts of the site: see [`Section`]. These are for all robots, and cannot be staged.
//!
//! The parameter `speed` limits a robot's speed: see [`Parameters::speed_limit`].
//!
//! # Example
//! ```
//! use fleet_core::settings::{Change, FleetSettings, Item, Key, Layer, Parameter, Value};
//! use fleet_core::{Config, Euclidean, Node, NodeId, RobotId, Time};
//!
//! let (id, robot) = (NodeId::from_u128(1), RobotId::from_u128(2));
//! let mut node = Node::coordinator(Config::new(id), id, 1)?;
//!
//! let mut change = Change::new(node.fleet_settings(), "alice", "a worn wheel");
//! let speed = Parameter::new(Value::from(1.5)).with_range(Some(0.1), Some(2.0));
//! change.set(Key::Parameter("speed".into()), Item::Parameter(speed));
//! change.set(Key::Value(Layer::Robot(robot), "speed".into()), Item::Value(0.5.into()));
//! node.change_settings(Time::ZERO, &change, &mut Euclidean)?;
//!
//! assert_eq!(node.fleet_settings().parameters(robot).get("speed"), Some(&0.5.into()));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub(crate) mod built_in;
mod canaries;
mod history;
mod layers;
mod site;
mod stages;
mod trial;
mod value;

use alloc::string::String;

pub use history::{Change, FleetSettings, Revision};
pub use layers::{Item, Key, Layer, Parameters, Values, differences};
use site::Placed;
pub use site::Section;
pub(crate) use trial::{Trial, Verdict};
pub use value::{Parameter, Value};

use crate::document_limits::WriteError;

/// The name of the settings in the [store](crate::store).
pub const DOCUMENT: &str = "shared/settings";

/// Why the settings do not take a change.
#[derive(Clone, PartialEq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SettingsError {
    /// Somebody else has changed the settings since the writer read them.
    #[error("the settings have version {present}, not {expected}: look at them, and make the change again")]
    Conflict {
        /// The version that the change is for.
        expected: u64,
        /// The version of the settings.
        present: u64,
    },
    /// A value is not valid.
    #[error("{key}: {problem}")]
    Invalid {
        /// Where the value is, as in `group.night.speed`.
        key: String,
        /// What is wrong with it.
        problem: String,
    },
    /// The document is damaged, or a later release has written it.
    #[error("this release cannot read the settings of the fleet: upgrade it")]
    Unreadable,
    /// The store does not take the write.
    #[error(transparent)]
    Store(#[from] WriteError),
}

pub(crate) fn invalid(key: impl core::fmt::Display, problem: impl Into<String>) -> SettingsError {
    SettingsError::Invalid {
        key: alloc::format!("{key}"),
        problem: problem.into(),
    }
}
