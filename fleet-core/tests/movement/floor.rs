//! A site's floor in the simulator: overlaps, dead robots, closures, parking, chargers and resources.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::movement::{Closure, FloorOrder, Roadmap, Rules};
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::sim::{Arrivals, Breakdown, Doing, Happening, Observer, Setup, Sim};
use fleet_core::travel::{Cell, GridMap, GridTravel};
use fleet_core::{
    BatterySpec, Blockage, Condition, Config, Node, NodeId, Phase, Place, Point, Robot, RobotId, RobotSpec,
    Stop, Task, TaskId, TaskSpec, Time, Waiting,
};

use crate::wire::golden::hex;

/// Two rooms and a corridor. The cell in column `x` of row `y` is `(x, y)`.
const ROOMS: [&str; 3] = ["...@@@...", ".........", "...@@@..."];
const CHIEF: NodeId = NodeId::from_u128(100);

type Spot = (u32, u32);

fn grid() -> GridMap {
    GridMap::from_fn(9, 3, |cell| {
        ROOMS[cell.row as usize].as_bytes()[cell.column as usize] == b'.'
    })
    .unwrap()
}

fn point((column, row): Spot) -> Point {
    grid().centre(Cell { column, row })
}

fn rules() -> Rules {
    Rules::new(Roadmap::of_grid(&grid(), 0.4).unwrap(), 0.1).unwrap()
}

pub(crate) const fn id(robot: usize) -> RobotId {
    RobotId::from_u128(robot as u128 + 1)
}

/// Each robot has a start, and one task with these stops unless there are none.
fn setup(robots: &[(Spot, &[Spot])]) -> Setup {
    let (mut all, mut tasks) = (Vec::new(), Vec::new());
    for (k, (start, stops)) in robots.iter().enumerate() {
        all.push(Robot::new(RobotSpec::new(id(k), Place::Point(point(*start)))).unwrap());
        let stops = stops.iter().map(|stop| Stop::at(point(*stop).into())).collect();
        let task = Task::new(TaskSpec::new(TaskId::from_u128(k as u128), stops).only_for(id(k)));
        tasks.extend(task.map(|task| (Duration::ZERO, task)));
    }
    Setup::new(
        Config::new(CHIEF),
        Box::new(GridTravel::new(grid())),
        all,
        Arrivals::Timed(tasks),
    )
}

fn controlled(setup: Setup, rules: Rules) -> Sim {
    Sim::new(setup).unwrap().with_movement(rules).unwrap()
}

fn wait(sim: &mut Sim, seconds: u64) {
    let until = sim.now() + Duration::from_secs(seconds);
    while sim.step(until, &mut ()) {}
}

#[track_caller]
fn finish(sim: &mut Sim) {
    assert!(
        sim.run(sim.now() + Duration::from_secs(900), &mut ()),
        "{:?}",
        sim.floor()
    );
    assert!(sim.records().all(|record| record.state.phase == Phase::Done));
    assert_eq!(sim.overlaps().unwrap().count, 0);
}

pub(crate) fn chief(sim: &Sim) -> &Node {
    sim.nodes().next().unwrap()
}

fn ways(sim: &Sim) -> Vec<Vec<Point>> {
    sim.floor()
        .unwrap()
        .holders
        .into_iter()
        .map(|holder| holder.way)
        .collect()
}

const HEAD_ON: [(Spot, &[Spot]); 2] = [((0, 1), &[(8, 1)]), ((8, 1), &[(0, 1)])];

#[test]
fn ghosts_overlap_once_when_they_meet_and_robots_with_grants_never() {
    let mut ghosts = Sim::new(setup(&HEAD_ON)).unwrap();
    ghosts.count_overlaps(0.3);
    assert!(ghosts.run(Time::from_secs(60), &mut ()));
    let overlaps = ghosts.overlaps().unwrap();
    assert_eq!(
        (overlaps.count, overlaps.first.map(|(_, a, b)| (a, b))),
        (1, Some((id(0), id(1))))
    );
    finish(&mut controlled(setup(&HEAD_ON), rules()));
}

#[test]
fn bodies_that_pass_in_neighbouring_rows_overlap_only_if_they_are_wider_than_a_row() {
    for (radius, count) in [(0.5, 0), (0.51, 1)] {
        let mut ghosts = Sim::new(setup(&[((0, 0), &[(2, 0)]), ((2, 1), &[(0, 1)])])).unwrap();
        ghosts.count_overlaps(radius);
        assert!(ghosts.run(Time::from_secs(60), &mut ()));
        assert_eq!(ghosts.overlaps().unwrap().count, count, "{radius}");
    }
}

#[test]
fn an_idle_robot_in_the_corridor_makes_way() {
    finish(&mut controlled(
        setup(&[((0, 1), &[(8, 1), (0, 0)]), ((4, 1), &[])]),
        rules(),
    ));
}

