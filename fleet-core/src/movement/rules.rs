//! What all witnesses of a fleet must know to control its traffic.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::footprint::{Footprint, Size, metres};
use super::roadmap::{Floor, Line, Roadmap, along, is_on};
use super::walls::Walls;
use crate::ability::{Abilities, Ability};
use crate::computation::{Slicer, at_once};
use crate::invalid::{Invalid, in_range, refuse};
use crate::ledger::fingerprint;
use crate::place::{Place, Point};
use crate::resource::Region;
use crate::sorted::Sort;
use crate::task::Task;

/// A robot beside the roadmap drives straight to a vertex within this many of the usual lanes. The nearest may be taken.
const AROUND: f64 = 3.0;

/// A line of sight keeps this many metres from all walls.
const SIGHT: f64 = 1e-3;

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
    pub(super) walls: Walls,
    pub(super) tolerance: f64,
    /// Of a body that states none.
    body_radius: f64,
    pub(super) robots: Option<usize>,
    pub(super) ahead: f64,
    pub(super) reach: f64,
    /// Vertices, in order.
    pub(super) parking: Arc<[u32]>,
    pub(super) stations: Arc<[u32]>,
    pub(super) typed_lanes: Vec<TypedLanes>,
    /// Lanes with the radius of the largest body that fits them.
    pub(super) narrow_lanes: Vec<(f64, Arc<[u32]>)>,
    /// The areas of each piece of floor that holds one robot at a time.
    pub(super) exclusive: Vec<Arc<[Region]>>,
    /// The median length of the lanes, in metres.
    pub(super) usual_lane: f64,
    /// The metres that robots drive on the longest lane.
    longest_lane: f64,
    /// The most seconds that a speed limit makes a lane take.
    slowest_lane: f64,
    /// The rules that a stored table of format 1 may be for, if not for these.
    pub(super) earlier: Option<Arc<Rules>>,
    /// Tells roadmaps apart. A table of format 1 has the same hash.
    pub(super) hash: u64,
    /// The hash that witnesses compare, if it is that of other rules.
    agreed: Option<u64>,
    pub(crate) defect: Option<Defect>,
}

/// The lanes of a type of robot.
#[derive(Clone, Debug)]
pub(super) struct TypedLanes {
    ability: Ability,
    /// `None` for the lanes that it may take with a load or without.
    is_loaded: Option<bool>,
    /// In order.
    lanes: Arc<[u32]>,
}

/// What storms do to the planner, to show that the promises do not rest on it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(not(feature = "sim"), allow(dead_code))]
pub(crate) enum Defect {
    /// It proposes any lanes, in this many of its first steps.
    Nonsense(u64),
    /// It proposes nothing. Only the escort moves robots.
    Lame,
}

impl Rules {
    /// Creates the rules for bodies whose centre keeps within `tolerance` metres of the line that they follow. The radius
    /// of `roadmap` is that of the usual body plus `tolerance`. A body can [state](super::Footprint) another.
    ///
    /// # Errors
    /// If the tolerance is below 0.01 or not below the roadmap's radius, or the roadmap has no lanes.
    pub fn new(roadmap: Roadmap, tolerance: f64) -> Result<Self, Invalid> {
        in_range("tolerance", tolerance, 0.01, roadmap.radius())?;
        if tolerance == roadmap.radius() {
            return refuse("tolerance", "leaves no room for a body");
        }
        let lanes = (0..roadmap.lane_count() as u32).map(|lane| (roadmap.lane(lane), roadmap.bends(lane)));
        let mut lengths: Vec<f64> = lanes.clone().map(|(lane, _)| lane.length).collect();
        lengths.order_by(f64::total_cmp);
        let Some(median) = lengths.get(lengths.len() / 2) else {
            return refuse("roadmap", "has no lanes");
        };
        let points =
            (0..roadmap.vertex_count() as u32).map(|vertex| fingerprint(&bits(roadmap.point(vertex))));
        let lanes = lanes.map(|(lane, bends)| {
            let bends = bends.iter().fold(0, |sum, bend| fingerprint(&(sum, bits(*bend))));
            fingerprint(&(lane.from, lane.to, lane.by_lift, bends))
        });
        let sizes = fingerprint(&(roadmap.radius().to_bits(), tolerance.to_bits()));
        let driven = |lane| {
            roadmap
                .lines(Floor::Lane(lane))
                .map(|[from, to]| from.distance(to))
                .sum()
        };
        let least_times = (0..roadmap.lane_count() as u32).map(|lane| roadmap.lane(lane).least_time);
        Ok(Rules {
            slowest_lane: least_times.fold(0.0, f64::max),
            earlier: None,
            agreed: None,
            body_radius: roadmap.radius() - tolerance,
            longest_lane: (0..roadmap.lane_count() as u32).map(driven).fold(0.0, f64::max),
            walls: Walls::new(),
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
            typed_lanes: Vec::new(),
            narrow_lanes: Vec::new(),
            exclusive: Vec::new(),
            defect: None,
        })
    }

