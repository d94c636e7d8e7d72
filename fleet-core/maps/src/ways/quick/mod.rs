//! The lines that a sensible robot drives, in place of the steps by which a map measures a way.

mod drive;
mod links;
mod open_floor;
mod search;
mod trip;

use std::collections::BTreeMap;
use std::fmt;

use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::travel::{Cell, Costs, Dynamics, GridMap, PlaceError};
use fleet_core::{Place, Point, Travel};

use self::drive::Inertia;
use self::links::Links;
use self::trip::{Trip, crosses};
use super::Network;
use crate::SiteMap;
use crate::layout::Spot;

/// The most ways that are kept. A robot with resources asks for each of its ways many times.
const KEPT: usize = 4096;

/// A [`Travel`] for simulated bodies without traffic control, which drive its paths.
///
/// The shortest way of a map runs from cell to cell, and a body that brakes stops at each of its bends. These paths
/// cross the floor of an occupancy map in straight lines. On lanes and on MovingAI maps they keep to the lanes. With
/// [dynamics](Self::with_dynamics), they take a detour if its fewer bends save time.
///
/// Distances and lifts stay those of the inner `Travel`, so bids are those of real robots. A new path takes a few
/// more searches. If the site has resources, [name them](Self::with_resources).
///
/// # Example
/// ```
/// use fleet_core::travel::Dynamics;
/// use fleet_core::{Place, Travel};
/// use fleet_maps::{QuickWays, SiteMap};
///
/// let map = SiteMap::open("../../examples/scenarios/warehouse.map")?;
/// let mut ways = QuickWays::new(Box::new(map.travel()), &map).with_dynamics(Dynamics::new(0.5, 1.5)?, 1.0);
/// let free = map.survey().points(0, 100);
/// let (from, to) = (Place::Point(free[0]), Place::Point(free[50]));
/// assert!(ways.path(from, to).unwrap().len() <= map.travel().path(from, to).unwrap().len());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct QuickWays {
    travel: Box<dyn Travel>,
    floor: Floor,
    corner: Point,
    inertia: Inertia,
    /// The floor that a robot passes only with a resource.
    areas: Vec<Region>,
    /// That floor, and the stops of bays, docks and chargers.
    all_areas: Vec<Region>,
    /// By the path of `travel`.
    known: BTreeMap<Vec<Point>, Vec<Point>>,
}

enum Floor {
    Site(SiteMap),
    Grid(GridMap),
}

impl QuickWays {
    /// Wraps a `travel` that finds its ways on `map`, for bodies that neither brake nor turn.
    pub fn new(travel: Box<dyn Travel>, map: &SiteMap) -> Self {
        Self::on(travel, Floor::Site(map.clone()))
    }

    /// Like [`new`](Self::new), for the map of a [`GridTravel`](fleet_core::travel::GridTravel).
    pub fn of_grid(travel: Box<dyn Travel>, map: &GridMap) -> Self {
        Self::on(travel, Floor::Grid(map.clone()))
    }

    fn on(travel: Box<dyn Travel>, floor: Floor) -> Self {
        QuickWays {
            travel,
            floor,
            corner: Point::default(),
            inertia: Inertia::NONE,
            areas: Vec::new(),
            all_areas: Vec::new(),
            known: BTreeMap::new(),
        }
    }

    /// Chooses the ways for bodies with these `dynamics` and this top `speed`, in m/s.
    #[must_use]
    pub fn with_dynamics(mut self, dynamics: Dynamics, speed: f64) -> Self {
        self.inertia = Inertia::of(dynamics, speed);
        self.known.clear();
        self
    }

    /// Keeps each path out of those `resources` that the shortest way does not need. A robot may not be allowed there.
    /// A simulation with resources needs this, or a body may drive through one that its node has not asked for.
    #[must_use]
    pub fn with_resources(mut self, resources: &[Resource]) -> Self {
        let areas = |resource: &Resource| match resource.kind {
            Kind::Door | Kind::Lift | Kind::Zone => resource.areas().collect(),
            _ => resource.regions.clone(),
        };
        self.areas = resources.iter().flat_map(areas).collect();
        self.all_areas = resources.iter().flat_map(Resource::areas).collect();
        self.known.clear();
        self
    }

    /// Says that the points of the inner `Travel` and of the resources [count from](crate::MapTravel::counting_from)
    /// `corner` of the map.
    #[must_use]
    pub fn counting_from(mut self, corner: Point) -> Self {
        self.corner = corner;
        self.known.clear();
        self
    }

