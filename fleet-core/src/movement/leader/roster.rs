//! What the coordinator knows of the robots.

use core::time::Duration;

use crate::ids::RobotId;
use crate::place::Point;
use crate::robot::Robot;
use crate::task::Priority;

/// How long a robot will stay at a goal, and its goal after that, if that is known.
pub(crate) type Stay = (Duration, Option<Point>);

pub(crate) struct Roster<'a> {
    /// That of a robot's most urgent task.
    pub(crate) priority: &'a dyn Fn(RobotId) -> Priority,
    pub(crate) robot: &'a dyn Fn(RobotId) -> Option<&'a Robot>,
    pub(crate) stay: &'a dyn Fn(RobotId, Point) -> Stay,
}