    /// Sets the radius of a body that states none. Use this if the roadmap is made for more than that and the tolerance, as
    /// for robots with a pose error. Each robot still holds only its own room.
    ///
    /// # Errors
    /// If `metres` is below 0.001, or more than the roadmap is made for.
    pub fn with_body_radius(mut self, metres: f64) -> Result<Self, Invalid> {
        self.body_radius = in_range(
            "radius",
            metres,
            0.001,
            self.roadmap.radius() - self.tolerance + 1e-9,
        )?;
        Ok(self)
    }

    /// Creates rules with the body and the tolerance of these, on a `roadmap` of the same floor for robots that hold more room.
    /// All else is as in [`new`](Self::new).
    ///
    /// Witnesses with either rules work together: both give a robot the same room, and grants depend on no roadmap.
    ///
    /// # Errors
    /// If `roadmap` has a smaller radius, or no lanes.
    pub fn widened(&self, roadmap: Roadmap) -> Result<Self, Invalid> {
        Ok(Rules {
            agreed: self.agreed.or(Some(self.hash)),
            earlier: Some(Arc::new(self.clone())),
            ..Rules::new(roadmap, self.tolerance)?.with_body_radius(self.body_radius)?
        })
    }

    /// Sets the walls, and with them the open floor. Without walls, robots keep to the lanes, and each fits all of them.
    /// Call this before [`with_parking`](Self::with_parking) and [`with_stations`](Self::with_stations).
    #[must_use]
    pub fn with_walls(mut self, walls: Walls) -> Self {
        self.walls = walls;
        self
    }

    /// Sets the number of robots on the floor. A new table grants nothing until this many have reported where they stand.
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

    /// Sets how far a stop may be from the vertex at which a robot serves it, 0.5 m in new rules. That holds where
    /// the robot cannot drive to the stop itself, over [open floor](Self::with_walls). A task with a stop that has neither is
    /// not begun, or fails at once.
    /// Call this before [`with_parking`](Self::with_parking) and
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
            return refuse(
                format!("parking[{k}]"),
                "is not at a vertex of the roadmap, nor on open floor",
            );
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

    /// Adds stations and parking places. Those without a vertex are of no use.
    pub(super) fn with_more_places(mut self, [stations, parking]: &[Vec<Point>; 2]) -> Self {
        let joined = |known: &[u32], more: &[Point]| {
            let mut all = [known, &self.vertices_for(more)].concat();
            all.order();
            all.dedup();
            all.into()
        };
        (self.stations, self.parking) = (joined(&self.stations, stations), joined(&self.parking, parking));
        self
    }

    /// Keeps the robots with `ability` to these `lanes`, as a vehicle type of a layout does. A robot with several such
    /// abilities may take the lanes of each. One with none may take all.
    ///
    /// # Errors
    /// If the roadmap lacks a lane.
    pub fn with_lanes_for(self, ability: Ability, lanes: &[u32]) -> Result<Self, Invalid> {
        self.with_typed_lanes(ability, None, lanes)
    }

    /// Narrows the [lanes of a type](Self::with_lanes_for) to those for `empty` and those for `loaded` robots. That holds for bodies
    /// that [ask for it](super::Footprint::with_load_limits).
    ///
    /// # Errors
    /// If the roadmap lacks a lane.
    pub fn with_lanes_by_load(
        self,
        ability: Ability,
        empty: &[u32],
        loaded: &[u32],
    ) -> Result<Self, Invalid> {
        self.with_typed_lanes(ability.clone(), Some(false), empty)?
            .with_typed_lanes(ability, Some(true), loaded)
    }

    fn with_typed_lanes(
        mut self,
        ability: Ability,
        is_loaded: Option<bool>,
        lanes: &[u32],
    ) -> Result<Self, Invalid> {
        let lanes = self.checked(lanes)?;
        self.typed_lanes.push(TypedLanes {
            ability,
            is_loaded,
            lanes,
        });
        Ok(self)
    }

