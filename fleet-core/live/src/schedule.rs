//! Schedules and routes. Only a robot knows its schedule, and the search for a route must not delay a node. So a
//! program adds both to a [`View`](crate::View)'s answer afterwards.

use fleet_core::{Node, Place, TaskId, Travel};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::Names;
use crate::view::position;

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

/// Adds a schedule to the view of a robot.
pub fn add_schedule(robot: &mut Value, visits: &[Visit], names: &dyn Names) {
    let stop = |visit: &Visit| json!({ "task": names.task(visit.task), "at": visit.at, "arrive": visit.arrive, "end": visit.end });
    if robot.is_object() {
        robot["stops"] = visits.iter().take(VISITS).map(stop).collect();
    }
}

/// Adds the shortest way along the remaining stops to the view of a robot or a task. Other views stay as they are.
pub fn add_route(view: &mut Value, travel: &mut dyn Travel) {
    let Some(stops) = view["stops"].as_array() else {
        return;
    };
    let remaining = stops.iter().filter(|stop| stop["done"] != true);
    let place = |of: &Value| Some(Place::at(of["at"][0].as_f64()?, of["at"][1].as_f64()?));
    let places: Vec<Place> = [&*view].into_iter().chain(remaining).filter_map(place).collect();
    let legs = places
        .windows(2)
        .take(LEGS)
        .filter_map(|leg| travel.path(leg[0], leg[1]));
    view["route"] = legs
        .map(|leg| {
            leg.into_iter()
                .map(|point| json!(position(point.into())))
                .collect::<Value>()
        })
        .collect();
}
