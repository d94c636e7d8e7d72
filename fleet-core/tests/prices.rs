//! Own prices of robots, and estimates, under each way of giving tasks.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use fleet_core::sim::{Arrivals, Faults, Happening, Observer, Setup, Sim};
use fleet_core::{
    Action, BatterySpec, Config, Decline, Estimate, EstimateError, Euclidean, Event, NodeId, OwnPrice,
    OwnTerm, Phase, Place, PriceList, Pricing, Robot, RobotId, RobotSpec, Stop, Strategy, Task, TaskId,
    TaskSpec, Time, Unfit, UtcTime, Waiting,
};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::effort::pick;
use crate::strategies::configs;

const CHIEF: NodeId = NodeId::from_u128(100);

fn way_of(config: &Config) -> String {
    format!("{:?} {:?}", config.strategy, config.scheduling)
}

const fn id(k: usize) -> RobotId {
    RobotId::from_u128(k as u128 + 1)
}

fn spec(k: usize, at: Place) -> RobotSpec {
    let mut spec = RobotSpec::new(id(k), at);
    spec.abilities = ["pick", "weld"]
        .map(|name| Action::new(name).unwrap().need())
        .into();
    spec
}

fn task(k: usize, at: Place, action: &str) -> Task {
    let stop = Stop::at(at).lasting(Duration::from_secs(3));
    let task = Task::new(TaskSpec::new(TaskId::from_u128(k as u128), vec![stop])).unwrap();
    task.with_action(0, Action::new(action).unwrap()).unwrap()
}

fn setup(config: &Config, robots: Vec<RobotSpec>, tasks: Vec<Task>) -> Setup {
    let robots = robots.into_iter().map(|spec| Robot::new(spec).unwrap());
    let arrivals = Arrivals::Timed(tasks.into_iter().map(|task| (Duration::ZERO, task)).collect());
    Setup::new(config.clone(), Box::new(Euclidean), robots.collect(), arrivals)
}

/// Robots on a line, at these places.
fn on_a_line(config: &Config, places: &[f64], tasks: Vec<Task>) -> Sim {
    let robots = places
        .iter()
        .enumerate()
        .map(|(k, x)| spec(k, Place::at(*x, 0.0)));
    Sim::new(setup(config, robots.collect(), tasks)).unwrap()
}

/// This many robots and tasks in a hall of 40 x 40 m. Every other task is a pick.
fn drawn(config: &Config, seed: u64, robots: usize, tasks: usize) -> Setup {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut place = || Place::at(random.random_range(0.0..40.0), random.random_range(0.0..40.0));
    let tasks = Vec::from_iter((0..tasks).map(|k| task(k, place(), ["pick", "weld"][k % 2])));
    setup(config, (0..robots).map(|k| spec(k, place())).collect(), tasks)
}

fn longer(seconds: u64) -> OwnPrice {
    OwnPrice::new().with_time(Duration::from_secs(seconds))
}

fn for_action(name: &str, price: OwnPrice) -> Arc<PriceList> {
    Arc::new(PriceList::new().with_action(name, price).unwrap())
}

#[derive(Default)]
struct Seen {
    terms: Vec<(RobotId, OwnTerm)>,
}

impl Observer for Seen {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        if let Happening::Event {
            event: Event::OwnPrices { robots, .. },
            ..
        } = happening
        {
            self.terms.extend(robots);
        }
    }
}

/// Runs until all tasks are done. Returns the seconds, and the robot of each task.
#[track_caller]
fn finish(sim: &mut Sim, seen: &mut Seen) -> (f64, Vec<RobotId>) {
    assert!(
        sim.run(Time::from_secs(5_000), seen),
        "{} tasks are open",
        sim.open()
    );
    assert!(sim.records().all(|record| record.state.phase == Phase::Done));
    (
        sim.now().as_secs_f64(),
        sim.records().filter_map(|record| record.state.robot).collect(),
    )
}

#[test]
fn a_robot_that_says_it_is_twenty_times_as_slow_does_not_hold_the_fleet_up() {
    let slow = Arc::new(PriceList::new().with_slowness(20.0).unwrap());
    for config in configs(CHIEF) {
        for (seed, tasks) in [(1, 40), (2, 40), (3, 40), (4, 100)].into_iter().take(pick(1, 4)) {
            let without = finish(
                &mut Sim::new(drawn(&config, seed, 4, tasks)).unwrap(),
                &mut Seen::default(),
            )
            .0;
            let mut sim = Sim::new(drawn(&config, seed, 5, tasks)).unwrap();
            sim.set_pricing(id(4), slow.clone());
            sim.slow_down(id(4), slow.clone());
            let with = finish(&mut sim, &mut Seen::default()).0;
            println!(
                "{}, seed {seed}: {with:.0} s, and {without:.0} s without it",
                way_of(&config)
            );
            assert!(
                with <= 1.25 * without,
                "{}, seed {seed}: {with} s for {without} s",
                way_of(&config)
            );
        }
    }
}

