//! Allocation knows the floor: work that can be done waits neither for a closed place nor for a robot that cannot go on.

use std::time::Duration;

use fleet_core::movement::{Closure, FloorOrder, Ground, Roadmap, Rules, Walls};
use fleet_core::sim::{Arrivals, Blocker, BodyModel, Breakdown, Setup, Sim};
use fleet_core::travel::{Dynamics, Euclidean, GridMap, GridTravel};
use fleet_core::{
    Blockage, Condition, Config, Load, NodeId, Phase, Place, Point, Robot, RobotId, RobotSpec, Stop,
    Strategy, SubmitError, Task, TaskId, TaskSpec, Time, Waiting,
};

use crate::movement::floor::chief;

const STRATEGIES: [Strategy; 3] = [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid];
const CHIEF: NodeId = NodeId::from_u128(100);
/// A hall with a station at the end of a dead end. The cell in column `x` of row `y` is `(x, y)`.
const HALL: [&str; 3] = [".......@@", ".........", ".......@@"];
const STATION: Spot = (8, 1);
/// Two rooms and a passage.
const ROOMS: [&str; 3] = ["...@@..........", "...............", "...@@.........."];

type Spot = (u32, u32);

fn grid(rows: [&str; 3]) -> GridMap {
    let is_free = |row: u32, column: u32| rows[row as usize].as_bytes()[column as usize] == b'.';
    GridMap::from_fn(rows[0].len() as u32, 3, |cell| is_free(cell.row, cell.column)).unwrap()
}

fn rules(rows: [&str; 3]) -> Rules {
    Rules::new(Roadmap::of_grid(&grid(rows), 0.4).unwrap(), 0.1).unwrap()
}

fn point((column, row): Spot) -> Point {
    Point::new(f64::from(column) + 0.5, 2.5 - f64::from(row))
}

const fn robot(k: usize) -> RobotId {
    RobotId::from_u128(k as u128 + 1)
}

fn errand(id: u128, at: Spot) -> TaskSpec {
    TaskSpec::new(TaskId::from_u128(id), vec![Stop::at(point(at).into())])
}

fn delivery(id: u128, [from, to]: [Spot; 2]) -> TaskSpec {
    let stop = |at, amount| Stop::at(point(at).into()).loading(Load::new(&[amount]).unwrap());
    TaskSpec::new(TaskId::from_u128(id), vec![stop(from, 1.0), stop(to, -1.0)])
}

/// The `dead` robot breaks down in the third second.
fn site(
    rows: [&str; 3],
    strategy: Strategy,
    starts: &[Spot],
    dead: Option<usize>,
    tasks: Vec<(u64, TaskSpec)>,
) -> Sim {
    site_with(rules(rows), rows, strategy, starts, dead, tasks)
}

fn site_with(
    rules: Rules,
    rows: [&str; 3],
    strategy: Strategy,
    starts: &[Spot],
    dead: Option<usize>,
    tasks: Vec<(u64, TaskSpec)>,
) -> Sim {
    let body = |(k, start): (usize, &Spot)| {
        let mut spec = RobotSpec::new(robot(k), Place::Point(point(*start)));
        spec.capacity = vec![1.0];
        Robot::new(spec).unwrap()
    };
    let timed = |(at, spec)| (Duration::from_secs(at), Task::new(spec).unwrap());
    let mut setup = Setup::new(
        Config {
            strategy,
            ..Config::new(CHIEF)
        },
        Box::new(GridTravel::new(grid(rows))),
        starts.iter().enumerate().map(body).collect(),
        Arrivals::Timed(tasks.into_iter().map(timed).collect()),
    );
    setup.breakdowns.extend(dead.map(|dead| Breakdown {
        robot: robot(dead),
        at: Time::from_secs(3),
        repair: None,
    }));
    Sim::new(setup).unwrap().with_movement(rules).unwrap()
}

fn run_until(sim: &mut Sim, second: u64) {
    while sim.step(Time::from_secs(second), &mut ()) {}
}

