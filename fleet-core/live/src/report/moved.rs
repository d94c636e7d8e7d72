//! The report of a simulation, in the coordinates of its site.

use std::io;
use std::path::Path;
use std::time::Duration;

use fleet_core::Point;
use serde_json::{Value, json};

use super::data::Report;
use super::html::write_of_site;
use super::rooms::Rooms;

/// Like [`write()`](super::write), for a run whose positions count from `corner` of a site. The page has the site's own
/// coordinates. `levels` are those of [`Map::levels`](fleet_site::events::Map::levels).
///
/// `waits` has the time that robots waited at each place, as [`FloorView::lost`](fleet_core::movement::FloorView::lost) does,
/// and `rooms` draws the robots and their reserved areas to scale.
///
/// # Errors
/// As [`write()`](super::write).
pub fn write_with_rooms(
    path: &Path,
    mut report: Report,
    mut resources: Option<Value>,
    corner: Point,
    levels: &[(String, f64, f64)],
    waits: &[(Point, Duration)],
    rooms: &Rooms,
) -> io::Result<()> {
    let corner = [corner.x(), corner.y()];
    let stops = report.tasks.iter_mut().flat_map(|task| &mut task.stops);
    let places = stops.chain(&mut report.chargers).map(|[x, y]| (x, y));
    let keyframes = report.robots.iter_mut().flat_map(|robot| &mut robot.keyframes);
    for (x, y) in places.chain(keyframes.map(|[_, x, y]| (x, y))) {
        (*x, *y) = (*x + corner[0], *y + corner[1]);
    }
    if report.map.is_some() {
        [report.bounds.min_x, report.bounds.min_y] = corner;
    }
    let all = resources.iter_mut().flat_map(|story| items(&mut story["all"]));
    for area in all.flat_map(|resource| items(&mut resource["areas"])) {
        for (value, shift) in items(area).zip(corner.iter().cycle()) {
            *value = json!(value.as_f64().map(|metres| metres + shift));
        }
    }
    let level =
        |(name, from, shift): &(String, f64, f64)| json!({ "name": name, "from": from, "shift": shift });
    let wait =
        |(at, time): &(Point, Duration)| json!([at.x() + corner[0], at.y() + corner[1], time.as_secs_f64()]);
    let list = |items: Vec<Value>| (!items.is_empty()).then_some(Value::Array(items));
    let parts = [
        ("levels", list(levels.iter().map(level).collect())),
        ("waits", list(waits.iter().map(wait).collect())),
        ("places", (!rooms.places.is_empty()).then(|| json!(rooms.places))),
        ("waiting", rooms.waits_to_json()),
        ("rooms", rooms.to_json(corner)),
    ];
    let site = Vec::from_iter(parts.into_iter().filter_map(|(key, part)| Some((key, part?))));
    let site = (!site.is_empty()).then(|| Value::from_iter(site));
    write_of_site(path, &report, resources, site)
}

fn items(list: &mut Value) -> impl Iterator<Item = &mut Value> {
    list.as_array_mut().into_iter().flatten()
}