#[test]
fn a_dead_robot_keeps_its_floor_and_is_named_until_a_person_removes_it() {
    // The robot has begun its task by then. Otherwise it would give it back.
    let mut setup = setup(&[((0, 0), &[(0, 0), (8, 1)]), ((4, 1), &[])]);
    let (robot, at) = (id(1), Time::from_micros(1_500_000));
    setup.breakdowns.push(Breakdown {
        robot,
        at,
        repair: None,
    });
    let mut sim = controlled(setup, rules());
    wait(&mut sim, 3);
    assert!(
        !sim.order_floor(&FloorOrder::Remove(robot), &mut ()),
        "it may only be cut off"
    );
    wait(&mut sim, 600);
    let condition = Condition::Blocked(Blockage::Robot(robot));
    assert_eq!(chief(&sim).condition(sim.now(), id(0)).as_ref(), Some(&condition));
    let why = chief(&sim).why_waiting(sim.now(), TaskId::from_u128(0));
    assert_eq!(
        why,
        Some(Waiting::RobotHindered {
            robot: id(0),
            condition
        })
    );
    assert!(
        sim.floor()
            .unwrap()
            .lost
            .iter()
            .any(|(_, lost)| lost.as_secs() > 500)
    );
    sim.remove_broken_after(Duration::ZERO);
    finish(&mut sim);
}

#[test]
fn a_closed_corridor_is_named_until_people_open_it() {
    // The robot has begun its task by then. Otherwise it would give it back.
    let mut sim = controlled(setup(&[((0, 0), &[(0, 0), (8, 1)])]), rules());
    let closure = Closure::new("spill", point((4, 1)), point((5, 1))).unwrap();
    wait(&mut sim, 1);
    assert!(sim.order_floor(&FloorOrder::Close(closure), &mut ()));
    wait(&mut sim, 100);
    let holder = sim.floor().unwrap().holders.remove(0);
    assert!(holder.way[0].x() < point((4, 1)).x());
    assert_eq!(holder.wait.unwrap().1, Blockage::Closure("spill".into()));
    assert!(!sim.order_floor(&FloorOrder::Open("spil".into()), &mut ()));
    assert!(sim.order_floor(&FloorOrder::Open("spill".into()), &mut ()));
    finish(&mut sim);
}

#[test]
fn idle_robots_leave_stations_and_take_the_free_parking_places() {
    let rules = rules().with_stations(&[point((0, 0)), point((1, 1))]);
    let idle = || setup(&[((0, 0), &[]), ((1, 1), &[]), ((7, 1), &[])]);
    let mut sim = controlled(idle(), rules.clone());
    wait(&mut sim, 30);
    let places = ways(&sim).concat();
    assert!(
        !places.contains(&point((0, 0))) && !places.contains(&point((1, 1))),
        "{places:?}"
    );
    assert_eq!((places.len(), places[2]), (3, point((7, 1))));

    let mut parking = [(8, 0), (8, 1), (8, 2)].map(point);
    let mut sim = controlled(idle(), rules.with_parking(&parking).unwrap());
    wait(&mut sim, 200);
    let mut places = ways(&sim).concat();
    places.sort();
    parking.sort();
    assert_eq!(places, parking);
}

#[test]
fn a_task_fails_at_a_stop_without_a_vertex_and_says_why() {
    let mut setup = setup(&[((0, 0), &[])]);
    let stop = Stop::at(Place::at(point((2, 1)).x() + 0.4, point((2, 1)).y()));
    let task = Task::new(TaskSpec::new(TaskId::from_u128(1), vec![stop])).unwrap();
    setup.arrivals = Arrivals::Timed(vec![(Duration::ZERO, task)]);
    let mut sim = controlled(setup, rules().with_reach(0.2).unwrap());
    assert!(sim.run(Time::from_secs(3600), &mut ()));
    let phase = format!("{:?}", sim.records().next().unwrap().state.phase);
    assert!(phase.contains("not at a vertex of the roadmap"), "{phase}");
}

/// Where each robot has begun to charge.
#[derive(Default)]
struct Charges(BTreeMap<RobotId, Place>);

impl Observer for Charges {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        if let Happening::Body {
            robot,
            pose,
            doing: Doing::Charging,
            ..
        } = happening
        {
            self.0.insert(*robot, pose.place);
        }
    }
}

