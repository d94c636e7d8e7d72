//! Lifts and resources as floor for a number of robots. A zone for one robot is a single vertex for the planner.

use alloc::vec;
use alloc::vec::Vec;

use super::roadmap::{Floor, Line, Roadmap, distance_to, reaches};
use super::rules::Rules;
use super::ways::fewest_lanes;
use crate::computation::Slicer;
use crate::invalid::Invalid;
use crate::resource::{Kind, Region, Resource};
use crate::sorted::{Sort, SortedMap};

/// A line is in a lift if it comes within this many metres of a stop. Two places can be a micrometre apart.
const AT_LIFT: f64 = 1e-7;

/// The nanoseconds that it takes to see whether a piece of floor is in a zone.
const FLOOR: u64 = 50;

#[derive(Clone, Debug)]
pub(super) struct Zones {
    pub(super) all: Vec<Zone>,
    /// The roadmap without zones, and the one on which each zone for one robot is one vertex, its hub.
    plain: Roadmap,
    pub(super) planned: Roadmap,
    /// By vertex. Empty without such zones.
    hubs: Vec<u32>,
    /// The vertices in such zones, in order.
    inside: Vec<u32>,
}

#[derive(Clone, Debug)]
pub(super) struct Zone {
    areas: Vec<Region>,
    /// A robot is in the zone if its line comes within this many metres.
    margin: f64,
    pub(super) capacity: usize,
    /// The resource, if it does not admit all robots.
    pub(super) restricted: Option<Resource>,
    /// Its floor on the roadmap, in order. That of a zone for several robots includes the doors at its edge: a robot must
    /// not wait in one.
    floor: Vec<Floor>,
    /// The lanes of that floor that begin outside.
    pub(super) entrances: Vec<u32>,
}

impl Zone {
    /// A zone whose floor has yet to be found.
    const fn new(areas: Vec<Region>, margin: f64, capacity: u32) -> Self {
        Zone {
            areas,
            margin,
            capacity: capacity as usize,
            restricted: None,
            floor: Vec::new(),
            entrances: Vec::new(),
        }
    }

    /// The floor that the zone touches, in order.
    fn find_floor(&self, rules: &Rules) -> Vec<Floor> {
        let near = self
            .areas
            .iter()
            .flat_map(|area| rules.floor_around(*area, self.margin));
        let is_in = |floor: &Floor| rules.roadmap.lines(*floor).any(|line| self.is_touched(line));
        let mut floor: Vec<Floor> = near.filter(is_in).collect();
        floor.order();
        floor.dedup();
        floor
    }

    pub(super) fn is_touched(&self, line: Line) -> bool {
        let bounds = Region::between(line[0], line[1]).grown(self.margin);
        let is_near = |Region { min, max }: &&Region| {
            min.x() <= bounds.max.x()
                && max.x() >= bounds.min.x()
                && min.y() <= bounds.max.y()
                && max.y() >= bounds.min.y()
        };
        self.areas
            .iter()
            .filter(is_near)
            .any(|area| reaches(line, *area, self.margin))
    }

    /// How far a robot may steer from `line`. It has a lease only if the line itself leads in.
    pub(super) fn leeway(&self, line: Line) -> f64 {
        let distances = self.areas.iter().map(|area| distance_to(line, *area));
        let least = distances.fold(f64::INFINITY, f64::min);
        if least > 0.0 {
            least - self.margin
        } else {
            f64::INFINITY
        }
    }

    pub(super) fn has(&self, floor: Floor) -> bool {
        self.floor.binary_search(&floor).is_ok()
    }

    pub(super) const fn is_shared(&self) -> bool {
        self.capacity > 1
    }

    fn vertices(&self) -> impl Iterator<Item = u32> {
        self.floor.iter().map_while(|floor| floor.vertex())
    }

    pub(super) fn lanes(&self) -> impl Iterator<Item = u32> {
        self.floor.iter().filter_map(|floor| floor.lane())
    }
}

impl Zones {
    /// Checks that [`apply`](Self::apply) will succeed, which takes far longer.
    pub(super) fn check(rules: &Rules, resources: &[Resource]) -> Result<(), Invalid> {
        let for_one = all_zones(rules, resources)
            .into_iter()
            .filter(|zone| !zone.is_shared());
        Roadmap::check_zones(for_one.map(|zone| zone.find_floor(rules).len()))
    }

    /// Finds the zones, and lets the roadmap of `rules` keep robots apart in those for one. Idle robots leave all of them.
    pub(super) async fn apply(
        rules: &mut Rules,
        resources: &[Resource],
        slicer: &mut Slicer,
    ) -> Result<Self, Invalid> {
        let (plain, mut all) = (rules.roadmap.clone(), all_zones(rules, resources));
        slicer.count(plain.vertex_count(), FLOOR).await;
        for zone in &mut all {
            zone.floor = zone.find_floor(rules);
            slicer
                .count(100 * zone.areas.len() + zone.floor.len(), FLOOR)
                .await;
        }
        let mut zones = Zones {
            all,
            planned: plain.clone(),
            plain,
            hubs: Vec::new(),
            inside: Vec::new(),
        };
        let single = zones.exclusive_floors();
        for zone in &mut zones.all {
            let doors = single
                .iter()
                .filter(|door| zone.is_shared() && door.iter().any(|floor| zone.has(*floor)));
            let doors: Vec<Floor> = doors.flatten().copied().collect();
            zone.floor.extend(doors);
            zone.floor.order();
            zone.floor.dedup();
            let begins_outside = |lane: &u32| !zone.has(Floor::Vertex(zones.plain.lane(*lane).from));
            zone.entrances = zone.lanes().filter(begins_outside).collect();
            let doors = if zone.is_shared() {
                single.iter().map(Vec::len).sum()
            } else {
                0
            };
            slicer.count(zone.floor.len() + doors, FLOOR).await;
        }
        zones.add_stations(rules);
        if !single.is_empty() {
            let for_one = zones.all.iter().filter(|zone| !zone.is_shared());
            zones.inside = for_one.flat_map(Zone::vertices).collect();
            zones.inside.order();
            rules.roadmap = zones.plain.with_zones(&single, slicer).await?;
            zones.hubs = zones.plain.hubs(&single, slicer).await;
            zones.planned = rules.roadmap.contracted(&zones.hubs, slicer).await;
        }
        Ok(zones)
    }

