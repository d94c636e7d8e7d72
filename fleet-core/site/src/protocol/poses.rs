//! The order that ends the doubt about a pose.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::checks::listed;
use super::question::{Question, Verb};
use crate::Wrong;
use crate::tasks::Fields;

/// Says that robots are where their doubted poses say. Their former floor is then free. It has either `robots` or `all`.
///
/// The answer comes when all have received the order. If a named robot has no doubted pose, none is confirmed.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct ConfirmPose {
    /// The names of the robots.
    pub robots: Vec<String>,
    /// Whether the order is for all robots whose pose is doubted now.
    pub all: bool,
}

impl ConfirmPose {
    /// Reads the order as an orchestrator does.
    ///
    /// # Errors
    /// Names the first key that is unknown or wrong.
    pub fn read(value: &Value) -> Result<Self, Wrong> {
        let fields = Fields::of(value)?;
        fields.only(&["robots", "all"])?;
        let all = fields.flag("all")?;
        let robots = match all {
            false => listed(&fields, "robots")?,
            true if fields.list("robots")?.is_empty() => Vec::new(),
            true => return Err(Wrong::new("all", "cannot be combined with robots")),
        };
        Ok(ConfirmPose { robots, all })
    }
}

impl Question for ConfirmPose {
    type Answer = PoseConfirmed;

    fn verb(&self) -> Verb {
        Verb::ConfirmPose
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
