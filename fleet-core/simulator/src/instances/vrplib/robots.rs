//! The robots of a file, and the limits of their routes.

use std::collections::BTreeMap;

use fleet_core::Load;
use fleet_core::allocate::search::{Robot, Task};

use super::super::lengths::Metric;
use super::super::text::{MOST, Wrong};
use super::file::{DEPOT_OF, File};
use super::kind::Kind;
use super::places::Places;
use super::stops::Stops;

/// In CVRPLIB it limits the length of a route together with its service times.
const DISTANCE: &str = "DISTANCE";
const LENGTH: &str = "VEHICLES_MAX_DISTANCE";
const DURATION: &str = "VEHICLES_MAX_DURATION";

const WAITING: &str = "a route begins when its depot opens, and the time that it waits for a window counts";

/// The robots, and what is to be said about their limits.
#[derive(Default)]
pub(super) struct Fleet {
    pub(super) robots: Vec<Robot>,
    /// The first key that limits the length or the duration of a route.
    pub(super) limit: Option<&'static str>,
    pub(super) note: Option<String>,
}

impl Fleet {
    pub(super) fn of(
        file: &File<'_>,
        kind: Kind,
        places: &Places,
        stops: &Stops<'_>,
        tasks: &[Task],
    ) -> Result<Self, Wrong> {
        let capacity = file.number("CAPACITY")?;
        // Published files write 0 for no limit.
        let distance = file.number(DISTANCE)?.filter(|most| *most > 0.0);
        let (length, duration) = (file.number(LENGTH)?, file.number(DURATION)?);
        let limits = [(DISTANCE, distance), (LENGTH, length), (DURATION, duration)];
        let mut fleet = Fleet {
            limit: limits.into_iter().find_map(|(key, most)| most.map(|_| key)),
            ..Fleet::default()
        };
        let windows = tasks
            .iter()
            .flat_map(|task| &task.stops)
            .flat_map(|stop| &stop.windows);
        let last_opening = windows.map(|window| window.0).fold(f64::NEG_INFINITY, f64::max);
        // Else two routes may be shorter than one that does the work of both, or the only way to do it.
        let can_join =
            kind != Kind::Open && fleet.limit.is_none() && !matches!(places.lengths.metric, Metric::Table(_));
        let enough = stops.enough(if can_join { capacity } else { None }, tasks.len());
        let capacity = Load::capacity(&[capacity.unwrap_or(1e9)]);
        let capacity = capacity.map_err(|error| file.wrong("CAPACITY", error.to_string()))?;
        for depot in homes(file, kind, places, enough)? {
            let mut robot = Robot::new(places.order[&depot]);
            robot.end = (kind != Kind::Open).then_some(robot.start);
            robot.capacity = capacity;
            robot.shift = stops.window(depot)?.unwrap_or(robot.shift);
            let (opens, closes) = robot.shift;
            // The search cannot begin a route later to spare it the waiting.
            let counts_waiting = |most: f64| last_opening > opens && opens + most < closes;
            if duration.is_some_and(counts_waiting) {
                let what = format!(
                    "{DURATION} is not read together with windows that open after the depot: {WAITING}"
                );
                return Err(file.wrong(DURATION, what));
            }
            if distance.is_some_and(counts_waiting) {
                fleet.note = Some(format!(
                    "{WAITING} towards {DISTANCE}; {LENGTH} limits the length alone"
                ));
            }
            for most in [distance, duration].into_iter().flatten() {
                robot.shift.1 = robot.shift.1.min(opens + most);
            }
            // A battery that lasts for this many metres.
            if let Some(length) = length {
                (robot.draw.metre, robot.charge) = (1.0, length);
            }
            fleet.robots.push(robot);
        }
        Ok(fleet)
    }
}

/// The number of the depot of each robot.
fn homes(file: &File<'_>, kind: Kind, places: &Places, enough: usize) -> Result<Vec<u32>, Wrong> {
    let count = match file.number("VEHICLES")? {
        Some(count) if count.fract() != 0.0 || count > f64::from(MOST) => {
            return Err(file.wrong(
                "VEHICLES",
                format!("{count} is no number of robots from 0 to {MOST}"),
            ));
        }
        Some(count) => Some(count as usize),
        None if kind == Kind::Tour && (places.depots.len() > 1 || file.rows(DEPOT_OF).len() > 1) => {
            return Err(file.wrong(
                "TYPE",
                "a tour has one robot and one depot, unless VEHICLES gives more",
            ));
        }
        None => (kind == Kind::Tour).then_some(1),
    };
    if file.has(DEPOT_OF) {
        return listed(file, places, count);
    }
    let depots = places.depots.len();
    if depots > MOST as usize {
        return Err(Wrong::new(
            1,
            format!("has more than the {MOST} depots that are read"),
        ));
    }
    if depots > 1
        && let Some(count) = count
    {
        let what = format!(
            "VEHICLES is {count}, and there are {depots} depots: give each robot its own in a {DEPOT_OF}"
        );
        return Err(file.wrong("VEHICLES", what));
    }
    let each = count.unwrap_or(enough.clamp(1, MOST as usize / depots));
    let at = |depot: &u32| std::iter::repeat_n(*depot, each);
    Ok(places.depots.iter().flat_map(at).collect())
}

/// The depots that [`DEPOT_OF`] names, which must be `count`.
fn listed(file: &File<'_>, places: &Places, count: Option<usize>) -> Result<Vec<u32>, Wrong> {
    let (mut homes, mut lines) = (Vec::new(), BTreeMap::new());
    for row in file.rows(DEPOT_OF) {
        row.has(2, DEPOT_OF)?;
        let robot = row.count(0, "number of a robot", u32::MAX - 1)?;
        let depot = row.count(1, "number of a depot", u32::MAX - 1)?;
        if !places.depots.contains(&depot) {
            return Err(row.wrong(format!("{depot} in {DEPOT_OF} is no depot")));
        }
        if let Some(first) = lines.insert(robot, row.line) {
            let what = format!("robot {robot} is in {DEPOT_OF} twice, first in line {first}");
            return Err(row.wrong(what));
        }
        homes.push(depot);
    }
    let found = homes.len();
    let what = match count {
        Some(count) if count != found => format!("VEHICLES is {count}, but {DEPOT_OF} has {found}"),
        _ if found > MOST as usize => format!("{found} robots are more than the {MOST} that are read"),
        None if found == 0 => format!("{DEPOT_OF} is empty"),
        _ => return Ok(homes),
    };
    Err(file.wrong(DEPOT_OF, what))
}
