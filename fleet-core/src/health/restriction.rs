//! What a robot in bad health must not do, and how the witnesses learn of that.
//!
//! The robot introduces itself again with other abilities. So earlier builds understand that an ability is lost.

use alloc::format;
use core::fmt;

use serde::{Deserialize, Serialize};

use crate::ability::{Abilities, Ability};
use crate::limits;
use crate::robot::Robot;

/// The prefix that a lost ability gets in the robot's introduction.
const LOST: &str = "robot.lost.";
/// The ability by which a robot says that it takes no tasks.
const UNFIT: &str = "robot.unfit";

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

    /// The robot as it introduces itself. A marker that does not fit is left out: the robot declines in any case.
    pub(crate) fn encode(&self, robot: &Robot) -> Robot {
        let kept = robot.abilities().difference(&self.lost).cloned();
        let unfit = (self.effect != Effect::None).then(|| UNFIT.into());
        let lost = self.lost.iter().map(|ability| format!("{LOST}{ability}"));
        let markers = unfit
            .into_iter()
            .chain(lost)
            .filter_map(|name| Ability::try_from(name).ok());
        robot
            .clone()
            .with_abilities(kept.chain(markers).take(limits::ABILITIES).collect())
    }

    /// Splits an introduction into the robot with its remaining abilities, and its restriction.
    pub(crate) fn decode(robot: Robot) -> (Robot, Restriction) {
        let (mut kept, mut restriction) = (Abilities::new(), Restriction::default());
        for ability in robot.abilities() {
            match ability.as_str().strip_prefix(LOST) {
                Some(name) => restriction.lost.extend(Ability::new(name)),
                None if ability.as_str() == UNFIT => restriction.effect = Effect::Drain,
                None => kept.extend([ability.clone()]),
            }
        }
        (robot.with_abilities(kept), restriction)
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
