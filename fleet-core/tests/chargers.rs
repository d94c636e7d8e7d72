//! Too few chargers, dead chargers, and batteries that stop below full: under each strategy, with and without traffic control.

use std::time::Duration;

use fleet_core::health::Level;
use fleet_core::movement::{Roadmap, Rules};
use fleet_core::resource::{Kind, Resource};
use fleet_core::settings::{Item, Key, Layer, Parameter, Values};
use fleet_core::sim::{Arrivals, Doing, Happening, Observer, Setup, Sim};
use fleet_core::travel::{GridMap, GridTravel};
use fleet_core::{
    BatterySpec, Config, NodeId, Phase, Place, Robot, RobotId, RobotSpec, Stop, Strategy, Task, TaskId,
    TaskSpec, Time,
};

use crate::effort::pick;
use crate::strategies::cases;

const NEAR: Place = Place::at(1.5, 1.5);
const FAR: Place = Place::at(13.5, 1.5);

/// A strategy, and whether there is traffic control.
type Case = (Strategy, bool);

const fn id(robot: usize) -> RobotId {
    RobotId::from_u128(robot as u128 + 1)
}

/// A hall with robots at these `levels`, and tasks that come at these seconds. A charger gives 1,000 W, so that a whole
/// charge takes 900 s. A standing robot uses `watts`.
fn hall((strategy, has_traffic): Case, chargers: &[Place], levels: &[f64], watts: f64, tasks: &[u64]) -> Sim {
    let grid = GridMap::from_fn(16, 8, |_| true).unwrap();
    let rules = Rules::new(Roadmap::of_grid(&grid, 0.4).unwrap(), 0.1).unwrap();
    let mut config = Config {
        strategy,
        keep: Duration::from_secs(86_400),
        ..Config::new(NodeId::from_u128(100))
    };
    for (name, at) in ["near", "far"].into_iter().zip(chargers) {
        let mut charger = Resource::new(name, Kind::Charger);
        charger.stops.push(*at);
        config.resources.push(charger);
    }
    let robot = |(k, level): (usize, &f64)| {
        let mut spec = RobotSpec::new(id(k), Place::at(3.5 + k as f64, 4.5));
        spec.battery = Some(BatterySpec {
            capacity: 9e5,
            level: *level,
            reserve: 0.15,
            per_metre: 140.0,
            per_second: watts,
        });
        Robot::new(spec).unwrap()
    };
    let task = |(at, k): (&u64, u128)| {
        let spec = TaskSpec::new(TaskId::from_u128(k), vec![Stop::at(Place::at(8.5, 6.5))]);
        (Duration::from_secs(*at), Task::new(spec).unwrap())
    };
    let robots = levels.iter().enumerate().map(robot).collect();
    let arrivals = Arrivals::Timed(tasks.iter().zip(1..).map(task).collect());
    let mut setup = Setup::new(config, Box::new(GridTravel::new(grid)), robots, arrivals);
    setup.charging_time = Duration::from_secs(900);
    let sim = Sim::new(setup).unwrap();
    match has_traffic {
        true => sim.with_movement(rules).unwrap(),
        false => sim,
    }
}

/// Each stay at a charger: the robot, and the seconds at which it began and ended.
#[derive(Default, Debug)]
struct Stays(Vec<(RobotId, f64, Option<f64>)>);

impl Observer for Stays {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        let Happening::Body { robot, doing, .. } = happening else {
            return;
        };
        let open = self
            .0
            .iter_mut()
            .find(|(who, _, end)| who == robot && end.is_none());
        match (open, *doing == Doing::Charging) {
            (None, true) => self.0.push((*robot, now.as_secs_f64(), None)),
            (Some((.., end)), false) => *end = Some(now.as_secs_f64()),
            _ => {}
        }
    }
}

impl Stays {
    fn until(&mut self, seconds: u64, sim: &mut Sim) -> &Self {
        while sim.step(Time::from_secs(seconds), self) {}
        self
    }

