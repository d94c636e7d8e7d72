//! Who has halted what, and why.

use fleet_core::halt::Halt;
use fleet_core::{Node, UtcTime};
use serde::{Deserialize, Serialize};

use crate::names;

/// A halt, as the orchestrators keep it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct HaltRecord {
    /// The name by which `resume` ends this halt alone.
    pub name: String,
    /// Whether it is for the whole site, also for robots that join later.
    pub all: bool,
    /// The robots that it was given for, unless it is for all.
    pub robots: Vec<String>,
    /// The robots that people have resumed one by one. It does not cover them any more.
    pub resumed: Vec<String>,
    /// Whether only its name ends it.
    pub locked: bool,
    /// Who has given it, if that is known.
    pub by: Option<String>,
    /// Why it was given, if its author has said that.
    pub why: Option<String>,
    /// When it was given, in seconds since 1970, if that is known.
    pub at: Option<f64>,
    /// Whether the node that lists it hears no majority of the witnesses. The rest of the fleet may lack the halt then.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lacks_majority: bool,
}

impl HaltRecord {
    /// Returns whether it covers `robot`, which must be written as in the same answer.
    pub fn covers(&self, robot: &str) -> bool {
        let has = |robots: &[String]| robots.iter().any(|other| other == robot);
        (self.all || has(&self.robots)) && !has(&self.resumed)
    }

    /// Describes a `halt` that `node` lists.
    pub fn listed_by(halt: &Halt, node: &Node) -> Self {
        HaltRecord {
            lacks_majority: !node.hears_majority(),
            ..HaltRecord::of(halt)
        }
    }

    /// Describes a halt of a node.
    pub fn of(halt: &Halt) -> Self {
        let given = |text: &str| (!text.is_empty()).then(|| text.to_owned());
        HaltRecord {
            name: halt.id().to_string(),
            all: halt.is_of_site(),
            robots: halt.robots().map(names::robot).collect(),
            resumed: halt.released().map(names::robot).collect(),
            locked: halt.is_locked(),
            by: given(halt.author()),
            why: given(halt.reason()),
            at: halt.since().map(UtcTime::as_secs_f64),
            lacks_majority: false,
        }
    }
}