#[test]
fn a_robot_goes_to_another_charger_when_the_nearest_is_taken() {
    let mut setup = setup(&[((1, 0), &[]), ((2, 2), &[])]);
    setup.config.chargers = vec![point((0, 0)).into(), point((8, 0)).into()];
    for robot in &mut setup.robots {
        let battery = BatterySpec {
            capacity: 1e6,
            level: 0.1,
            reserve: 0.0,
            per_metre: 1.0,
            per_second: 1.0,
        };
        *robot = Robot::new(RobotSpec {
            battery: Some(battery),
            ..robot.clone().into()
        })
        .unwrap();
    }
    let (chargers, mut charges) = (setup.config.chargers.clone(), Charges::default());
    let mut sim = controlled(setup, rules());
    while sim.step(Time::from_secs(60), &mut charges) {}
    assert_eq!(Vec::from_iter(charges.0.into_values()), chargers);
}

fn with_zone(mut setup: Setup, kind: Kind, from: Spot, to: Spot, capacity: u32) -> Setup {
    let mut zone = Resource::new("zone", kind);
    (zone.regions, zone.capacity) = (vec![Region::between(point(from), point(to)).grown(0.3)], capacity);
    setup.config.resources.push(zone);
    setup
}

#[test]
fn robots_from_both_sides_get_through_a_door_one_at_a_time() {
    let (left, right): (&[Spot], &[Spot]) = (&[(8, 0), (0, 0), (8, 2)], &[(0, 2), (8, 1), (1, 1)]);
    let robots = [((0, 0), left), ((0, 2), left), ((8, 0), right), ((8, 2), right)];
    let mut sim = controlled(with_zone(setup(&robots), Kind::Door, (3, 1), (5, 1), 1), rules());
    let mut holders = std::collections::BTreeSet::new();
    while !sim.is_over() && sim.step(Time::from_secs(1800), &mut ()) {
        let usage = chief(&sim).resource_usage(sim.now()).next().unwrap();
        holders.extend(usage.holders.iter().map(|user| user.node));
        let bodies = sim.nodes().filter_map(Node::body);
        assert!(
            bodies
                .filter(|body| usage.resource.covers(body.pose().place))
                .count()
                <= 1
        );
    }
    finish(&mut sim);
    assert_eq!(holders.len(), 4);
}

#[test]
fn robots_that_people_have_put_into_one_bay_get_out() {
    let robots: [(Spot, &[Spot]); 3] = [
        ((0, 0), &[(8, 0)]),
        ((0, 1), &[(8, 1)]),
        ((0, 2), &[(8, 2), (0, 1)]),
    ];
    finish(&mut controlled(
        with_zone(setup(&robots), Kind::Bay, (0, 0), (0, 2), 3),
        rules(),
    ));
}

#[test]
fn a_robot_that_may_not_pass_a_door_gets_no_task_behind_it() {
    let mut setup = with_zone(
        setup(&[((0, 0), &[]), ((2, 1), &[])]),
        Kind::Door,
        (4, 1),
        (4, 1),
        1,
    );
    setup.config.resources[0]
        .users
        .insert(fleet_core::Ability::of_robot(id(0)));
    let task = Task::new(TaskSpec::new(
        TaskId::from_u128(1),
        vec![Stop::at(point((8, 1)).into())],
    ))
    .unwrap();
    setup.arrivals = Arrivals::Timed(vec![(Duration::from_secs(3), task)]);
    let mut sim = controlled(setup, rules());
    finish(&mut sim);
    assert_eq!(ways(&sim)[0], [point((8, 1))]);
}

#[test]
fn robots_plan_with_the_delay_that_the_leader_measures() {
    let stops = [[(8, 1), (0, 1)]; 10].concat();
    let speed = |stall: u64| {
        let mut sim = controlled(setup(&[((0, 1), &stops)]), rules());
        sim.delay_steps(1.0, Duration::from_secs(stall), Duration::from_secs(stall));
        finish(&mut sim);
        sim.nodes().find_map(Node::body).unwrap().speed()
    };
    let (free, stalled) = (speed(0), speed(1));
    assert!(
        free > 0.85 && (0.45..=0.5).contains(&stalled),
        "{free}, {stalled}"
    );
}

#[test]
fn the_table_keeps_its_recorded_format() {
    let mut sim = controlled(setup(&[((0, 1), &[(2, 1)])]), rules());
    wait(&mut sim, 1);
    let closure = Closure::new("spill", point((4, 1)), point((5, 1))).unwrap();
    assert!(sim.order_floor(&FloorOrder::Close(closure), &mut ()));
    wait(&mut sim, 2);
    let names = ["", "/1", "/2", "/3", "/4", "/5", "/6", "/7"].map(|end| format!("fleet-core/floor{end}"));
    let entries = names.iter().filter_map(|name| chief(&sim).document(name));
    let entries: Vec<String> = entries
        .map(|entry| format!("table {}", hex(entry.value())))
        .collect();
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/formats/floor-run.txt");
    assert_eq!(
        entries,
        Vec::from_iter(std::fs::read_to_string(path).unwrap().lines())
    );
}