    fn lengths(&self) -> impl Iterator<Item = f64> {
        self.0.iter().filter_map(|(_, start, end)| Some((*end)? - start))
    }
}

fn level(sim: &Sim, robot: usize) -> f64 {
    let found = sim
        .nodes()
        .filter_map(|node| node.body())
        .find(|it| it.id() == id(robot));
    found.unwrap().battery().unwrap().level()
}

/// What the check `charging` of the robot warns of.
fn warning(sim: &Sim, robot: usize) -> Option<String> {
    let node = sim.nodes().find(|node| node.id() == id(robot).node()).unwrap();
    let status = node.charging_health().unwrap();
    (status.level == Level::Warn).then_some(status.message)
}

fn done(sim: &Sim) -> usize {
    sim.records().filter(|it| it.state.phase == Phase::Done).count()
}

fn none_is_empty(sim: &Sim) -> bool {
    sim.robots().all(|robot| robot.up)
}

fn set(sim: &mut Sim, values: &[(Layer, &str, f64)]) -> Result<(), String> {
    let entry = |(layer, name, value): &(Layer, &str, f64)| {
        (
            Key::Value(layer.clone(), (*name).into()),
            Item::Value((*value).into()),
        )
    };
    let values: Values = values.iter().map(entry).collect();
    sim.change_settings(Time::ZERO, values, None)
        .map_err(|error| error.to_string())
}

#[test]
fn no_robot_runs_empty_in_the_queue_of_a_charger_that_gives_a_fifth_more_than_all_use() {
    for case in cases().take(pick(1, 6)) {
        let (mut sim, mut stays) = (hall(case, &[NEAR], &[0.26; 8], 104.0, &[]), Stays::default());
        stays.until(6_000, &mut sim);
        assert!(none_is_empty(&sim), "{case:?}: {stays:?}");
        // Robots that kept swapping places would waste the charger.
        assert!(stays.0.len() < 30, "{case:?}: {stays:?}");
    }
}

#[test]
fn a_robot_that_cannot_wait_passes_those_in_the_queue_that_can() {
    for case in cases() {
        // All ask at once and with the same priority, so the last one is at the end of the queue.
        let levels = [0.12, 0.12, 0.12, 0.12, 0.12, 0.06];
        let (mut sim, mut stays) = (hall(case, &[NEAR], &levels, 80.0, &[]), Stays::default());
        stays.until(900, &mut sim);
        assert!(
            stays.0[..2].iter().any(|(robot, ..)| *robot == id(5)),
            "{case:?}: {stays:?}"
        );
    }
}

#[test]
fn no_charge_is_cut_short_while_all_can_wait() {
    for case in cases() {
        let (mut sim, mut stays) = (hall(case, &[NEAR], &[0.24; 3], 40.0, &[]), Stays::default());
        stays.until(1_600, &mut sim);
        assert_eq!(stays.0.len(), 3, "{case:?}: {stays:?}");
        assert!(
            stays.lengths().all(|seconds| seconds > 590.0),
            "{case:?}: {stays:?}"
        );
    }
}

#[test]
fn a_battery_that_stops_below_full_leaves_the_charger_says_so_and_works() {
    for (case, limit) in cases()
        .take(pick(2, 6))
        .flat_map(|case| [(case, 0.8), (case, 0.6)])
    {
        let (mut sim, mut stays) = (hall(case, &[NEAR], &[0.15, 0.2], 0.0, &[60]), Stays::default());
        for robot in [0, 1] {
            sim.limit_battery(id(robot), limit).unwrap();
        }
        stays.until(900, &mut sim);
        assert_eq!((done(&sim), stays.0.len()), (1, 2), "{case:?}: {stays:?}");
        assert_eq!(
            stays.until(4_000, &mut sim).lengths().count(),
            2,
            "{case:?}: {stays:?}"
        );
        assert_eq!(stays.0.len(), 2, "{case:?}: {stays:?}");
        let words = format!("no more than {:.0} % at the charger near", 100.0 * limit);
        for robot in [0, 1] {
            assert!(warning(&sim, robot).unwrap().contains(&words), "{case:?}");
        }
    }
}

