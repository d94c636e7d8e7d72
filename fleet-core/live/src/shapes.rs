//! The JSON that the page's scripts read. Moments are seconds since 1970.
//!
//! Orchestrators pass these views to each other, so a reader skips unknown keys, and a missing key has its default. An
//! `Option<Option<_>>` is a part that only some servers add, and that may then be null.

use std::collections::BTreeMap;

use fleet_core::health::{Level, Restriction};
use fleet_core::{Drain, Place, Priority, Strategy};
use fleet_site::protocol::{
    Acknowledged, BidPart, BidRates, HaltRecord, Incident, Link, ResourceUse, present,
};
use serde::{Deserialize, Serialize};

use crate::troubles::Findings;

/// x and y. A numbered place has none.
pub(crate) type Position = Option<[f64; 2]>;
/// Name, position, activity, seconds of silence, battery, number of tasks, drain and halt. `state.js` names the columns.
pub(crate) type RobotRow = (
    String,
    Position,
    String,
    Option<u64>,
    Option<f64>,
    usize,
    Option<Drain>,
    String,
);
/// A task's name, its next stop, its priority, and whether a robot owns it. `state.js` names the columns.
pub(crate) type NextStop = (String, [f64; 2], Priority, bool);
/// The points of each leg of a way.
pub(crate) type Route = Vec<Vec<Position>>;

/// A place to the centimetre.
pub(crate) fn position(place: Place) -> Position {
    place.point().map(|point| [point.x(), point.y()].map(rounded))
}

pub(crate) fn rounded(number: f64) -> f64 {
    (number * 100.0).round() / 100.0
}

/// The overview.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Fleet {
    pub(crate) now: f64,
    pub(crate) from: String,
    pub(crate) leader: Option<String>,
    pub(crate) strategy: Strategy,
    pub(crate) phases: BTreeMap<String, usize>,
    pub(crate) active: usize,
    pub(crate) witnesses: Vec<Witness>,
    pub(crate) resources: Vec<ResourceUse>,
    /// Only with traffic control.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) floor: Option<Floor>,
    /// What the node has found, without causes, for scripts that read the view.
    pub(crate) alerts: Vec<Alert>,
    pub(crate) incidents: Vec<Incident>,
    /// All robots, tasks and programs of the alerts. Only the server that has made the view knows them.
    #[serde(skip)]
    pub(crate) findings: Option<Findings>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) acknowledged: Vec<Acknowledged>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) stranded: Vec<Stranded>,
    /// The tasks that wait for a person, after their robots have begun them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) committed: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) halts: Vec<HaltRecord>,
    /// The robots under a halt whose bodies have not reported that they stand still.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) unreported: Vec<String>,
    pub(crate) rollout: Option<Rollout>,
    pub(crate) robots: Vec<RobotRow>,
    /// The state of each robot, and why it stands. This is no column of `robots`: earlier builds could not read that.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) conditions: BTreeMap<String, (String, Option<String>)>,
    /// The heading of each of the `robots`, in degrees.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) headings: Vec<i16>,
    /// The names of the retired robots, which the fleet's size still counts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) retired: Vec<String>,
    /// The named places that the map's files lack. They change while the page is open.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) places: Vec<(String, Position)>,
    pub(crate) next_stops: Vec<NextStop>,
    pub(crate) auctions: Vec<Auction>,
    pub(crate) events: Vec<Happening>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) health: Option<Vec<Unwell>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) cells: Option<Vec<Cell>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) level: Option<Level>,
}

/// The floor under traffic control.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Floor {
    /// The granted ways of the robots that may move.
    pub(crate) ways: Vec<Vec<[f64; 2]>>,
    /// The size and the room of each robot that holds floor, by its name.
    pub(crate) rooms: BTreeMap<String, Room>,
    /// Where else the body of a robot may be: x, y, and the metres that are kept free around that.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) sightings: Vec<(String, [f64; 3])>,
    /// The longest waits first.
    pub(crate) waits: Vec<Wait>,
    /// The name of each closure, and its left, bottom, right and top.
    pub(crate) closures: Vec<(String, [f64; 4])>,
    /// The robots that are inside a closure, or may be too near to stop, each with the name of the closure.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) caught: Vec<(String, String)>,
}

/// The radius of a robot, and its room: x, y, and the metres that it holds around the line that ends there.
pub(crate) type Room = (f64, Vec<[f64; 3]>);

pub(crate) fn room(holder: &fleet_core::movement::Holder) -> Room {
    let way = holder.way.iter().zip(&holder.room);
    let way = way.map(|(point, metres)| [point.x(), point.y(), *metres].map(rounded));
    (rounded(holder.radius), way.collect())
}

/// A robot that waits for floor.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Wait {
    pub(crate) robot: String,
    pub(crate) seconds: u64,
    /// The robot that it waits for, if it is one.
    pub(crate) other: Option<String>,
    /// The cause, in words that continue the robot's name.
    pub(crate) why: Option<String>,
}

/// An orchestrator.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Witness {
    pub(crate) name: String,
    pub(crate) silent: bool,
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub(crate) link: Option<Option<Link>>,
}

/// A load that no task moves on.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Stranded {
    pub(crate) robot: String,
    pub(crate) task: Option<String>,
    pub(crate) load: Vec<f64>,
    pub(crate) certain: bool,
    /// Whether its task has ended.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) ended: bool,
    pub(crate) at: Option<[f64; 2]>,
}

/// One kind of trouble, with the first of the nodes, robots or tasks that have it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Alert {
    /// What an acknowledgement calls it.
    pub(crate) id: String,
    pub(crate) level: String,
    pub(crate) text: String,
    pub(crate) kind: String,
    pub(crate) names: Vec<String>,
    pub(crate) total: usize,
}

