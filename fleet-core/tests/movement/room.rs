//! Robots of any size on open floor: straight ways, exact stops, leeway, docks and loads.

use std::time::Duration;

use fleet_core::drive::Standstill;
use fleet_core::movement::{Footprint, Ground, Roadmap, Rules, Walls};
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::sim::{Arrivals, Blocker, Setup, Sim};
use fleet_core::travel::{GridMap, GridTravel};
use fleet_core::{
    Ability, Blockage, Config, Load, NodeId, Phase, Place, Point, Robot, RobotId, RobotSpec, Stop, Task,
    TaskId, TaskSpec, Time, Waiting,
};

use crate::effort::pick;
use crate::movement::bodies::braking;
use crate::movement::floor::id;

type Spot = (f64, f64);

const OPEN: [&str; 7] = ["............"; 7];
/// Two rooms, with a gap of 1 m at the top and one of 3 m at the bottom.
const TWO_GAPS: [&str; 9] = [
    ".....@.....",
    "...........",
    ".....@.....",
    ".....@.....",
    ".....@.....",
    ".....@.....",
    "...........",
    "...........",
    "...........",
];
const ONE_GAP: [&str; 5] = [
    ".....@.....",
    ".....@.....",
    "...........",
    ".....@.....",
    ".....@.....",
];

const fn point((x, y): Spot) -> Point {
    Point::new(x, y)
}

fn sized(radius: f64) -> Footprint {
    Footprint::new().with_radius(radius).unwrap()
}

/// A floor of cells of 1 m, whose usual robot has a radius of 0.3 m.
struct Hall {
    grid: GridMap,
    rules: Rules,
    robots: Vec<(RobotSpec, Footprint)>,
    tasks: Vec<(Duration, Task)>,
    resources: Vec<Resource>,
}

impl Hall {
    fn new(rows: &[&str]) -> Self {
        let size = [rows[0].len() as u32, rows.len() as u32];
        let is_free = |x: u32, row: u32| rows[row as usize].as_bytes()[x as usize] == b'.';
        let grid = GridMap::from_fn(size[0], size[1], |cell| is_free(cell.column, cell.row)).unwrap();
        let ground = |x, y| {
            if is_free(x, size[1] - 1 - y) {
                Ground::Open
            } else {
                Ground::Wall
            }
        };
        let walls = Walls::new()
            .with_level(Point::default(), 1.0, size, ground)
            .unwrap();
        Hall {
            rules: Rules::new(Roadmap::of_grid(&grid, 0.4).unwrap(), 0.1)
                .unwrap()
                .with_walls(walls),
            grid,
            robots: Vec::new(),
            tasks: Vec::new(),
            resources: Vec::new(),
        }
    }

    /// Adds a robot, with one task at these `stops` unless there are none.
    fn robot(mut self, at: Spot, footprint: Footprint, stops: &[Spot]) -> Self {
        let robot = id(self.robots.len());
        let spec = RobotSpec {
            capacity: vec![1.0],
            ..RobotSpec::new(robot, Place::Point(point(at)))
        };
        self.robots.push((spec, footprint));
        match stops {
            [] => self,
            _ => self.task(
                stops.iter().map(|stop| Stop::at(point(*stop).into())).collect(),
                Some(robot),
            ),
        }
    }

    fn task(mut self, stops: Vec<Stop>, robot: Option<RobotId>) -> Self {
        let spec = TaskSpec::new(TaskId::from_u128(self.tasks.len() as u128), stops);
        let spec = robot.into_iter().fold(spec, TaskSpec::only_for);
        self.tasks
            .push((Duration::from_secs(3), Task::new(spec).unwrap()));
        self
    }

    fn start(self) -> Sim {
        let robots = self
            .robots
            .iter()
            .map(|(spec, _)| Robot::new(spec.clone()).unwrap());
        let (config, travel) = (
            Config::new(NodeId::from_u128(100)),
            Box::new(GridTravel::new(self.grid)),
        );
        let mut setup = Setup::new(config, travel, robots.collect(), Arrivals::Timed(self.tasks));
        setup.config.resources = self.resources;
        let mut sim = Sim::new(setup).unwrap().with_movement(self.rules).unwrap();
        for (spec, footprint) in self.robots {
            sim.set_footprint(spec.id, footprint);
        }
        sim
    }
}

