//! Robots that are in each other's way, on trees and on lanes that lie close together.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use fleet_core::movement::{Floor, Roadmap, Rules};
use fleet_core::sim::{Arrivals, Setup, Sim};
use fleet_core::travel::{Euclidean, RoadMapSpec};
use fleet_core::{
    Blockage, Config, NodeId, Phase, Place, Point, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec,
    Time,
};
use rand::rngs::Xoshiro256PlusPlus as Random;
use rand::{RngExt, SeedableRng};

use crate::effort::pick;

/// A robot's vertex, and its goal unless it is idle.
type Trip = (u32, Option<u32>);

/// Points at whole metres, and the lanes between them. Those in `one_way` lead from the first to the second.
fn roadmap(points: &[(i32, i32)], two_way: &[(u32, u32)], one_way: &[(u32, u32)], radius: f64) -> Roadmap {
    let mut spec = RoadMapSpec::default();
    for (x, y) in points {
        spec.vertex(Point::new(f64::from(*x), f64::from(*y)));
    }
    let metres = |(a, b): (u32, u32), spec: &RoadMapSpec| {
        spec.vertices[a as usize].distance(spec.vertices[b as usize])
    };
    for &(a, b) in two_way {
        spec.two_way(a, b, metres((a, b), &spec));
    }
    for &(a, b) in one_way {
        spec.one_way(a, b, metres((a, b), &spec));
    }
    Roadmap::of_roads(&spec, radius).unwrap()
}

fn fleet(roadmap: &Roadmap, trips: &[Trip]) -> Sim {
    let (mut robots, mut tasks) = (Vec::new(), Vec::new());
    for (&(start, goal), k) in trips.iter().zip(1..) {
        let (id, place) = (RobotId::from_u128(k), |vertex| {
            Place::Point(roadmap.point(vertex))
        });
        robots.push(Robot::new(RobotSpec::new(id, place(start))).unwrap());
        let spec =
            goal.map(|goal| TaskSpec::new(TaskId::from_u128(k), vec![Stop::at(place(goal))]).only_for(id));
        tasks.extend(spec.map(|spec| (Duration::ZERO, Task::new(spec).unwrap())));
    }
    let config = Config::new(NodeId::from_u128(100));
    let setup = Setup::new(config, Box::new(Euclidean), robots, Arrivals::Timed(tasks));
    let rules = Rules::new(roadmap.clone(), 0.1).unwrap();
    Sim::new(setup).unwrap().with_movement(rules).unwrap()
}

fn is_done(sim: &Sim, robot: usize) -> bool {
    let mut records = sim.records();
    records.any(|record| {
        record.task.id() == TaskId::from_u128(robot as u128 + 1) && record.state.phase == Phase::Done
    })
}

fn metres(sim: &Sim) -> f64 {
    sim.robots().map(|robot| robot.metres).sum()
}

/// A tree, or a lattice with gaps, of up to 25 vertices 1 m apart. Robots on a lattice are too wide for neighbouring lanes.
fn drawn_roadmap(random: &mut Random) -> Roadmap {
    let (is_tree, count) = (random.random_bool(0.5), random.random_range(6..=25));
    let (mut points, mut lanes) = (vec![(0_i32, 0_i32)], Vec::new());
    let (width, height) = if is_tree {
        (25, 25)
    } else {
        (5 + random.random_range(0..4), 5)
    };
    while points.len() < count {
        // Growing from the latest vertex gives long aisles.
        let latest = points.len() - 1;
        let from = if is_tree && random.random_bool(0.7) {
            latest
        } else {
            random.random_range(0..=latest)
        };
        let (dx, dy) = [(1, 0), (0, 1), (-1, 0), (0, -1)][random.random_range(0..4)];
        let to = (points[from].0 + dx, points[from].1 + dy);
        if !points.contains(&to) && (0..width).contains(&to.0) && (0..height).contains(&to.1) {
            lanes.push((from as u32, points.len() as u32));
            points.push(to);
        }
    }
    for b in (0..count).filter(|_| !is_tree) {
        let is_next =
            |a: &usize| (points[*a].0 - points[b].0).abs() + (points[*a].1 - points[b].1).abs() == 1;
        let more = (0..b).filter(is_next).filter(|_| random.random_bool(0.9));
        lanes.extend(more.map(|a| (a as u32, b as u32)));
    }
    roadmap(&points, &lanes, &[], if is_tree { 0.4 } else { 0.55 })
}

