//! Robots: where they are and what they can do.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::ability::{Abilities, Ability, unmet};
use crate::ids::RobotId;
use crate::invalid::{Invalid, at_most, in_range, positive};
use crate::limits;
use crate::load::Load;
use crate::place::Pose;

/// The plain fields of a [`Battery`], before they are checked.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BatterySpec {
    /// The energy of the full battery, in joules. This key must be given.
    pub capacity: f64,
    /// The present charge, from 0 (empty) to 1 (full). The default is 1.
    #[serde(default = "full")]
    pub level: f64,
    /// The charge that no plan may use, even to *reach a charger* (see `docs/src/traffic.md#charging`). It is kept for the
    /// wait at a charger, for detours, and for a safe stop. It goes from 0 to 1. The default is 0.
    #[serde(default)]
    pub reserve: f64,
    /// The energy to move one metre, in joules. The default is 0.
    #[serde(default)]
    pub per_metre: f64,
    /// The power that the robot uses while it is switched on, moving or not, in watts. The default is 0.
    #[serde(default)]
    pub per_second: f64,
}

fn full() -> f64 {
    1.0
}

/// The battery of a robot, with checked values.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(try_from = "BatterySpec", into = "BatterySpec")]
pub struct Battery {
    capacity: OrderedFloat<f64>,
    level: OrderedFloat<f64>,
    reserve: OrderedFloat<f64>,
    per_metre: OrderedFloat<f64>,
    per_second: OrderedFloat<f64>,
}

impl Battery {
    /// Creates the battery that `spec` describes.
    ///
    /// # Errors
    /// Names the first field that is not finite or out of range.
    pub fn new(spec: BatterySpec) -> Result<Self, Invalid> {
        Ok(Battery {
            capacity: positive("capacity", spec.capacity, limits::ENERGY)?.into(),
            level: in_range("level", spec.level, 0.0, 1.0)?.into(),
            reserve: in_range("reserve", spec.reserve, 0.0, 1.0)?.into(),
            per_metre: in_range("per_metre", spec.per_metre, 0.0, limits::ENERGY)?.into(),
            per_second: in_range("per_second", spec.per_second, 0.0, limits::ENERGY)?.into(),
        })
    }

    /// Returns the charge, from 0 (empty) to 1 (full).
    pub fn level(&self) -> f64 {
        self.level.0
    }

    /// Returns the same battery with the charge `level`. Values outside 0 to 1 become the nearer end, NaN becomes 0.
    #[must_use]
    pub fn at_level(mut self, level: f64) -> Self {
        self.level = OrderedFloat(if level > 0.0 { level.min(1.0) } else { 0.0 });
        self
    }

    /// Returns the energy that a plan may use now, in joules: the charge above the reserve.
    pub fn usable(&self) -> f64 {
        ((self.level.0 - self.reserve.0) * self.capacity.0).max(0.0)
    }

    /// Returns all energy that is left, in joules, the reserve included.
    pub fn joules(&self) -> f64 {
        self.level.0 * self.capacity.0
    }

    /// Returns the energy above the reserve when the battery is full, in joules.
    pub fn usable_when_full(&self) -> f64 {
        (1.0 - self.reserve.0) * self.capacity.0
    }

    /// Returns the energy that the robot uses to move `metres` within `seconds`, in joules.
    pub fn energy(&self, metres: f64, seconds: f64) -> f64 {
        metres * self.per_metre.0 + seconds * self.per_second.0
    }

    /// Returns the charge that is left after the robot has used `joules`, from 0 to 1.
    pub fn level_after(&self, joules: f64) -> f64 {
        (self.level.0 - joules / self.capacity.0).clamp(0.0, 1.0)
    }
}

impl TryFrom<BatterySpec> for Battery {
    type Error = Invalid;

    fn try_from(spec: BatterySpec) -> Result<Self, Invalid> {
        Battery::new(spec)
    }
}

impl From<Battery> for BatterySpec {
    fn from(battery: Battery) -> BatterySpec {
        BatterySpec {
            capacity: battery.capacity.0,
            level: battery.level.0,
            reserve: battery.reserve.0,
            per_metre: battery.per_metre.0,
            per_second: battery.per_second.0,
        }
    }
}

/// The plain fields of a [`Robot`], before they are checked.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RobotSpec {
    /// The id of the robot. Its node has the same UUID.
    pub id: RobotId,
    /// The place and heading of the robot.
    pub pose: Pose,
    /// The speed that plans assume for the robot, in metres a second.
    pub speed: f64,
    /// What the robot can do, at most 64 abilities.
    #[serde(default)]
    pub abilities: Abilities,
    /// The largest load that the robot can carry, in each of up to four dimensions. Missing dimensions are zero.
    #[serde(default)]
    pub capacity: Vec<f64>,
    /// The battery of the robot. A robot without one never has to charge.
    #[serde(default)]
    pub battery: Option<BatterySpec>,
}

