//! Li & Lim's format of pickups and deliveries.
//!
//! Number, capacity and speed of robots; then a line for the depot and each stop: number, x, y, load, earliest and latest
//! beginning, service time, number of its pickup (0 if it is one), number of its delivery.

use std::collections::BTreeMap;

use fleet_core::Load;
use fleet_core::allocate::search::{Robot, Stop, Task};

use super::text::{Lines, MOST, Wrong};
use super::{Format, Goal, Instance};

pub(super) fn parse(text: &str) -> Result<Instance, Wrong> {
    let mut lines = Lines::of(text);
    let fleet = lines.numbers(2, "number and capacity of robots")?;
    let count = fleet.count(0, "number of robots", MOST)?;
    let mut robot = Robot::new(0);
    robot.end = Some(0);
    if fleet.len() > 2 {
        fleet.has(3, "number, capacity and speed of robots")?;
        // Some published files have 0, and mean 1.
        if fleet.at(2) != 0.0 {
            robot.speed = fleet.at(2);
        }
    }
    robot.capacity = fleet.capacity(fleet.at(1))?;
    let mut instance = Instance::empty(Format::Pdptw, Goal::Robots);
    let (mut pickups, mut stops) = (Vec::new(), BTreeMap::new());
    while let Some(line) = lines.more(9, "number, x, y, load, window, service time, pickup, delivery") {
        let line = line?;
        line.has(9, "a stop")?;
        instance.points.push((line.at(1), line.at(2)));
        if line.at(5) < line.at(4) {
            return Err(line.wrong("its window ends before it begins"));
        }
        if instance.points.len() == 1 {
            line.is_idle(&[3, 6])?;
            robot.shift = (line.at(4), line.at(5));
            continue;
        }
        line.check_room(instance.points.len().div_ceil(2))?;
        let number = line.count(0, "number of a stop", u32::MAX - 1)?;
        let mut stop = Stop::new(instance.points.len() as u32 - 1);
        stop.service = vec![line.at(6)];
        stop.windows = vec![(line.at(4), line.at(5))];
        stop.load = Load::new(&[line.at(3)]).map_err(|error| line.wrong(error.to_string()))?;
        if stops.insert(number, (stop, line.at(7))).is_some() {
            return Err(line.wrong(format!("stop {number} was given before")));
        }
        if line.at(7) == 0.0 {
            let delivery = line.count(8, "number of a delivery", u32::MAX - 1)?;
            pickups.push((line, number, delivery));
        }
    }
    for (line, pickup, delivery) in pickups {
        let pair = [stops.remove(&pickup), stops.remove(&delivery)];
        let [Some((pickup_stop, _)), Some((delivery_stop, named))] = pair else {
            return Err(line.wrong(format!("its delivery {delivery} is no stop of its own")));
        };
        if named != f64::from(pickup) {
            return Err(line.wrong(format!("its delivery {delivery} names {named} as its pickup")));
        }
        let (picked, left) = (pickup_stop.load, pickup_stop.load + delivery_stop.load);
        if left != Load::ZERO || !Load::ZERO.fits(&picked) {
            return Err(line.wrong(format!(
                "its load must not be negative, and delivery {delivery} must put down all of it"
            )));
        }
        instance.ids.push(pickup);
        instance.tasks.push(Task::new(vec![pickup_stop, delivery_stop]));
    }
    if let Some(stop) = stops.keys().next() {
        return Err(Wrong::new(1, format!("stop {stop} is the delivery of no pickup")));
    }
    if instance.points.is_empty() {
        return Err(Wrong::new(1, "has no depot"));
    }
    instance.robots = vec![robot; count as usize];
    Ok(instance)
}
