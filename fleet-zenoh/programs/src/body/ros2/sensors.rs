//! What a robot of ROS 2 publishes of itself: its pose and its charge.

use std::time::{Duration, Instant};

use fleet_zenoh::ros2::message::{BatteryState, PoseStamped};
use fleet_zenoh::ros2::{Latest, Ros2Error, Ros2Node};
use tracing::warn;

pub(super) struct Sensors {
    pose: Topic<PoseStamped>,
    battery: Topic<BatteryState>,
    frame: String,
    /// When the last valid charge came.
    charged: Option<Instant>,
}

struct Topic<M> {
    latest: Latest<M>,
    name: String,
    setting: &'static str,
    /// Why the last message that was not valid was ignored.
    fault: Option<String>,
}

impl<M> Topic<M> {
    fn new(latest: Latest<M>, name: &str, setting: &'static str) -> Self {
        Topic {
            latest,
            name: name.to_owned(),
            setting,
            fault: None,
        }
    }

    fn ignore(&mut self, why: String) {
        if self.fault.is_none() {
            warn!("{}: {why}; such messages are ignored", self.setting);
        }
        self.fault = Some(why);
    }

    fn lacks(&self, what: &str, hint: &str) -> String {
        let why = self.fault.as_deref().unwrap_or(hint);
        format!("no {what} on {} ({}): {why}", self.name, self.setting)
    }
}

impl Sensors {
    pub(super) fn new(node: &Ros2Node, pose_topic: &str, battery_topic: &str) -> Result<Self, Ros2Error> {
        Ok(Sensors {
            pose: Topic::new(node.follow_pose(pose_topic)?, pose_topic, "ros2.pose_topic"),
            battery: Topic::new(node.follow(battery_topic)?, battery_topic, "ros2.battery_topic"),
            frame: node.settings().frame.clone(),
            charged: None,
        })
    }

    /// What people should know of a robot that has never had a pose. AMCL is silent at rest, so a pose does not get stale.
    pub(super) fn why_no_pose(&self) -> String {
        self.pose.lacks(
            "pose",
            "check the topic and the domain, and that the robot is localised",
        )
    }

    /// What people should know of a robot that has driven without a pose.
    pub(super) fn why_no_new_pose(&self) -> String {
        let hint = "the drive had no feedback in ros2.frame either, so the robot waits and keeps its floor";
        self.pose.lacks("pose since the last drive", hint)
    }

    /// What people should know if no charge has come within `timeout`.
    pub(super) fn why_no_charge(&self, timeout: Duration, now: Instant) -> Option<String> {
        let what = match self.charged {
            Some(at) if now.duration_since(at) <= timeout => return None,
            Some(_) => format!("charge for {} s", timeout.as_secs_f64()),
            None => "charge".to_owned(),
        };
        Some(
            self.battery
                .lacks(&what, "check the topic, and the driver of the battery"),
        )
    }

    /// The pose, if the robot has published one since the last call.
    pub(super) fn new_pose(&mut self, now: Instant) -> Option<PoseStamped> {
        let why = match self.pose.latest.take(now)? {
            Ok(pose) if pose.is_in(&self.frame) => return Some(pose),
            Ok(pose) => format!(
                "a pose in the frame {:?} is no place in {:?} (ros2.frame)",
                pose.header.frame_id, self.frame
            ),
            Err(error) => format!("a message is no PoseStamped or PoseWithCovarianceStamped: it {error}"),
        };
        self.pose.ignore(why);
        None
    }

    /// The charge from 0 to 1, if the robot has published one since the last call.
    pub(super) fn new_charge(&mut self, now: Instant) -> Option<f64> {
        let why = match self
            .battery
            .latest
            .take(now)?
            .map(|state| f64::from(state.percentage))
        {
            Ok(charge @ 0.0..=1.0) => {
                self.charged = Some(now);
                return Some(charge);
            }
            Ok(other) => format!("`percentage` must be from 0 to 1, but is {other}"),
            Err(error) => format!("a message is no BatteryState: it {error}"),
        };
        self.battery.ignore(why);
        None
    }
}
