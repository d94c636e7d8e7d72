//! The order that ends the doubt about a pose.

use serde::{Deserialize, Serialize};

use super::checks::check_names;
use super::question::{Question, Verb};
use crate::Wrong;

/// Says that robots are where their doubted poses say. Their former floor is then free. It has either `robots` or `all`.
///
/// The answer comes when all have received the order. If a named robot has no doubted pose, none is confirmed.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct ConfirmPose {
    /// The names of the robots.
    pub robots: Vec<String>,
    /// Whether the order is for all robots whose pose is doubted now.
    pub all: bool,
}

impl Question for ConfirmPose {
    type Answer = PoseConfirmed;

    fn verb(&self) -> Verb {
        Verb::ConfirmPose
    }

    fn check(&self) -> Result<(), Wrong> {
        match self.all {
            false => check_names("robots", &self.robots),
            true if self.robots.is_empty() => Ok(()),
            true => Err(Wrong::new("all", "cannot be combined with robots")),
        }
    }
}

/// The answer to [`ConfirmPose`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct PoseConfirmed {
    /// The robots whose doubt has ended.
    pub robots: Vec<String>,
}