#[test]
fn each_action_goes_to_the_robots_that_are_good_at_it() {
    for config in configs(CHIEF) {
        let mut sim = Sim::new(drawn(&config, 5, 4, 24)).unwrap();
        for k in 0..4 {
            sim.set_pricing(id(k), for_action(["weld", "pick"][k % 2], longer(120)));
        }
        let (_, robots) = finish(&mut sim, &mut Seen::default());
        for (k, robot) in robots.into_iter().enumerate() {
            assert!(
                [id(k % 2), id(k % 2 + 2)].contains(&robot),
                "{}: task {k}",
                way_of(&config)
            );
        }
    }
}

#[test]
fn a_cost_or_a_time_moves_a_task_only_if_it_outweighs_the_longer_way() {
    let cost = |cost| OwnPrice::new().with_cost(cost);
    for config in configs(CHIEF) {
        for (price, winner) in [(cost(15.0), 0), (cost(30.0), 1), (longer(15), 0), (longer(30), 1)] {
            let mut sim = on_a_line(&config, &[0.0, 30.0], vec![task(0, Place::at(5.0, 0.0), "pick")]);
            sim.set_pricing(id(0), for_action("pick", price.clone()));
            let mut seen = Seen::default();
            assert_eq!(
                finish(&mut sim, &mut seen).1,
                [id(winner)],
                "{}: {price:?}",
                way_of(&config)
            );
            if config.strategy == Strategy::Centralized && winner == 0 {
                let terms = seen
                    .terms
                    .iter()
                    .map(|(robot, term)| (*robot, term.cost(), term.time()));
                assert_eq!(Vec::from_iter(terms), [(id(0), price.cost(), price.time())]);
            }
        }
    }
}

/// Its price can be changed from outside.
#[derive(Debug)]
struct Changing(Mutex<OwnPrice>);

impl Pricing for Changing {
    fn price(&self, _: &Task) -> OwnPrice {
        self.0.lock().unwrap().clone()
    }
}

#[test]
fn tasks_wait_with_the_reason_while_their_only_robot_declines_and_no_longer() {
    for config in configs(CHIEF) {
        let tasks = (0..30).map(|k| task(k, Place::at(k as f64, 0.0), "weld"));
        let (mut sim, mut seen) = (on_a_line(&config, &[0.0], tasks.collect()), Seen::default());
        let pricing = Arc::new(Changing(Mutex::new(OwnPrice::declined("the torch\x1b is cold"))));
        sim.set_pricing(id(0), pricing.clone());
        assert!(!sim.run(Time::from_secs(60), &mut seen));
        assert!(sim.records().all(|record| record.state.phase == Phase::Open));
        if config.strategy != Strategy::Distributed {
            let chief = sim.nodes().find(|node| node.id() == CHIEF).unwrap();
            let why = chief.why_waiting(sim.clock_of(CHIEF), TaskId::from_u128(7));
            let reason = Unfit::Declined(Decline::Own("the torch  is cold".into()));
            assert!(
                matches!(&why, Some(Waiting::NoRobot(all)) if all.len() == 1 && all[0].why == reason),
                "{}: {why:?}",
                way_of(&config)
            );
        }
        *pricing.0.lock().unwrap() = OwnPrice::new();
        let (end, _) = finish(&mut sim, &mut seen);
        assert!(end < 60.0 + 200.0, "{}: {end} s", way_of(&config));
    }
}

/// Answers something else each time, and nothing sensible.
#[derive(Debug)]
struct Absurd(Mutex<Xoshiro256PlusPlus>);

impl Absurd {
    fn number(&self) -> f64 {
        [f64::NAN, f64::INFINITY, f64::NEG_INFINITY, -1.0, 0.0, 1e300, 7.0]
            [self.0.lock().unwrap().random_range(0..7)]
    }
}

impl Pricing for Absurd {
    fn price(&self, _: &Task) -> OwnPrice {
        let time = Duration::try_from_secs_f64(self.number()).unwrap_or(Duration::MAX);
        match self.number() {
            7.0 => OwnPrice::declined(&"ü".repeat(100_000)),
            cost => OwnPrice::new().with_cost(cost).with_time(time),
        }
    }

    fn slowness(&self) -> f64 {
        self.number()
    }
}

