//! Robots of two sizes among busy stations that lie close together, in a hall with pillars.

use std::time::Duration;

use fleet_core::movement::{Footprint, Ground, RoadmapBuilder, Rules, Walls};
use fleet_core::sim::{Arrivals, BodyModel, Setup, Sim};
use fleet_core::travel::{Dynamics, Euclidean};
use fleet_core::{
    Config, Load, NodeId, Place, Point, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Time,
};

use crate::effort::pick;

const RADII: [f64; 5] = [0.25, 0.25, 0.25, 0.45, 0.45];
/// The columns and rows of the lattice, and the metres between them.
const LATTICE: (usize, usize, f64) = (16, 11, 1.1);
/// The roadmap's radius. A large robot bars the vertices beside its own.
const USUAL: f64 = 0.47;

fn stations() -> Vec<Point> {
    let column = |x: f64| [1.6, 10.4].map(|y| Point::new(x, y));
    [4.1, 7.4, 10.6, 13.9].into_iter().flat_map(column).collect()
}

fn rules() -> Rules {
    let pillars = [(6.0, 4.5), (12.0, 4.5), (6.0, 7.5), (12.0, 7.5)].map(|(x, y)| Point::new(x, y));
    let ground = |x: u32, y: u32| {
        let centre = Point::new(f64::from(x) * 0.1 + 0.05, f64::from(y) * 0.1 + 0.05);
        match pillars.iter().any(|pillar| pillar.distance(centre) < 0.35) {
            true => Ground::Wall,
            false => Ground::Open,
        }
    };
    let walls = Walls::new()
        .with_level(Point::default(), 0.1, [180, 120], ground)
        .unwrap();
    let ((columns, rows, lane), mut builder) = (LATTICE, RoadmapBuilder::new(USUAL).unwrap());
    let point = |k: usize| {
        Point::new(
            0.55 + (k % columns) as f64 * lane,
            0.55 + (k / columns) as f64 * lane,
        )
    };
    let vertex = |k| {
        walls
            .is_open([point(k); 2], USUAL)
            .then(|| builder.vertex(point(k)).unwrap())
    };
    let vertices: Vec<Option<u32>> = (0..columns * rows).map(vertex).collect();
    for k in 0..vertices.len() {
        let right = ((k + 1) % columns > 0).then_some(k + 1);
        for next in right.into_iter().chain([k + columns]) {
            let ends = vertices[k].zip(vertices.get(next).copied().flatten());
            if let Some((from, to)) = ends.filter(|_| walls.is_open([point(k), point(next)], USUAL)) {
                builder.road(from, to, &[], lane).unwrap();
                builder.road(to, from, &[], lane).unwrap();
            }
        }
    }
    let rules = Rules::new(builder.build().unwrap(), 0.25).unwrap();
    rules.with_walls(walls).with_stations(&stations())
}

fn deliveries(seed: u64) -> Vec<(Duration, Task)> {
    let (stations, mut state) = (stations(), seed * 7919 + 13);
    let mut below = |bound: u64| {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        ((state >> 33) % bound) as usize
    };
    let stop = |k: usize, load| Stop {
        service: Duration::from_secs(1),
        load: Load::new(&[load]).unwrap(),
        ..Stop::at(stations[k % 8].into())
    };
    let delivery = |number| {
        let from = below(8);
        let stops = vec![stop(from, 1.0), stop(from + 1 + below(7), -1.0)];
        let task = Task::new(TaskSpec::new(TaskId::from_u128(number), stops));
        (Duration::from_secs(2), task.unwrap())
    };
    (0..40).map(delivery).collect()
}

/// The longest time for which a robot has come no nearer to its goal.
fn longest_wait(rules: Rules, seed: u64) -> Duration {
    let id = |k: usize| RobotId::from_u128(k as u128 + 1);
    let robot = |k: usize| {
        let spec = RobotSpec::new(id(k), Place::at(1.65, 1.65 + 2.2 * k as f64));
        Robot::new(RobotSpec {
            speed: 1.2,
            capacity: vec![1.0],
            ..spec
        })
        .unwrap()
    };
    let (config, robots) = (
        Config::new(NodeId::from_u128(100)),
        (0..RADII.len()).map(robot).collect(),
    );
    let setup = Setup::new(
        config,
        Box::new(Euclidean),
        robots,
        Arrivals::Timed(deliveries(seed)),
    );
    let mut sim = Sim::new(setup).unwrap().with_movement(rules).unwrap();
    for (k, radius) in RADII.into_iter().enumerate() {
        let footprint = Footprint::new()
            .with_radius(radius)
            .and_then(|it| it.with_pose_error(0.025));
        sim.set_footprint(id(k), footprint.and_then(|it| it.with_leeway(1.0)).unwrap());
    }
    sim.set_bodies(BodyModel::new(Dynamics::new(1.5, 4.0).unwrap()));
    let mut longest = Duration::ZERO;
    for second in 1..600 {
        while !sim.is_over() && sim.step(Time::from_secs(second), &mut ()) {}
        let holders = sim.floor().into_iter().flat_map(|floor| floor.holders);
        longest = holders
            .filter_map(|holder| Some(holder.wait?.0))
            .fold(longest, Duration::max);
        if sim.is_over() {
            assert_eq!(sim.overlaps().unwrap().count, 0);
            return longest;
        }
    }
    panic!("seed {seed} is not done: {:?}", sim.floor());
}

#[test]
fn no_robot_waits_so_long_that_a_person_is_called() {
    let rules = rules();
    for seed in 0..pick(2, 12) {
        let longest = longest_wait(rules.clone(), seed);
        assert!(longest < Duration::from_secs(30), "seed {seed}: {longest:?}");
    }
}
