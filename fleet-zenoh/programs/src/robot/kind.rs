//! The kind of body that a robot's settings choose, and that it states to its fleet.

use fleet_core::StatedBody;

use crate::Wrong;
use crate::body::Body;
use crate::setup::{BodyKind, Settings};

/// Returns the kind of body that the settings name. If they name none, the body is simulated.
///
/// # Errors
/// If they name none, but have a key that only a real body uses. The robot would report work that never happened.
pub fn chosen_body(settings: &Settings) -> Result<BodyKind, Wrong> {
    let (robot, ros2) = (&settings.robot, settings.ros2.clone().unwrap_or_default());
    if let Some(kind) = robot.body {
        return Ok(kind);
    }
    let keys = [
        ("robot.socket", robot.socket.is_some(), "socket"),
        ("robot.silence", robot.silence.is_some(), "socket"),
        ("robot.origin", robot.origin.is_some(), "socket"),
        ("robot.goal_tolerance", robot.goal_tolerance.is_some(), "socket"),
        ("ros2.pose_topic", ros2.pose_topic.is_some(), "ros2"),
        ("ros2.battery_topic", ros2.battery_topic.is_some(), "ros2"),
        ("ros2.battery_timeout", ros2.battery_timeout.is_some(), "ros2"),
        ("ros2.grant_topic", ros2.grant_topic.is_some(), "ros2"),
        ("ros2.speed_topic", ros2.speed_topic.is_some(), "ros2"),
        ("ros2.work_action", ros2.work_action.is_some(), "ros2"),
        ("ros2.work_service", ros2.work_service.is_some(), "ros2"),
        ("ros2.work_timeout", ros2.work_timeout.is_some(), "ros2"),
        ("ros2.goal_tolerance", ros2.goal_tolerance.is_some(), "ros2"),
        ("ros2.patience", ros2.patience.is_some(), "ros2"),
    ];
    let Some((key, _, kind)) = keys.into_iter().find(|(_, is_set, _)| *is_set) else {
        return Ok(BodyKind::Simulated);
    };
    let why = format!(
        "is missing, although {key} is for a real robot: write `robot.body = \"{kind}\"`. If the robot is meant to be \
         simulated, write `robot.body = \"simulated\"`"
    );
    Err(Wrong::new("robot.body", why))
}

/// What a robot with these settings and this `body` tells its fleet.
pub(super) fn stated(settings: &Settings, body: &impl Body) -> StatedBody {
    let kind = match (body.is_simulated(), settings.robot.body) {
        (true, None) => return StatedBody::Unnamed,
        (true, Some(_)) => return StatedBody::Simulated,
        (false, Some(BodyKind::Socket)) => "socket",
        (false, Some(BodyKind::Ros2)) => "ros2",
        (false, Some(BodyKind::Vda5050)) => "vda5050",
        (false, _) => "embedded",
    };
    StatedBody::Real(kind.to_owned())
}
