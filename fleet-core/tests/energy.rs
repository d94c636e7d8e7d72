//! Robots with batteries in the simulator, under each way of giving tasks; and the promises B3 and B4 in storms.

use std::time::Duration;

use fleet_core::planted::Bug;
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::sim::trial::{COVERED_ENERGY, Coverage, run_storm};
use fleet_core::sim::{Arrivals, Doing, Happening, Observer, Scale, Setup, Sim, Storm};
use fleet_core::{
    BatterySpec, ChargeError, Config, Decline, Euclidean, Event, NodeId, Phase, Place, Point, Robot, RobotId,
    RobotSpec, Stop, Task, TaskId, TaskSpec, Time, UtcTime,
};

use crate::effort::is_long;
use crate::planted::search;
use crate::strategies;

const SMALL: Scale = Scale {
    robots: 4,
    tasks: 10,
    ..Scale::SMALL
};

fn at(x: f64) -> Place {
    Place::at(x, 0.0)
}

/// Without idle use, the battery lasts for 180 m above its reserve.
fn robot(x: f64, level: f64, per_second: f64) -> RobotSpec {
    let mut spec = RobotSpec::new(RobotId::from_u128(1), at(x));
    spec.speed = 4.0;
    spec.battery = Some(BatterySpec {
        capacity: 1_000.0,
        level,
        reserve: 0.1,
        per_metre: 5.0,
        per_second,
    });
    spec
}

fn task(id: u128, stops: &[f64]) -> TaskSpec {
    TaskSpec::new(
        TaskId::from_u128(id),
        stops.iter().map(|x| Stop::at(at(*x))).collect(),
    )
}

/// Each way of giving tasks, with plain chargers at these places and with resources there.
fn configs(chargers: &[f64]) -> impl Iterator<Item = Config> {
    strategies::configs(NodeId::from_u128(100))
        .into_iter()
        .flat_map(move |mut plain| {
            plain.keep = Duration::from_secs(3_600);
            let mut shared = plain.clone();
            for (k, x) in chargers.iter().enumerate() {
                plain.chargers.push(at(*x));
                let mut plug = Resource::new(format!("plug-{k}"), Kind::Charger);
                plug.stops = vec![at(*x)];
                shared.resources.push(plug);
            }
            [plain, shared]
        })
}

/// What the body of robot 1 did, and why tasks were not sold.
#[derive(Default, Debug)]
struct Seen {
    doings: Vec<(Time, Doing)>,
    levels: Vec<u32>,
    declined: Vec<Decline>,
}

impl Observer for Seen {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Body {
                robot, doing, charge, ..
            } if *robot == RobotId::from_u128(1) => {
                self.levels.extend(*charge);
                if self.doings.last().is_none_or(|(_, last)| last != doing) {
                    self.doings.push((now, *doing));
                }
            }
            Happening::Event {
                event: Event::Unsold { declined, .. },
                ..
            } => {
                self.declined = declined.iter().map(|(_, why)| why.clone()).collect();
            }
            _ => {}
        }
    }
}

impl Seen {
    fn times(&self, doing: Doing) -> Vec<Time> {
        let found = self.doings.iter().filter(|(_, seen)| *seen == doing);
        found.map(|(at, _)| *at).collect()
    }
}

/// Runs for this many seconds. Robot 1 must keep its reserve, but for steps aside, and this many tasks must be `done`.
#[track_caller]
fn run(
    config: Config,
    robots: &[RobotSpec],
    tasks: &[(u64, TaskSpec)],
    seconds: u64,
    done: usize,
) -> (Sim, Seen) {
    let what = format!(
        "{:?} {:?} {:?}",
        config.strategy, config.scheduling, config.chargers
    );
    let robots = robots.iter().map(|spec| Robot::new(spec.clone()).unwrap());
    let timed = |(at, spec): &(u64, TaskSpec)| (Duration::from_secs(*at), Task::new(spec.clone()).unwrap());
    let arrivals = Arrivals::Timed(tasks.iter().map(timed).collect());
    let mut setup = Setup::new(config, Box::new(Euclidean), robots.collect(), arrivals);
    setup.charging_time = Duration::from_secs(60);
    let (mut sim, mut seen) = (Sim::new(setup).unwrap(), Seen::default());
    while sim.step(Time::from_secs(seconds), &mut seen) {}
    let records = sim.records().filter(|record| record.state.phase == Phase::Done);
    assert_eq!(records.count(), done, "{what}: {seen:?}");
    assert!(sim.robots().all(|robot| robot.up), "{what}: {seen:?}");
    assert!(
        seen.levels.iter().all(|level| *level > 80_000),
        "{what}: {seen:?}"
    );
    (sim, seen)
}

