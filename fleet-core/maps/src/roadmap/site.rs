//! The roadmap of a whole map.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fleet_core::Invalid;
use fleet_core::movement::{Roadmap, RoadmapBuilder};

use super::cells::{self, Course};
use super::graph::{self, Lanes};
use super::roads::Roads;
use crate::SiteMap;
use crate::layout::Spot;

/// The radius in metres where the map has none. Occupancy maps have the same by default.
const RADIUS: f64 = 0.22;

/// How the lanes of a MovingAI level reach its named places.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Places {
    DeadEnds,
    DriveThrough,
}

/// The [`Roadmap`] of a [`SiteMap`], in the fleet's plane, with the vertices of the named places.
///
/// # How it is made
/// The roadmap is made for a disc, which stands for a robot and its tolerance.
///
/// - **The lanes of a file** are cut evenly, into pieces of at least a diameter plus 0.1 m. Pieces can be longer where
///   lanes cross or join. A place beside a lane becomes a dead end.
/// - **Cells as large as a robot** each become a vertex, with lanes to their four neighbours.
/// - **Smaller cells** give a lattice on open floor, and centre lines in passages.
/// - **On an occupancy map** whose cells are at most half the disc's radius, the lattice is turned like the building. Each
///   straight corridor gets a lane for each robot that fits side by side, up to four. A centre line between two lanes lets
///   larger robots through. That line overlaps the lanes, and so does a named place in the corridor, so neither counts
///   towards the number of robots that can make way for each other.
///
/// On a map of cells, the roadmap keeps the disc's radius from the sides of walls and from the edge of the map. Paths
/// without traffic control are less strict, since they measure to the centres of wall cells. A slanted doorway may need
/// one cell more than the robot's width. If a level would have too many vertices, its lattice is widened, to less than
/// twice its step.
///
/// Each named place at which the disc fits is a vertex, and closed rooms without a named place are left out. On a MovingAI
/// map, lanes lead through the named places, so that a robot can leave a station on one side while the next robot comes
/// from another. Lifts, and the places of an occupancy map, are dead ends where there is space, although a robot may drive
/// straight to such a place from any open side.
///
/// # The roadmap of a site
/// If all levels are occupancy maps, a site enlarges the disc to include the robots' pose error, and a scenario uses the
/// size of its smallest robot. If a parking place, charger or refuge of the settings has no space for the larger disc, the
/// roadmap keeps the smaller disc.
///
/// Orchestrators compare only a plain roadmap for the smaller disc, whose lattice lies along the edges of the map and
/// whose places are all dead ends. They can therefore work together even if their larger discs differ, and the fleet then
/// plans with the roadmap of the leader.
#[derive(Clone, Debug)]
pub struct SiteRoadmap {
    pub(crate) map: SiteMap,
    roadmap: Roadmap,
    pub(super) stops: BTreeMap<Spot, u32>,
    pub(super) roads: Arc<Roads>,
    has_whole_edges: bool,
    course: Course,
}

impl SiteRoadmap {
    /// Returns the vertices and lanes.
    pub fn roadmap(&self) -> &Roadmap {
        &self.roadmap
    }

    /// Returns whether edges of a track were [kept whole](SiteMap::roadmap_of_whole_edges).
    pub const fn has_whole_edges(&self) -> bool {
        self.has_whole_edges
    }

    /// Returns this roadmap with lanes through the named places of MovingAI levels. `None` if no place gains a lane, or if
    /// the lanes would cost a vertex or be [too many](Roadmap#limits).
    ///
    /// Lifts stay dead ends. On an occupancy map robots need no lanes for that.
    ///
    /// A robot then leaves a station on one side while the next comes from another. In a dead end, the change takes twice as long.
    pub fn through_places(&self) -> Option<SiteRoadmap> {
        let levels = &self.map.network().layout.levels;
        let keeps_to_lanes = |stop: &Spot| {
            levels[stop.level]
                .grid
                .as_ref()
                .is_some_and(|grid| !grid.diagonal)
        };
        if !self.stops.keys().any(keeps_to_lanes) {
            return None;
        }
        let nodes = if self.has_whole_edges {
            self.map.track_nodes()
        } else {
            BTreeSet::new()
        };
        let through = self.map.derive_roadmap(
            Some(self.roadmap.radius()),
            &nodes,
            Places::DriveThrough,
            self.course,
        );
        through.ok().filter(|it| {
            it.lanes_from_places() > self.lanes_from_places()
                && it.roadmap.vertex_count() >= self.roadmap.vertex_count()
        })
    }

    fn lanes_from_places(&self) -> usize {
        self.stops
            .values()
            .map(|vertex| self.roadmap.lanes_from(*vertex).len())
            .sum()
    }

    /// Returns the vertex of a [named place](SiteMap::place). There is none if the robot has no room there, or if the
    /// place is more than 2 m from all lanes.
    pub fn vertex_of(&self, name: &str) -> Option<u32> {
        let point = self.map.place(name).ok()?;
        let network = self.map.network();
        let mut places = network.layout.places.iter();
        match places.find(|place| network.plane.point(place.spot) == point) {
            Some(place) => self.stops.get(&place.spot).copied(),
            None => self.roadmap.vertex_at(point),
        }
    }
}

