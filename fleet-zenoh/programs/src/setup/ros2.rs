//! The table `[ros2]`: how a program reaches ROS 2.

use std::env;
use std::time::Duration;

use clap::Args;
use fleet_zenoh::ros2::{Ros2Error, Ros2Settings, check_name};
use fleet_zenoh::{Mode, ZenohSettings};
use serde::Deserialize;

use super::Settings;
use crate::{Wrong, must_be};

/// Where the router of `rmw_zenoh` listens by default, and the bridge too.
const ROUTER: &str = "tcp/127.0.0.1:7447";
/// The longest time that the table takes, in seconds.
const DAY: f64 = 86_400.0;

/// What a settings file says of ROS 2. Names without a first slash are within `namespace`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Ros2Table {
    /// The Zenoh router of ROS 2: that of `rmw_zenoh`, or the bridge.
    pub connect: Vec<String>,
    /// The `ROS_DOMAIN_ID` of nodes with `rmw_zenoh`.
    pub domain: Option<u32>,
    /// The namespace of the bridge, if nodes are behind one.
    pub bridge: Option<String>,
    /// The release of ROS 2, such as `jazzy`.
    pub distribution: Option<String>,
    /// The coordinate frame of all places.
    pub frame: Option<String>,
    /// Silence after which the router gives up the link to this program.
    pub lease: Option<f64>,
    /// Time between two messages on each topic.
    pub every: Option<f64>,
    /// Whether an orchestrator takes tasks from ROS. By default it does, unless it has a certificate.
    pub requests: Option<bool>,
    /// The robot's namespace, such as `/robot_7`.
    pub namespace: Option<String>,
    /// The topic with the robot's pose.
    pub pose_topic: Option<String>,
    /// The topic with the robot's battery.
    pub battery_topic: Option<String>,
    /// How long that topic may be silent before the robot takes no tasks.
    pub battery_timeout: Option<f64>,
    /// The topic on which the robot shows slot and epoch to doors and lifts.
    pub grant_topic: Option<String>,
    /// The topic on which Nav2's controller takes a limit of the speed.
    pub speed_topic: Option<String>,
    /// The action that does the work at a stop.
    pub work_action: Option<String>,
    /// The service that does the work at a stop.
    pub work_service: Option<String>,
    /// How long that action or service may take.
    pub work_timeout: Option<f64>,
    /// How long an action server may be away before the task fails.
    pub patience: Option<f64>,
    /// How many metres from its goal the robot may stop.
    pub goal_tolerance: Option<f64>,
    /// Whether the action server takes a new goal in place of a running one, as Nav2 does. Drives can then grow.
    pub replaces_goals: bool,
}

/// The flags for ROS 2 that `orchestrator` and `robot` share.
#[derive(Args, Clone, Debug, Default)]
pub struct Ros2Args {
    /// Publish topics of ROS 2 through this Zenoh router, as tcp/HOST:PORT
    #[arg(long, value_name = "ENDPOINTS", env = "FLEET_ROS2", value_delimiter = ',')]
    ros2: Vec<String>,
}

impl Ros2Args {
    /// Overrides what the file says.
    pub fn over(&self, settings: &mut Settings) {
        if !self.ros2.is_empty() {
            settings
                .ros2
                .get_or_insert_default()
                .connect
                .clone_from(&self.ros2);
        }
    }
}

impl Ros2Table {
    /// The settings of a session for ROS alone, so that the fleet's certificates and access rules do not apply to it.
    pub(crate) fn session(&self) -> Result<ZenohSettings, Wrong> {
        let mut link = ZenohSettings::default();
        link.mode = Mode::Client; // the router of ROS 2 passes nothing from one peer to another
        link.lease = seconds("ros2.lease", self.lease.unwrap_or(3.0))?;
        link.connect.clone_from(&self.connect);
        if link.connect.is_empty() {
            link.connect.push(ROUTER.to_owned());
        }
        let port = |endpoint: &str| {
            let address = endpoint.strip_prefix("tcp/")?.split(['#', '?']).next()?;
            address.rsplit_once(':')?.1.parse::<u16>().ok()
        };
        if let Some(other) = link.connect.iter().find(|endpoint| port(endpoint).is_none()) {
            return Err(Wrong::new(
                "ros2.connect",
                format_args!("takes tcp/HOST:PORT, not '{other}'"),
            ));
        }
        link.config().map_err(|error| Wrong::new("ros2.connect", error))?;
        Ok(link)
    }

