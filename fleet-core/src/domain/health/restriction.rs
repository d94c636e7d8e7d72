//! What a robot in bad health must not do.

use core::fmt;

use serde::{Deserialize, Serialize};

use crate::ability::{Abilities, Ability};

/// What bad health means for all tasks of a robot.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Effect {
    /// The robot works on.
    #[default]
    None,
    /// The robot takes no tasks. It finishes those that it has begun, and hands over the others.
    Drain,
    /// The robot takes no tasks, hands over all that it has, and stands still. It does not drive to a charger or a refuge,
    /// or out of a resource.
    Abort,
}

/// What a robot must not do. The default forbids nothing.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Restriction {
    /// The effect on all tasks.
    pub effect: Effect,
    /// Abilities that the robot has lost. It hands over each task that needs one, also a begun task.
    pub lost: Abilities,
}

impl Restriction {
    /// Creates a restriction.
    pub fn new(effect: Effect, lost: impl IntoIterator<Item = Ability>) -> Self {
        Restriction {
            effect,
            lost: lost.into_iter().collect(),
        }
    }

    /// Returns whether nothing is forbidden.
    pub fn is_none(&self) -> bool {
        self.effect == Effect::None && self.lost.is_empty()
    }

    /// Whether the robot must hand over a task with these needs.
    pub(crate) fn forbids(&self, needs: &Abilities, is_begun: bool) -> bool {
        let least = if is_begun { Effect::Abort } else { Effect::Drain };
        self.effect >= least || !self.lost.is_disjoint(needs)
    }
}

impl fmt::Display for Restriction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.effect != Effect::None {
            return f.write_str("takes no tasks");
        }
        let mut lost = self.lost.iter();
        let Some(first) = lost.next() else {
            return f.write_str("takes all tasks");
        };
        write!(f, "takes no tasks that need {first}")?;
        lost.try_for_each(|ability| write!(f, " or {ability}"))
    }
}