#[test]
fn a_robot_charges_first_for_the_way_back_and_beyond_the_usual_level_if_it_must() {
    for (x, level) in [(60.0, 0.45), (85.0, 0.45), (85.0, 0.92)] {
        for config in configs(&[0.0]) {
            let (_, seen) = run(config, &[robot(0.0, level, 0.0)], &[(0, task(1, &[x]))], 150, 1);
            let set_out = seen.times(Doing::Travelling(TaskId::from_u128(1)));
            assert!(seen.times(Doing::Charging)[0] < set_out[0]);
        }
    }
}

#[test]
fn a_robot_goes_from_charger_to_charger_for_a_far_task() {
    for config in configs(&[0.0, 150.0, 300.0]) {
        run(config, &[robot(0.0, 0.3, 0.0)], &[(0, task(1, &[340.0]))], 400, 1);
    }
}

#[test]
fn a_task_that_no_charge_allows_says_so_and_sends_no_robot_to_charge() {
    for config in configs(&[0.0]) {
        let tasks = [(0, task(1, &[95.0])), (20, task(2, &[5.0]))];
        let (sim, seen) = run(config, &[robot(0.0, 0.5, 0.0)], &tasks, 40, 1);
        assert_eq!(seen.declined, [Decline::OutOfRange]);
        assert_eq!(seen.times(Doing::Charging), []);
        let why = sim
            .nodes()
            .next()
            .unwrap()
            .why_waiting(sim.now(), TaskId::from_u128(1));
        let why = why.unwrap().to_string();
        assert!(why.contains("even when full"), "{why}");
    }
}

#[test]
fn a_plan_of_many_tasks_leaves_the_charge_for_the_way_back() {
    let tasks: Vec<_> = (1..=8)
        .map(|k| (0, task(k, &[10.0 * k as f64, -5.0 * k as f64 + 40.0])))
        .collect();
    for config in configs(&[0.0]) {
        run(config, &[robot(0.0, 1.0, 0.1)], &tasks, 700, 8);
    }
}

#[test]
fn an_idle_robot_leaves_in_time_for_a_far_charger() {
    for mut config in configs(&[0.0]) {
        // Otherwise the robot would go earlier, to top up.
        config.charge_to = 0.7.into();
        let (_, seen) = run(config, &[robot(100.0, 0.7, 1.0)], &[], 130, 0);
        assert!(seen.times(Doing::ToCharger)[0] > Time::from_secs(50));
        assert_eq!(seen.times(Doing::Charging).len(), 1);
    }
}

#[test]
fn a_robot_leaves_a_long_queue_to_charge_and_keeps_what_it_has_begun() {
    for stops in [&[22.0][..], &[12.0, 22.0]] {
        for mut config in configs(&[0.0]) {
            let mut bay = Resource::new("bay", Kind::Bay);
            bay.regions = vec![Region::between(Point::new(20.0, -2.0), Point::new(25.0, 2.0))];
            config.resources.push(bay);
            let other = RobotSpec::new(RobotId::from_u128(2), at(18.0));
            let (mut long, mut own) = (task(1, &[23.0]), task(2, stops));
            long.stops[0].service = Duration::from_secs(400);
            long.needs = [fleet_core::Ability::of_robot(other.id)].into();
            own.needs = [fleet_core::Ability::of_robot(RobotId::from_u128(1))].into();
            let (_, seen) = run(
                config,
                &[robot(10.0, 0.5, 1.5), other],
                &[(0, long), (20, own)],
                480,
                2,
            );
            assert!(!seen.times(Doing::Charging).is_empty());
            assert_eq!(
                seen.times(Doing::Working(TaskId::from_u128(2))).len(),
                stops.len()
            );
        }
    }
}