#[test]
fn robots_leave_a_dead_charger_for_another_and_name_it() {
    for case in cases().take(pick(1, 6)) {
        let (mut sim, mut stays) = (hall(case, &[NEAR, FAR], &[0.26; 8], 104.0, &[]), Stays::default());
        sim.break_charger(NEAR, Time::ZERO, Time::NEVER);
        stays.until(6_000, &mut sim);
        assert!(none_is_empty(&sim), "{case:?}: {stays:?}");
        let warnings = Vec::from_iter((0..8).filter_map(|robot| warning(&sim, robot)));
        let is_right = |words: &String| words.contains("near gives no charge") && !words.contains("far");
        assert!(
            !warnings.is_empty() && warnings.iter().all(is_right),
            "{case:?}: {warnings:?}"
        );
    }
}

#[test]
fn robots_work_while_their_only_charger_is_dead_and_use_it_after_its_repair() {
    for case in cases() {
        let (mut sim, mut stays) = (hall(case, &[NEAR], &[0.24; 2], 10.0, &[30]), Stays::default());
        sim.break_charger(NEAR, Time::ZERO, Time::from_secs(1_000));
        stays.until(1_000, &mut sim);
        assert_eq!((done(&sim), stays.0.len()), (1, 4), "{case:?}: {stays:?}");
        assert!(
            warning(&sim, 0).is_some() && warning(&sim, 1).is_some(),
            "{case:?}"
        );
        stays.until(2_700, &mut sim);
        for robot in [0, 1] {
            assert!(level(&sim, robot) > 0.8, "{case:?}: {stays:?}");
            assert_eq!(warning(&sim, robot), None, "{case:?}");
        }
    }
}

#[test]
fn the_settings_give_one_robot_its_own_level_and_patience() {
    let own = || Layer::Robot(id(0));
    for case in cases() {
        let (mut sim, mut stays) = (hall(case, &[NEAR, FAR], &[0.2], 0.0, &[30]), Stays::default());
        set(
            &mut sim,
            &[(own(), "charge_to", 0.5), (own(), "charge_patience", 20.0)],
        )
        .unwrap();
        sim.break_charger(NEAR, Time::ZERO, Time::NEVER);
        stays.until(450, &mut sim);
        assert!(
            (20.0..23.0).contains(&stays.lengths().next().unwrap()),
            "{case:?}: {stays:?}"
        );
        assert!(
            done(&sim) == 1 && (0.49..0.52).contains(&level(&sim, 0)),
            "{case:?}: {stays:?}"
        );
    }
}

#[test]
fn a_parameter_that_a_site_has_declared_before_it_was_built_in_stays_its_own() {
    let mut sim = hall((Strategy::Centralized, false), &[NEAR], &[0.2], 0.0, &[]);
    let declared = Item::Parameter(Parameter::new(0.1.into()));
    let values = Values::from_iter([(Key::Parameter("charge_to".into()), declared)]);
    sim.change_settings(Time::ZERO, values, None).unwrap();
    Stays::default().until(700, &mut sim);
    assert!(level(&sim, 0) >= 0.9, "{}", level(&sim, 0));
}

#[test]
fn the_two_levels_of_each_robot_must_fit_together() {
    let mut sim = hall((Strategy::Centralized, false), &[NEAR], &[0.2], 0.0, &[]);
    let levels = |below, to| {
        [
            (Layer::Fleet, "charge_below", below),
            (Layer::Robot(id(0)), "charge_to", to),
        ]
    };
    assert!(
        set(&mut sim, &levels(0.6, 0.5))
            .unwrap_err()
            .contains("charge_to")
    );
    assert_eq!(set(&mut sim, &levels(0.1, 0.2)), Ok(()));
}
