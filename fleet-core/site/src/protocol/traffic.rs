//! Who holds which floor, and the orders that change it.

use fleet_core::movement::{Closure, FloorOrder, FloorView, Holder};
use fleet_core::{Blockage, Condition, Point, RobotId};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

use super::question::{Question, Verb};
use crate::tasks::json::Location;
use crate::traffic::readable;
use crate::{Wrong, names};

/// An answer lists this many of the places where robots have waited.
const DELAYS: usize = 10;

/// Asks who holds which floor, and who waits.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct GetTraffic {}

impl Question for GetTraffic {
    type Answer = Traffic;

    fn verb(&self) -> Verb {
        Verb::Traffic
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.leads
    }
}

/// The floor as a majority of the orchestrators has stored it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Traffic {
    /// Whether the orchestrator that answers leads. Only the leader knows who waits.
    pub leads: bool,
    /// Whether robots are granted floor.
    pub started: bool,
    /// Grants start by themselves when this many robots have reported.
    pub expected: Option<usize>,
    /// The robots that hold floor.
    pub robots: Vec<FloorHolder>,
    /// Where no robot may enter.
    pub closures: Vec<ClosedRegion>,
    /// The names of the robots that do not follow grants. They get no tasks.
    pub refused: Vec<String>,
    /// The ten places where robots have waited longest since the orchestrator started, the worst first.
    pub delays: Vec<Delay>,
}

/// A robot that holds floor.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct FloorHolder {
    /// The name of the robot.
    pub robot: String,
    /// The way that it holds, from where it is.
    pub way: Vec<Location>,
    /// The radius of its body, in metres. Only an orchestrator that does not hear the robot adds twice its pose error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub radius: Option<f64>,
    /// For each place of `way`, the metres that it holds around the line that ends there.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub room: Vec<f64>,
    /// The places outside its room at which its body may be. No other robot gets that floor.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub sightings: Vec<Sighting>,
    /// `fallen`, `pose in doubt` or `in manual mode`, if one of them holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub body: Option<String>,
    /// Whether the leader does not hear it.
    pub silent: bool,
    /// Why it waits, as a sentence.
    pub waits: Option<String>,
    /// For how many seconds it has waited.
    pub seconds: Option<f64>,
    /// The name of the robot that it waits for.
    pub behind: Option<String>,
    /// The name of the closure that it waits for.
    pub closure: Option<String>,
}

/// A place at which a body may be, outside the room of its robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Sighting {
    /// The place.
    #[serde(flatten)]
    pub location: Location,
    /// The metres that are kept free around it.
    pub radius: f64,
}

/// A rectangle that no robot may enter.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct ClosedRegion {
    /// The name under which it was closed.
    pub name: String,
    /// Two corners: x, y, x, y.
    pub region: [f64; 4],
    /// The level, if the map has levels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub level: Option<String>,
    /// The robots that are inside, or that still hold a way into it and may be too near to stop.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub robots: Vec<String>,
}

/// The time that robots have lost at one place.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Delay {
    /// The place.
    #[serde(flatten)]
    pub location: Location,
    /// The seconds that all robots together have waited there.
    pub seconds: f64,
}

impl Traffic {
    /// Describes the `floor` of a site with this `map`.
    pub fn of(floor: &FloorView, map: &SiteMap) -> Self {
        let closure = |closure: &Closure| {
            let [one, other] = closure.corners.map(|corner| map.locate(corner));
            let near = floor
                .holders
                .iter()
                .filter(|holder| holder.closures.contains(&closure.name));
            ClosedRegion {
                name: closure.name.clone(),
                region: [one.point.x(), one.point.y(), other.point.x(), other.point.y()],
                level: one.level.map(str::to_owned),
                robots: near.map(|holder| names::robot(holder.robot)).collect(),
            }
        };
        let mut lost = floor.lost.clone();
        lost.sort_by_key(|(_, time)| std::cmp::Reverse(*time));
        let delays = lost.into_iter().take(DELAYS).map(|(point, time)| Delay {
            location: Location::of(point.into(), Some(map)),
            seconds: time.as_secs_f64(),
        });
        Traffic {
            leads: false,
            started: floor.is_started,
            expected: floor.expected,
            robots: Vec::from_iter(floor.holders.iter().map(|holder| FloorHolder::of(holder, map))),
            closures: floor.closures.iter().map(closure).collect(),
            refused: floor.refused.iter().copied().map(names::robot).collect(),
            delays: delays.collect(),
        }
    }
}

