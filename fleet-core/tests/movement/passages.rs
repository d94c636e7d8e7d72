//! Bodies that brake, in two halls that one narrow passage joins.

use std::time::Duration;

use fleet_core::movement::{Roadmap, Rules};
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::sim::{Arrivals, BodyModel, Setup, Sim};
use fleet_core::travel::{Dynamics, Euclidean, GridMap};
use fleet_core::{
    Config, NodeId, Phase, Place, Point, Priority, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec,
    Time,
};

/// The metres of each side of a hall.
const HALL: u32 = 11;

#[derive(Clone, Copy)]
struct Halls {
    /// The metres of the passage.
    length: u32,
    has_door: bool,
}

const LANE: Halls = Halls {
    length: 24,
    has_door: false,
};
const DOOR: Halls = Halls {
    length: 1,
    has_door: true,
};

impl Halls {
    /// Each robot has a place of its own in each hall. The even ones begin in the west.
    fn place(self, robot: u32, crossings: u32) -> Place {
        let (x, y) = (robot / 5 * 2, robot % 5 * 2 + 1);
        let x = if (robot + crossings).is_multiple_of(2) {
            x
        } else {
            2 * HALL + self.length - 1 - x
        };
        Place::at(f64::from(x) + 0.5, f64::from(y) + 0.5)
    }

    /// Each of the `robots` changes its hall this often. The task of the `first` has its own priority.
    fn fleet(self, robots: u32, crossings: u32, first: Priority) -> Sim {
        let id = |k: u32| RobotId::from_u128(u128::from(k) + 1);
        let task = |k: u32| {
            let stops = (1..=crossings)
                .map(|done| Stop::at(self.place(k, done)))
                .collect();
            let mut spec = TaskSpec::new(TaskId::from_u128(k.into()), stops).only_for(id(k));
            spec.priority = if k == 0 { first } else { Priority::Normal };
            (Duration::ZERO, Task::new(spec).unwrap())
        };
        let (mut config, mut door) = (
            Config::new(NodeId::from_u128(100)),
            Resource::new("door", Kind::Door),
        );
        door.regions
            .push(Region::between(Point::new(11.2, 5.0), Point::new(11.8, 6.0)));
        config.resources.extend(self.has_door.then_some(door));
        let bodies = (0..robots).map(|k| Robot::new(RobotSpec::new(id(k), self.place(k, 0))).unwrap());
        let setup = Setup::new(
            config,
            Box::new(Euclidean),
            bodies.collect(),
            Arrivals::Timed((0..robots).map(task).collect()),
        );
        let wall = HALL..HALL + self.length;
        let grid = GridMap::from_fn(wall.end + HALL, HALL, |cell| {
            cell.row == 5 || !wall.contains(&cell.column)
        });
        let rules = Rules::new(Roadmap::of_grid(&grid.unwrap(), 0.4).unwrap(), 0.1).unwrap();
        let mut sim = Sim::new(setup).unwrap().with_movement(rules).unwrap();
        sim.set_bodies(BodyModel::new(Dynamics::new(0.5, 1.5).unwrap()));
        sim
    }

    /// The seconds and the metres for each crossing.
    fn cost(self, robots: u32, crossings: u32) -> [f64; 2] {
        let mut sim = self.fleet(robots, crossings, Priority::Normal);
        assert!(sim.run(Time::from_secs(3000), &mut ()), "{:?}", sim.floor());
        assert_eq!(sim.overlaps().unwrap().count, 0);
        let metres: f64 = sim.robots().map(|robot| robot.metres).sum();
        [sim.now().since(Time::ZERO).as_secs_f64(), metres].map(|all| all / f64::from(robots * crossings))
    }
}

#[test]
fn robots_pass_a_single_lane_in_groups() {
    // One by one, each would need the 24 s of the lane.
    let [seconds, _] = LANE.cost(16, 3);
    assert!(seconds < 12.0, "{seconds}");
}

#[test]
fn a_crowd_at_both_ends_of_a_single_lane_keeps_its_groups() {
    let ([few, _], [many, _]) = (LANE.cost(16, 4), LANE.cost(30, 4));
    assert!(many < few, "{few} s, then {many} s");
}

#[test]
fn a_crowd_neither_slows_a_door_down_nor_drives_to_and_fro() {
    let ([few, direct], [many, metres]) = (DOOR.cost(5, 8), DOOR.cost(20, 2));
    assert!(many < 1.1 * few, "{few} s, then {many} s");
    assert!(metres < 1.2 * direct, "{direct} m, then {metres} m");
}

#[test]
fn a_critical_task_goes_before_the_queue() {
    let seconds = |priority| {
        let mut sim = DOOR.fleet(20, 3, priority);
        let is_done = |second: &u64| {
            while sim.step(Time::from_secs(*second), &mut ()) {}
            sim.records()
                .any(|it| it.task.id() == TaskId::from_u128(0) && it.state.phase == Phase::Done)
        };
        (1..2000).find(is_done).unwrap()
    };
    let (normal, critical) = (seconds(Priority::Normal), seconds(Priority::Critical));
    assert!(2 * critical < normal, "{normal} s, then {critical} s");
}
