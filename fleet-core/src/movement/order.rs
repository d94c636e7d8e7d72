//! What people tell a fleet about its floor.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use super::roadmap::{Floor, Line, Roadmap, distance_to, reaches};
use crate::ids::RobotId;
use crate::invalid::Invalid;
use crate::place::{Place, Point};
use crate::resource::{Region, check_name};

/// The most areas that are closed at once.
pub(super) const MAX_CLOSURES: usize = 64;

/// A robot comes nearer to a closure only by more than this many metres. Rounding errors must not bar a way along its edge.
const NEARER: f64 = 1e-6;

/// An order for [`Turn::order_floor`](crate::Turn::order_floor).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum FloorOrder {
    /// A person has seen that each robot on the floor is among the [holders](super::FloorView::holders). A new table
    /// then begins to grant.
    Start,
    /// A person has taken this robot off the floor, so other robots may drive where it was. If the robot still runs and
    /// has a pose, it reports its place again.
    Remove(RobotId),
    /// No robot gets a way into this area. It replaces the area of the same name.
    Close(Closure),
    /// Ends the closure of this name.
    Open(String),
}

/// A rectangle that people have closed.
///
/// The leader stops each robot that holds a way into it. A robot that touches the area comes no nearer, and one whose centre
/// is inside leaves by the shortest way that is free.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Closure {
    /// The name by which people open the area again.
    pub name: String,
    /// Two opposite corners.
    pub corners: [Point; 2],
}

/// Why a node does not take a [`FloorOrder`].
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum FloorError {
    /// The node has no [`Rules`](super::Rules).
    #[error("this node does not control the traffic")]
    NoControl,
    /// Another witness leads, or none does yet.
    #[error("this witness does not lead: ask the leader")]
    NotLeader,
    /// The table has no floor of this robot.
    #[error("the robot holds no floor")]
    UnknownRobot,
    /// The robot is neither halted nor silent for as long as a lease is guarded.
    #[error("the robot may still move: halt it, or switch it off and wait until it counts as lost")]
    MayMove,
    /// No closure has this name.
    #[error("no closed area is called {0:?}")]
    UnknownClosure(String),
    /// The table has no room for another closure.
    #[error("{MAX_CLOSURES} areas are closed already: open one first")]
    TooManyClosures,
}

impl Closure {
    /// Creates the closure of the rectangle between two corners.
    ///
    /// # Errors
    /// If a corner is out of range, or the name is not one that an [ability](crate::Ability) could have.
    pub fn new(name: &str, one: Point, other: Point) -> Result<Self, Invalid> {
        check_name("name", name)?;
        for corner in [one, other] {
            Place::Point(corner)
                .check()
                .map_err(|invalid| invalid.within("corners"))?;
        }
        Ok(Closure {
            name: name.into(),
            corners: [one, other],
        })
    }

    /// Whether `lane` would bring a disc of `radius` into the area.
    pub(super) fn bars(&self, roadmap: &Roadmap, lane: u32, radius: f64) -> bool {
        self.bars_way(roadmap.lines(Floor::Lane(lane)), radius)
    }

    /// The same for a straight `line`.
    pub(super) fn bars_line(&self, line: Line, radius: f64) -> bool {
        self.bars_way([line], radius)
    }

    /// The same for `lines` that follow each other. A disc that touches the area from the start may only not come nearer.
    pub(super) fn bars_way(&self, lines: impl IntoIterator<Item = Line>, radius: f64) -> bool {
        let mut start = None;
        lines.into_iter().any(|line| {
            let start = *start.get_or_insert([line[0]; 2]);
            let comes_nearer = || self.is_nearer(line, distance_to(start, self.region()));
            self.is_touched(line, radius) && (!self.is_touched(start, radius) || comes_nearer())
        })
    }

    /// Whether `line` comes nearer to the area than these `metres`.
    pub(super) fn is_nearer(&self, line: Line, metres: f64) -> bool {
        distance_to(line, self.region()) < metres - NEARER
    }

    /// The metres from `point` to the nearest edge, if it is inside the area.
    pub(super) fn depth(&self, point: Point) -> Option<f64> {
        let [one, other] = self.corners;
        let within = |value: f64, a: f64, b: f64| (value - a.min(b)).min(a.max(b) - value);
        let depth = within(point.x(), one.x(), other.x()).min(within(point.y(), one.y(), other.y()));
        (depth >= 0.0).then_some(depth)
    }

    pub(super) fn region(&self) -> Region {
        Region::between(self.corners[0], self.corners[1])
    }

    /// Whether a disc of `radius` on `line` can reach into the area.
    pub(super) fn is_touched(&self, line: Line, radius: f64) -> bool {
        reaches(line, self.region(), radius)
    }
}