    /// The settings of the ROS node `name`. What the table leaves out comes from the variables of a ROS shell.
    pub(crate) fn node(&self, name: String) -> Result<Ros2Settings, Wrong> {
        let mut settings = Ros2Settings::default();
        settings.node = name;
        settings.bridge.clone_from(&self.bridge);
        settings.domain = match (self.domain, &self.bridge) {
            (None, None) => Some(domain_of_shell()?),
            (domain, _) => domain,
        };
        settings.distribution = match &self.distribution {
            Some(name) => name
                .parse()
                .map_err(|error| Wrong::new("ros2.distribution", error))?,
            // A shell may have a later release, such as Rolling.
            None => env::var("ROS_DISTRO")
                .unwrap_or_default()
                .parse()
                .unwrap_or_default(),
        };
        if let Some(frame) = &self.frame {
            settings.frame.clone_from(frame);
        }
        settings.check().map_err(|error| match error {
            Ros2Error::Name { field, name, source } => bad_name(field, &name, source),
            error => Wrong::new("ros2", error),
        })?;
        Ok(settings)
    }

    /// The robot's namespace without slashes at its ends; `None` if it has none.
    pub(crate) fn namespace(&self) -> Result<Option<&str>, Wrong> {
        let written = self.namespace.as_deref().unwrap_or_default();
        let namespace = written.trim_matches('/');
        // The longest name that the programs make of it.
        check_name(&format!("{namespace}/navigate_to_pose/_action/cancel_goal"))
            .map_err(|error| bad_name("namespace", written, error))?;
        Ok(Some(namespace).filter(|namespace| !namespace.is_empty()))
    }

    /// The full name of the topic, service or action that the setting `key` names.
    pub(crate) fn resolve(&self, key: &str, name: &str) -> Result<String, Wrong> {
        let full = match self.namespace()? {
            _ if name.starts_with('/') => name.to_owned(),
            Some(namespace) => format!("/{namespace}/{name}"),
            None => format!("/{name}"),
        };
        check_name(&full).map_err(|error| bad_name(key, name, error))?;
        Ok(full)
    }

    pub(crate) fn every(&self) -> Result<Duration, Wrong> {
        seconds("ros2.every", self.every.unwrap_or(1.0))
    }

    pub(crate) fn patience(&self) -> Result<Duration, Wrong> {
        // The body needs a second to see that a server without feedback is there.
        within("ros2.patience", self.patience.unwrap_or(60.0), 2.0)
    }

    pub(crate) fn battery_timeout(&self) -> Result<Duration, Wrong> {
        seconds("ros2.battery_timeout", self.battery_timeout.unwrap_or(30.0))
    }

    pub(crate) fn goal_tolerance(&self) -> Result<f64, Wrong> {
        match self.goal_tolerance.unwrap_or(0.5) {
            metres if metres > 0.0 => Ok(metres),
            metres => Err(must_be("ros2.goal_tolerance", "more than 0 metres", metres)),
        }
    }

    pub(crate) fn work_timeout(&self) -> Result<Duration, Wrong> {
        seconds("ros2.work_timeout", self.work_timeout.unwrap_or(600.0))
    }
}

fn bad_name(key: &str, name: &str, why: impl std::fmt::Display) -> Wrong {
    Wrong::new(
        format!("ros2.{key}"),
        format_args!("ROS does not accept '{name}': a full name {why}"),
    )
}

fn domain_of_shell() -> Result<u32, Wrong> {
    match env::var("ROS_DOMAIN_ID").unwrap_or_default().as_str() {
        "" => Ok(0),
        text => text
            .parse()
            .map_err(|_| must_be("ROS_DOMAIN_ID", "a whole number", format_args!("'{text}'"))),
    }
}

fn seconds(field: &str, seconds: f64) -> Result<Duration, Wrong> {
    within(field, seconds, 0.1)
}

fn within(field: &str, seconds: f64, least: f64) -> Result<Duration, Wrong> {
    match (least..=DAY).contains(&seconds) {
        true => Ok(Duration::from_secs_f64(seconds)),
        false => Err(must_be(field, format_args!("{least} to {DAY} seconds"), seconds)),
    }
}
