//! Simulated bodies that brake and turn, and meet pallets and people.

use std::time::Duration;

use fleet_core::movement::{Roadmap, Rules};
use fleet_core::sim::{Arrivals, Blocker, BodyModel, Fingerprint, Setup, Sim};
use fleet_core::travel::{Dynamics, GridMap, GridTravel};
use fleet_core::{
    Blockage, Config, NodeId, Phase, Place, Point, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec,
    Time,
};

pub(crate) fn braking() -> BodyModel {
    BodyModel::new(Dynamics::new(0.5, 1.5).unwrap())
}

/// A hall of 30 m and this many `rows`. Each robot has a start, and its stops from second 10 on.
fn hall(rows: u32, robots: &[&[[f64; 2]]], has_control: bool, model: BodyModel) -> Sim {
    let grid = || GridMap::from_fn(30, rows, |_| true).unwrap();
    let (mut all, mut tasks) = (Vec::new(), Vec::new());
    for (places, k) in robots.iter().zip(1..) {
        let (id, mut places) = (
            RobotId::from_u128(k),
            places.iter().map(|[x, y]| Place::at(*x, *y)),
        );
        all.push(Robot::new(RobotSpec::new(id, places.next().unwrap())).unwrap());
        let task =
            Task::new(TaskSpec::new(TaskId::from_u128(k), places.map(Stop::at).collect()).only_for(id));
        tasks.extend(task.map(|task| (Duration::from_secs(10), task)));
    }
    let (config, travel) = (
        Config::new(NodeId::from_u128(100)),
        Box::new(GridTravel::new(grid())),
    );
    let mut sim = Sim::new(Setup::new(config, travel, all, Arrivals::Timed(tasks))).unwrap();
    if has_control {
        let rules = Rules::new(Roadmap::of_grid(&grid(), 0.4).unwrap(), 0.1).unwrap();
        sim = sim.with_movement(rules).unwrap();
    }
    sim.set_bodies(model);
    sim
}

/// The seconds in which all tasks are done, each at its first attempt and without an overlap.
#[track_caller]
fn seconds(sim: &mut Sim) -> f64 {
    assert!(
        sim.run(Time::from_secs(1000), &mut Fingerprint::new()),
        "{:?}",
        sim.floor()
    );
    assert!(
        sim.records()
            .all(|record| (&record.state.phase, record.state.failures) == (&Phase::Done, 0))
    );
    assert_eq!(sim.overlaps().map_or(0, |overlaps| overlaps.count), 0);
    sim.now().since(Time::from_secs(10)).as_secs_f64()
}

#[test]
fn a_body_loses_the_time_of_each_start_stop_and_turn() {
    // 24 m and 4 m, with 2 s for each drive, and a quarter turn.
    let seconds = seconds(&mut hall(
        9,
        &[&[[2.5, 2.5], [26.5, 2.5], [26.5, 6.5]]],
        false,
        braking(),
    ));
    assert!((33.04..33.5).contains(&seconds), "{seconds}");
}

#[test]
fn traffic_control_costs_little_on_a_straight_way_whether_drives_grow_or_not() {
    let robots: [&[[f64; 2]]; 2] = [&[[2.5, 4.5], [26.5, 4.5]], &[[15.5, 7.5]]];
    let free = seconds(&mut hall(9, &robots, false, braking()));
    for (grows, most) in [(true, 1.15), (false, 1.2)] {
        let ratio = seconds(&mut hall(9, &robots, true, braking().with_growing_drives(grows))) / free;
        assert!(ratio < most, "{grows}: {ratio}");
    }
}

#[test]
fn a_long_drive_takes_no_floor_that_another_robot_is_about_to_cross() {
    // The first drive shows that a body stops at its end.
    let robots: [&[[f64; 2]]; 2] = [&[[0.5, 10.5], [29.5, 10.5]], &[[26.5, 0.5], [26.5, 19.5]]];
    let mut sim = hall(20, &robots, true, braking().with_growing_drives(false));
    sim.run(Time::from_secs(42), &mut Fingerprint::new());
    let crosser = sim
        .records()
        .find(|record| record.task.id() == TaskId::from_u128(2));
    assert_eq!(crosser.unwrap().state.phase, Phase::Done);
    seconds(&mut sim);
}

#[test]
fn a_robot_goes_around_a_pallet_that_stays() {
    // Each body stops at another part of its lane.
    for step in 0..60 {
        let (x, radius, grows) = (
            10.0 + 0.05 * f64::from(step / 3),
            [0.3, 0.8, 1.5][step as usize % 3],
            step % 2 == 0,
        );
        let model = braking()
            .with_growing_drives(grows)
            .with_pose_noise(0.04)
            .unwrap();
        let mut sim = hall(9, &[&[[2.5, 4.5], [26.5, 4.5]]], true, model);
        sim.add_blocker(Blocker::pallet(Point::new(x, 4.5), radius).unwrap());
        let seconds = seconds(&mut sim);
        assert!((35.0..200.0).contains(&seconds), "{x} {radius}: {seconds}");
    }
}

#[test]
fn a_robot_without_a_way_around_waits_where_it_is_and_goes_on_soon_after() {
    for has_control in [true, false] {
        let mut sim = hall(1, &[&[[2.5, 0.5], [26.5, 0.5]]], has_control, braking());
        let pallet = Blocker::pallet(Point::new(10.5, 0.5), 0.3).unwrap();
        sim.add_blocker(pallet.during(Time::ZERO, Time::from_secs(310)));
        sim.run(Time::from_secs(100), &mut Fingerprint::new());
        let wait = sim.floor().and_then(|mut floor| floor.holders.remove(0).wait);
        let is_shown = matches!(wait, Some((time, Blockage::Obstacle(_))) if time.as_secs() > 70);
        assert_eq!(is_shown, has_control);
        let seconds = seconds(&mut sim);
        assert!((315.0..335.0).contains(&seconds), "{has_control}: {seconds}");
        assert!(sim.robots().all(|robot| robot.metres < 24.01));
    }
}

#[test]
fn a_person_who_crosses_only_delays_a_robot() {
    let mut sim = hall(9, &[&[[2.5, 4.5], [26.5, 4.5]]], true, braking());
    // The person is on the robot's line from second 18.5 to 21.5, when the robot would pass.
    let person = Blocker::person([Point::new(10.5, 3.5), Point::new(10.5, 8.5)], 0.4).unwrap();
    sim.add_blocker(person.during(Time::from_secs(17), Time::NEVER));
    let seconds = seconds(&mut sim);
    assert!((27.5..34.0).contains(&seconds), "{seconds}");
}

#[test]
fn a_robot_learns_what_stops_and_turns_add_to_its_trips() {
    let corners = [[2.5, 2.5], [6.5, 2.5], [6.5, 6.5], [2.5, 6.5]];
    let laps: Vec<[f64; 2]> = corners.into_iter().cycle().take(20).collect();
    for (model, speeds) in [
        (braking(), 0.55..0.6),
        (BodyModel::new(Dynamics::IDEAL), 1.0..1.001),
    ] {
        let mut sim = hall(9, &[&laps], false, model);
        seconds(&mut sim);
        let speed = sim.nodes().find_map(|node| node.body()).unwrap().speed();
        assert!(speeds.contains(&speed), "{speed}");
    }
}
