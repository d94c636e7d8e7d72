//! The size of each robot in a run, the room that it held over time, when it waited, and the names of the places.

use std::collections::BTreeMap;

use fleet_core::movement::FloorView;
use fleet_core::{Point, RobotId};
use serde_json::{Value, json};

use crate::shapes::{Room, room};

/// The seconds from one look at the floor to the next.
const PERIOD: f64 = 0.5;
/// The record ends when it has this many points. They take about 2 MB of the page.
const POINTS: usize = 100_000;

/// The sizes of robots, and the room that traffic control has granted to them. The report draws both to scale.
///
/// The room is recorded from the start of a run, until it has 100,000 points.
#[derive(Clone, Default, Debug)]
pub struct Rooms {
    robots: Vec<Track>,
    /// When the floor is next looked at, in seconds.
    next: f64,
    points: usize,
    causes: Vec<String>,
    pub(super) places: Vec<(String, [f64; 2])>,
}

#[derive(Clone, Debug)]
struct Track {
    robot: RobotId,
    radius: Option<f64>,
    /// Each change, with its time. A robot without floor has an empty room.
    changes: Vec<(f64, Room)>,
    /// From when to when it waited, and the number of the cause.
    waits: Vec<(f64, f64, usize)>,
}

impl Rooms {
    /// Begins a record for `robots`, in the order of [`Report::robots`](super::Report::robots). Each has its radius in
    /// metres, if that is known.
    pub fn new(robots: impl IntoIterator<Item = (RobotId, Option<f64>)>) -> Self {
        let track = |(robot, radius)| Track {
            robot,
            radius,
            changes: Vec::new(),
            waits: Vec::new(),
        };
        Rooms {
            robots: robots.into_iter().map(track).collect(),
            ..Rooms::default()
        }
    }

    /// Notes the floor at `now` seconds since the run began. Call this often: it calls `floor` twice a second at most.
    /// While there is no floor to see, each robot keeps its room.
    pub fn record(&mut self, now: f64, floor: impl FnOnce() -> Option<FloorView>) {
        if now < self.next || self.is_full() {
            return;
        }
        self.next = now + PERIOD;
        let Some(floor) = floor() else { return };
        let mut held: BTreeMap<_, _> = floor
            .holders
            .iter()
            .map(|holder| (holder.robot, room(holder)))
            .collect();
        for track in &mut self.robots {
            let room = held.remove(&track.robot).unwrap_or_default();
            let last = track.changes.last();
            if last.map_or(!room.1.is_empty(), |(_, last)| *last != room) {
                self.points += 1 + room.1.len();
                track.changes.push((now, room));
            }
        }
    }

    /// Makes the report show when robots waited. Each robot has a list in the order of time: the seconds at which a wait
    /// began and ended, and the index of its words in `causes`.
    pub fn set_waits(
        &mut self,
        causes: Vec<String>,
        waits: impl IntoIterator<Item = Vec<(f64, f64, usize)>>,
    ) {
        self.causes = causes;
        for (track, waits) in self.robots.iter_mut().zip(waits) {
            track.waits = waits;
        }
    }

    /// Makes the report name these places of the map.
    pub fn set_places<'a>(&mut self, places: impl IntoIterator<Item = (&'a str, Point)>) {
        self.places = Vec::from_iter(
            places
                .into_iter()
                .map(|(name, at)| (name.to_owned(), [at.x(), at.y()])),
        );
    }

    /// The data of the page. `None` if no robot has waited.
    pub(super) fn waits_to_json(&self) -> Option<Value> {
        let waits = self.robots.iter().map(|track| &track.waits);
        let has_any = waits.clone().any(|waits| !waits.is_empty());
        has_any.then(|| json!({ "causes": self.causes, "robots": Vec::from_iter(waits) }))
    }

    const fn is_full(&self) -> bool {
        self.points >= POINTS
    }

    /// The data of the page, for a run whose positions count from `corner`. `None` if there is nothing to draw.
    pub(super) fn to_json(&self, corner: [f64; 2]) -> Option<Value> {
        let change = |(time, (radius, way)): &(f64, Room)| {
            let way = way
                .iter()
                .map(|[x, y, metres]| [x + corner[0], y + corner[1], *metres]);
            json!([time, radius, Vec::from_iter(way)])
        };
        let (tracks, changes) = (self.robots.iter(), |track: &Track| {
            Value::from_iter(track.changes.iter().map(change))
        });
        (self.points > 0 || tracks.clone().any(|track| track.radius.is_some())).then(|| {
            json!({
                "radii": Vec::from_iter(tracks.clone().map(|track| track.radius)),
                "changes": Value::from_iter(tracks.map(changes)),
                "until": self.is_full().then_some(self.next),
            })
        })
    }
}