fn clashes(roadmap: &Roadmap, floor: Floor, vertex: u32) -> bool {
    floor == Floor::Vertex(vertex) || roadmap.conflicts(floor).contains(&Floor::Vertex(vertex))
}

fn drawn_trips(roadmap: &Roadmap, random: &mut Random) -> Vec<Trip> {
    let (mut trips, count) = (Vec::<Trip>::new(), random.random_range(2..=4));
    for _ in 0..40 {
        let [start, goal] = [(); 2].map(|()| random.random_range(0..roadmap.vertex_count() as u32));
        let is_free = !trips
            .iter()
            .any(|(other, _)| clashes(roadmap, Floor::Vertex(start), *other));
        if is_free && trips.len() < count {
            trips.push((
                start,
                (trips.is_empty() || random.random_bool(0.85)).then_some(goal),
            ));
        }
    }
    trips
}

/// Whether any moves of all robots bring `robot` to its goal. On two-way lanes, moves of others never change that.
fn can_arrive(roadmap: &Roadmap, trips: &[Trip], robot: usize) -> bool {
    let mut start: Vec<u32> = trips.iter().map(|(vertex, _)| *vertex).collect();
    start.swap(0, robot);
    let (mut seen, mut open) = (BTreeSet::new(), vec![start]);
    while let Some(places) = open.pop() {
        if Some(places[0]) == trips[robot].1 {
            return true;
        }
        for (k, &from) in places.iter().enumerate() {
            for &lane in roadmap.lanes_from(from) {
                let mut next = places.clone();
                next[k] = roadmap.lane(lane).to;
                next[1..].sort_unstable();
                let is_blocked = |other: &u32| *other != from && clashes(roadmap, Floor::Lane(lane), *other);
                if !places.iter().any(is_blocked) && seen.insert(next.clone()) {
                    open.push(next);
                }
            }
        }
    }
    false
}

/// What is wrong with the run of this seed, if anything; and whether all its robots can arrive.
fn judge(seed: u64) -> (Option<String>, bool) {
    let random = &mut Random::seed_from_u64(seed);
    let roadmap = drawn_roadmap(random);
    let trips = drawn_trips(&roadmap, random);
    let with_goals = (0..trips.len()).filter(|k| trips[*k].1.is_some());
    let (possible, impossible): (Vec<_>, Vec<_>) = with_goals.partition(|k| can_arrive(&roadmap, &trips, *k));
    let mut sim = fleet(&roadmap, &trips);
    sim.run(Time::from_secs(500), &mut ());
    let driven = metres(&sim);
    sim.run(Time::from_secs(560), &mut ());
    let holders = sim.floor().unwrap().holders;
    let says_so = |k: &usize| matches!(holders[*k].wait, Some((_, Blockage::NoRoom(..))));
    let fault = if sim.overlaps().unwrap().count > 0 {
        Some("robots overlap")
    } else if !possible.iter().all(|k| is_done(&sim, *k)) {
        Some("a robot does not arrive")
    } else if !impossible.is_empty() && metres(&sim) > driven {
        Some("robots do not stand")
    } else {
        (!impossible.iter().all(says_so)).then_some("a robot does not say why it stands")
    };
    (
        fault.map(|fault| format!("seed {seed}: {fault}")),
        impossible.is_empty(),
    )
}

fn judge_all(seeds: Range<u64>) {
    let (faults, solvable): (Vec<_>, Vec<_>) = seeds.map(judge).unzip();
    let count = solvable.iter().filter(|it| **it).count();
    println!("{count} of {} cases can be solved", solvable.len());
    assert_eq!(Vec::from_iter(faults.into_iter().flatten()), [""; 0]);
    assert!(count > solvable.len() / 2 && count < solvable.len());
}

#[test]
fn robots_arrive_if_any_moves_get_them_there_and_else_stand_and_say_so() {
    judge_all(0..pick(20, 100));
}

#[test]
fn a_robot_arrives_that_pushes_an_idle_one_back_into_its_dead_end() {
    assert_eq!(judge(169), (None, true));
}

