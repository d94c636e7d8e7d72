//! What the robot loop asks and tells the node about charging.

use super::Node;
use super::turn::Turn;
use crate::health::Status;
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

    /// Returns the [health check](crate::health) `charging`. It warns of each charger at which the robot's charge did not
    /// rise, and of a battery that stops below [`charge_to`](crate::Config::charge_to). Only a robot that runs an
    /// [`Executor`](crate::Executor) finds these faults. `None` if this node has no robot with a battery.
    pub fn charging_health(&self) -> Option<Status> {
        let robot = self
            .robot
            .as_ref()
            .filter(|robot| robot.state().battery().is_some())?;
        Some(robot.charging_health(self.live_config.as_deref().unwrap_or(&self.config)))
    }

    /// The level to which the robot charges: `charge_to`, or more for a long task.
    pub(crate) fn charge_to(&self) -> f64 {
        let (robot, config) = (
            self.robot.as_ref(),
            self.live_config.as_deref().unwrap_or(&self.config),
        );
        robot.map_or(config.charge_to.0, |robot| robot.charge_to(config))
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

    /// The body is at its charger, and is told to charge. From now on its level must rise.
    pub(crate) fn begin_charge(&mut self) {
        if let Some(robot) = self.node.robot.as_mut() {
            robot.begin_charge(self.now);
        }
    }

    /// The body says that it has charged.
    pub(crate) fn finish_charge(&mut self) {
        self.node.with(self.now, self.travel, |parts, cx| {
            if let Some(robot) = parts.robot.as_mut() {
                robot.finish_charge(cx);
            }
        });
    }

    /// Returns the level to which the body must charge: [`charge_to`](crate::Config::charge_to), or more for a long task.
    pub fn charge_to(&self) -> f64 {
        self.node.charge_to()
    }
}