fn places(sim: &Sim) -> Vec<Point> {
    let bodies = sim.nodes().filter_map(|node| node.body());
    bodies.map(|body| body.pose().place.point().unwrap()).collect()
}

/// Runs until all tasks are done, within this many `seconds`. Returns the places of the robots after each event.
#[track_caller]
fn finish(sim: &mut Sim, seconds: u64) -> Vec<Vec<Point>> {
    let mut trace = Vec::new();
    while !sim.is_over() && sim.step(Time::from_secs(seconds), &mut ()) {
        trace.push(places(sim));
    }
    assert!(sim.is_over(), "{:?}", sim.floor());
    assert!(sim.records().all(|record| record.state.phase == Phase::Done));
    assert_eq!(sim.overlaps().unwrap().count, 0);
    trace
}

fn wait(sim: &mut Sim, seconds: u64) {
    while sim.step(Time::from_secs(seconds), &mut ()) {}
}

fn metres(trace: &[Vec<Point>], robot: usize) -> f64 {
    trace
        .windows(2)
        .map(|pair| pair[0][robot].distance(pair[1][robot]))
        .sum()
}

#[test]
fn a_robot_drives_straight_to_exactly_its_stops() {
    let stops = [(0.7, 0.9), (11.13, 6.02), (5.01, 0.41), (5.2, 0.45)];
    let mut sim = Hall::new(&OPEN)
        .robot(stops[0], Footprint::new(), &stops[1..])
        .start();
    let trace = finish(&mut sim, 60);
    let straight: f64 = stops
        .windows(2)
        .map(|pair| point(pair[0]).distance(point(pair[1])))
        .sum();
    assert!(
        (metres(&trace, 0) - straight).abs() < 0.01,
        "{} for {straight}",
        metres(&trace, 0)
    );
    assert_eq!(places(&sim), [point(stops[3])]);
}

#[test]
fn robots_take_turns_at_stops_that_are_too_near_for_both() {
    let (one, other) = ((6.0, 3.0), (6.3, 3.4));
    let hall = Hall::new(&OPEN).robot((0.5, 0.5), sized(0.2), &[one, other, one]);
    finish(
        &mut hall.robot((10.5, 5.5), sized(0.6), &[other, one, other]).start(),
        200,
    );
}

#[test]
fn a_large_robot_takes_the_wide_gap_and_a_small_one_the_narrow() {
    let hall = Hall::new(&TWO_GAPS).robot((2.5, 7.5), sized(0.7), &[(8.5, 7.5)]);
    let trace = finish(
        &mut hall.robot((0.5, 5.5), sized(0.2), &[(10.5, 5.5)]).start(),
        120,
    );
    let lowest = |robot: usize| trace.iter().map(|places| places[robot].y()).fold(9.0, f64::min);
    assert!(
        lowest(0) <= 2.3 && lowest(1) > 4.0,
        "{} and {}",
        lowest(0),
        lowest(1)
    );
}

#[test]
fn a_task_behind_a_narrow_gap_goes_to_the_robot_that_fits_or_says_why_not() {
    let hall = || {
        Hall::new(&ONE_GAP)
            .robot((3.5, 2.5), sized(0.7), &[])
            .task(vec![Stop::at(Place::at(8.5, 2.5))], None)
    };
    let mut sim = hall().robot((0.5, 0.5), sized(0.3), &[]).start();
    finish(&mut sim, 120);
    assert_eq!(places(&sim)[1], Point::new(8.5, 2.5));

    let mut sim = hall().start();
    wait(&mut sim, 30);
    let why = sim
        .nodes()
        .next()
        .unwrap()
        .why_waiting(sim.now(), TaskId::from_u128(0));
    assert!(
        matches!(
            why,
            Some(Waiting::Unreachable {
                cause: Blockage::NoWay,
                ..
            })
        ),
        "{why:?}"
    );
}

#[test]
fn a_large_robot_leaves_a_zone_for_one_by_the_lanes_that_it_fits() {
    let mut rows = OPEN;
    rows[3] = "....@.......";
    let mut hall = Hall::new(&rows).robot((2.5, 3.5), sized(0.7), &[(10.5, 3.5)]);
    let mut zone = Resource::new("zone", Kind::Zone);
    zone.regions = vec![Region::between(Point::new(0.0, 0.0), Point::new(6.8, 7.0))];
    hall.resources.push(zone);
    let trace = finish(&mut hall.start(), 60);
    let pillar = Point::new(4.5, 3.5);
    assert!(trace.iter().all(|places| places[0].distance(pillar) > 1.2));
}

