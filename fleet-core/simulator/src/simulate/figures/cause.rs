//! What a wait is booked to, and its name for people.

use fleet_core::Point;
use fleet_core::resource::{Kind, Resource};

use crate::simulate::input::Input;

/// A passage whose ends are closer than this many metres is named by its middle.
const SHORT: f64 = 5.0;
/// The name of the wait of a robot that is early.
pub(crate) const RELEASE: &str = "release of orders";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Cause {
    /// Other robots meet on open floor, around this point.
    Crowd(Point),
    /// A passage between these ends.
    Passage([Point; 2]),
    /// The mutex group that has this point.
    MutexGroup(Point),
    Station(Point),
    /// A resource, by its index.
    Resource(usize),
    /// All chargers: a robot would take any that is free.
    Chargers,
    /// A robot that is out of order, by its index.
    Broken(usize),
    /// A pallet or a person near this point.
    Obstacle(Point),
    Release,
    Team,
    NoWay,
    /// Nobody is in the way: the fleet has yet to grant the floor, or to store a commitment.
    Fleet,
}

impl Cause {
    /// The resource with this index.
    pub(super) fn of_resource(resources: &[Resource], index: usize) -> Self {
        match resources[index].kind {
            Kind::Charger => Cause::Chargers,
            _ => Cause::Resource(index),
        }
    }

    /// The station at `point`, or its bay, dock or charger.
    pub(super) fn of_station(resources: &[Resource], point: Point) -> Self {
        let index = resources
            .iter()
            .position(|it| !is_passage(it) && it.covers(point.into()));
        index.map_or(Cause::Station(point), |index| {
            Cause::of_resource(resources, index)
        })
    }

    /// The passage with these `points`, or its door, lift or zone.
    pub(super) fn of_passage(resources: &[Resource], points: &[Point]) -> Self {
        let farthest = |from: Point| {
            let all = points.iter().copied();
            all.max_by(|a, b| a.distance(from).total_cmp(&b.distance(from)))
                .unwrap_or(from)
        };
        let first = farthest(points[0]);
        let last = farthest(first);
        Cause::of_zone(resources, points).unwrap_or(Cause::Passage([first.min(last), first.max(last)]))
    }

    /// Of the doors, lifts and zones at these `points`, the one for the fewest robots.
    pub(super) fn of_zone(resources: &[Resource], points: &[Point]) -> Option<Self> {
        let is_there =
            |it: &Resource| is_passage(it) && points.iter().any(|point| it.covers((*point).into()));
        (0..resources.len())
            .filter(|k| is_there(&resources[*k]))
            .min_by_key(|k| resources[*k].capacity)
            .map(Cause::Resource)
    }

    /// Whether it only says that no better cause was found.
    pub(super) const fn is_vague(self) -> bool {
        matches!(self, Cause::Fleet | Cause::Crowd(_))
    }

    /// Its kind in the summary, and its name.
    pub(super) fn describe(self, input: &Input) -> (&'static str, String) {
        let at = |point| position(input, point);
        match self {
            Cause::Crowd(point) => ("passage", format!("floor around {}", at(point))),
            Cause::Passage([a, b]) if a.distance(b) < SHORT => {
                let middle = Point::new(a.x().midpoint(b.x()), a.y().midpoint(b.y()));
                ("passage", format!("passage at {}", at(middle)))
            }
            Cause::Passage([a, b]) => ("passage", format!("passage from {} to {}", at(a), at(b))),
            Cause::MutexGroup(point) => ("passage", format!("mutex group at {}", at(point))),
            Cause::Station(point) => ("station", format!("station at {}", at(point))),
            Cause::Resource(index) => {
                let resource = &input.scenario.deployment.config.resources[index];
                let (kind, name) = (resource.kind.name(), &resource.name);
                let words = if name.contains(kind) {
                    name.clone()
                } else {
                    format!("{kind} {name}")
                };
                match is_passage(resource) {
                    true => ("passage", words),
                    false => ("station", words),
                }
            }
            Cause::Chargers => ("charger", "chargers".into()),
            Cause::Broken(robot) => (
                "other",
                format!("broken robot {}", input.scenario.robots[robot].name),
            ),
            Cause::Obstacle(point) => ("other", format!("obstacle near {}", at(point))),
            Cause::Release => ("other", RELEASE.into()),
            Cause::Team => ("other", "rest of the team".into()),
            Cause::NoWay => ("other", "no way to the goal".into()),
            Cause::Fleet => ("other", "answers of the fleet".into()),
        }
    }
}

const fn is_passage(resource: &Resource) -> bool {
    matches!(resource.kind, Kind::Door | Kind::Lift | Kind::Zone)
}

/// A point as the user's files name it: on a MovingAI map by its cell, and elsewhere in metres.
fn position(input: &Input, point: Point) -> String {
    match (&input.site, input.scenario.floor.map()) {
        (Some(site), _) => site.describe(point),
        (None, Some(grid)) => {
            let [x, y] = [point.x(), point.y()].map(|metres| (metres / grid.cell_size()) as u32);
            format!("[{x}, {}]", grid.height().saturating_sub(y + 1))
        }
        (None, None) => format!("({:.1}, {:.1})", point.x(), point.y()),
    }
}