    /// Makes the vertices of all zones stations of `rules`, so that idle robots leave them.
    pub(super) fn add_stations(&self, rules: &mut Rules) {
        let mut stations: Vec<u32> = self.all.iter().flat_map(Zone::vertices).collect();
        stations.extend(rules.stations.iter());
        stations.order();
        rules.stations = stations.into();
    }

    fn exclusive_floors(&self) -> Vec<Vec<Floor>> {
        let for_one = self.all.iter().filter(|zone| !zone.is_shared());
        for_one.map(|zone| zone.floor.clone()).collect()
    }

    /// The planner's roadmap with the conflicts of discs of another `radius`.
    pub(super) async fn planned_for(&self, radius: f64, slicer: &mut Slicer) -> Result<Roadmap, Invalid> {
        let plain = self.plain.with_radius(radius, slicer).await?;
        if self.hubs.is_empty() {
            return Ok(plain);
        }
        let with_zones = plain.with_zones(&self.exclusive_floors(), slicer).await?;
        Ok(with_zones.contracted(&self.hubs, slicer).await)
    }

    /// Whether a robot on `line` is in any zone.
    pub(super) fn are_touched(&self, line: Line) -> bool {
        self.all.iter().any(|zone| zone.is_touched(line))
    }

    /// The vertex that the planner has in place of `vertex`.
    pub(super) fn hub(&self, vertex: u32) -> u32 {
        self.hubs.get(vertex as usize).copied().unwrap_or(vertex)
    }

    /// Whether `vertex` is in a zone for one robot.
    pub(super) fn contain(&self, vertex: u32) -> bool {
        self.inside.binary_search(&vertex).is_ok()
    }

    /// The numbers of the zones that these `lines` touch, each with whether they begin in it.
    pub(super) fn on(&self, lines: impl Iterator<Item = Line>) -> Vec<(u32, bool)> {
        let (mut found, mut start) = (Vec::new(), None);
        for line in lines {
            let start = *start.get_or_insert(line[0]);
            let touched = (0..).zip(&self.all).filter(|(_, zone)| zone.is_touched(line));
            found.extend(touched.map(|(number, zone)| (number, zone.is_touched([start; 2]))));
        }
        found.dedup();
        found
    }

    /// The same for all floor of the roadmap that is in a zone.
    pub(super) async fn by_floor(&self, slicer: &mut Slicer) -> SortedMap<Floor, Vec<(u32, bool)>> {
        let mut by_floor = SortedMap::new();
        for zone in &self.all {
            for floor in &zone.floor {
                by_floor.insert(*floor, self.on(self.plain.lines(*floor)));
                slicer.count(4 + self.all.len() / 4, FLOOR).await;
            }
        }
        by_floor
    }

    /// The lanes from one vertex to another of the same hub, without leaving it. `None` if each way has a barred lane.
    pub(super) fn across(
        &self,
        roadmap: &Roadmap,
        [from, to]: [u32; 2],
        is_barred: &dyn Fn(u32) -> bool,
    ) -> Option<Vec<u32>> {
        let is_open = |lane| self.hub(roadmap.lane(lane).from) == self.hub(to) && !is_barred(lane);
        fewest_lanes(roadmap, [from, to], is_open)
    }
}

/// The zones of the lifts, of the rules and of the resources, without their floor.
fn all_zones(rules: &Rules, resources: &[Resource]) -> Vec<Zone> {
    let at = |stop: &u32| Region::between(rules.roadmap.point(*stop), rules.roadmap.point(*stop));
    let lifts = rules.roadmap.lifts().into_iter();
    let lifts = lifts.map(|stops| Zone::new(stops.iter().map(at).collect(), AT_LIFT, 1));
    let exclusive = rules
        .exclusive
        .iter()
        .map(|areas| Zone::new(areas.to_vec(), rules.tolerance, 1));
    let of_resources = resources.iter().flat_map(|resource| zones_of(resource, rules));
    lifts.chain(exclusive).chain(of_resources).collect()
}

/// The zones of a resource. If it has a slot for each of its stops, these are zones of their own.
fn zones_of(resource: &Resource, rules: &Rules) -> impl Iterator<Item = Zone> {
    let has_own_slots = resource.regions.is_empty() && resource.capacity as usize >= resource.stops.len();
    let areas: Vec<Vec<Region>> = match has_own_slots {
        true => resource.areas().map(|area| vec![area]).collect(),
        false => vec![resource.areas().collect()],
    };
    let capacity = if has_own_slots || resource.kind == Kind::Lift {
        1
    } else {
        resource.capacity
    };
    areas.into_iter().map(move |areas| Zone {
        restricted: (!resource.users.is_empty()).then(|| resource.clone()),
        ..Zone::new(areas, rules.tolerance, capacity)
    })
}
