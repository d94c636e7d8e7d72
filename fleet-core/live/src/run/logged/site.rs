//! What makes a report that of a real site: its coordinates, its names and its clock.

use fleet_files::moment::{self, TimeZone};
use fleet_files::recurrence::Timestamp;
use fleet_site::events::{History, Picture};
use fleet_site::names::readable;
use serde_json::{Value, json};

use crate::report::Report;

/// Seconds between two moments at which a zone may change its offset.
const CHANGE: i64 = 900;

fn picture(history: &History) -> Option<&Picture> {
    history.header.as_ref()?.map.as_ref()
}

/// Puts the map where it lies, and the stops where they were ordered. A task's `id` is its key in `history`.
pub(super) fn place(report: &mut Report, history: &History) {
    if let Some(picture) = picture(history) {
        [report.bounds.min_x, report.bounds.min_y] = picture.origin;
    }
    for task in &mut report.tasks {
        if let Some(details) = history.tasks.get(&task.id) {
            task.stops.clone_from(&details.stops);
        }
    }
}

/// Writes names in the place of ids.
pub(super) fn name(report: &mut Report, history: &History) {
    let mut texts: Vec<&mut String> = Vec::new();
    for task in &mut report.tasks {
        // A month can have more tasks than the process remembers names.
        if let Some(name) = history.tasks.get(&task.id).and_then(|task| task.name.as_ref()) {
            task.name = name.clone() + task.id.find(" (").map_or("", |at| &task.id[at..]);
        }
        texts.extend(
            [&mut task.name]
                .into_iter()
                .chain(&mut task.needs)
                .chain(&mut task.reason),
        );
        texts.extend(task.log.iter_mut().map(|line| &mut line.text));
        for auction in &mut task.auctions {
            texts.extend(auction.declined.iter_mut().map(|group| &mut group.reason));
            texts.extend(&mut auction.note);
        }
    }
    texts.extend(report.robots.iter_mut().map(|robot| &mut robot.name));
    texts.extend(report.events.iter_mut().map(|event| &mut event.text));
    for text in texts {
        *text = readable(text);
    }
    // The page shows an id that differs from the name, and links use it.
    for task in &mut report.tasks {
        task.id.clone_from(&task.name);
    }
    for robot in &mut report.robots {
        robot.id.clone_from(&robot.name);
    }
}

/// What the site's clock adds to the times of the report, and from which time on. `None` for a simulation without a date.
pub(super) fn clock(start: f64, duration: f64, zone: &TimeZone) -> Option<Vec<[f64; 2]>> {
    moment::check(start).ok()?;
    let mut shifts = Vec::new();
    for step in start as i64 / CHANGE..=(start + duration) as i64 / CHANGE {
        let offset = zone.to_offset(Timestamp::from_second(step * CHANGE).ok()?);
        shifts.push([
            (step * CHANGE) as f64 - start,
            start + f64::from(offset.seconds()),
        ]);
    }
    shifts.dedup_by_key(|[_, shift]| *shift);
    Some(shifts)
}

/// The site as the page reads it.
pub(super) fn describe(history: &History, clock: Option<Vec<[f64; 2]>>) -> Value {
    let picture = picture(history);
    let levels = picture.iter().flat_map(|picture| &picture.levels);
    let level =
        |(name, from, shift): &(String, f64, f64)| json!({ "name": name, "from": from, "shift": shift });
    json!({
        "clock": clock,
        "places": picture.map_or(&[][..], |picture| &picture.places),
        "levels": levels.map(level).collect::<Value>(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_clock_changes_with_summer_time() {
        let berlin = moment::zone(Some("Europe/Berlin")).unwrap();
        // 2027-03-28 00:30 UTC, half an hour before the change.
        let start = 1_806_193_800.0;
        let shifts = vec![[0.0, start + 3_600.0], [1_800.0, start + 7_200.0]];
        assert_eq!(clock(start, 7_200.0, &berlin), Some(shifts));
        assert_eq!(clock(0.0, 7_200.0, &berlin), None);
    }
}