#[test]
#[ignore = "runs in `.ci/release jams`"]
fn the_same_holds_on_a_thousand_more_floors() {
    judge_all(100..1100);
}

/// An aisle from vertex 0 to 16. Vertex 17 is a bay at the fourth metre, if there is one.
fn aisle(has_bay: bool) -> Roadmap {
    let points: Vec<_> = (0..17).map(|x| (x, 0)).chain([(3, 1)]).collect();
    let lanes: Vec<_> = (0..16)
        .map(|k| (k, k + 1))
        .chain(has_bay.then_some((3, 17)))
        .collect();
    roadmap(&points, &lanes, &[], 0.4)
}

#[test]
fn two_robots_pass_at_the_only_bay() {
    let mut sim = fleet(&aisle(true), &[(0, Some(16)), (16, Some(0))]);
    assert!(sim.run(Time::from_secs(45), &mut ()), "{:?}", sim.floor());
    assert!(metres(&sim) < 37.0, "{}", metres(&sim));
}

#[test]
fn two_robots_without_a_bay_soon_stand() {
    let mut sim = fleet(&aisle(false), &[(0, Some(16)), (16, Some(0))]);
    assert!(!sim.run(Time::from_secs(600), &mut ()));
    assert!(metres(&sim) < 40.0, "{}", metres(&sim));
}

#[test]
fn an_idle_robot_makes_way_at_once_and_not_to_where_it_cannot_return_from() {
    // A junction at vertex 1 with a bay, then the station 3, and behind it a lane with no way back.
    let points = [(0, 0), (1, 0), (2, 0), (3, 0), (4, 0), (1, 1)];
    let roadmap = roadmap(&points, &[(0, 1), (1, 2), (2, 3), (1, 5)], &[(3, 4)], 0.4);
    let mut sim = fleet(&roadmap, &[(0, Some(3)), (3, None)]);
    assert!(sim.run(Time::from_secs(25), &mut ()), "{:?}", sim.floor());
    let idle = sim.floor().unwrap().holders.remove(1);
    assert!(!idle.way.contains(&roadmap.point(4)), "{idle:?}");
}

#[test]
fn robots_pass_on_two_aisles_that_share_their_floor_and_are_joined_only_far_away() {
    // One aisle has the even numbers, and a bay. The other is 0.5 m beside it.
    let mut spec = RoadMapSpec::default();
    for k in 0..200 {
        spec.vertex(Point::new(f64::from(k / 2), f64::from(k % 2) * 0.5));
    }
    (0..198).for_each(|k| spec.two_way(k, k + 2, 1.0));
    spec.two_way(0, 1, 0.5);
    let bay = spec.vertex(Point::new(90.0, -1.0));
    spec.two_way(180, bay, 1.0);
    let roadmap = Roadmap::of_roads(&spec, 0.4).unwrap();
    let mut sim = fleet(&roadmap, &[(160, Some(198)), (199, Some(161))]);
    assert!(sim.run(Time::from_secs(90), &mut ()), "{:?}", sim.floor());
}

#[test]
fn a_robot_takes_the_shorter_way_although_that_has_more_lanes() {
    // Twenty lanes of 1 m, or sixteen of 1.5 m.
    let mut spec = RoadMapSpec::default();
    let straight: Vec<u32> = (0..=20)
        .map(|x| spec.vertex(Point::new(f64::from(x), 0.0)))
        .collect();
    let around = (0..=14).map(|k| spec.vertex(Point::new(f64::from(k) * 20.0 / 14.0, 1.5)));
    let around: Vec<u32> = [0].into_iter().chain(around).chain([20]).collect();
    straight
        .windows(2)
        .for_each(|pair| spec.two_way(pair[0], pair[1], 1.0));
    around
        .windows(2)
        .for_each(|pair| spec.two_way(pair[0], pair[1], 1.5));
    let mut sim = fleet(&Roadmap::of_roads(&spec, 0.4).unwrap(), &[(0, Some(20))]);
    assert!(sim.run(Time::from_secs(60), &mut ()));
    assert!((metres(&sim) - 20.0).abs() < 0.01, "{}", metres(&sim));
}
