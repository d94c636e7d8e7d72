//! What a robot of ROS 2 publishes of itself: its pose and its charge.

use std::sync::Once;
use std::time::Instant;

use fleet_zenoh::ros2::message::{BatteryState, Pose, PoseStamped};
use fleet_zenoh::ros2::{Latest, Ros2Error, Ros2Node};
use tracing::warn;

pub(super) struct Sensors {
    pose: Latest<PoseStamped>,
    battery: Latest<BatteryState>,
    frame: String,
    pose_warning: Once,
    battery_warning: Once,
}

impl Sensors {
    pub(super) fn new(node: &Ros2Node, pose_topic: &str, battery_topic: &str) -> Result<Self, Ros2Error> {
        Ok(Sensors {
            pose: node.follow_pose(pose_topic)?,
            battery: node.follow(battery_topic)?,
            frame: node.settings().frame.clone(),
            pose_warning: Once::new(),
            battery_warning: Once::new(),
        })
    }

    /// The pose, if the robot has published one since the last call.
    pub(super) fn new_pose(&mut self, now: Instant) -> Option<Pose> {
        let why = match self.pose.take(now)? {
            Ok(pose) if pose.is_in(&self.frame) => return Some(pose.pose),
            Ok(pose) => format!(
                "a pose in the frame {:?} is no place in {:?} (ros2.frame)",
                pose.header.frame_id, self.frame
            ),
            Err(error) => format!("a message is no PoseStamped or PoseWithCovarianceStamped: it {error}"),
        };
        self.pose_warning
            .call_once(|| warn!("ros2.pose_topic: {why}; such messages are ignored"));
        None
    }

    /// The charge from 0 to 1, if the robot has published one since the last call.
    pub(super) fn new_charge(&mut self, now: Instant) -> Option<f64> {
        let why = match self.battery.take(now)?.map(|state| f64::from(state.percentage)) {
            Ok(charge @ 0.0..=1.0) => return Some(charge),
            Ok(other) => format!("`percentage` must be from 0 to 1, but is {other}"),
            Err(error) => format!("a message is no BatteryState: it {error}"),
        };
        self.battery_warning
            .call_once(|| warn!("ros2.battery_topic: {why}; such messages are ignored"));
        None
    }
}
