//! Loads that are stranded on robots, and the orders that get them off.

use std::fmt;

use fleet_core::Node;
use fleet_core::ledger::Commitment;
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

use super::checks::{check_name, check_required};
use super::question::{Question, Verb};
use crate::tasks::json::{Label, Location};
use crate::{Wrong, names};

/// A load that a robot may carry, and that no task moves on. As text it is a sentence for people.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct StrandedLoad {
    /// The robot.
    pub robot: String,
    /// The task that the robot picked it up for. `None` stands for what finished tasks have left on the robot.
    pub task: Option<String>,
    /// The amounts.
    pub load: Vec<f64>,
    /// `false` if the robot stopped while it picked up or put down.
    pub certain: bool,
    /// Where the robot is, or was last heard.
    #[serde(flatten)]
    pub location: Location,
}

impl StrandedLoad {
    /// Describes the load of a commitment.
    pub fn of(commitment: &Commitment, map: Option<&SiteMap>) -> Self {
        StrandedLoad {
            robot: names::robot(commitment.robot()),
            task: commitment.task().map(names::task),
            load: commitment.load().amounts(),
            certain: commitment.is_certain(),
            location: Location::of(commitment.place(), map),
        }
    }

    /// Describes all stranded loads that the witness `node` knows.
    pub fn all(node: &Node, map: Option<&SiteMap>) -> Vec<Self> {
        let loads = node.stranded_loads();
        loads.iter().map(|load| StrandedLoad::of(load, map)).collect()
    }
}

impl fmt::Display for StrandedLoad {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let amounts: Vec<String> = self.load.iter().map(f64::to_string).collect();
        let carries = if self.certain { "carries" } else { "may carry" };
        let task = self.task.as_deref().unwrap_or("finished tasks");
        write!(
            f,
            "{} {carries} the load of {task} ({}), at ",
            self.robot,
            amounts.join(", ")
        )?;
        let Location { x, y, level, site } = &self.location;
        let (x, y) = (x.unwrap_or_default(), y.unwrap_or_default());
        match (site, level) {
            (Some(Label::Name(name)), _) => f.write_str(name),
            (Some(number), _) => write!(f, "#{number}"),
            (None, Some(level)) => write!(f, "({x:.1}, {y:.1}, {level})"),
            (None, None) => write!(f, "({x:.1}, {y:.1})"),
        }
    }
}

/// Tells the fleet that a person has taken a stranded load off a robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Clear {
    /// The name of the robot.
    pub robot: String,
    /// The task of the load. Without one, the order is for all stranded loads of the robot, and for what finished tasks
    /// have left on it.
    pub task: Option<String>,
    /// The person has taken the load to the last stop of `task`. That task is done then, unless it had ended.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub delivered: bool,
}

impl Clear {
    /// Creates the order for the robot and the task of these names.
    pub fn new(robot: String, task: Option<String>) -> Self {
        Clear {
            robot,
            task,
            delivered: false,
        }
    }
}

impl Question for Clear {
    type Answer = Cleared;

    fn verb(&self) -> Verb {
        Verb::Clear
    }

    fn check(&self) -> Result<(), Wrong> {
        check_required("robot", &self.robot)?;
        match &self.task {
            Some(task) => check_name("task", task),
            None if self.delivered => Err(Wrong::new("task", "is missing: name the task that was delivered")),
            None => Ok(()),
        }
    }

    fn is_best(answer: &Self::Answer) -> bool {
        !answer.cleared.is_empty() || answer.delivered
    }
}

/// The answer to [`Clear`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Cleared {
    /// The loads that are cleared. It is empty if the robot had none.
    pub cleared: Vec<StrandedLoad>,
    /// Whether the load counts as delivered.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub delivered: bool,
}

/// Lets a robot take its stranded load to another place, by a new task. The task of the load is cancelled if it still waits for
/// that robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Unload {
    /// The name of the robot.
    pub robot: String,
    /// The task of the load. It is needed only if the robot has several loads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub task: Option<String>,
    /// The name of the place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub site: Option<Label>,
    /// Metres, on its level.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub x: Option<f64>,
    /// Metres.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub y: Option<f64>,
    /// The level, if the map has levels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Label>,
    /// What the robot does there. By default it is the action with which its task would have put the load down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub action: Option<String>,
}

impl Unload {
    /// Creates the order for the robot and the task of these names. Set `site`, or `x` and `y`.
    pub fn new(robot: String, task: Option<String>) -> Self {
        Unload {
            robot,
            task,
            ..Unload::default()
        }
    }

    /// Returns where the load goes.
    pub fn location(&self) -> Location {
        Location {
            x: self.x,
            y: self.y,
            level: self.level.clone(),
            site: self.site.clone(),
        }
    }
}

impl Question for Unload {
    type Answer = Unloading;

    fn verb(&self) -> Verb {
        Verb::Unload
    }
}

/// The answer to [`Unload`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Unloading {
    /// The name of the task that puts the load down.
    pub task: String,
    /// The load.
    pub load: StrandedLoad,
}
