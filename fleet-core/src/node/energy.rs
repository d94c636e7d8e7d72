//! What the robot loop asks and tells the node about charging.

use super::Node;
use crate::resource::Purpose;
use crate::time::Time;

impl Node {
    /// Whether the robot is to charge, and holds its charger if that is a resource.
    pub(crate) fn may_charge(&self, now: Time) -> bool {
        let holds = || self.resource_permit(&Purpose::Charging, now).is_some();
        let robot = self.robot.as_ref();
        robot.is_some_and(|robot| robot.is_charging() && (!robot.needs_charger() || holds()))
    }
}
