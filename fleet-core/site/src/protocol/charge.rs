//! The order that sends robots to charge.

use serde::{Deserialize, Serialize};

use super::checks::check_names;
use super::question::{Question, Verb};
use crate::Wrong;

/// Sends robots to charge. Each finishes the task that it has begun, charges, and then works again.
///
/// The answer comes when all have confirmed the order. If one cannot charge, the error names it. The others still go.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Charge {
    /// The names of the robots.
    pub robots: Vec<String>,
}

impl Charge {
    /// Creates the order for the robots of these names.
    pub fn new(robots: Vec<String>) -> Self {
        Charge { robots }
    }
}

impl Question for Charge {
    type Answer = Charging;

    fn verb(&self) -> Verb {
        Verb::Charge
    }

    fn check(&self) -> Result<(), Wrong> {
        check_names("robots", &self.robots)
    }
}

/// The answer to [`Charge`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Charging {
    /// The robots that have confirmed the order.
    pub robots: Vec<String>,
}
