//! What the robot loop asks and tells the node about charging.

use super::Node;
use super::turn::Turn;
use crate::resource::Purpose;
use crate::time::Time;

impl Node {
    /// Whether the robot waits for a charger, drives to one, or charges.
    #[cfg(feature = "sim")]
    pub(crate) fn is_charging(&self) -> bool {
        self.robot.as_ref().is_some_and(|robot| robot.is_charging())
    }

    /// The same, or it pauses before its next try.
    #[cfg(feature = "sim")]
    pub(crate) fn seeks_charge(&self) -> bool {
        self.is_charging()
            || self
                .robot
                .as_ref()
                .is_some_and(|robot| robot.will_retry_charging())
    }

    /// Whether the robot is to charge, and holds its charger if that is a resource.
    pub(crate) fn may_charge(&self, now: Time) -> bool {
        let holds = || self.resource_permit(&Purpose::Charging, now).is_some();
        let robot = self.robot.as_ref();
        robot.is_some_and(|robot| robot.is_charging() && (!robot.needs_charger() || holds()))
    }

    /// The level to which the robot charges: `charge_to`, or more for a long task.
    pub(crate) fn charge_to(&self) -> f64 {
        let robot = self.robot.as_ref();
        robot.map_or(self.config.charge_to.0, |robot| robot.charge_to(&self.config))
    }
}

/// Charging.
impl Turn<'_> {
    /// Tells the node that the body has not carried out [`Event::Charge`](crate::Event::Charge): it cannot get to the charger,
    /// or has stopped charging. If the robot still needs charge, the node sends it again after a pause, to another charger
    /// if there is one.
    pub fn leave_charger(&mut self) {
        self.node.with(self.now, self.travel, |parts, cx| {
            if let Some(robot) = parts.robot.as_mut() {
                robot.leave_charger(cx);
            }
        });
    }

    /// Returns the level to which the body must charge: [`charge_to`](crate::Config::charge_to), or more for a long task.
    pub fn charge_to(&self) -> f64 {
        self.node.charge_to()
    }
}