#[test]
fn absurd_prices_of_all_robots_on_a_lossy_network_cost_only_time() {
    for config in configs(CHIEF) {
        let mut setup = drawn(&config, 6, 3, 10);
        setup.faults = Faults {
            loss: 0.1,
            ..Faults::default()
        };
        let mut sim = Sim::new(setup).unwrap();
        for k in 0..3 {
            sim.set_pricing(
                id(k),
                Arc::new(Absurd(Mutex::new(Xoshiro256PlusPlus::seed_from_u64(k as u64)))),
            );
        }
        assert_eq!(finish(&mut sim, &mut Seen::default()).1.len(), 10);
    }
}

#[test]
fn own_time_counts_for_the_battery() {
    for config in configs(CHIEF) {
        let mut near = spec(0, Place::at(0.0, 0.0));
        near.battery = Some(BatterySpec {
            capacity: 100.0,
            level: 1.0,
            reserve: 0.0,
            per_metre: 0.0,
            per_second: 1.0,
        });
        let robots = vec![near, spec(1, Place::at(500.0, 0.0))];
        let mut sim = Sim::new(setup(&config, robots, vec![task(0, Place::at(1.0, 0.0), "pick")])).unwrap();
        sim.set_pricing(id(0), for_action("pick", longer(120)));
        while sim.step(Time::from_secs(60), &mut Seen::default()) {}
        assert_eq!(
            sim.records().next().unwrap().state.robot,
            Some(id(1)),
            "{}",
            way_of(&config)
        );
    }
}

fn estimate(sim: &mut Sim, task: Task) -> Estimate {
    let id = sim.begin_estimate(CHIEF, task, &mut Seen::default()).unwrap();
    let end = sim.now() + Duration::from_millis(1_100);
    while sim.step(end, &mut Seen::default()) {}
    let chief = sim.nodes().find(|node| node.id() == CHIEF).unwrap();
    chief
        .estimate(id)
        .unwrap()
        .expect("an auction's time has passed")
        .clone()
}

#[test]
fn an_estimate_submits_nothing_and_foretells_the_robot_and_the_end() {
    for config in configs(CHIEF) {
        let mut sim = on_a_line(
            &config,
            &[0.0, 20.0, 38.0, 90.0],
            vec![task(1, Place::at(-30.0, 0.0), "pick")],
        );
        sim.set_pricing(id(1), for_action("weld", longer(10)));
        sim.slow_down(id(1), for_action("weld", longer(10)));
        sim.set_pricing(id(2), for_action("weld", OwnPrice::declined("the torch is cold")));
        while sim.step(Time::from_secs(10), &mut Seen::default()) {}

        let asked = task(2, Place::at(40.0, 0.0), "weld");
        let found = estimate(&mut sim, asked.clone());
        assert_eq!(
            Vec::from_iter(found.bids.iter().map(|bid| bid.robot)),
            [id(1), id(3), id(0)]
        );
        assert_eq!(
            found.declined,
            [(id(2), Decline::Own("the torch is cold".into()))]
        );
        assert_eq!(
            found.bids[0].own.map(|own| own.time()),
            Some(Duration::from_secs(10))
        );
        assert_eq!(
            (found.silent.len(), found.waiting, sim.records().count()),
            (0, 0, 1)
        );

        // The calendar of a simulation starts with its clock.
        let now = UtcTime::from_micros(sim.now().as_micros().try_into().unwrap());
        let span = found.bids[0].end.since(now).as_secs_f64();
        let submitted = sim.now().as_secs_f64();
        sim.add_task(asked, &mut Seen::default());
        let (end, robots) = finish(&mut sim, &mut Seen::default());
        assert_eq!(robots[1], id(1));
        assert!(
            (end - submitted - span).abs() < 3.0,
            "{}: {span} s for {}",
            way_of(&config),
            end - submitted
        );
    }
}

#[test]
fn an_estimate_names_silent_robots_and_waiting_tasks_and_is_bounded() {
    let config = Config::new(CHIEF);
    let (mut sim, mut seen) = (Sim::new(drawn(&config, 7, 2, 60)).unwrap(), Seen::default());
    while sim.step(Time::from_secs(10), &mut seen) {}
    sim.cause(
        id(1).node(),
        fleet_core::sim::Trouble::Pause(Duration::from_secs(30)),
        &mut seen,
    );
    let asked = task(99, Place::at(0.0, 0.0), "pick");
    let found = estimate(&mut sim, asked.clone());
    assert_eq!((found.bids.len(), &found.silent[..]), (1, &[id(1)][..]));
    assert!(found.waiting > 30, "{}", found.waiting);

    let mut begin = |at| sim.begin_estimate(at, asked.clone(), &mut seen).err();
    assert_eq!(begin(id(0).node()), Some(EstimateError::NotReady));
    assert!((0..16).all(|_| begin(CHIEF).is_none()));
    assert_eq!(begin(CHIEF), Some(EstimateError::Busy));
}
