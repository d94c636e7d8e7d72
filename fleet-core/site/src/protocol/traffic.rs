//! Who holds which floor, and the orders that change it.

use fleet_core::movement::{Closure, FloorOrder, FloorView, Holder};
use fleet_core::{Blockage, Condition, Point, RobotId};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

use super::question::{Question, Verb};
use crate::{Wrong, names};

/// An answer lists so many of the places where robots have waited.
const DELAYS: usize = 10;

/// Asks who holds which floor, and who waits.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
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

/// The floor as a majority of the orchestrators has stored it. Positions are x and y in metres.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Traffic {
    /// Whether the orchestrator that answers leads. Only the leader knows who waits.
    pub leads: bool,
    /// Whether robots are granted floor.
    pub started: bool,
    /// Grants start by themselves when so many robots have reported.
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
#[serde(default)]
#[non_exhaustive]
pub struct FloorHolder {
    /// The name of the robot.
    pub robot: String,
    /// The way that it holds, from where it is.
    pub way: Vec<[f64; 2]>,
    /// Why it waits, as a sentence.
    pub waits: Option<String>,
    /// For how many seconds it has waited.
    pub seconds: Option<f64>,
    /// The name of the robot that it waits for.
    pub behind: Option<String>,
    /// The name of the closure that it waits for.
    pub closure: Option<String>,
}

/// A rectangle that no robot may enter.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ClosedRegion {
    /// The name under which it was closed.
    pub name: String,
    /// Two corners: x, y, x, y.
    pub region: [f64; 4],
}

/// The time that robots have lost at one place.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Delay {
    /// The position.
    pub at: [f64; 2],
    /// The seconds that all robots together have waited there.
    pub seconds: f64,
}

impl Traffic {
    /// Describes the `floor` of a site with this `map`.
    pub fn of(floor: &FloorView, map: &SiteMap) -> Self {
        let closure = |closure: &Closure| {
            let [[x1, y1], [x2, y2]] = closure.corners.map(|corner| position(corner, map));
            ClosedRegion {
                name: closure.name.clone(),
                region: [x1, y1, x2, y2],
            }
        };
        let mut lost = floor.lost.clone();
        lost.sort_by_key(|(_, time)| std::cmp::Reverse(*time));
        let delays = lost.into_iter().take(DELAYS).map(|(point, time)| Delay {
            at: position(point, map),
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
    fn of(holder: &Holder, map: &SiteMap) -> Self {
        let mut described = FloorHolder {
            robot: names::robot(holder.robot),
            way: holder.way.iter().map(|point| position(*point, map)).collect(),
            ..FloorHolder::default()
        };
        if let Some((time, blockage)) = &holder.wait {
            let condition = Condition::Blocked(blockage.clone());
            described.seconds = Some(time.as_secs_f64());
            described.waits =
                condition.describe(&|id| names::name(id.as_u128()), &|id| names::name(id.as_u128()));
            match blockage {
                Blockage::Robot(robot) => described.behind = Some(names::robot(*robot)),
                Blockage::Closure(name) => described.closure = Some(name.clone()),
                _ => {}
            }
        }
        described
    }
}

fn position(point: Point, map: &SiteMap) -> [f64; 2] {
    let point = map.locate(point).point;
    [point.x(), point.y()]
}

/// An order about the floor. It has exactly one of `start`, `remove`, `close` and `open`.
///
/// The leader refuses it [for now](super::Problem) until a majority has stored its effect. So ask again.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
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
        match (self.start, &self.remove, &self.close, self.region, &self.open) {
            (true, None, None, None, None) => Ok(FloorOrder::Start),
            (false, Some(robot), None, None, None) => {
                let id = names::id(robot).map_err(|error| Wrong::new("remove", error))?;
                Ok(FloorOrder::Remove(RobotId::from_u128(id)))
            }
            (false, None, Some(name), Some([x1, y1, x2, y2]), None) => {
                let corner = |x, y| {
                    map.point(None, Point::new(x, y))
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
