//! Idle robots at free chargers, and critical tasks for robots that charge.

use std::time::Duration;

use fleet_core::resource::{Kind, Resource};
use fleet_core::sim::{Arrivals, Doing, Happening, Observer, Setup, Sim};
use fleet_core::{
    BatterySpec, Condition, Config, Euclidean, Event, Node, NodeId, Place, Priority, Robot, RobotId,
    RobotSpec, Stop, Task, TaskId, TaskSpec, Time,
};

use crate::strategies;
use crate::testbed::Testbed;

const CHIEF: NodeId = NodeId::from_u128(100);

const fn id(k: usize) -> RobotId {
    RobotId::from_u128(k as u128 + 1)
}

/// Each way of giving tasks, with one charger at the origin.
fn configs() -> [Config; 4] {
    let mut plug = Resource::new("plug", Kind::Charger);
    plug.stops = vec![Place::at(0.0, 0.0)];
    strategies::configs(CHIEF).map(|config| Config {
        resources: vec![plug.clone()],
        ..config
    })
}

fn task(k: u128, x: f64, priority: Priority) -> TaskSpec {
    let mut spec = TaskSpec::new(TaskId::from_u128(k), vec![Stop::at(Place::at(x, 0.0))]);
    spec.priority = priority;
    spec
}

/// A robot has a place on a line, a level, and the share of its battery that it uses in a second.
fn robot((k, &(x, level, per_second)): (usize, &(f64, f64, f64))) -> Robot {
    let mut spec = RobotSpec::new(id(k), Place::at(x, 0.0));
    spec.battery = Some(BatterySpec {
        capacity: 1.0,
        level,
        reserve: 0.05,
        per_metre: 1e-4,
        per_second,
    });
    Robot::new(spec).unwrap()
}

/// A whole charge takes 1,000 s.
fn site(config: &Config, robots: &[(f64, f64, f64)], tasks: Vec<(u64, TaskSpec)>) -> Sim {
    let timed = |(at, spec)| (Duration::from_secs(at), Task::new(spec).unwrap());
    let arrivals = Arrivals::Timed(tasks.into_iter().map(timed).collect());
    let robots = robots.iter().enumerate().map(robot).collect();
    let mut setup = Setup::new(config.clone(), Box::new(Euclidean), robots, arrivals);
    setup.charging_time = Duration::from_secs(1_000);
    Sim::new(setup).unwrap()
}

/// When robots began to do something else, in seconds.
#[derive(Default, Debug)]
struct Seen(Vec<(f64, RobotId, Doing)>);

impl Observer for Seen {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        if let Happening::Body { robot, doing, .. } = happening
            && self
                .0
                .iter()
                .rfind(|(_, other, _)| other == robot)
                .is_none_or(|(.., last)| last != doing)
        {
            self.0.push((now.as_secs_f64(), *robot, *doing));
        }
    }
}

impl Seen {
    fn until(&mut self, seconds: u64, sim: &mut Sim) -> &Self {
        while sim.step(Time::from_secs(seconds), self) {}
        self
    }

    /// Who began to do this, and when.
    fn began(&self, doing: Doing) -> (Vec<RobotId>, Vec<f64>) {
        let found = self.0.iter().filter(|(.., seen)| *seen == doing);
        found.map(|(at, robot, _)| (*robot, *at)).unzip()
    }

    fn work_on(&self, task: u128) -> (RobotId, f64) {
        let (robots, times) = self.began(Doing::Working(TaskId::from_u128(task)));
        assert_eq!(robots.len(), 1, "{self:?}");
        (robots[0], times[0])
    }
}

fn condition(sim: &Sim, robot: RobotId) -> Option<Condition> {
    let chief = sim.nodes().find(|node| node.id() == CHIEF).unwrap();
    chief.condition(sim.clock_of(CHIEF), robot)
}

#[test]
fn idle_robots_take_turns_at_a_free_charger_the_emptiest_first() {
    for config in configs() {
        let robots = [
            (3.0, 0.7, 0.0),
            (9.0, 0.3, 0.0),
            (6.0, 0.5, 0.0),
            (4.0, 0.85, 0.0),
        ];
        let (mut sim, mut seen) = (site(&config, &robots, Vec::new()), Seen::default());
        seen.until(100, &mut sim);
        let conditions = [0, 1].map(|k| condition(&sim, id(k)));
        assert_eq!(conditions, [Some(Condition::Idle), Some(Condition::Charging)]);
        let (order, times) = seen.until(1_700, &mut sim).began(Doing::Charging);
        assert_eq!(order[..2], [id(1), id(2)], "{seen:?}");
        // The first one makes room when it has a quarter more than the second.
        assert!((480.0..520.0).contains(&times[1]), "{times:?}");
        assert!(!order.contains(&id(3)) && order.len() <= 6, "{order:?}");
        let levels = Vec::from_iter(
            sim.nodes()
                .filter_map(|node| Some(node.body()?.battery()?.level())),
        );
        assert!(levels.iter().all(|level| *level >= 0.8), "{levels:?}");
    }
}