#[test]
fn a_robot_of_a_type_keeps_to_its_lanes() {
    let mut hall = Hall::new(&TWO_GAPS).robot((2.5, 7.5), Footprint::new(), &[(8.5, 7.5)]);
    let (roadmap, heavy) = (hall.rules.roadmap().clone(), Ability::new("heavy").unwrap());
    let avoids_gap = |lane: &u32| roadmap.point(roadmap.lane(*lane).to) != Point::new(5.5, 7.5);
    let lanes: Vec<u32> = (0..roadmap.lane_count() as u32).filter(avoids_gap).collect();
    hall.rules = hall
        .rules
        .with_walls(Walls::new())
        .with_lanes_for(heavy.clone(), &lanes)
        .unwrap();
    hall.robots[0].0.abilities.insert(heavy);
    assert_eq!(metres(&finish(&mut hall.start(), 60), 0).round(), 16.0);
}

#[test]
fn robots_that_stand_too_near_part_by_themselves() {
    let hall = Hall::new(&OPEN).robot((5.2, 3.3), Footprint::new(), &[(10.5, 3.5)]);
    finish(
        &mut hall.robot((5.85, 3.3), Footprint::new(), &[(1.5, 3.5)]).start(),
        60,
    );
}

#[test]
fn a_body_with_leeway_passes_a_pallet_without_a_stop() {
    let seconds = |leeway: f64| {
        let footprint = Footprint::new().with_leeway(leeway).unwrap();
        let mut hall = Hall::new(&OPEN).robot((0.5, 3.5), footprint, &[(11.5, 3.5)]);
        hall.rules = hall.rules.with_ahead(6.0).unwrap();
        let mut sim = hall.start();
        sim.set_bodies(braking());
        sim.add_blocker(Blocker::pallet(Point::new(6.0, 3.5), 0.25).unwrap());
        finish(&mut sim, 120);
        sim.now().as_secs_f64()
    };
    assert!(
        seconds(1.0) + 3.0 < seconds(0.0),
        "{} and {}",
        seconds(1.0),
        seconds(0.0)
    );
}

/// A delivery with 20 s of work at both stops.
fn delivery(from: Spot, to: Spot) -> Vec<Stop> {
    let stop = |at, load| Stop {
        service: Duration::from_secs(20),
        load: Load::new(&[load]).unwrap(),
        ..Stop::at(point(at).into())
    };
    vec![stop(from, 1.0), stop(to, -1.0)]
}

#[test]
fn a_robot_gets_room_for_its_load_before_the_pick() {
    let footprint = sized(0.3).with_loaded_radius(0.9).unwrap();
    let hall = Hall::new(&OPEN)
        .robot((0.5, 3.5), footprint, &[])
        .robot((5.5, 3.5), Footprint::new(), &[]);
    let mut sim = hall.task(delivery((4.5, 3.5), (9.5, 3.5)), Some(id(0))).start();
    let mut radii = Vec::new();
    while !sim.is_over() && sim.step(Time::from_secs(120), &mut ()) {
        radii.extend(
            sim.floor()
                .and_then(|floor| Some((floor.holders.first()?.radius * 10.0).round() as u32)),
        );
    }
    radii.dedup();
    assert_eq!(radii[..2], [3, 9]);
    finish(&mut sim, 120);
}

#[test]
fn robots_whose_docks_overlap_work_one_after_the_other() {
    let docks = Footprint::new().with_dock(0.8).unwrap();
    let hall = Hall::new(&OPEN)
        .robot((0.5, 3.5), docks, &[])
        .robot((11.5, 3.5), docks, &[]);
    let hall = hall.task(delivery((5.5, 3.5), (1.5, 1.5)), Some(id(0)));
    let mut sim = hall.task(delivery((6.5, 3.5), (10.5, 1.5)), Some(id(1))).start();
    let mut has_docked = [false; 2];
    while !sim.is_over() && sim.step(Time::from_secs(200), &mut ()) {
        let (holders, places) = (
            sim.floor().map(|floor| floor.holders).unwrap_or_default(),
            places(&sim),
        );
        for (k, _) in holders
            .iter()
            .enumerate()
            .filter(|(_, holder)| holder.room.iter().any(|room| *room > 1.19))
        {
            has_docked[k] = true;
            assert!(places[0].distance(places[1]) >= 1.59, "{places:?}");
        }
    }
    assert_eq!(has_docked, [true; 2]);
    finish(&mut sim, 200);
}

