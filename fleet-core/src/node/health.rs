//! The effect of a robot's health on its tasks.

use super::{Node, RobotRole, not_a_robot};
use crate::health::{Effect, Restriction};
use crate::invalid::Invalid;
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// The robot loop has a body that does not say whether it stops by itself.
    pub(crate) fn warn_of_watchdog(&mut self) {
        self.out.event(crate::output::Event::WatchdogAssumed);
    }

    /// Sets what the robot must not do because of its [health](crate::health). `Restriction::default()` lifts that.
    ///
    /// The robot hands over the forbidden tasks at once, with [`Event::Stop`](crate::Event::Stop) for its current task.
    /// This does not count as a failed attempt. The node does not store the restriction: set it again after a restart.
    ///
    /// With [`Effect::Abort`] the robot must also stand still, and the node sends it nowhere.
    /// A [`Pilot`](crate::Pilot) halts the body. A loop of your own must halt it, and forget its charger or refuge.
    ///
    /// # Errors
    /// If this node has no robot.
    pub fn restrict(
        &mut self,
        now: Time,
        restriction: Restriction,
        travel: &mut dyn Travel,
    ) -> Result<(), Invalid> {
        let takes_part = self.takes_part();
        self.with(now, travel, |parts, cx| {
            let robot = parts.robot.as_mut().ok_or_else(|| not_a_robot("restriction"))?;
            robot.restrict(restriction, takes_part, cx);
            Ok(())
        })
    }

    /// The body reports whether its safety check fails. That counts as `Effect::Abort`, whatever the program restricts.
    pub(crate) fn set_body_effect(&mut self, now: Time, effect: Effect, travel: &mut dyn Travel) {
        if self
            .robot
            .as_ref()
            .is_some_and(|robot| robot.body_effect() != effect)
        {
            let takes_part = self.takes_part();
            self.with(now, travel, |parts, cx| {
                if let Some(robot) = parts.robot.as_mut() {
                    robot.set_body_effect(effect, takes_part, cx);
                }
            });
        }
    }

    /// Whether the robot's health forbids every drive.
    pub(crate) fn is_unsafe(&self) -> bool {
        self.robot.as_ref().is_some_and(RobotRole::is_unsafe)
    }

    /// Returns the robot's [restriction](Self::restrict), without abilities that the robot never had. `None` if this
    /// node has no robot.
    pub fn restriction(&self) -> Option<&Restriction> {
        self.robot.as_ref().map(RobotRole::restriction)
    }
}
