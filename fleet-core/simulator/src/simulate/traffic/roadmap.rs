//! The roadmap of a scenario's floor. Errors continue the words "traffic control".

use std::collections::BTreeSet;

use fleet_core::movement::{Flaw, Footprint, Roadmap, RoadmapBuilder, Rules};
use fleet_core::travel::GridMap;
use fleet_core::{Invalid, Point};
use fleet_maps::SiteRoadmap;
use fleet_site::traffic::{SiteRules, TrafficTable};

use crate::scenario::{Scenario, Site, Traffic};

/// Returns the rules that orchestrators have on the map of `site`, for bodies of this `radius` and `tolerance`.
pub(super) fn rules_of(
    site: &Site,
    table: &Traffic,
    radius: f64,
    tolerance: f64,
) -> Result<SiteRules, String> {
    let read = table.of_site.as_ref();
    if table.radius == Some(radius)
        && let Some(rules) = read
    {
        return Ok(rules.clone());
    }
    let mut keys = TrafficTable::default();
    (keys.radius, keys.tolerance) = (Some(radius), Some(tolerance));
    (keys.reach, keys.robots) = (table.reach, read.and_then(SiteRules::robots));
    keys.whole_edges = read.map(|rules| rules.roadmap().has_whole_edges());
    // The roadmap for a larger robot could lack aisles that the smallest one fits.
    let room = |it: &Footprint| it.radius().unwrap_or(radius) + 2.0 * it.pose_error();
    if let Some(smallest) = table.footprints.iter().min_by(|a, b| room(a).total_cmp(&room(b))) {
        (keys.roadmap_radius, keys.roadmap_pose_error) = (smallest.radius(), Some(smallest.pose_error()));
    }
    keys.rules(site.map()).map_err(|wrong| none(wrong.message))
}

/// Returns the roadmap of `rules`, in the coordinates of the scenario.
pub(super) fn of_site(site: &Site, rules: &SiteRules) -> Result<Roadmap, String> {
    counting_from(rules.roadmap(), site.corner()).map_err(none)
}

/// Returns the roadmap for discs of `radius`, with a vertex in each free cell.
pub(super) fn of_grid(grid: &GridMap, radius: f64) -> Result<Roadmap, String> {
    if 2.0 * radius >= grid.cell_size() {
        return Err(format!(
            "needs robots that fit into a cell of {} m, but radius and tolerance make them {:.2} m wide: \
             lower these, raise `cell_size`",
            grid.cell_size(),
            2.0 * radius
        ));
    }
    Roadmap::of_grid(grid, radius).map_err(none)
}

fn none(why: impl std::fmt::Display) -> String {
    format!("needs a roadmap ({why}): change the map or the radius")
}

/// The same roadmap for points that count from `corner`.
fn counting_from(of_site: &SiteRoadmap, corner: Point) -> Result<Roadmap, Invalid> {
    let roadmap = of_site.roadmap();
    let moved = |point: Point| Point::new(point.x() - corner.x(), point.y() - corner.y());
    let mut builder = RoadmapBuilder::new(roadmap.radius())?;
    for vertex in 0..roadmap.vertex_count() as u32 {
        let point = moved(roadmap.point(vertex));
        match of_site.has_whole_edges() {
            true => builder.node(point)?,
            false => builder.vertex_for(point, roadmap.use_of(vertex))?,
        };
    }
    for number in 0..roadmap.lane_count() as u32 {
        let lane = roadmap.lane(number);
        let bends: Vec<Point> = roadmap.bends(number).iter().copied().map(moved).collect();
        match lane.by_lift {
            true => builder.ride(lane.from, lane.to, lane.length)?,
            false => builder.limited_road(lane.from, lane.to, &bends, lane.length, lane.least_time)?,
        }
    }
    builder.build()
}

/// Returns the `wanted` vertex that is nearest to `point`.
pub(super) fn nearest(roadmap: &Roadmap, point: Point, wanted: impl Fn(u32) -> bool) -> Option<u32> {
    let exact = roadmap.vertex_at(point).filter(|vertex| wanted(*vertex));
    exact.or_else(|| {
        let all = (0..roadmap.vertex_count() as u32).filter(|vertex| wanted(*vertex));
        let away = all.map(|vertex| (roadmap.point(vertex).distance(point), vertex));
        away.min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, vertex)| vertex)
    })
}

/// Returns a note if this many `robots` may block each other for ever.
pub(super) fn doubt(roadmap: &Roadmap, robots: usize) -> Option<String> {
    let capacity = roadmap.capacity();
    let why = if capacity.flaws.contains(&Flaw::NoCore) {
        "the map has no loop on which they could pass".to_owned()
    } else if robots > capacity.robots {
        format!("the map has room for {}", capacity.robots)
    } else {
        return None;
    };
    (robots > 1).then(|| format!("{robots} robots may block each other for ever: {why}"))
}

/// Returns the stops of all tasks, the chargers and these `others`, each once.
pub(super) fn places(scenario: &Scenario, others: impl Iterator<Item = Point>) -> Vec<Point> {
    let stops = scenario.tasks.iter().flat_map(|timed| timed.task.stops());
    let mut places: BTreeSet<Point> = stops.filter_map(|stop| stop.place.point()).collect();
    places.extend(scenario.chargers.iter().copied().chain(others));
    places.into_iter().collect()
}

/// Returns a note if robots with one of these `footprints` cannot drive between all stops and chargers of `scenario`.
pub(super) fn cut_off(scenario: &Scenario, rules: &Rules, footprints: &[Footprint]) -> Option<String> {
    let resources = scenario.deployment.config.resources.iter();
    let stops = resources.flat_map(|it| &it.stops).filter_map(|stop| stop.point());
    let places = places(scenario, stops);
    let largest = *footprints
        .iter()
        .max_by(|a, b| rules.room_of(**a).total_cmp(&rules.room_of(**b)))?;
    let reached = rules.reached_by(largest, &places);
    let lost = places[reached.iter().position(|is_reached| !is_reached)?];
    Some(format!(
        "stops or chargers, such as that at ({:.1}, {:.1}), are cut off from the rest of the floor for robots that need {:.2} m \
         on each side (radius + tolerance + 2 x pose_error): open or widen the way, or lower one of these",
        lost.x(),
        lost.y(),
        rules.room_of(largest)
    ))
}
