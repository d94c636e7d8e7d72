//! The name of a robot, for people.

use fleet_core::RobotId;
use fleet_site::names;

/// Returns the name of a robot, as the programs show it.
pub fn robot_name(robot: RobotId) -> String {
    names::shown(robot.uuid().as_u128())
}