#[test]
fn a_robot_sets_out_shortly_before_a_release_and_works_and_charges_until_then() {
    let mut later = task(1, &[40.0]);
    later.release = Some(UtcTime::from_secs(900));
    let tasks = [(0, later), (30, task(2, &[-40.0]))];
    let mut mains = robot(0.0, 1.0, 0.0);
    mains.battery = None;
    for spec in [mains, robot(0.0, 0.55, 0.0), robot(0.0, 0.55, 1.0)] {
        for config in configs(&[0.0]) {
            let (_, seen) = run(config, std::slice::from_ref(&spec), &tasks, 910, 2);
            let id = TaskId::from_u128;
            assert!(
                seen.times(Doing::Working(id(2)))[0] < Time::from_secs(200),
                "{seen:?}"
            );
            assert!(
                seen.times(Doing::Travelling(id(1)))[0] > Time::from_secs(700),
                "{seen:?}"
            );
            assert!(
                seen.times(Doing::Working(id(1)))[0] < Time::from_secs(901),
                "{seen:?}"
            );
        }
    }
}

#[test]
fn storms_put_safety_checks_and_batteries_to_the_test() {
    let mut coverage = Coverage::default();
    for seed in 0..30 {
        if !is_long() && COVERED_ENERGY.iter().all(|name| coverage.of(name) >= 3) {
            break;
        }
        let verdict = run_storm(&Storm::draw(seed, SMALL).with_resources());
        assert_eq!(verdict.violation, None, "seed {seed}");
        coverage.add(&verdict.coverage);
    }
    for name in COVERED_ENERGY {
        assert!(coverage.of(name) >= 3, "{name}: {}", coverage.of(name));
    }
}

#[test]
fn storms_find_a_drive_under_a_failed_check_and_a_forgotten_way_back() {
    for (bug, promise) in Bug::OF_ENERGY.into_iter().zip(["B3", "B4"]) {
        search(bug, promise, |seed| {
            run_storm(&Storm::draw(seed, SMALL).with_resources()).violation
        });
    }
}

/// Sends robot 1 to charge at 10 s, and runs for two minutes. By then the robot works at task 1 and holds task 2.
fn send_to_charge(config: Config, robot: RobotSpec) -> (Result<bool, ChargeError>, Seen) {
    let timed = [(0, 1), (5, 2)].map(|(second, id)| {
        let mut spec = task(id, &[10.0]);
        spec.stops[0].service = Duration::from_secs(15);
        (Duration::from_secs(second), Task::new(spec).unwrap())
    });
    let (witness, id) = (config.witnesses[0], robot.id);
    let robots = vec![Robot::new(robot).unwrap()];
    let mut setup = Setup::new(config, Box::new(Euclidean), robots, Arrivals::Timed(timed.into()));
    setup.charging_time = Duration::from_secs(60);
    let (mut sim, mut seen, mut answer) = (Sim::new(setup).unwrap(), Seen::default(), Ok(false));
    sim.run(Time::from_secs(10), &mut seen);
    while answer == Ok(false) {
        let order = sim.at_witness(witness, &mut seen, |turn| turn.send_to_charge(id));
        answer = order.unwrap();
        sim.run(sim.now() + Duration::from_millis(50), &mut seen);
    }
    assert!(sim.run(Time::from_secs(120), &mut seen), "{seen:?}");
    (answer, seen)
}

#[test]
fn a_robot_that_is_sent_to_charge_does_so_between_its_begun_task_and_the_next() {
    for config in configs(&[0.0]) {
        let (answer, seen) = send_to_charge(config, robot(0.0, 0.6, 0.0));
        assert_eq!(answer, Ok(true));
        let [first, second] = [1, 2].map(|id| seen.times(Doing::Working(TaskId::from_u128(id))));
        let charging = seen.times(Doing::Charging);
        assert_eq!((first.len(), charging.len()), (1, 1), "{seen:?}");
        assert!(first[0] < charging[0] && charging[0] < second[0], "{seen:?}");
        assert!(seen.levels.iter().any(|level| *level >= 899_000), "{seen:?}");
    }
}

#[test]
fn a_robot_that_cannot_charge_or_need_not_says_so_and_works_on() {
    let plain = RobotSpec::new(RobotId::from_u128(1), at(0.0));
    for (chargers, robot, why) in [
        (&[0.0][..], plain, ChargeError::NoBattery),
        (&[], robot(0.0, 0.6, 0.0), ChargeError::NoCharger),
        (&[0.0], robot(0.0, 1.0, 0.0), ChargeError::Full),
    ] {
        let (answer, seen) = send_to_charge(configs(chargers).next().unwrap(), robot);
        assert_eq!((answer, seen.times(Doing::Charging)), (Err(why), vec![]));
    }
}
