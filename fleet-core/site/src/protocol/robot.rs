//! Robots in answers and news.

use std::collections::BTreeMap;

use fleet_core::membership::Member;
use fleet_core::{Battery, Condition, Drain, Node, Place, RobotId, Time};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

use crate::names;
use crate::tasks::json::Location;

/// What a robot has last reported, and the orders that it has.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct RobotState {
    /// Whether the orchestrator counts on the robot.
    pub alive: bool,
    /// The robot's restart count.
    pub boot: u32,
    /// What it was told to do: `idle`, `travelling`, `working` or `charging`.
    pub activity: String,
    /// One word for its state, such as `waiting`, if the orchestrator sends it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub condition: Option<String>,
    /// `fallen`, `pose in doubt` or `in manual mode`, if one of them holds. Unlike `condition`, a halt does not hide it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub body: Option<String>,
    /// What the robot moves: `simulated`, `socket`, `ros2`, `vda5050`, or `embedded` for a program that links the
    /// library. An observer knows this only of the witnesses.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub body_kind: Option<String>,
    /// Why it stands, such as `waits for aisle, held by r2`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waits: Option<String>,
    /// The charge, from 0 to 1.
    pub battery: Option<f64>,
    /// How it goes out of service.
    #[cfg_attr(feature = "schema", schemars(with = "Option<super::schema::DrainMode>"))]
    pub drain: Option<Drain>,
    /// `free`, `halting`, `halted` or `resuming`, if the orchestrator sends it.
    pub halt: Option<String>,
    /// Where it is.
    #[serde(flatten)]
    pub location: Location,
}

impl RobotState {
    /// Describes a robot as the witness `node` knows it at `now`.
    pub fn at(now: Time, node: &Node, member: &Member, map: Option<&SiteMap>) -> Self {
        let condition = node.condition(now, member.robot().id());
        let body = node.body_condition(now, member.robot().id());
        let hidden = body.as_ref().filter(|_| body != condition);
        let describe = |condition: &Condition| {
            condition.describe(&|id| names::name(id.as_u128()), &|id| names::name(id.as_u128()))
        };
        RobotState {
            condition: condition.as_ref().map(|condition| condition.name().to_owned()),
            body: body.as_ref().map(|body| body.name().to_owned()),
            waits: condition
                .as_ref()
                .and_then(describe)
                .or_else(|| hidden.map(names::condition)),
            ..RobotState::of(node, member, map)
        }
    }

    /// Describes the robots that hold a resource or have a commitment, and of which `node` knows nothing else.
    pub(super) fn of_unheard(now: Time, node: &Node, map: Option<&SiteMap>) -> BTreeMap<RobotId, Self> {
        let holders = node.resource_usage(now).flat_map(|usage| usage.holders);
        let holders = holders.filter(|user| user.watched.is_none());
        let mut places: BTreeMap<RobotId, Option<Place>> =
            holders.map(|user| (user.node.robot(), None)).collect();
        places.extend(
            node.commitments()
                .iter()
                .map(|one| (one.robot(), Some(one.place()))),
        );
        for member in node.known_members() {
            places.remove(&member.robot().id());
        }
        let describe = |(robot, place): (RobotId, Option<Place>)| {
            let state = RobotState {
                alive: node.is_heard_elsewhere(robot),
                activity: "idle".to_owned(),
                condition: Some(Condition::Silent { lost: true }.name().to_owned()),
                waits: Some("has not reported since this orchestrator started".to_owned()),
                drain: node.drain_of(robot),
                halt: Some(node.halt_of(robot).name().to_owned()),
                location: place.map(|place| Location::of(place, map)).unwrap_or_default(),
                ..RobotState::default()
            };
            (robot, state)
        };
        places.into_iter().map(describe).collect()
    }

    /// Returns the word for the robot's state. For an answer of an earlier build, this is the nearest that it tells.
    pub fn word(&self) -> &str {
        let halt = self.halt.as_deref().filter(|halt| *halt != "free");
        match (&self.condition, self.alive) {
            (Some(condition), _) => condition,
            (None, true) => halt.unwrap_or(&self.activity),
            (None, false) => Condition::Silent { lost: true }.name(),
        }
    }

    /// Describes a robot without `condition` and `waits`, which depend on the time.
    pub fn of(node: &Node, member: &Member, map: Option<&SiteMap>) -> Self {
        let robot = member.robot();
        let place = robot.pose().place;
        RobotState {
            alive: member.is_alive(),
            boot: member.boot(),
            activity: member.activity().name().to_owned(),
            condition: None,
            body: None,
            body_kind: node.stated_body(robot.id()).map(|body| body.name().to_owned()),
            waits: None,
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
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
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
    /// Seconds since its last sign, if it has reported and the orchestrator sends it.
    pub heard: Option<f64>,
    /// The link to it, if that is measured.
    pub link: Option<Link>,
    /// The names of the halts that cover it, if the answer lists the halts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub halts: Vec<String>,
    /// Only with `halts`: whether its body has reported that it stands still.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stands_still: Option<bool>,
}

/// The quality of a link. Times are in seconds.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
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
