//! Prices that follow the floor: detours and queues in bids, and speed limits in ways.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::movement::{Closure, FloorOrder, Roadmap, RoadmapBuilder, Rules};
use fleet_core::sim::{Arrivals, Happening, Observer, Setup, Sim};
use fleet_core::travel::{Euclidean, GridMap, GridTravel, Travel};
use fleet_core::{
    Config, Event, Holdup, NodeId, Phase, Place, Point, Robot, RobotId, RobotSpec, Stop, Task, TaskId,
    TaskSpec, Time,
};

use crate::strategies::configs;

const CHIEF: NodeId = NodeId::from_u128(100);
const TASK: TaskId = TaskId::from_u128(0);

const fn robot(k: usize) -> RobotId {
    RobotId::from_u128(k as u128 + 1)
}

pub(crate) fn cell(column: u32, row: u32) -> Point {
    Point::new(f64::from(column) + 0.5, f64::from(row) + 0.5)
}

fn errand(id: u128, at: Point, seconds: u64) -> TaskSpec {
    let service = Duration::from_secs(seconds);
    TaskSpec::new(
        TaskId::from_u128(id),
        vec![Stop {
            service,
            ..Stop::at(at.into())
        }],
    )
}

fn site(
    config: Config,
    (roadmap, travel): (Roadmap, Box<dyn Travel>),
    robots: &[(Point, f64)],
    tasks: Vec<(u64, TaskSpec)>,
) -> Sim {
    let body = |(k, (start, speed)): (usize, &(Point, f64))| {
        let spec = RobotSpec::new(robot(k), Place::Point(*start));
        Robot::new(RobotSpec {
            speed: *speed,
            ..spec
        })
        .unwrap()
    };
    let timed = |(at, spec)| (Duration::from_secs(at), Task::new(spec).unwrap());
    let arrivals = Arrivals::Timed(tasks.into_iter().map(timed).collect());
    let setup = Setup::new(
        config,
        travel,
        robots.iter().enumerate().map(body).collect(),
        arrivals,
    );
    let rules = Rules::new(roadmap, 0.1).unwrap();
    Sim::new(setup).unwrap().with_movement(rules).unwrap()
}

/// A corridor of 16 m, a second one beside it, and a passage between them at each end.
fn ring() -> (Roadmap, Box<dyn Travel>) {
    let grid = GridMap::from_fn(16, 3, |cell| cell.row != 1 || cell.column % 15 == 0).unwrap();
    (
        Roadmap::of_grid(&grid, 0.4).unwrap(),
        Box::new(GridTravel::new(grid)),
    )
}

/// The prices of [`TASK`], and what they include.
#[derive(Default)]
struct Bids {
    prices: BTreeMap<RobotId, f64>,
    holdups: BTreeMap<RobotId, Holdup>,
}

impl Observer for Bids {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Event {
                event: Event::Awarded(award),
                ..
            } if award.task == TASK => {
                self.prices = award
                    .bids
                    .iter()
                    .map(|(robot, bid)| (*robot, bid.cost()))
                    .collect();
            }
            Happening::Event {
                event: Event::Holdups { task: TASK, robots },
                ..
            } => {
                self.holdups = robots.iter().copied().collect();
            }
            _ => {}
        }
    }
}

