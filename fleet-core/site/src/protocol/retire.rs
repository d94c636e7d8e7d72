//! The order that retires a robot.

use serde::{Deserialize, Serialize};

use super::question::{Question, Verb};

/// Says that a robot is switched off, and that a person has taken it off the floor. The floor and the resources that it
/// holds are free at once. Answers leave the robot out until it reports again.
///
/// The leader refuses a robot that is heard, that has a load, or for which a task waits. It refuses the order
/// [for now](super::Problem) until a majority has stored it. So ask again.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Retire {
    /// The name of the robot.
    pub robot: String,
}

impl Retire {
    /// Creates the order.
    pub fn new(robot: &str) -> Self {
        Retire {
            robot: robot.to_owned(),
        }
    }
}

impl Question for Retire {
    type Answer = Retired;

    fn verb(&self) -> Verb {
        Verb::Retire
    }
}

/// The answer to [`Retire`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Retired {
    /// The name of the robot.
    pub robot: String,
}
