//! Zones for two robots each, side by side across a hall.

use std::time::Duration;

use fleet_core::movement::{Roadmap, Rules};
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::sim::{Arrivals, Setup, Sim};
use fleet_core::travel::{Euclidean, GridMap};
use fleet_core::{
    Config, NodeId, Phase, Place, Point, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Time,
};

use crate::movement::holdups::cell;

/// The zones cover the columns 6 to 8, and 9 to 11. Each robot has its start, and one task with these stops.
/// Returns whether the first robot is done within these `seconds`. Its task comes after half a minute.
fn first_is_done(robots: Vec<(Point, Vec<Stop>)>, parking: &[Point], seconds: u64) -> bool {
    let mut config = Config::new(NodeId::from_u128(100));
    for (name, column) in [("west", 6), ("east", 9)] {
        let mut zone = Resource::new(name, Kind::Bay);
        zone.regions
            .push(Region::between(cell(column, 0), cell(column + 2, 7)).grown(0.4));
        zone.capacity = 2;
        config.resources.push(zone);
    }
    let (mut bodies, mut tasks) = (Vec::new(), Vec::new());
    for ((start, stops), k) in robots.into_iter().zip(1..) {
        let (robot, delay) = (RobotId::from_u128(k), if k == 1 { 30 } else { 0 });
        bodies.push(Robot::new(RobotSpec::new(robot, Place::Point(start))).unwrap());
        let task = Task::new(TaskSpec::new(TaskId::from_u128(k), stops).only_for(robot));
        tasks.push((Duration::from_secs(delay), task.unwrap()));
    }
    tasks.reverse();
    let grid = GridMap::from_fn(18, 8, |_| true).unwrap();
    let rules = Rules::new(Roadmap::of_grid(&grid, 0.4).unwrap(), 0.1).unwrap();
    let setup = Setup::new(config, Box::new(Euclidean), bodies, Arrivals::Timed(tasks));
    let mut sim = Sim::new(setup)
        .unwrap()
        .with_movement(rules.with_parking(parking).unwrap())
        .unwrap();
    sim.run(Time::from_secs(30 + seconds), &mut ());
    assert_eq!(sim.overlaps().unwrap().count, 0);
    sim.records()
        .any(|it| it.task.id() == TaskId::from_u128(1) && it.state.phase == Phase::Done)
}

fn crossing() -> (Point, Vec<Stop>) {
    (cell(0, 7), vec![Stop::at(cell(17, 7).into())])
}

#[test]
fn a_robot_crosses_two_busy_zones_that_never_have_room_at_once() {
    let mut robots = vec![crossing()];
    for (outside, inside, seconds) in [(3, 7, 17), (14, 10, 23)] {
        for row in 0..4 {
            let work =
                Stop::at(cell(inside, row).into()).lasting(Duration::from_secs(seconds + u64::from(row)));
            let round = [work, Stop::at(cell(outside, row).into())];
            robots.push((cell(outside, row), round.into_iter().cycle().take(32).collect()));
        }
    }
    // At each zone, ten robots may go before it.
    assert!(first_is_done(robots, &[], 400));
}

#[test]
fn robots_that_park_in_a_zone_leave_it_for_one_that_waits() {
    let parking = [cell(7, 0), cell(7, 2), crossing().0];
    let idle = [0, 2].map(|row| (cell(3, row), vec![Stop::at(cell(4, row).into())]));
    assert!(first_is_done(
        [crossing()].into_iter().chain(idle).collect(),
        &parking,
        60
    ));
}