    /// Names the `roadmap` that earlier builds derived for the site, where that is another. Their stored grants are numbers of its
    /// lanes, and then stay valid.
    ///
    /// # Errors
    /// As [`new`](Self::new).
    pub fn with_earlier_roadmap(mut self, roadmap: Roadmap) -> Result<Self, Invalid> {
        self.earlier = Some(Arc::new(Rules::new(roadmap, self.tolerance)?));
        Ok(self)
    }

    /// Keeps robots off these `lanes` that are larger than the usual robot, and whose body has a radius of over `metres`.
    ///
    /// # Errors
    /// If the roadmap lacks a lane, or `metres` is not from 0 to 1,000.
    pub fn with_narrow_lanes(mut self, metres: f64, lanes: &[u32]) -> Result<Self, Invalid> {
        let metres = in_range("radius", metres, 0.0, 1e3)?;
        self.narrow_lanes.push((metres, self.checked(lanes)?));
        Ok(self)
    }

    /// Grants these `areas` together to one robot at a time, as a mutex group of Open-RMF asks. A robot is in them while its
    /// line comes within the tolerance of one. Unlike a [resource](crate::resource), they need no lease.
    ///
    /// # Errors
    /// If a corner is out of range.
    pub fn with_floor_for_one(mut self, areas: &[Region]) -> Result<Self, Invalid> {
        for corner in areas.iter().flat_map(|area| [area.min, area.max]) {
            Place::Point(corner)
                .check()
                .map_err(|invalid| invalid.within("areas"))?;
        }
        self.exclusive.push(
            areas
                .iter()
                .map(|area| Region::between(area.min, area.max))
                .collect(),
        );
        Ok(self)
    }

    fn checked(&self, lanes: &[u32]) -> Result<Arc<[u32]>, Invalid> {
        let mut lanes = lanes.to_vec();
        lanes.order();
        match lanes
            .last()
            .is_some_and(|last| *last as usize >= self.roadmap.lane_count())
        {
            true => refuse("lanes", "has one that the roadmap lacks"),
            false => Ok(lanes.into()),
        }
    }

    /// The numbers of the types that a robot with these `abilities` is of, whatever it carries.
    pub(super) fn types_of(&self, abilities: &Abilities) -> Vec<usize> {
        let types = self.typed_lanes.iter().enumerate();
        types
            .filter(|(_, it)| it.is_loaded.is_none() && abilities.contains(&it.ability))
            .map(|(k, _)| k)
            .collect()
    }

    /// The same `types` for a robot that `is_loaded` or not. With `None` they have the lanes of both.
    pub(super) fn with_load(&self, types: &[usize], is_loaded: Option<bool>) -> Vec<usize> {
        let all = &self.typed_lanes;
        let find = |k: usize, is_loaded| {
            all.iter()
                .position(|it| it.is_loaded == is_loaded && it.ability == all[k].ability)
        };
        let changed = |&k: &usize| match all[k].is_loaded == is_loaded {
            true => k,
            false => find(k, is_loaded).or_else(|| find(k, None)).unwrap_or(k),
        };
        types.iter().map(changed).collect()
    }

    /// Whether a robot of these `types` may take `lane`.
    pub(super) fn is_for(&self, lane: u32, types: &[usize]) -> bool {
        types.is_empty()
            || types
                .iter()
                .any(|k| self.typed_lanes[*k].lanes.binary_search(&lane).is_ok())
    }

    pub(super) fn has_speed_limits(&self) -> bool {
        self.slowest_lane > 0.0
    }

    /// The longest time that a robot of this `speed` needs for a lane.
    pub(super) fn longest_step(&self, speed: f64) -> Duration {
        Duration::try_from_secs_f64(self.slowest_lane.max(self.longest_lane / speed)).unwrap_or(Duration::MAX)
    }

    /// Whether a robot that holds this `radius` around its line is too large for `lane`.
    pub(super) fn is_too_narrow(&self, lane: u32, radius: f64) -> bool {
        let is_marked = |(most, lanes): &(f64, Arc<[u32]>)| {
            radius - self.tolerance > most + 1e-6 && lanes.binary_search(&lane).is_ok()
        };
        self.narrow_lanes.iter().any(is_marked)
            || !self
                .roadmap
                .lines(Floor::Lane(lane))
                .all(|line| self.walls.has_room(line, radius))
    }

    /// Returns the roadmap.
    pub const fn roadmap(&self) -> &Roadmap {
        &self.roadmap
    }

    /// Returns the walls.
    pub const fn walls(&self) -> &Walls {
        &self.walls
    }

