//! Robots in answers and news.

use fleet_core::membership::Member;
use fleet_core::{Battery, Drain, Node};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

use crate::tasks::json::Location;

/// What a robot has last reported, and the orders that it has.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct RobotState {
    /// Whether the orchestrator counts on the robot.
    pub alive: bool,
    /// The robot's restart count.
    pub boot: u32,
    /// What it does, such as `idle`.
    pub activity: String,
    /// The charge, from 0 to 1.
    pub battery: Option<f64>,
    /// How it goes out of service.
    pub drain: Option<Drain>,
    /// `free`, `halting`, `halted` or `resuming`. The first build does not say.
    pub halt: Option<String>,
    /// Where it is.
    #[serde(flatten)]
    pub location: Location,
}

impl RobotState {
    /// Describes a robot as the witness `node` knows it.
    pub fn of(node: &Node, member: &Member, map: Option<&SiteMap>) -> Self {
        let robot = member.robot();
        let place = robot.pose().place;
        RobotState {
            alive: member.is_alive(),
            boot: member.boot(),
            activity: member.activity().name().to_owned(),
            battery: robot.battery().map(Battery::level),
            drain: node.drain_of(robot.id()),
            halt: Some(node.halt_of(robot.id()).name().to_owned()),
            location: place
                .point()
                .map(|_| Location::of(place, map))
                .unwrap_or_default(),
        }
    }
}

/// A robot in the [`Status`](super::Status).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct RobotStatus {
    /// The name of the robot.
    pub robot: String,
    /// How it is.
    #[serde(flatten)]
    pub state: RobotState,
    /// How many tasks it owns.
    pub tasks: usize,
    /// Seconds since its last sign. The first build does not say.
    pub heard: Option<f64>,
    /// The link to it, if that is measured.
    pub link: Option<Link>,
}

/// The quality of a link. Times are in seconds.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Link {
    /// The median round trip.
    pub round_trip: Option<f64>,
    /// The longest round trip.
    pub longest: Option<f64>,
    /// How much round trips vary.
    pub jitter: f64,
    /// The share of probes that were lost.
    pub loss: f64,
    /// The time since the last answer.
    pub silence: f64,
    /// The longest time without an answer.
    pub outage: f64,
    /// The traffic.
    pub bytes_per_second: f64,
}
