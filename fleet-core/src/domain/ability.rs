//! Abilities: what a robot can do, and what a task requires.

use alloc::borrow::ToOwned;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use core::fmt;

use serde::{Deserialize, Serialize};

use crate::ids::RobotId;
use crate::invalid::{Invalid, Problem, at_most};
use crate::limits;

/// How the names of abilities begin that one robot has: its UUID follows.
const OF_ROBOT: &str = "robot.";
/// How the abilities of actions begin: the name of the action follows.
const OF_ACTION: &str = "robot.action.";
/// Characters of a UUID as it is usually written.
const UUID: usize = 36;

/// The name of one ability: `lift-20kg`, `door`, `stairs`.
///
/// A name has lower-case letters, digits, `-`, `_` and `.`, and at most [`limits::ABILITY_BYTES`] bytes. The names
/// `robot.<uuid>` are reserved: only the robot with this id has such an ability, whatever its settings say.
/// `robot.unfit` and `robot.lost.<name>` are reserved for [health](crate::health), and `robot.action.<name>` for
/// [actions](Self::of_action).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Ability(String);

impl Ability {
    /// Creates the ability with this name.
    ///
    /// # Errors
    /// If the name is empty, too long, or has a character that is not allowed.
    pub fn new(name: &str) -> Result<Self, Invalid> {
        Self::try_from(name.to_owned())
    }

    /// Returns the ability that only `robot` has. A task that needs it can be done by no other robot.
    pub fn of_robot(robot: RobotId) -> Self {
        Ability(format!("{OF_ROBOT}{robot}"))
    }

    /// Returns the only robot that has this ability, if it is an ability [of one robot](Self::of_robot).
    pub fn robot(&self) -> Option<RobotId> {
        let id = self.0.strip_prefix(OF_ROBOT)?;
        id.parse().ok().filter(|_| id.len() == UUID)
    }

    /// Returns the ability by which a robot announces the [action](crate::Action) with this name. A task with the action
    /// needs it.
    ///
    /// # Errors
    /// Unless `name` has 1 to 32 lower-case letters, digits, `-`, `_` and `.`.
    pub fn of_action(name: &str) -> Result<Self, Invalid> {
        at_most("action", name.len(), limits::ACTION_NAME_BYTES)?;
        Ability::new(name).map_err(|invalid| Invalid::new("action", invalid.problem))?;
        Ok(Ability(format!("{OF_ACTION}{name}")))
    }

    /// Returns the name of the action, if this is the ability [of one](Self::of_action).
    pub fn action(&self) -> Option<&str> {
        self.0.strip_prefix(OF_ACTION)
    }

    /// Returns the name of the ability.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl TryFrom<String> for Ability {
    type Error = Invalid;

    fn try_from(name: String) -> Result<Self, Invalid> {
        at_most("ability", name.len(), limits::ABILITY_BYTES)?;
        if name.is_empty() {
            return Err(Invalid::new("ability", Problem::Empty));
        }
        let allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "-_.".contains(c);
        if name.chars().all(allowed) {
            Ok(Ability(name))
        } else {
            Err(Invalid::new("ability", Problem::Name(name)))
        }
    }
}

impl From<Ability> for String {
    fn from(ability: Ability) -> String {
        ability.0
    }
}

impl fmt::Display for Ability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Debug for Ability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Ability({})", self.0)
    }
}

/// A set of abilities: those of a robot, or the needs of a task.
pub type Abilities = BTreeSet<Ability>;

/// The first need that is neither among `abilities` nor [of one robot](Ability::of_robot) for whom `is_met` holds.
pub(crate) fn unmet<'a>(
    needs: &'a Abilities,
    abilities: &Abilities,
    is_met: impl Fn(RobotId) -> bool,
) -> Option<&'a Ability> {
    needs.iter().find(|need| match need.robot() {
        Some(robot) => !is_met(robot),
        None => !abilities.contains(*need),
    })
}

/// Returns the first of `needs` that is not among `abilities`, or `None` if all are. For a robot, call
/// [`Robot::lacks`](crate::Robot::lacks), which also knows the robot's id.
pub fn missing<'a>(needs: &'a Abilities, abilities: &Abilities) -> Option<&'a Ability> {
    needs.iter().find(|need| !abilities.contains(*need))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ability_of_one_robot_is_known_by_its_name() {
        let robot = RobotId::from_u128(0xabc);
        let own = Ability::of_robot(robot);
        assert_eq!(own.robot(), Some(robot));
        assert_eq!(Ability::new(own.as_str()), Ok(own));
        for other in ["lift", "robot.arm", "robot.00000000000000000000000000000abc"] {
            assert_eq!(Ability::new(other).unwrap().robot(), None, "{other}");
        }
    }
}