    fn improved(&mut self, path: Vec<Point>) -> Vec<Point> {
        if path.len() <= 2 {
            return path;
        }
        if let Some(known) = self.known.get(&path) {
            return known.clone();
        }
        if self.known.len() >= KEPT {
            self.known.clear();
        }
        let mut closed = self.areas.clone();
        closed.retain(|area| !crosses(&path, area));
        // Most ways meet no other resource, and a search is faster without them.
        let way = match self.quicker(&path, None, &[]) {
            Some(way) if closed.iter().any(|area| crosses(&way, area)) => self.quicker(&path, None, &closed),
            way => way,
        };
        let way = way.unwrap_or_else(|| path.clone());
        self.known.insert(path, way.clone());
        way
    }

    /// A way between the ends of `path` that takes less time, if one is found.
    fn quicker(&self, path: &[Point], heading: Option<f64>, closed: &[Region]) -> Option<Vec<Point>> {
        let (x, y) = (self.corner.x(), self.corner.y());
        let on_map = |point: &Point| Point::new(point.x() + x, point.y() + y);
        let closed = closed
            .iter()
            .map(|area| Region::between(on_map(&area.min), on_map(&area.max)));
        let trip = Trip {
            shortest: path.iter().map(on_map).collect(),
            closed: closed.collect(),
            inertia: self.inertia,
            heading: heading.map(|angle| [libm::cos(angle), libm::sin(angle)]),
        };
        let way = match &self.floor {
            Floor::Site(map) => on_site(map.network(), &trip),
            Floor::Grid(map) => on_grid(map, &trip),
        };
        let way = way.filter(|way| trip.allows(way) && trip.prefers(way, &trip.shortest))?;
        // The shift there and back may change the last bits, but the ends must be exact.
        let bends = way.get(1..way.len() - 1)?.iter();
        let bends = bends.map(|point| Point::new(point.x() - x, point.y() - y));
        Some(
            [path[0]]
                .into_iter()
                .chain(bends)
                .chain(path.last().copied())
                .collect(),
        )
    }
}

fn on_grid(map: &GridMap, trip: &Trip) -> Option<Vec<Point>> {
    let [from, to] = trip.ends().map(|end| map.cell_at(end.into()).ok());
    let ends = [from?, to?].map(|cell| [cell.column, cell.row]);
    search::over_cells(trip, [map.width(), map.height()], ends, &|[column, row]| {
        let cell = Cell { column, row };
        map.is_free(cell).then(|| map.centre(cell))
    })
}

fn on_site(network: &Network, trip: &Trip) -> Option<Vec<Point>> {
    let [from, to] = trip.ends().map(|end| network.access(end).ok());
    let ends = [from?, to?];
    let level = ends[0].spot.level;
    let in_plane = |point| network.plane.point(Spot { level, point });
    match &network.layout.levels[level].grid {
        None => search::over_lanes(trip, &Links::new(network, &ends)),
        Some(grid) if grid.diagonal => {
            open_floor::cross(trip, &Links::new(network, &ends), grid, in_plane(grid.origin))
        }
        // A place beside the free cells is reached only from the middle of one.
        Some(_) if ends.iter().any(|end| end.offset > 0) => None,
        Some(grid) => {
            let cells = ends
                .map(|end| grid.cell(end.spot.point))
                .map(|(x, y)| [x as u32, y as u32]);
            search::over_cells(trip, [grid.width as u32, grid.height as u32], cells, &|[x, y]| {
                let cell = (x as i32, y as i32);
                grid.is_free(cell).then(|| in_plane(grid.centre(cell)))
            })
        }
    }
}

impl Travel for QuickWays {
    #[inline]
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        self.travel.distance(from, to)
    }

    #[inline]
    fn estimate(&mut self, from: Place, to: Place) -> Option<f64> {
        self.travel.estimate(from, to)
    }

    fn costs(&self) -> Costs {
        self.travel.costs()
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        self.travel.check(place)
    }

    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        self.travel.path(from, to).map(|path| self.improved(path))
    }

    fn path_facing(&mut self, from: Place, heading: f64, to: Place) -> Option<Vec<Point>> {
        if self.inertia == Inertia::NONE {
            return self.path(from, to);
        }
        let path = match self.all_areas.is_empty() {
            true => self.travel.path(from, to)?,
            false => self.path(from, to)?,
        };
        // The node has asked for the resources along `path`, and knows no heading.
        if path.len() <= 2 || self.areas.iter().any(|area| crosses(&path, area)) {
            return Some(path);
        }
        let needs_the_same = |way: &Vec<Point>| {
            self.all_areas
                .iter()
                .all(|area| crosses(way, area) == crosses(&path, area))
        };
        let way = self.quicker(&path, Some(heading), &[]).filter(needs_the_same);
        Some(way.unwrap_or(path))
    }

    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        let paths = self.travel.paths(from, to)?;
        Some(paths.into_iter().map(|path| self.improved(path)).collect())
    }

    fn prepare(&mut self, place: Place) {
        self.travel.prepare(place);
    }
}

impl fmt::Debug for QuickWays {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("QuickWays")
            .field("inertia", &self.inertia)
            .finish_non_exhaustive()
    }
}
