//! What all witnesses of a fleet must know to control its traffic.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::roadmap::{Floor, Roadmap, is_on};
use crate::invalid::{Invalid, Problem, in_range};
use crate::ledger::fingerprint;
use crate::place::{Place, Point};
use crate::sorted::Sort;
use crate::task::Task;

/// The roadmap of a fleet with traffic control, and how robots use it.
///
/// # Example
/// ```
/// use fleet_core::movement::{Roadmap, Rules};
/// use fleet_core::travel::GridMap;
/// use fleet_core::{Config, Node, NodeId};
///
/// // Bodies have a radius of 0.3 m, and keep within 0.1 m of their line.
/// let roadmap = Roadmap::of_grid(&GridMap::from_fn(8, 8, |_| true)?, 0.3 + 0.1)?;
/// let rules = Rules::new(roadmap, 0.1)?.with_robots(5);
///
/// let id = NodeId::from_u128(100);
/// let mut witness = Node::coordinator(Config::new(id), id, 1)?;
/// witness.control_movement(rules)?;
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Debug)]
pub struct Rules {
    pub(super) roadmap: Roadmap,
    pub(super) tolerance: f64,
    pub(super) robots: Option<usize>,
    pub(super) ahead: f64,
    pub(super) reach: f64,
    /// Vertices, in order.
    pub(super) parking: Arc<[u32]>,
    pub(super) stations: Arc<[u32]>,
    /// The median length of the lanes, in metres.
    pub(super) usual_lane: f64,
    /// Tells roadmaps apart on which the numbers of a table would mean other floor.
    pub(super) hash: u64,
    pub(crate) defect: Option<Defect>,
}

/// What storms do to the planner, to show that the promises do not rest on it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "sim"), allow(dead_code))]
pub(crate) enum Defect {
    /// It proposes any lanes, in so many of its first steps.
    Nonsense(u64),
    /// It proposes nothing. Only the escort moves robots.
    Lame,
}

impl Rules {
    /// Creates the rules for bodies whose centre keeps within `tolerance` metres of the line that they follow. The radius
    /// of `roadmap` is that of the largest body plus `tolerance`.
    ///
    /// # Errors
    /// If the tolerance is below 0.01 or not below the roadmap's radius, or the roadmap has no lanes.
    pub fn new(roadmap: Roadmap, tolerance: f64) -> Result<Self, Invalid> {
        in_range("tolerance", tolerance, 0.01, roadmap.radius())?;
        if tolerance == roadmap.radius() {
            return Err(Invalid::new(
                "tolerance",
                Problem::Other("leaves no room for a body"),
            ));
        }
        let lanes = (0..roadmap.lane_count() as u32).map(|lane| (roadmap.lane(lane), roadmap.bends(lane)));
        let mut lengths: Vec<f64> = lanes.clone().map(|(lane, _)| lane.length).collect();
        lengths.order_by(f64::total_cmp);
        let Some(median) = lengths.get(lengths.len() / 2) else {
            return Err(Invalid::new("roadmap", Problem::Other("has no lanes")));
        };
        let points =
            (0..roadmap.vertex_count() as u32).map(|vertex| fingerprint(&bits(roadmap.point(vertex))));
        let lanes = lanes.map(|(lane, bends)| {
            let bends = bends.iter().fold(0, |sum, bend| fingerprint(&(sum, bits(*bend))));
            fingerprint(&(lane.from, lane.to, lane.by_lift, bends))
        });
        let sizes = fingerprint(&(roadmap.radius().to_bits(), tolerance.to_bits()));
        Ok(Rules {
            hash: points
                .chain(lanes)
                .fold(sizes, |sum, part| fingerprint(&(sum, part))),
            usual_lane: median.max(roadmap.radius()),
            roadmap,
            tolerance,
            robots: None,
            ahead: 3.0,
            reach: Place::ARRIVED,
            parking: Arc::from([]),
            stations: Arc::from([]),
            defect: None,
        })
    }