#[test]
fn the_far_robot_gets_the_task_when_the_near_one_must_go_around_a_closure() {
    for (k, config) in configs(CHIEF).into_iter().enumerate() {
        let (strategy, scheduling) = (config.strategy, config.scheduling);
        for is_closed in [false, true] {
            let config = config.clone();
            let robots = [(cell(3, 0), 1.0), (cell(15, 0), 1.0)];
            let (mut sim, mut bids) = (
                site(config, ring(), &robots, vec![(10, errand(0, cell(7, 0), 0))]),
                Bids::default(),
            );
            while sim.step(Time::from_secs(5), &mut bids) {}
            if is_closed {
                let closure = Closure::new("spill", cell(5, 0), cell(5, 0)).unwrap();
                assert!(sim.order_floor(&FloorOrder::Close(closure), &mut bids));
            }
            assert!(sim.run(Time::from_secs(100), &mut bids));
            let state = &sim.records().next().unwrap().state;
            let expected = (&Phase::Done, Some(robot(usize::from(is_closed))));
            assert_eq!(
                (&state.phase, state.robot),
                expected,
                "{strategy:?} {scheduling:?}"
            );
            if k == 0 {
                // The ring is 34 m long, so the way is 30 m and not 4 m.
                let detours = bids.holdups.iter().map(|(robot, holdup)| (*robot, holdup.detour));
                assert_eq!(
                    Vec::from_iter(detours),
                    Vec::from_iter(is_closed.then_some((robot(0), 26)))
                );
                assert_eq!(bids.prices[&robot(0)] > bids.prices[&robot(1)], is_closed);
            }
        }
    }
}

#[test]
fn a_bid_includes_the_queue_at_its_stop() {
    let bid_for = |stop: Point| {
        let grid = GridMap::from_fn(9, 5, |_| true).unwrap();
        let floor: (_, Box<dyn Travel>) = (
            Roadmap::of_grid(&grid, 0.4).unwrap(),
            Box::new(GridTravel::new(grid)),
        );
        let robots = [cell(0, 1), cell(0, 3), cell(4, 2)].map(|start| (start, 1.0));
        let tasks = vec![
            (2, errand(1, cell(0, 2), 100).only_for(robot(0))),
            (5, errand(2, cell(0, 2), 1).only_for(robot(1))),
            (50, errand(0, stop, 1).only_for(robot(2))),
        ];
        let (mut sim, mut bids) = (site(Config::new(CHIEF), floor, &robots, tasks), Bids::default());
        assert!(sim.run(Time::from_secs(300), &mut bids));
        (
            bids.prices[&robot(2)],
            bids.holdups.get(&robot(2)).map(|holdup| holdup.queue),
        )
    };
    let [(queued, queue), (free, none)] = [cell(0, 2), cell(8, 2)].map(bid_for);
    assert!(
        queue.is_some_and(|seconds| (35..=45).contains(&seconds)) && none.is_none(),
        "{queue:?} {none:?}"
    );
    assert!(queued > free + 1.0, "{queued} {free}");
}

/// The farthest that any robot gets from the x axis.
#[derive(Default)]
struct Reach(f64);

impl Observer for Reach {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        if let Happening::Body { pose, .. } = happening {
            self.0 = pose.place.point().unwrap().y().max(self.0);
        }
    }
}

#[test]
fn a_fast_robot_drives_around_a_speed_limit_and_a_slow_one_does_not() {
    for (speed, goes_around) in [(1.0, true), (0.25, false)] {
        let mut builder = RoadmapBuilder::new(0.4).unwrap();
        let corners = [(0.0, 0.0), (10.0, 0.0), (10.0, 4.0), (0.0, 4.0)].map(|(x, y)| Point::new(x, y));
        for corner in corners {
            builder.vertex(corner).unwrap();
        }
        // 0.25 m/s on the short way.
        builder.limited_road(0, 1, &[], 10.0, 40.0).unwrap();
        for (from, to, metres) in [(0, 3, 4.0), (3, 2, 10.0), (2, 1, 4.0), (1, 0, 10.0)] {
            builder.road(from, to, &[], metres).unwrap();
        }
        let (floor, tasks) = (builder.build().unwrap(), vec![(2, errand(0, corners[1], 0))]);
        let mut sim = site(
            Config::new(CHIEF),
            (floor, Box::new(Euclidean)),
            &[(corners[0], speed)],
            tasks,
        );
        let mut reach = Reach::default();
        assert!(sim.run(Time::from_secs(100), &mut reach));
        assert_eq!(reach.0 > 3.0, goes_around, "{speed} m/s");
    }
}
