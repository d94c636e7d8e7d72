//! Solomon's format, and that of Gehring & Homberger.
//!
//! A name; `VEHICLE`, a heading, and the number and capacity of robots; `CUSTOMER`, a heading, and a line for the depot
//! and each task: number, x, y, demand, ready time, due date, service time.

use fleet_core::allocate::search::{Robot, Stop, Task};

use super::text::{Lines, MOST, Once, Wrong, check_heading};
use super::{Format, Goal, Instance};

pub(super) fn parse(text: &str) -> Result<Instance, Wrong> {
    let mut lines = Lines::of(text);
    for k in 0.. {
        let (line, text) = lines.text("VEHICLE")?;
        let found = text.to_ascii_uppercase().starts_with("VEHICLE");
        // The first line is the name, which may have a number.
        if found || k > 0 {
            check_heading(line, text)?;
        }
        if found {
            break;
        }
    }
    lines.skip_headings()?;
    let fleet = lines.numbers(2, "number and capacity of robots")?;
    fleet.has(2, "number and capacity of robots")?;
    let count = fleet.count(0, "number of robots", MOST)?;
    let capacity = fleet.capacity(fleet.at(1))?;
    lines.skip_headings()?;
    let mut instance = Instance::empty(Format::Vrptw, Goal::Distance);
    let mut once = Once::default();
    let mut robot = Robot::new(0);
    (robot.end, robot.capacity) = (Some(0), capacity);
    while let Some(line) = lines.more(7, "number, x, y, demand, ready time, due date, service time") {
        let line = line?;
        line.has(7, "a customer")?;
        let id = once.number(&line)?;
        instance.points.push((line.at(1), line.at(2)));
        if line.at(5) < line.at(4) {
            return Err(line.wrong("its due date is before its ready time"));
        }
        if instance.points.len() == 1 {
            line.is_idle(&[3, 6])?;
            robot.shift = (line.at(4), line.at(5));
            continue;
        }
        instance.ids.push(id);
        let mut stop = Stop::new(instance.points.len() as u32 - 1);
        stop.service = vec![line.at(6)];
        stop.windows = vec![(line.at(4), line.at(5))];
        stop.load = line.demand(3)?;
        instance.tasks.push(Task::new(vec![stop]));
        line.check_room(instance.tasks.len())?;
    }
    if instance.points.is_empty() {
        return Err(Wrong::new(1, "has no depot"));
    }
    instance.robots = vec![robot; count as usize];
    Ok(instance)
}