    /// Sets the number of robots on the floor. A new table grants nothing until so many have reported where they stand.
    /// Without the number it waits for [`FloorOrder::Start`](super::FloorOrder::Start).
    #[must_use]
    pub const fn with_robots(mut self, robots: usize) -> Self {
        self.robots = Some(robots);
        self
    }

    /// Sets how far ahead of a robot its way is planned and granted, 3 m in new rules. A body drives without braking if
    /// this is its braking distance plus what it drives in half a second.
    ///
    /// # Errors
    /// If `metres` is not from 0 to 50.
    pub fn with_ahead(mut self, metres: f64) -> Result<Self, Invalid> {
        self.ahead = in_range("ahead", metres, 0.0, 50.0)?;
        Ok(self)
    }

    /// Sets how far a stop may be from the vertex at which a robot serves it, 0.5 m in new rules. A task fails at a stop
    /// without such a vertex. Call this before [`with_parking`](Self::with_parking) and
    /// [`with_stations`](Self::with_stations).
    ///
    /// # Errors
    /// If `metres` is not from 0.001 to 10.
    pub fn with_reach(mut self, metres: f64) -> Result<Self, Invalid> {
        self.reach = in_range("reach", metres, 0.001, 10.0)?;
        Ok(self)
    }

    /// Sets where idle robots wait: each takes the nearest free place. Other idle robots stay where they are. All of them
    /// make way.
    ///
    /// # Errors
    /// If a place has no [vertex](Self::vertex_for).
    pub fn with_parking(mut self, places: &[Point]) -> Result<Self, Invalid> {
        if let Some(k) = places.iter().position(|place| self.vertex_for(*place).is_none()) {
            let problem = Problem::Other("is not at a vertex of the roadmap");
            return Err(Invalid::new(format!("parking[{k}]"), problem));
        }
        self.parking = self.vertices_for(places);
        Ok(self)
    }

    /// Sets the places that idle robots leave, unless they are for parking too.
    #[must_use]
    pub fn with_stations(mut self, places: &[Point]) -> Self {
        self.stations = self.vertices_for(places);
        self
    }

    /// Returns the roadmap.
    pub const fn roadmap(&self) -> &Roadmap {
        &self.roadmap
    }

    /// Returns the radius of the largest body, in metres.
    pub fn body_radius(&self) -> f64 {
        self.roadmap.radius() - self.tolerance
    }

    /// Returns the vertex at which a robot serves `stop`: the nearest within [reach](Self::with_reach).
    pub fn vertex_for(&self, stop: Point) -> Option<u32> {
        self.roadmap.vertices_near(stop, self.reach).first().copied()
    }

    /// Whether two robots cannot stand at the first stops of these tasks at once.
    pub(crate) fn start_too_near(&self, tasks: [&Task; 2]) -> bool {
        let [one, other] =
            tasks.map(|task| self.vertex_for(task.stops()[0].place.point()?).map(Floor::Vertex));
        one.zip(other)
            .is_some_and(|(one, other)| self.roadmap.blocked_by(one).any(|floor| floor == other))
    }

    /// Whether a body at `point` is within the tolerance of `floor`.
    pub(super) fn is_under(&self, floor: Floor, point: Point) -> bool {
        self.roadmap
            .lines(floor)
            .any(|line| is_on(point, line, self.tolerance))
    }

    /// What witnesses must agree on, for people to read.
    pub(crate) fn summary(&self) -> String {
        let (radius, tolerance, hash) = (self.body_radius(), self.tolerance, self.hash);
        format!("radius {radius:.3} m, tolerance {tolerance:.3} m, roadmap {hash:016x}")
    }

    fn vertices_for(&self, places: &[Point]) -> Arc<[u32]> {
        let mut vertices: Vec<u32> = places
            .iter()
            .filter_map(|place| self.vertex_for(*place))
            .collect();
        vertices.order();
        vertices.dedup();
        vertices.into()
    }
}

fn bits(point: Point) -> (u64, u64) {
    (point.x().to_bits(), point.y().to_bits())
}