    /// Returns the areas of each [floor for one robot](Self::with_floor_for_one).
    pub fn floors_for_one(&self) -> impl Iterator<Item = &[Region]> {
        self.exclusive.iter().map(|areas| &**areas)
    }

    /// Returns how far a body may be from its line, in metres.
    pub const fn tolerance(&self) -> f64 {
        self.tolerance
    }

    /// Returns the radius of a body that states none, in metres.
    pub fn body_radius(&self) -> f64 {
        self.body_radius
    }

    /// Returns the vertex from which a robot of the usual size serves `stop`: the nearest from which it can drive straight
    /// there over open floor, or else the nearest within [reach](Self::with_reach) that is not behind a wall.
    pub fn vertex_for(&self, stop: Point) -> Option<u32> {
        let leads_there = |vertex: &u32| {
            self.walls
                .is_open([stop, self.roadmap.point(*vertex)], self.roadmap.radius())
        };
        let around = self.is_open_at(stop).then(|| self.vertices_around(stop));
        let anchor = around.into_iter().flatten().find(leads_there);
        anchor.or_else(|| self.vertex_within_reach(stop))
    }

    /// A stop on free floor is never served through a wall. One that lies in a wall, as on a shelf, is served from any side.
    pub(super) fn vertex_within_reach(&self, stop: Point) -> Option<u32> {
        let sees = |point: Point| self.walls.has_room([stop, point], SIGHT);
        let mut near = self.roadmap.vertices_near(stop, self.reach).into_iter();
        near.find(|vertex| !sees(stop) || sees(self.roadmap.point(*vertex)))
    }

    /// Whether a robot of the usual size has room at `point`, on open floor.
    pub(super) fn is_open_at(&self, point: Point) -> bool {
        self.walls.is_open([point; 2], self.roadmap.radius())
    }

    /// The vertices to which a robot at `point` may drive straight if nothing is between, the nearest first.
    pub(super) fn vertices_around(&self, point: Point) -> Vec<u32> {
        self.roadmap.vertices_near(point, AROUND * self.usual_lane)
    }

    /// All lanes that come within this many `metres` of `line`, and some more.
    pub(super) fn lanes_around(&self, line: Line, metres: f64) -> Vec<u32> {
        let reach = metres + line[0].distance(line[1]) / 2.0 + self.longest_lane / 2.0;
        let ends = self.roadmap.vertices_near(along(line, 0.5), reach);
        let lanes = ends
            .iter()
            .flat_map(|end| [self.roadmap.lanes_from(*end), self.roadmap.lanes_to(*end)]);
        let mut lanes: Vec<u32> = lanes.flatten().copied().collect();
        lanes.order();
        lanes.dedup();
        lanes
    }

    /// All floor that comes within this many `metres` of `region`, and some more. A lane may be named twice.
    pub(super) fn floor_around(&self, region: Region, metres: f64) -> impl Iterator<Item = Floor> {
        let roadmap = &self.roadmap;
        roadmap
            .vertices_in(region.grown(metres + self.longest_lane))
            .flat_map(move |vertex| {
                // A ride can begin anywhere.
                let rides = roadmap
                    .lanes_to(vertex)
                    .iter()
                    .filter(|lane| roadmap.lane(**lane).by_lift);
                let lanes = roadmap.lanes_from(vertex).iter().chain(rides);
                lanes
                    .map(|lane| Floor::Lane(*lane))
                    .chain([Floor::Vertex(vertex)])
            })
    }

    /// The micrometres that a robot of this `size` holds around its line. They are rounded down, so that robots which only
    /// touch for the planner do the same in the table.
    pub(super) fn radius_for(&self, size: Size) -> u32 {
        micrometres(
            size.radius.map_or(self.body_radius, metres) + self.tolerance + 2.0 * metres(size.pose_error),
        )
    }

    /// The same for the largest robot that the roadmap is made for.
    pub(super) fn plain_radius(&self) -> u32 {
        micrometres(self.roadmap.radius())
    }

    /// Returns the metres that a robot with this `footprint` holds on each side of its line, without a load or leeway.
    pub fn room_of(&self, footprint: Footprint) -> f64 {
        f64::from(self.radius_for(footprint.size)) / 1e6
    }

