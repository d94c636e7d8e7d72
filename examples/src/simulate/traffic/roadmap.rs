//! The roadmap of a scenario's floor. Errors continue the words "traffic control".

use fleet_core::movement::{Flaw, Roadmap, RoadmapBuilder};
use fleet_core::{Invalid, Point};

use crate::scenario::{Floor, Site};

/// Returns the roadmap for discs of `radius`, in the coordinates of the scenario.
pub(super) fn of(floor: &Floor, site: Option<&Site>, radius: f64) -> Result<Roadmap, String> {
    let none = |why: String| format!("needs a roadmap ({why}): change the map or the radius");
    match (site, floor.map()) {
        (Some(site), _) => {
            let roadmap = site.map().roadmap(Some(radius)).map_err(none)?;
            counting_from(roadmap.roadmap(), site.corner()).map_err(|invalid| none(invalid.to_string()))
        }
        (None, Some(grid)) if 2.0 * radius >= grid.cell_size() => Err(format!(
            "needs robots that fit into a cell of {} m, but radius and tolerance make them {:.2} m wide: \
             lower these, raise `cell_size`",
            grid.cell_size(),
            2.0 * radius
        )),
        (None, Some(grid)) => Roadmap::of_grid(grid, radius).map_err(|invalid| none(invalid.to_string())),
        (None, None) => Err(none("the floor is open".into())),
    }
}

/// The same roadmap for points that count from `corner`.
fn counting_from(roadmap: &Roadmap, corner: Point) -> Result<Roadmap, Invalid> {
    let moved = |point: Point| Point::new(point.x() - corner.x(), point.y() - corner.y());
    let mut builder = RoadmapBuilder::new(roadmap.radius())?;
    for vertex in 0..roadmap.vertex_count() as u32 {
        builder.vertex(moved(roadmap.point(vertex)))?;
    }
    for number in 0..roadmap.lane_count() as u32 {
        let lane = roadmap.lane(number);
        let bends: Vec<Point> = roadmap.bends(number).iter().copied().map(moved).collect();
        match lane.by_lift {
            true => builder.ride(lane.from, lane.to, lane.length)?,
            false => builder.road(lane.from, lane.to, &bends, lane.length)?,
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

/// Returns a note if so many `robots` may block each other for ever.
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