#[test]
fn walkers_of_two_sizes_that_state_their_pose_error_deliver_among_people() {
    let mut hall = Hall::new(&["...................."; 20]);
    for (k, radius) in [0.3, 0.3, 0.3, 0.5, 0.5].into_iter().enumerate() {
        let footprint = sized(radius)
            .with_pose_error(0.3)
            .and_then(|it| it.with_leeway(1.0));
        hall = hall.robot(
            (3.5 + 3.0 * k as f64, 10.5),
            footprint.and_then(|it| it.with_braking(0.5)).unwrap(),
            &[],
        );
    }
    let stations = [
        (2.0, 2.0),
        (10.0, 2.0),
        (18.0, 2.0),
        (18.0, 10.0),
        (18.0, 18.0),
        (10.0, 18.0),
        (2.0, 18.0),
    ];
    for k in 0..40 {
        let mut stops = delivery(stations[k % 7], stations[(k + 1 + k / 7) % 7]);
        stops.iter_mut().for_each(|stop| stop.service /= 4);
        hall = hall.task(stops, None);
    }
    let mut sim = hall.start();
    sim.set_bodies(
        braking()
            .with_sway(0.06)
            .and_then(|it| it.with_pose_jumps(0.3))
            .unwrap(),
    );
    for ends in [
        [(4.0, 5.0), (16.0, 6.0)],
        [(6.0, 16.0), (7.0, 3.0)],
        [(16.0, 15.0), (4.0, 13.0)],
    ] {
        sim.add_blocker(Blocker::person(ends.map(point), 1.2).unwrap());
    }
    finish(&mut sim, 1500);
    println!("{} halts in 80 trips, {:?}", sim.strays(), sim.now());
    assert!(sim.records().all(|record| record.state.failures == 0));
    assert!(sim.strays() < 4, "{} halts in 80 trips", sim.strays());
}

#[test]
fn twenty_robots_with_stated_noise_raise_no_doubt() {
    let row = ".".repeat(40);
    let mut hall = Hall::new(&[row.as_str(); 30]);
    let spot = |k: usize| (3.5 + 8.0 * (k % 5) as f64, 3.5 + 7.0 * (k / 5 % 4) as f64);
    for k in 0..20 {
        // Two readings can differ by a metre, which would be doubted if the error were not stated.
        hall = hall.robot(spot(k), sized(0.3).with_pose_error(0.55).unwrap(), &[]);
    }
    let minutes = pick(10, 60);
    for k in 0..6 * minutes {
        hall = hall.task(delivery(spot(7 * k), spot(7 * k + 1 + k % 6)), None);
        hall.tasks[k].0 = Duration::from_secs(10 * k as u64);
    }
    let mut sim = hall.start();
    sim.set_bodies(braking().with_pose_noise(0.55).unwrap());
    while sim.step(Time::from_secs(60 * minutes as u64), &mut ()) {
        assert!(
            (0..20).all(|k| sim.standstill(id(k)) != Some(Standstill::DoubtedPose)),
            "{:?}",
            sim.now()
        );
    }
    assert!(sim.open() < 30, "{} tasks are open", sim.open());
}

#[test]
fn a_robot_keeps_its_dock_while_it_picks_a_load_that_makes_it_larger() {
    let footprint = sized(0.3)
        .with_loaded_radius(0.5)
        .and_then(|it| it.with_dock(0.8));
    let hall = Hall::new(&OPEN).robot((0.5, 3.5), footprint.unwrap(), &[]);
    let mut sim = hall.task(delivery((4.5, 3.5), (9.5, 3.5)), None).start();
    for seconds in [12, 20, 26] {
        wait(&mut sim, seconds);
        let holder = sim.floor().unwrap().holders.remove(0);
        assert_eq!(holder.way, [Point::new(4.5, 3.5); 2]);
        assert!(holder.room[1] > 1.39, "{holder:?}");
    }
    finish(&mut sim, 120);
}