impl FloorHolder {
    /// Adds the [condition of the body](fleet_core::Node::body_condition). It replaces any other reason to wait.
    pub fn add_body(&mut self, condition: &Condition) {
        self.body = Some(condition.name().to_owned());
        (self.waits, self.behind, self.closure) = (Some(names::condition(condition)), None, None);
    }

    fn of(holder: &Holder, map: &SiteMap) -> Self {
        let sighting = |&(point, metres): &(Point, f64)| Sighting {
            location: Location::of(point.into(), Some(map)),
            radius: readable(metres),
        };
        let mut described = FloorHolder {
            robot: names::robot(holder.robot),
            way: holder
                .way
                .iter()
                .map(|point| Location::of((*point).into(), Some(map)))
                .collect(),
            radius: Some(readable(holder.radius)),
            room: holder.room.iter().copied().map(readable).collect(),
            sightings: holder.sightings.iter().map(sighting).collect(),
            silent: holder.is_silent,
            ..FloorHolder::default()
        };
        if let Some((time, blockage)) = &holder.wait {
            described.seconds = Some(time.as_secs_f64());
            described.waits = Some(blockage.describe(&|id| names::name(id.as_u128())));
            match blockage {
                Blockage::Robot(robot) | Blockage::TooNear(robot) | Blockage::NoRoom(robot, _) => {
                    described.behind = Some(names::robot(*robot))
                }
                Blockage::Closure(name) => described.closure = Some(name.clone()),
                _ => {}
            }
        }
        described
    }
}

/// An order about the floor. It has exactly one of `start`, `remove`, `close` and `open`.
///
/// The leader refuses it [for now](super::Problem) until a majority has stored its effect. So ask again.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct ChangeFloor {
    /// Whether grants start: all robots on the floor have reported.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub start: bool,
    /// The name of a robot that a person has taken off the floor.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remove: Option<String>,
    /// The name under which `region` is closed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub close: Option<String>,
    /// Two corners of what is closed: x, y, x, y.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region: Option<[f64; 4]>,
    /// The level of `region`. By default it is the first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub level: Option<String>,
    /// The name of the closure that ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub open: Option<String>,
}

impl ChangeFloor {
    /// Returns the order for a node that has this `map`.
    ///
    /// # Errors
    /// Names the key that is wrong.
    pub fn order(&self, map: &SiteMap) -> Result<FloorOrder, Wrong> {
        if self.level.is_some() && self.region.is_none() {
            return Err(Wrong::new("level", "needs a region"));
        }
        match (self.start, &self.remove, &self.close, self.region, &self.open) {
            (true, None, None, None, None) => Ok(FloorOrder::Start),
            (false, Some(robot), None, None, None) => {
                let id = names::id(robot).map_err(|error| Wrong::new("remove", error))?;
                Ok(FloorOrder::Remove(RobotId::from_u128(id)))
            }
            (false, None, Some(name), Some([x1, y1, x2, y2]), None) => {
                let corner = |x, y| {
                    map.point(self.level.as_deref(), Point::new(x, y))
                        .map_err(|error| Wrong::new("region", error))
                };
                let closure = Closure::new(name, corner(x1, y1)?, corner(x2, y2)?);
                Ok(FloorOrder::Close(
                    closure.map_err(|invalid| Wrong::new("close", invalid))?,
                ))
            }
            (false, None, None, None, Some(name)) => Ok(FloorOrder::Open(name.clone())),
            _ => Err(Wrong::new(
                "",
                "give exactly one of: start, remove, close with a region, open",
            )),
        }
    }
}

impl Question for ChangeFloor {
    /// The floor with the effect of the order.
    type Answer = Traffic;

    fn verb(&self) -> Verb {
        Verb::Floor
    }
}
