//! The orders that found and recover a fleet without servers.

use fleet_core::output::Stranger;
use serde::{Deserialize, Serialize};

use super::halts::HaltRecord;
use super::question::{Question, Verb};
use crate::names;

/// Begins a new fleet that waits for a person. Most of its first witnesses must run.
///
/// The order is refused if a robot in reach has the data folder of a fleet. It takes a few seconds, and is refused
/// [for now](super::Problem) until it is done. So ask again, under the same id.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Found {}

impl Question for Found {
    type Answer = Founded;

    fn verb(&self) -> Verb {
        Verb::Found
    }
}

/// Gives new witnesses to a fleet that has lost the majority of its witnesses for good. The fleet begins with a locked halt.
///
/// Whatever only the lost witnesses knew is lost with them. The order is refused while the fleet has a majority, and is
/// repeated as [`Found`] is.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Recover {
    /// The name of a witness that runs, and has kept its data folder.
    pub from: String,
}

impl Recover {
    /// Creates the order.
    pub fn new(from: &str) -> Self {
        Recover {
            from: from.to_owned(),
        }
    }
}

impl Question for Recover {
    type Answer = Founded;

    fn verb(&self) -> Verb {
        Verb::Recover
    }
}

/// The answer to [`Found`] and [`Recover`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Founded {
    /// The witnesses with which the fleet begins.
    pub witnesses: Vec<String>,
    /// The locked halt of a recovery.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub halt: Option<HaltRecord>,
}

/// A robot that is kept out, because its data folder is of another fleet, or of a witness that a recovery has replaced.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct ForeignFolder {
    /// The name of the robot.
    pub robot: String,
    /// The number of open tasks in the folder.
    pub tasks: u32,
    /// The number of halts in the folder.
    pub halts: u32,
}

impl ForeignFolder {
    /// Describes what a node has learned of a `stranger`.
    pub fn of(stranger: Stranger) -> Self {
        ForeignFolder {
            robot: names::node(stranger.node),
            tasks: stranger.tasks,
            halts: stranger.halts,
        }
    }
}

impl std::fmt::Display for ForeignFolder {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let ForeignFolder { robot, tasks, halts } = self;
        write!(
            f,
            "the data folder of {robot} is of another fleet, or from before a recovery. It holds {tasks} open tasks and {halts} halts, which this \
             fleet may lack. To let {robot} join, stop it, move the folder aside, and start it again"
        )
    }
}