fn close(sim: &mut Sim, at: Spot) {
    let closure = Closure::new("spill", point(at), point(at)).unwrap();
    assert!(sim.order_floor(&FloorOrder::Close(closure), &mut ()));
}

fn open(sim: &mut Sim) {
    assert!(sim.order_floor(&FloorOrder::Open("spill".into()), &mut ()));
}

/// The phase of a task, and its robot.
fn state(sim: &Sim, task: u128) -> (Phase, Option<RobotId>) {
    let state = chief(sim).state(TaskId::from_u128(task)).unwrap();
    (state.phase.clone(), state.robot)
}

/// The stop of a task that cannot be reached, and why.
#[track_caller]
fn gap(sim: &Sim, task: u128) -> (usize, Blockage) {
    assert!(chief(sim).is_cut_off(TaskId::from_u128(task)));
    match chief(sim).why_waiting(sim.now(), TaskId::from_u128(task)) {
        Some(Waiting::Unreachable { stop, cause, .. }) => (stop, cause),
        other => panic!("{task}: {other:?}"),
    }
}

#[track_caller]
fn finish(sim: &mut Sim) {
    assert!(
        sim.run(sim.now() + Duration::from_secs(200), &mut ()),
        "{:?}",
        sim.floor()
    );
    assert!(
        sim.records()
            .all(|record| (&record.state.phase, record.state.failures) == (&Phase::Done, 0))
    );
    assert_eq!(sim.overlaps().unwrap().count, 0);
}

#[test]
fn a_far_robot_gets_the_task_when_the_near_one_is_behind_a_dead_one() {
    for strategy in STRATEGIES {
        // The first task comes before the robot counts as lost, so the near robot must give it back.
        for at in [4, 20] {
            let mut sim = site(
                ROOMS,
                strategy,
                &[(2, 1), (3, 1), (14, 1)],
                Some(1),
                vec![(at, errand(1, (5, 1)))],
            );
            run_until(&mut sim, at + 30);
            assert_eq!(state(&sim, 1), (Phase::Done, Some(robot(2))), "{strategy:?} {at}");
        }
    }
}

#[test]
fn only_the_orders_of_a_station_that_is_out_of_reach_wait_and_no_load_is_picked_for_it() {
    let orders = [
        [STATION, (0, 0)],
        [(0, 0), STATION],
        [(0, 2), (5, 0)],
        [(5, 2), (1, 0)],
        [(3, 0), (3, 2)],
    ];
    for (strategy, is_dead, is_reversed) in STRATEGIES
        .into_iter()
        .flat_map(|strategy| [(strategy, false, false), (strategy, true, true)])
    {
        let mut tasks: Vec<_> = (1..)
            .zip(orders)
            .map(|(id, stops)| (15, delivery(id, stops)))
            .collect();
        if is_reversed {
            tasks.reverse();
        }
        let starts = &[(0, 0), (0, 2), STATION][..2 + usize::from(is_dead)];
        let mut sim = site(HALL, strategy, starts, is_dead.then_some(2), tasks);
        run_until(&mut sim, 5);
        if !is_dead {
            close(&mut sim, STATION);
        }
        run_until(&mut sim, 80);
        let phases = [1, 2, 3, 4, 5].map(|task| state(&sim, task).0);
        let expected = [Phase::Open, Phase::Open, Phase::Done, Phase::Done, Phase::Done];
        assert_eq!(phases, expected, "{strategy:?} {is_dead}");
        let cause = match is_dead {
            true => Blockage::Robot(robot(2)),
            false => Blockage::Closure("spill".into()),
        };
        assert_eq!([gap(&sim, 1), gap(&sim, 2)], [(0, cause.clone()), (1, cause)]);
        match is_dead {
            true => sim.remove_broken_after(Duration::ZERO),
            false => open(&mut sim),
        }
        finish(&mut sim);
    }
}

