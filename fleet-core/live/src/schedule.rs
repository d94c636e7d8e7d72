//! Schedules and routes. Only a robot knows its schedule, and the search for a route must not delay a node. So a
//! program adds both to a [`View`](crate::View)'s answer afterwards.

use fleet_core::{Node, Place, TaskId, Travel};
use serde::{Deserialize, Serialize};

use crate::Names;
use crate::shapes::{PlannedStop, Position, Route, position};

/// Visits of a schedule that the page gets.
const VISITS: usize = 200;
/// Legs of a route that the page draws.
const LEGS: usize = 12;

/// One stop in the schedule of a robot.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Visit {
    task: TaskId,
    at: Option<[f64; 2]>,
    /// Seconds since 1970.
    arrive: f64,
    end: f64,
}

/// Returns the schedule of the robot on `node`.
pub fn schedule(node: &Node) -> Vec<Visit> {
    let visits = node.plan().take(VISITS).map(|(task, planned)| Visit {
        task,
        at: position(planned.place),
        arrive: planned.arrive.as_secs_f64(),
        end: planned.end.as_secs_f64(),
    });
    visits.collect()
}

/// The visits as the page gets them.
pub(crate) fn planned(visits: &[Visit], names: &dyn Names) -> Vec<PlannedStop> {
    let stop = |visit: &Visit| PlannedStop {
        task: names.task(visit.task),
        at: visit.at,
        arrive: visit.arrive,
        end: visit.end,
    };
    visits.iter().take(VISITS).map(stop).collect()
}

/// When the last visit for `task` ends. `None` also if the schedule was cut, and may have more.
pub(crate) fn end(visits: &[Visit], task: TaskId) -> Option<f64> {
    let last = visits.iter().rposition(|visit| visit.task == task)?;
    (last + 1 < VISITS).then(|| visits[last].end)
}

/// The shortest way along `stops`.
pub(crate) fn route(from: Position, stops: impl Iterator<Item = Position>, travel: &mut dyn Travel) -> Route {
    let places: Vec<Place> = [from]
        .into_iter()
        .chain(stops)
        .flatten()
        .map(|[x, y]| Place::at(x, y))
        .collect();
    let legs = places
        .windows(2)
        .take(LEGS)
        .filter_map(|leg| travel.path(leg[0], leg[1]));
    legs.map(|leg| leg.into_iter().map(|point| position(point.into())).collect())
        .collect()
}
