//! Cordeau's format of multi-depot problems.
//!
//! `2 robots tasks depots`; for each depot the longest route and the capacity (0 for none); a line for each task and then
//! each depot: number, x, y, service time, demand, and then how often it is visited and from which depots it may be.

use std::collections::BTreeSet;

use fleet_core::allocate::search::{Robot, Stop, Task};

use super::problem::Problem;
use super::text::{Lines, MOST, Numbers, Once, Wrong};
use super::{Format, Goal, Instance};

pub(super) fn parse(text: &str) -> Result<Problem, Wrong> {
    let mut lines = Lines::of(text);
    let head = lines.numbers(4, "type, robots, tasks, depots")?;
    if head.at(0) != 2.0 {
        return Err(head.wrong("is no multi-depot problem: the first number must be 2"));
    }
    head.has(4, "type, robots, tasks, depots")?;
    let each = head.count(1, "number of robots", MOST)?;
    let count = head.count(2, "number of tasks", MOST)?;
    let depots = head.count(3, "number of depots", MOST)?;
    if each.saturating_mul(depots) > MOST {
        return Err(head.wrong(format!(
            "{each} robots at each of {depots} depots are more than the {MOST} that are read"
        )));
    }
    let (mut limits, mut once) = (Vec::new(), Once::default());
    for _ in 0..depots {
        let limit = lines.numbers(2, "the longest route and the capacity of a depot")?;
        limit.has(2, "the limits of a depot")?;
        limits.push(limit);
    }
    let mut instance = Instance::empty(Format::Mdvrp, Goal::Distance);
    for k in 0..count {
        let line = lines.numbers(5, "number, x, y, service time and demand of a task")?;
        check_visits(&line, depots)?;
        instance.ids.push(once.number(&line)?);
        instance.points.push((line.at(1), line.at(2)));
        let mut stop = Stop::new(k);
        stop.service = vec![line.at(3)];
        stop.load = line.demand(4)?;
        instance.tasks.push(Task::new(vec![stop]));
    }
    let (mut places, mut found) = (Vec::new(), instance.ids.len());
    while let Some(place) = lines.more(3, "number, x and y of a depot") {
        let place = place?;
        found += 1;
        if places.len() <= limits.len() {
            places.push(place);
        }
    }
    if places.len() != limits.len() {
        let depots = if depots == 1 {
            "1 depot".to_owned()
        } else {
            format!("{depots} depots")
        };
        let names = format!("names {count} tasks and {depots}, but {found} lines follow");
        return Err(head.wrong(names));
    }
    let limited = limits.iter().find(|limit| limit.at(0) > 0.0);
    let route_limit = limited.map(|limit| limit.wrong("the longest duration of a route"));
    let mut numbers = BTreeSet::new();
    for (limit, depot) in limits.iter().zip(places) {
        let (longest, capacity) = (limit.at(0), limit.at(1));
        depot.is_idle(&[3, 4])?;
        check_visits(&depot, 0)?;
        let number = depot.count(0, "number of a depot", u32::MAX - 1)?;
        if !numbers.insert(number) {
            return Err(depot.wrong(format!("depot {number} is there twice")));
        }
        let place = instance.points.len() as u32;
        instance.points.push((depot.at(1), depot.at(2)));
        let mut robot = Robot::new(place);
        robot.end = Some(place);
        if longest > 0.0 {
            robot.shift.1 = longest;
        }
        robot.capacity = limit.capacity(if capacity > 0.0 { capacity } else { 1e9 })?;
        instance.robots.extend((0..each).map(|_| robot.clone()));
    }
    Ok(Problem {
        route_limit,
        ..instance.into()
    })
}

/// That the end of a line asks for nothing more than one visit, from any of this many depots.
fn check_visits(line: &Numbers, depots: u32) -> Result<(), Wrong> {
    if line.len() > 5 && line.at(5) > 1.0 {
        let what = format!(
            "its frequency of {} visits is not read: a task is done once",
            line.at(5)
        );
        return Err(line.wrong(what));
    }
    if line.len() <= 6 {
        return Ok(());
    }
    let listed = line.count(6, "number of visit combinations", MOST)?;
    if (1..depots).contains(&listed) {
        let what = format!("its visit combinations allow {listed} of {depots} depots, which is not read");
        return Err(line.wrong(what));
    }
    if line.len() > 7 + listed as usize {
        let what = "has numbers after its visit combinations: time windows are not read in this format";
        return Err(line.wrong(what));
    }
    Ok(())
}
