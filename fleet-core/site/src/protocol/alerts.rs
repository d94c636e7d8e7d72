//! The order that acknowledges an alert of the live page.

use serde::{Deserialize, Serialize};

use super::question::{Question, Verb};

/// Tells all operators that the caller has seen an alert. It holds for each robot, task or program of the alert until
/// that is out of the trouble.
///
/// The leader refuses it [for now](super::Problem) until a majority has stored it. So ask again.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Acknowledge {
    /// The id of the alert, such as `halted`, or that of an incident.
    pub alert: String,
    /// The robots, tasks or programs that the caller has seen in the alert. `None` for all that it has now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub names: Option<Vec<String>>,
}

impl Acknowledge {
    /// Creates the order, for all that the alert has now.
    pub fn new(alert: &str) -> Self {
        Acknowledge {
            alert: alert.to_owned(),
            names: None,
        }
    }
}

impl Question for Acknowledge {
    type Answer = Acknowledged;

    fn verb(&self) -> Verb {
        Verb::Acknowledge
    }
}

/// Who has last acknowledged an alert, and when. This is the answer to [`Acknowledge`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Acknowledged {
    /// The id of the alert.
    pub alert: String,
    /// The name of the caller.
    pub by: String,
    /// Seconds since 1970.
    pub at: f64,
    /// For how many of the alert's robots, tasks or programs it holds.
    pub total: usize,
}
