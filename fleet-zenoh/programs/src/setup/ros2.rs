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
    /// The addresses of the router of `rmw_zenoh`, or of the bridge. The default is `["tcp/127.0.0.1:7447"]`.
    pub connect: Vec<String>,
    /// The domain of `rmw_zenoh`. Without the key, `ROS_DOMAIN_ID` is used if it is set. The default is 0.
    pub domain: Option<u32>,
    /// The namespace of `zenoh-bridge-ros2dds`, or `"/"`, if nodes are behind that bridge. If you also set `domain`,
    /// topics use both, and the body uses `rmw_zenoh`.
    pub bridge: Option<String>,
    /// The release of ROS 2, which is `humble`, `jazzy`, `kilted` or `lyrical`. Without the key, `ROS_DISTRO` is used
    /// if it is set. The default is `jazzy`.
    pub distribution: Option<String>,
    /// The coordinate frame of all places. The default is `map`.
    pub frame: Option<String>,
    /// How many seconds this program may be silent until the router drops the link, as with `link.lease`. The default
    /// is 3.
    pub lease: Option<f64>,
    /// The seconds between two messages on a topic. The default is 1.
    pub every: Option<f64>,
    /// Whether an orchestrator takes tasks from ROS. By default, this is `true` without certificates.
    pub requests: Option<bool>,
    /// The robot's namespace, such as `/robot_7`.
    pub namespace: Option<String>,
    /// The topic with the robot's pose, as a `PoseWithCovarianceStamped` or `PoseStamped`. The default is `amcl_pose`.
    pub pose_topic: Option<String>,
    /// The topic with the robot's `BatteryState`. It needs `robot.battery`. The default is `battery_state`.
    pub battery_topic: Option<String>,
    /// How many seconds `battery_topic` may be silent before the robot stops taking tasks. The default is 30.
    pub battery_timeout: Option<f64>,
    /// The topic on which the robot shows its slot and epoch to doors and lifts. The default is `resource_grants`.
    pub grant_topic: Option<String>,
    /// The topic on which Nav2's controller takes the *speed limit* (see `docs/src/deploy.md#speed`). The default is
    /// `speed_limit`.
    pub speed_topic: Option<String>,
    /// The action that does the work at a stop. By default, the robot waits, unless it has a `work_service`.
    pub work_action: Option<String>,
    /// The service that does the work at a stop. By default, the robot waits, unless it has a `work_action`.
    pub work_service: Option<String>,
    /// How many seconds that action or service may take. After that the work fails, with its *load in doubt* (see
    /// `docs/src/live.md#when-a-begun-task-leaves-its-robot`). The default is 600.
    pub work_timeout: Option<f64>,
    /// How many seconds the action server may be absent, or refuse goals, until an attempt fails. The default is 60.
    pub patience: Option<f64>,
    /// How many metres from its goal the robot may end a drive, as with `robot.goal_tolerance`. With `inf`, the robot
    /// trusts the action server. The default is 0.5.
    pub goal_tolerance: Option<f64>,
    /// Whether a new goal replaces a running one, as in Nav2. Under traffic control, drives can then grow, so the robot
    /// stops only at corners. The default is `false`.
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
        link.config().map_err(|error| match error {
            fleet_zenoh::SettingsError::Unpatched { is } => Wrong::new(
                "ros2.connect",
                format_args!("{is} needs Zenoh's patches, which this build lacks: run the ROS router on this machine, or install a build that has them"),
            ),
            error => Wrong::new("ros2.connect", error),
        })?;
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
