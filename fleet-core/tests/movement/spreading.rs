//! Under traffic control, plans count the waits at gates: for times, for energy, and to spread the work.

use std::time::Duration;

use fleet_core::movement::{Closure, FloorOrder, Roadmap, Rules};
use fleet_core::sim::{Arrivals, Doing, Happening, Observer, Setup, Sim};
use fleet_core::travel::{GridMap, GridTravel};
use fleet_core::{
    BatterySpec, Config, Decline, Event, NodeId, Phase, Place, Robot, RobotId, RobotSpec, Stop, Strategy,
    Task, TaskId, TaskSpec, Time, UtcTime,
};

use crate::effort::is_left_to_long_run;

const TASK: TaskId = TaskId::from_u128(0);

fn cell(x: u128, y: u128) -> Place {
    Place::at(x as f64 + 0.5, y as f64 + 0.5)
}

fn task(id: u128, stops: &[Place], seconds: u64) -> TaskSpec {
    let stop = |place: &Place| Stop {
        service: Duration::from_secs(seconds),
        ..Stop::at(*place)
    };
    TaskSpec::new(TaskId::from_u128(id), stops.iter().map(stop).collect())
}

fn robots(starts: impl IntoIterator<Item = Place>) -> Vec<RobotSpec> {
    let spec = |(k, start)| RobotSpec::new(RobotId::from_u128(k), start);
    (1..).zip(starts).map(spec).collect()
}

/// A hall of 13 x 9 m. A single lane of 5 m leads east from its middle, into a room of 5 x 9 m. The charger is in a corner.
fn site(strategy: Strategy, robots: Vec<RobotSpec>, tasks: Vec<(u64, TaskSpec)>) -> Sim {
    let grid = GridMap::from_fn(23, 9, |cell| !(13..18).contains(&cell.column) || cell.row == 4).unwrap();
    let rules = Rules::new(Roadmap::of_grid(&grid, 0.4).unwrap(), 0.1).unwrap();
    let mut config = Config::new(NodeId::from_u128(100));
    (config.strategy, config.chargers) = (strategy, vec![cell(0, 8)]);
    (config.keep, config.limits.search) = (Duration::from_secs(3600), 20);
    let robots = robots.into_iter().map(|spec| Robot::new(spec).unwrap());
    let timed = |(at, spec)| (Duration::from_secs(at), Task::new(spec).unwrap());
    let arrivals = Arrivals::Timed(tasks.into_iter().map(timed).collect());
    let mut setup = Setup::new(
        config,
        Box::new(GridTravel::new(grid)),
        robots.collect(),
        arrivals,
    );
    setup.charging_time = Duration::from_secs(20);
    Sim::new(setup).unwrap().with_movement(rules).unwrap()
}

/// Robot 1 works at a station for this many `seconds`, and robot 2 waits for it. At 50 s, robot 3 gets the `last` task.
fn behind_a_queue(strategy: Strategy, seconds: u64, battery: Option<BatterySpec>, last: TaskSpec) -> Sim {
    let mut robots = robots([cell(0, 1), cell(0, 3), cell(4, 2)]);
    robots[2].battery = battery;
    let tasks = vec![
        (2, task(1, &[cell(0, 2)], seconds).only_for(robots[0].id)),
        (5, task(2, &[cell(0, 2)], 1).only_for(robots[1].id)),
        (50, last.only_for(robots[2].id)),
    ];
    site(strategy, robots, tasks)
}

/// Lasts for 1,000 s of driving or standing, and has 200 s of that in reserve.
const fn battery(level: f64) -> BatterySpec {
    BatterySpec {
        capacity: 1000.0,
        level,
        reserve: 0.2,
        per_metre: 0.0,
        per_second: 1.0,
    }
}

#[derive(Default)]
struct Seen {
    declined: Vec<Decline>,
    /// The longest wait that a bid has included.
    queue: u32,
    has_charged: bool,
    has_run_empty: bool,
}

impl Observer for Seen {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Event {
                event: Event::Unsold {
                    task: TASK, declined, ..
                },
                ..
            } => self.declined.extend(declined.iter().map(|(_, why)| why.clone())),
            Happening::Event {
                event: Event::Holdups { robots, .. },
                ..
            } => self.queue = robots.iter().map(|(_, it)| it.queue).fold(self.queue, u32::max),
            Happening::Body { doing, charge, .. } => {
                self.has_charged |= *doing == Doing::Charging;
                self.has_run_empty |= *charge == Some(0);
            }
            _ => {}
        }
    }
}

fn run_until(sim: &mut Sim, second: u64) -> Seen {
    let mut seen = Seen::default();
    while sim.step(Time::from_secs(second), &mut seen) {}
    seen
}

#[test]
fn a_robot_plans_its_end_with_the_queue() {
    for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
        let mut sim = behind_a_queue(strategy, 100, None, task(0, &[cell(0, 2)], 1));
        run_until(&mut sim, 53);
        let mut visits = sim.nodes().flat_map(|node| node.plan());
        let (_, visit) = visits.find(|(task, _)| *task == TASK).unwrap();
        let expected = UtcTime::from_secs(90)..UtcTime::from_secs(105);
        assert!(expected.contains(&visit.end), "{strategy:?}: {visit:?}");
    }
}