#[test]
fn a_robot_whose_drop_is_closed_keeps_its_load_and_gives_back_its_other_tasks() {
    for strategy in STRATEGIES {
        // The second task lies on the first robot's way back, and the second robot is far from it.
        let tasks = vec![
            (3, delivery(1, [(7, 1), (0, 1)]).only_for(robot(0))),
            (4, errand(2, (5, 0))),
            (20, errand(3, (5, 2))),
        ];
        let mut sim = site(ROOMS, strategy, &[(7, 1), (14, 1)], None, tasks);
        while !matches!(chief(&sim).state(TaskId::from_u128(1)), Some(state) if state.phase == Phase::Running(1))
        {
            assert!(sim.step(Time::from_secs(30), &mut ()));
        }
        close(&mut sim, (0, 1));
        run_until(&mut sim, 60);
        assert_eq!(
            state(&sim, 1),
            (Phase::Running(1), Some(robot(0))),
            "{strategy:?}"
        );
        for task in [2, 3] {
            assert_eq!(
                state(&sim, task),
                (Phase::Done, Some(robot(1))),
                "{strategy:?} {task}"
            );
        }
        open(&mut sim);
        finish(&mut sim);
    }
}

#[test]
fn a_robot_in_a_closure_takes_a_load_out_and_none_in() {
    for strategy in STRATEGIES {
        // An idle robot would leave the closure at once.
        let mut work = errand(3, STATION);
        work.stops[0].service = Duration::from_secs(8);
        let tasks = vec![
            (0, work),
            (5, delivery(1, [(5, 1), STATION])),
            (5, delivery(2, [STATION, (0, 0)])),
        ];
        let mut sim = site(HALL, strategy, &[STATION], None, tasks);
        run_until(&mut sim, 3);
        close(&mut sim, STATION);
        run_until(&mut sim, 40);
        assert_eq!(
            [state(&sim, 1).0, state(&sim, 2).0],
            [Phase::Open, Phase::Done],
            "{strategy:?}"
        );
    }
}

#[test]
fn a_robot_before_a_pallet_gets_no_further_task() {
    for strategy in STRATEGIES {
        let tasks = vec![(3, errand(1, (0, 1)).only_for(robot(0))), (50, errand(2, (6, 0)))];
        let mut sim = site(ROOMS, strategy, &[(6, 1), (14, 1)], None, tasks);
        sim.set_bodies(BodyModel::new(Dynamics::new(0.5, 1.5).unwrap()));
        sim.add_blocker(Blocker::pallet(point((3, 1)), 0.3).unwrap());
        run_until(&mut sim, 90);
        assert_eq!(state(&sim, 1), (Phase::Held, Some(robot(0))), "{strategy:?}");
        assert_eq!(state(&sim, 2), (Phase::Done, Some(robot(1))), "{strategy:?}");
    }
}

#[test]
fn a_robot_before_a_pallet_leaves_its_task_to_one_on_the_other_side() {
    for strategy in STRATEGIES {
        let tasks = vec![(3, errand(1, (6, 1))), (70, errand(2, (0, 0)))];
        let mut sim = site(ROOMS, strategy, &[(1, 1), (14, 1)], None, tasks);
        sim.set_bodies(BodyModel::new(Dynamics::new(0.5, 1.5).unwrap()));
        sim.add_blocker(Blocker::pallet(point((3, 1)), 0.3).unwrap());
        run_until(&mut sim, 30);
        assert_eq!(state(&sim, 1), (Phase::Held, Some(robot(0))), "{strategy:?}");
        run_until(&mut sim, 70);
        assert_eq!(state(&sim, 1), (Phase::Done, Some(robot(1))), "{strategy:?}");
        // The robot has turned away, and works on its own side.
        finish(&mut sim);
        assert_eq!(state(&sim, 2).1, Some(robot(0)), "{strategy:?}");
    }
}