impl SiteMap {
    /// Makes the roadmap for robots with this `radius` in metres. By default it is the map's own, or else 0.22.
    ///
    /// Lanes stay where the map has them. A level of cells gets a lattice on open floor and centre lines in passages,
    /// which keep the radius from walls. Each named place becomes a vertex, on cells as a dead end where there is room.
    /// The lattice is wider on a level that would have too many vertices. Each cell takes about 25 bytes for a while.
    ///
    /// # Errors
    /// If the radius is not from 0.01 to 100, or the roadmap would be [too large](Roadmap#limits).
    pub fn roadmap(&self, radius: Option<f64>) -> Result<SiteRoadmap, String> {
        self.derive_roadmap(radius, &BTreeSet::new(), Places::DeadEnds, Course::Upright)
    }

    /// Like [`roadmap`](Self::roadmap), with lanes that follow the walls of an occupancy map, at any angle. A corridor in which
    /// two robots fit side by side gets a lane for each direction. Robots deliver more on this roadmap, so prefer it.
    ///
    /// Returns `None` if no level is an occupancy map on which the robot is four cells wide, or if the map gives no such roadmap.
    /// [`roadmap`](Self::roadmap) then gives one, or says why it cannot.
    pub fn roadmap_along_walls(&self, radius: Option<f64>) -> Option<SiteRoadmap> {
        let radius = radius.or(self.radius()).unwrap_or(RADIUS);
        let mut grids = self
            .network()
            .layout
            .levels
            .iter()
            .filter_map(|level| level.grid.as_ref());
        if !grids.any(|grid| cells::has_fine_cells(grid, radius)) {
            return None;
        }
        self.derive_roadmap(
            Some(radius),
            &BTreeSet::new(),
            Places::DeadEnds,
            Course::AlongWalls,
        )
        .ok()
    }

    /// Like [`roadmap`](Self::roadmap), for vehicles that stop only at nodes. On the levels of the [`track`](Self::track), the vertices
    /// are its nodes, and each edge is one lane. Other places get no vertex there.
    ///
    /// # Errors
    /// As [`roadmap`](Self::roadmap).
    pub fn roadmap_of_whole_edges(&self, radius: Option<f64>) -> Result<SiteRoadmap, String> {
        self.derive_roadmap(radius, &self.track_nodes(), Places::DeadEnds, Course::Upright)
    }

    fn track_nodes(&self) -> BTreeSet<Spot> {
        self.network().layout.nodes.keys().copied().collect()
    }

    fn derive_roadmap(
        &self,
        radius: Option<f64>,
        nodes: &BTreeSet<Spot>,
        places: Places,
        course: Course,
    ) -> Result<SiteRoadmap, String> {
        let network = self.network();
        let layout = &network.layout;
        let grids = layout.levels.iter().enumerate();
        let grids = grids.filter_map(|(level, content)| Some((level, content.grid.as_ref()?)));
        let radius = radius.or(self.radius()).unwrap_or(RADIUS);
        let mut builder = RoadmapBuilder::new(radius).map_err(|invalid| invalid.to_string())?;
        let refuse = |why: String| format!("the map gives no roadmap for a radius of {radius} m: {why}");
        let invalid = |invalid: Invalid| refuse(invalid.to_string());
        let rides = layout.lanes.iter().filter(|lane| layout.level_of(lane).is_none());
        let rides = rides.map(|lane| ([lane.from, lane.to].map(|end| layout.vertices[end]), lane));
        let mut wanted: BTreeSet<Spot> = layout.places.iter().map(|place| place.spot).collect();
        let has_nodes: BTreeSet<usize> = nodes.iter().map(|node| node.level).collect();
        wanted.retain(|spot| !has_nodes.contains(&spot.level));
        let lifts: BTreeSet<Spot> = rides.clone().flat_map(|(ends, _)| ends).collect();
        wanted.extend(&lifts);
        let mut roads = Roads::default();
        let mut stops = Lanes::of(network, &wanted, nodes)
            .add(network, &mut builder, &mut roads)
            .map_err(invalid)?;
        for (level, grid) in grids {
            let here = wanted.iter().filter(|spot| spot.level == level);
            let are_dead_ends = places == Places::DeadEnds || grid.diagonal;
            let here = here
                .map(|spot| (spot.point, are_dead_ends || lifts.contains(spot)))
                .collect();
            let derived = cells::derive(grid, [radius, builder.spacing()], &here, course).map_err(refuse)?;
            stops.extend(graph::add_cells(network, level, derived, &mut builder).map_err(invalid)?);
        }
        for ([from, to], lane) in rides {
            if let Some((from, to)) = stops.get(&from).zip(stops.get(&to)) {
                builder.ride(*from, *to, lane.metres).map_err(invalid)?;
                roads.add_ride([*from, *to], lane.users);
            }
        }
        let roadmap = builder.build().map_err(invalid)?;
        if roadmap.vertex_count() == 0 {
            return Err(refuse("such a robot fits nowhere".to_owned()));
        }
        Ok(SiteRoadmap {
            map: self.clone(),
            roadmap,
            stops,
            roads: Arc::new(roads),
            has_whole_edges: !nodes.is_empty(),
            course,
        })
    }
}