#[test]
fn an_estimate_counts_the_way_around_a_closure_to_a_stop_that_no_task_has() {
    for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
        let later = vec![(600, task(1, &[cell(0, 0)], 1))];
        let (mut sim, leader) = (
            site(strategy, robots([cell(4, 0)]), later),
            NodeId::from_u128(100),
        );
        run_until(&mut sim, 5);
        let [from, to] = [cell(6, 0), cell(6, 6)].map(|place| place.point().unwrap());
        let wall = Closure::new("wall", from, to).unwrap();
        assert!(sim.order_floor(&FloorOrder::Close(wall), &mut ()));
        run_until(&mut sim, 10);

        let asked = Task::new(task(0, &[cell(8, 0)], 0)).unwrap();
        let id = sim.begin_estimate(leader, asked, &mut ()).unwrap();
        run_until(&mut sim, 12);
        let leader = sim.nodes().find(|node| node.id() == leader).unwrap();
        let end = leader.estimate(id).unwrap().unwrap().bids[0].end;
        // The straight way has 4 m, and the one around the wall about 18 m.
        let expected = UtcTime::from_secs(23)..UtcTime::from_secs(33);
        assert!(expected.contains(&end), "{strategy:?}: {end:?}");
    }
}

#[test]
fn a_robot_declines_a_task_whose_queue_outlasts_the_deadline_or_its_charge() {
    let cases = [
        (UtcTime::from_secs(80).into(), None, Decline::Deadline),
        (None, Some(battery(0.31)), Decline::Battery),
    ];
    for (deadline, battery, why) in cases {
        for (stop, has_queue) in [(cell(0, 2), true), (cell(4, 6), false)] {
            let last = TaskSpec {
                deadline,
                ..task(0, &[stop], 1)
            };
            let seen = run_until(&mut behind_a_queue(Strategy::Centralized, 100, battery, last), 53);
            assert_eq!(seen.declined.contains(&why), has_queue, "{:?}", seen.declined);
        }
    }
}

#[test]
fn a_robot_leaves_a_queue_to_charge_and_ends_its_task_afterwards() {
    // The smaller battery does not last for the wait that the robot expects.
    for capacity in [1000.0, 250.0] {
        let battery = BatterySpec {
            capacity,
            ..battery(1.0)
        };
        let delivery = task(0, &[cell(6, 2), cell(0, 2)], 1);
        let mut sim = behind_a_queue(Strategy::Centralized, 1200, Some(battery), delivery);
        let seen = run_until(&mut sim, 1400);
        assert!(seen.has_charged && !seen.has_run_empty, "{capacity}");
        let record = sim.records().find(|record| record.task.id() == TASK).unwrap();
        assert_eq!(record.state.phase, Phase::Done, "{capacity}");
    }
}

/// This `count` of robots gets these `crowded` tasks, and as many in the hall that are longer and farther apart. Returns how many of each
/// kind are done in 15 minutes.
fn delivered(crowded: impl Fn(u128) -> [Place; 2], service: u64, count: u128) -> ([usize; 2], Seen) {
    let elsewhere = |k: u128| [cell(k % 2, k / 2 % 2), cell(11 + k % 2, 7 + k / 2 % 2)];
    let both = |k| [(2 * k, crowded(k)), (2 * k + 1, elsewhere(k))];
    let tasks = (0..400)
        .flat_map(both)
        .map(|(id, stops)| (0, task(id, &stops, service)));
    let starts = (0..count).map(|k| cell(11 - k / 4 * 2, 1 + k % 4 * 2));
    let mut sim = site(Strategy::Centralized, robots(starts), tasks.collect());
    let (seen, mut done) = (run_until(&mut sim, 900), [0; 2]);
    for record in sim.records().filter(|record| record.state.phase == Phase::Done) {
        done[(record.task.id().uuid().as_u128() % 2) as usize] += 1;
    }
    println!("{done:?}, with waits of up to {} s", seen.queue);
    (done, seen)
}

#[test]
fn a_full_station_does_not_get_all_robots() {
    let ([there, elsewhere], _) = delivered(|k| [cell(8 + k % 2, 3 + k % 3), cell(10, 4)], 10, 8);
    // The station can serve fewer than 90. A plan that goes by metres alone does nothing else.
    assert!(there >= 65 && elsewhere >= 20);
}

#[test]
fn a_full_passage_does_not_get_all_robots() {
    if is_left_to_long_run() {
        return;
    }
    let ends = |k: u128| [cell(10 + k % 2, 2 + k % 5), cell(20 + k % 3, 2 + k / 3 % 5)];
    let there_or_back = |k: u128| {
        if k % 4 < 2 {
            ends(k)
        } else {
            [ends(k)[1], ends(k)[0]]
        }
    };
    let ([through, elsewhere], seen) = delivered(there_or_back, 1, 16);
    assert!(seen.queue >= 5 && through >= 250 && elsewhere >= 40);
}