#[test]
fn a_robot_that_works_for_long_keeps_nobody_from_a_task() {
    let mut long = errand(1, STATION);
    long.stops[0].service = Duration::from_secs(60);
    let tasks = vec![(3, long), (10, errand(2, STATION).only_for(robot(0)))];
    let mut sim = site(HALL, Strategy::Centralized, &[(0, 0), STATION], None, tasks);
    run_until(&mut sim, 55);
    assert_eq!(state(&sim, 2), (Phase::Held, Some(robot(0))));
    finish(&mut sim);
}

#[test]
fn a_load_that_no_robot_can_carry_waits_and_says_so() {
    for strategy in STRATEGIES {
        let mut heavy = errand(1, (1, 1));
        heavy.stops[0].load = Load::new(&[50.0]).unwrap();
        let mut sim = site(HALL, strategy, &[(0, 0)], None, vec![(3, heavy)]);
        run_until(&mut sim, 10);
        let why = chief(&sim)
            .why_waiting(sim.now(), TaskId::from_u128(1))
            .unwrap()
            .to_string();
        assert_eq!(
            why.matches("cannot carry that much").count(),
            1,
            "{strategy:?}: {why}"
        );
    }
}

#[test]
fn a_team_is_refused_whose_robots_would_stand_on_one_vertex() {
    for (second, is_refused) in [((1, 1), true), ((2, 1), false)] {
        let mut sim = site(HALL, Strategy::Centralized, &[(0, 0), (0, 2)], None, Vec::new());
        run_until(&mut sim, 3);
        let mut node = chief(&sim).clone();
        let results = [(1, 2, (1, 1)), (2, 1, second)].map(|(id, fellow, at)| {
            let mut spec = errand(id, at);
            spec.team = vec![TaskId::from_u128(fellow)];
            node.turn(sim.now(), &mut Euclidean)
                .submit(Task::new(spec).unwrap())
                .err()
        });
        let refusal = is_refused.then_some(SubmitError::TeamTooNear(TaskId::from_u128(1)));
        assert_eq!(results, [None, refusal]);
    }
}

#[test]
fn an_idle_robot_parks_where_a_way_leads_and_not_at_the_nearest_place() {
    let mut sim = site_with(
        rules(ROOMS)
            .with_parking(&[point((2, 1)), point((14, 1))])
            .unwrap()
            .with_stations(&[point((6, 1))]),
        ROOMS,
        Strategy::Centralized,
        &[(14, 1)],
        None,
        vec![(10, errand(1, (6, 1)))],
    );
    run_until(&mut sim, 8);
    close(&mut sim, (3, 1));
    run_until(&mut sim, 60);
    assert_eq!(state(&sim, 1).0, Phase::Done);
    assert_eq!(sim.bodies().next().unwrap().place, Some(point((14, 1)).into()));
}

#[test]
fn a_robot_that_tries_each_side_of_a_pallet_stays_blocked() {
    let tasks = vec![(3, errand(1, (6, 1)).only_for(robot(0)))];
    let (hall, walls) = (["..............."; 3], Walls::new());
    let walls = walls.with_level(Point::default(), 1.0, [15, 3], |_, _| Ground::Open);
    let rules = rules(hall).with_walls(walls.unwrap());
    let mut sim = site_with(rules, hall, Strategy::Centralized, &[(12, 1)], None, tasks);
    sim.set_bodies(BodyModel::new(Dynamics::new(0.5, 1.5).unwrap()));
    sim.add_blocker(Blocker::pallet(point((6, 1)), 0.3).unwrap());
    let mut places = Vec::new();
    for second in 50..200 {
        run_until(&mut sim, second);
        let condition = chief(&sim).condition(sim.now(), robot(0));
        assert!(
            matches!(condition, Some(Condition::Blocked(_))),
            "{second} s: {condition:?}"
        );
        places.extend(sim.bodies().filter_map(|body| body.place?.point()));
    }
    assert!(
        places.iter().any(|place| place.distance(places[0]) > 1.0),
        "it never tried another side"
    );
}
