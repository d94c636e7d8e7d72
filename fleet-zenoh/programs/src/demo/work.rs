//! What the fleet of the demo has to do.

use fleet_site::protocol::{Label, Stop, Task, to_json};
use serde_json::Value;

use super::floor::{Floor, Spot};

/// The id of task `k`.
pub(super) fn id(k: u32) -> String {
    format!("task-{k}")
}

/// Task `k`: one stop.
pub(super) fn task(k: u32, floor: &Floor, service: f64) -> Value {
    let [spot, _] = floor.pair(k);
    with_stops(id(k), vec![stop(spot, service, &[])])
}

/// Delivery `k`: one load, from one place to another.
pub(super) fn delivery(k: u32, floor: &Floor, service: f64) -> Value {
    let [from, to] = floor.pair(k);
    with_stops(
        format!("delivery-{k}"),
        vec![stop(from, service, &[1.0]), stop(to, service, &[-1.0])],
    )
}

fn stop(spot: Spot, service: f64, load: &[f64]) -> Stop {
    let mut stop = Stop::default();
    (stop.location.x, stop.location.y) = (Some(spot.x), Some(spot.y));
    stop.location.level = spot.level.map(Label::Name);
    (stop.service, stop.load) = (Some(service), load.to_vec());
    stop
}

fn with_stops(id: String, stops: Vec<Stop>) -> Value {
    let mut task = Task::default();
    (task.id, task.stops) = (id, stops);
    to_json(&task)
}