    /// Returns for each of `stops` whether a robot with this `footprint` can get there and back, from the largest part of the
    /// lanes that it fits. Loads, types of robots and resources do not count.
    pub fn reached_by(&self, footprint: Footprint, stops: &[Point]) -> Vec<bool> {
        let is_plain = self.radius_for(footprint.size) <= self.plain_radius();
        let radius = self.room_of(footprint).max(self.roadmap.radius());
        let fits = |lane: u32| is_plain || !self.is_too_narrow(lane, radius);
        let parts = at_once(self.roadmap.parts(fits, &mut Slicer::default()));
        let mut sizes = alloc::vec![0_u32; parts.len()];
        parts.iter().for_each(|part| sizes[*part as usize] += 1);
        let main = (0..parts.len() as u32).max_by_key(|part| sizes[*part as usize]);
        let is_in_main = |vertex: u32| Some(parts[vertex as usize]) == main;
        let can_leave = |vertex: &u32| is_plain || self.roadmap.lanes_from(*vertex).iter().copied().any(fits);
        // The leader looks for the vertex of a stop in the same order.
        let vertex_for = |stop: Point| {
            let mut anchors = self.vertices_around(stop);
            anchors.retain(|vertex| self.walls.is_open([stop, self.roadmap.point(*vertex)], radius));
            let anchor = anchors
                .into_iter()
                .min_by_key(|vertex| !is_plain && !is_in_main(*vertex));
            self.roadmap
                .vertex_at(stop)
                .filter(can_leave)
                .or(anchor)
                .or_else(|| self.vertex_within_reach(stop))
        };
        stops
            .iter()
            .map(|stop| vertex_for(*stop).is_some_and(is_in_main))
            .collect()
    }

    /// How far the pose of a robot of this `size` may be from its line.
    pub(super) fn tolerance_for(&self, size: Size) -> f64 {
        self.tolerance + metres(size.pose_error)
    }

    /// Whether two robots cannot stand at the first stops of these tasks at once.
    pub(crate) fn start_too_near(&self, tasks: [&Task; 2]) -> bool {
        let [one, other] =
            tasks.map(|task| self.vertex_for(task.stops()[0].place.point()?).map(Floor::Vertex));
        one.zip(other)
            .is_some_and(|(one, other)| self.roadmap.blocked_by(one).any(|floor| floor == other))
    }

    /// Whether a body at `point` is within `tolerance` of `floor`.
    pub(super) fn is_under(&self, floor: Floor, point: Point, tolerance: f64) -> bool {
        self.roadmap
            .lines(floor)
            .any(|line| is_on(point, line, tolerance))
    }

    /// What witnesses must agree on, for people to read. The format of the table keeps out those that cannot read it.
    pub(crate) fn summary(&self) -> String {
        let (radius, tolerance, hash) = (
            self.body_radius(),
            self.tolerance,
            self.agreed.unwrap_or(self.hash),
        );
        format!("radius {radius:.3} m, tolerance {tolerance:.3} m, roadmap {hash:016x}, table 2")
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

fn micrometres(metres: f64) -> u32 {
    (metres * 1e6 + 1e-3) as u32
}

fn bits(point: Point) -> (u64, u64) {
    (point.x().to_bits(), point.y().to_bits())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::travel::GridMap;

    #[test]
    fn no_stop_is_served_through_a_wall() {
        // The lanes are west of the wall in the fourth column.
        let roadmap = Roadmap::of_grid(&GridMap::from_fn(2, 1, |_| true).unwrap(), 0.3).unwrap();
        let walls = Walls::of_grid(&GridMap::from_fn(5, 1, |cell| cell.column != 3).unwrap());
        let rules = Rules::new(roadmap, 0.1)
            .unwrap()
            .with_walls(walls)
            .with_reach(5.0)
            .unwrap();
        let [before, within, behind] = [2.5, 3.5, 4.5].map(|x| rules.vertex_for(Point::new(x, 0.5)));
        assert_eq!([before, within, behind], [Some(1), Some(1), None]);
    }

    #[test]
    fn a_wider_roadmap_changes_neither_the_agreement_nor_any_room() {
        let roadmap = |radius| Roadmap::of_grid(&GridMap::from_fn(3, 3, |_| true).unwrap(), radius).unwrap();
        let plain = Rules::new(roadmap(0.2 + 0.1), 0.1).unwrap();
        let wider = plain.widened(roadmap(0.4)).unwrap();
        assert_eq!(wider.summary(), plain.summary());
        let unsure = Footprint::new().with_pose_error(0.05).unwrap();
        for (footprint, room) in [
            (Footprint::new(), 0.3),
            (unsure, 0.4),
            (unsure.with_radius(0.5).unwrap(), 0.7),
        ] {
            assert_eq!([plain.room_of(footprint), wider.room_of(footprint)], [room; 2]);
        }
        assert!(plain.widened(roadmap(0.25)).is_err());
    }
}