#[test]
fn a_robot_that_tops_up_takes_any_task_at_once_and_comes_back() {
    for config in configs() {
        let mut sim = site(
            &config,
            &[(3.0, 0.4, 0.0)],
            vec![(100, task(1, 10.0, Priority::Low))],
        );
        let mut seen = Seen::default();
        let (_, charges) = seen.until(200, &mut sim).began(Doing::Charging);
        assert!(seen.work_on(1).1 < 115.0, "{seen:?}");
        assert!(charges.len() == 2 && charges[0] < 100.0, "{seen:?}");
    }
}

#[test]
fn a_robot_that_tops_up_gives_way_to_one_that_must_charge() {
    for config in configs() {
        // The second is too full to be invited first, and not much emptier than the first when it must charge.
        let robots = [(3.0, 0.3, 0.0), (5.0, 0.37, 0.0015)];
        let (mut sim, mut seen) = (site(&config, &robots, Vec::new()), Seen::default());
        let (order, times) = seen.until(150, &mut sim).began(Doing::Charging);
        assert_eq!(order, [id(0), id(1)], "{seen:?}");
        assert!((80.0..100.0).contains(&times[1]), "{times:?}");
    }
}

#[test]
fn settings_that_leave_no_room_for_a_top_up_get_none() {
    for mut config in configs() {
        (config.charge_below, config.charge_to) = (0.3.into(), 0.4.into());
        let (mut sim, mut seen) = (site(&config, &[(3.0, 0.31, 0.0)], Vec::new()), Seen::default());
        assert_eq!(seen.until(120, &mut sim).began(Doing::ToCharger).0, []);
    }
}

#[test]
fn a_robot_breaks_off_its_charge_for_a_critical_task_only_and_then_charges_on() {
    for config in configs() {
        let tasks = vec![
            (100, task(1, 20.0, Priority::High)),
            (200, task(2, 10.0, Priority::Critical)),
        ];
        let (mut sim, mut seen) = (site(&config, &[(3.0, 0.2, 0.0)], tasks), Seen::default());
        let (_, charges) = seen.until(900, &mut sim).began(Doing::Charging);
        assert!(seen.work_on(2).1 < 225.0, "{seen:?}");
        assert!(charges[1] < 245.0, "{seen:?}");
        // It works again at `charge_to`.
        assert!(seen.work_on(1).1 > 700.0, "{seen:?}");
    }
}

#[test]
fn a_robot_stays_at_its_charger_if_its_charge_is_too_low_or_another_is_about_as_near() {
    for config in configs() {
        let far = vec![(20, task(1, 1_500.0, Priority::Critical))];
        let (mut sim, mut seen) = (site(&config, &[(3.0, 0.1, 0.0)], far), Seen::default());
        let (_, set_out) = seen
            .until(400, &mut sim)
            .began(Doing::Travelling(TaskId::from_u128(1)));
        assert!(set_out.len() == 1 && set_out[0] > 250.0, "{seen:?}");

        let near = vec![(20, task(1, 10.0, Priority::Critical))];
        let (mut sim, mut seen) = (
            site(&config, &[(3.0, 0.2, 0.0), (25.0, 1.0, 0.0)], near),
            Seen::default(),
        );
        assert_eq!(seen.until(60, &mut sim).work_on(1).0, id(1));
    }
}

#[test]
fn a_robot_that_has_broken_off_works_on_if_another_has_taken_its_charger() {
    for config in configs() {
        let tasks = vec![
            (300, task(1, 40.0, Priority::Critical)),
            (310, task(2, 30.0, Priority::Normal)),
        ];
        let robots = [(3.0, 0.2, 0.0), (-3.0, 0.2, 0.0)];
        let (mut sim, mut seen) = (site(&config, &robots, tasks), Seen::default());
        let (order, _) = seen.until(450, &mut sim).began(Doing::Charging);
        assert!(order.len() == 2 && order[0] != order[1], "{seen:?}");
        assert_eq!((seen.work_on(1).0, seen.work_on(2).0), (order[0], order[0]));
    }
}

#[test]
fn a_loop_that_has_not_allowed_it_gets_no_top_up_and_no_robot_gives_way_to_it() {
    let config = &configs()[0];
    let robot = |k, level| Node::robot(config.clone(), robot((k, &(3.0, level, 0.0))), 1).unwrap();
    let mut nodes = [
        robot(0, 0.6),
        robot(1, 0.3),
        Node::coordinator(config.clone(), CHIEF, 1).unwrap(),
    ];
    nodes[0].allow_top_ups();
    let mut bed = Testbed::lossless(nodes);
    (1..3_000).for_each(|_| bed.advance(Duration::from_millis(100)));
    let mut orders = bed.script.events;
    orders.retain(|(_, event)| matches!(event, Event::Charge { .. } | Event::LeaveCharger));
    let at = Place::at(0.0, 0.0);
    assert_eq!(orders, [(0, Event::Charge { at })]);
}