/// The latest rollout.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Rollout {
    pub(crate) version: String,
    pub(crate) stage: String,
    pub(crate) reason: String,
    pub(crate) group: usize,
    pub(crate) groups: usize,
    pub(crate) updated: usize,
    pub(crate) total: usize,
    /// The name and state of each robot that is busy with it, or had a fault.
    pub(crate) robots: Vec<(String, String)>,
}

/// A line in the list of events.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Happening {
    pub(crate) at: f64,
    pub(crate) kind: String,
    pub(crate) name: String,
    pub(crate) text: String,
}

/// A program whose level is not OK, with the checks that are not.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Unwell {
    pub(crate) node: String,
    pub(crate) level: Option<Level>,
    pub(crate) checks: Vec<Check>,
}

/// The health of a part of the site.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Cell {
    pub(crate) name: String,
    pub(crate) level: Option<Level>,
    pub(crate) ok: usize,
    pub(crate) total: usize,
}

/// The result of one check of health.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Check {
    pub(crate) name: String,
    pub(crate) level: Level,
    pub(crate) message: String,
}

/// An auction. The overview adds its task, and the details of a task add the parts after that.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Auction {
    pub(crate) winner: String,
    pub(crate) cost: f64,
    pub(crate) second: Option<f64>,
    pub(crate) bidders: usize,
    pub(crate) closed: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) task: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) opened: Option<f64>,
    /// The robot, the cost and the terms of each bid, as `shared/bids.js` takes them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) bids: Option<Vec<(String, f64, Vec<f64>)>>,
    /// The parts of each of these bids. They are no column of `bids`, because earlier builds could not read that.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) parts: Vec<Vec<BidPart>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) left_out: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) declined: Option<Vec<Decliners>>,
}

/// The robots that declined for one reason. Those without a reason did not answer.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Decliners {
    pub(crate) reason: Option<String>,
    pub(crate) total: usize,
    pub(crate) robots: Vec<String>,
}

/// One page of the list of tasks.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct TaskList {
    pub(crate) total: usize,
    pub(crate) page: usize,
    pub(crate) pages: usize,
    pub(crate) rows: Vec<TaskRow>,
}

/// A task in the list.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct TaskRow {
    pub(crate) name: String,
    pub(crate) phase: String,
    pub(crate) priority: Priority,
    pub(crate) paused: bool,
    pub(crate) robot: Option<String>,
    pub(crate) submitted: f64,
    pub(crate) due: Option<f64>,
    /// The first stop, if there are several, and the last one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) from: Position,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) to: Position,
    /// When its robot plans to have done it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) end: Option<f64>,
    pub(crate) waits: Option<String>,
    pub(crate) failure: Option<String>,
    pub(crate) auction: Option<Auction>,
}

/// The details of a task.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Task {
    #[serde(flatten)]
    pub(crate) row: TaskRow,
    /// Where its robot is, if that is heading for this task.
    pub(crate) at: Position,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) stops: Option<Vec<Stop>>,
    pub(crate) note: String,
    pub(crate) needs: Vec<String>,
    pub(crate) only_for: Option<String>,
    pub(crate) after: Vec<String>,
    pub(crate) team: Vec<String>,
    pub(crate) release: Option<f64>,
    pub(crate) deadline: Option<f64>,
    pub(crate) epoch: u32,
    pub(crate) failures: u32,
    /// With these, the server that asks the robot for its own bid can split that bid.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) rates: Option<BidRates>,
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub(crate) choice: Option<Option<OwnBid>>,
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub(crate) detour: Option<Option<Detour>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) route: Option<Route>,
}

/// A stop of a task.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Stop {
    pub(crate) at: Position,
    pub(crate) service: f64,
    pub(crate) done: bool,
    /// What the robot picks up (above 0) or puts down (below 0).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) load_change: Vec<f64>,
    /// The action with its parameters, as people write it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) action: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) result: Option<String>,
}

/// The bid with which a robot chose a task itself.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct OwnBid {
    pub(crate) cost: f64,
    pub(crate) terms: Vec<f64>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) parts: Vec<BidPart>,
    pub(crate) second: Option<f64>,
}

/// By how much a schedule is longer with a task than without it.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) struct Detour {
    pub(crate) metres: f64,
    /// For driving at top speed, and for work.
    pub(crate) seconds: f64,
}

/// The details of a robot, in addition to its row.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Robot {
    pub(crate) name: String,
    pub(crate) at: Position,
    /// The speed with which the robot plans. It is lower than the top speed where traffic delays the robots.
    pub(crate) speed: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) top_speed: Option<f64>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) load_capacity: Vec<f64>,
    /// The name of each running task whose load the robot has picked up, and that load.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) loads: Vec<(String, Vec<f64>)>,
    pub(crate) abilities: Vec<String>,
    /// The kind of body that the robot has stated, such as `simulated`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) body_kind: Option<String>,
    pub(crate) tasks: Vec<String>,
    pub(crate) silence: Option<u64>,
    pub(crate) software: Option<Software>,
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub(crate) health: Option<Option<RobotHealth>>,
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub(crate) link: Option<Option<Link>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) stops: Option<Vec<PlannedStop>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) route: Option<Route>,
}

/// The version that a robot runs, the last error of its installer, and why its update waits.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Software {
    pub(crate) version: String,
    pub(crate) error: Option<String>,
    pub(crate) waits: Option<String>,
}

/// All checks of one robot, and the restriction that they cause.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct RobotHealth {
    pub(crate) cell: String,
    pub(crate) restriction: Option<Restriction>,
    pub(crate) checks: Vec<Check>,
}

/// A stop in the schedule of a robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct PlannedStop {
    pub(crate) task: String,
    pub(crate) at: Position,
    pub(crate) arrive: f64,
    pub(crate) end: f64,
}