impl RobotSpec {
    /// Creates a robot with a speed of 1 m/s, and without abilities, load capacity and battery.
    pub fn new(id: RobotId, pose: impl Into<Pose>) -> Self {
        RobotSpec {
            id,
            pose: pose.into(),
            speed: 1.0,
            abilities: Abilities::new(),
            capacity: Vec::new(),
            battery: None,
        }
    }
}

/// A robot that passed every check that can be made without knowing the fleet.
///
/// # Example
/// ```
/// use fleet_core::{Place, Robot, RobotId, RobotSpec};
///
/// let mut spec = RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0));
/// spec.speed = -1.0;
/// assert_eq!(Robot::new(spec.clone()).unwrap_err().to_string(), "speed: must be greater than zero, but is -1");
/// spec.speed = 1.5;
/// assert_eq!(Robot::new(spec)?.speed(), 1.5);
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(try_from = "RobotSpec", into = "RobotSpec")]
pub struct Robot {
    id: RobotId,
    pose: Pose,
    speed: OrderedFloat<f64>,
    abilities: Abilities,
    capacity: Load,
    battery: Option<Battery>,
}

impl Robot {
    /// Creates the robot that `spec` describes, and checks its fields.
    ///
    /// # Errors
    /// Names the first field that is not finite, out of range or too large.
    pub fn new(spec: RobotSpec) -> Result<Self, Invalid> {
        at_most("abilities", spec.abilities.len(), limits::ABILITIES)?;
        Ok(Robot {
            id: spec.id,
            pose: spec.pose.check().map_err(|invalid| invalid.within("pose"))?,
            speed: positive("speed", spec.speed, limits::SPEED)?.into(),
            abilities: spec.abilities,
            capacity: Load::capacity(&spec.capacity)?,
            battery: match spec.battery {
                Some(battery) => Some(Battery::new(battery).map_err(|invalid| invalid.within("battery"))?),
                None => None,
            },
        })
    }

    /// Returns the id of the robot.
    pub const fn id(&self) -> RobotId {
        self.id
    }

    /// Returns the place and heading of the robot.
    pub const fn pose(&self) -> Pose {
        self.pose
    }

    /// Returns the speed that plans assume for the robot, in metres a second.
    pub const fn speed(&self) -> f64 {
        self.speed.0
    }

    /// `speed` must be above zero, and no higher than one that was checked.
    pub(crate) const fn set_speed(&mut self, speed: f64) {
        self.speed = OrderedFloat(speed);
    }

    /// Returns the first of `needs` that the robot does not meet, or `None` if it meets all.
    pub fn lacks<'a>(&self, needs: &'a Abilities) -> Option<&'a Ability> {
        unmet(needs, &self.abilities, |robot| robot == self.id)
    }

    /// Returns what the robot can do.
    pub const fn abilities(&self) -> &Abilities {
        &self.abilities
    }

    pub(crate) fn with_abilities(self, abilities: Abilities) -> Self {
        Robot { abilities, ..self }
    }

    /// Returns the largest load that the robot can carry, in each dimension.
    pub const fn capacity(&self) -> Load {
        self.capacity
    }

    /// Returns the battery of the robot, if it has one.
    pub const fn battery(&self) -> Option<&Battery> {
        self.battery.as_ref()
    }

    /// Sets the place and heading of the robot.
    ///
    /// # Errors
    /// If `pose` is not finite or out of range; the robot is unchanged then.
    pub fn moved(&mut self, pose: Pose) -> Result<(), Invalid> {
        self.pose = pose.check().map_err(|invalid| invalid.within("pose"))?;
        Ok(())
    }

    /// Sets the charge of the robot's battery, from 0 to 1. A robot without a battery stays as it is.
    ///
    /// # Errors
    /// If `level` is not from 0 to 1; the robot is unchanged then.
    pub fn charged(&mut self, level: f64) -> Result<(), Invalid> {
        let level = in_range("battery.level", level, 0.0, 1.0)?;
        self.battery = self.battery.map(|battery| battery.at_level(level));
        Ok(())
    }
}

impl TryFrom<RobotSpec> for Robot {
    type Error = Invalid;

    fn try_from(spec: RobotSpec) -> Result<Self, Invalid> {
        Robot::new(spec)
    }
}

impl From<Robot> for RobotSpec {
    fn from(robot: Robot) -> RobotSpec {
        RobotSpec {
            id: robot.id,
            pose: robot.pose,
            speed: robot.speed.0,
            abilities: robot.abilities,
            capacity: robot.capacity.amounts(),
            battery: robot.battery.map(BatterySpec::from),
        }
    }
}
