//! Fleets that are too large for one search, and for telling all robots of all tasks.

use std::time::Duration;

use fleet_core::allocate::{Problem, Rule, sequential_auction};
use fleet_core::sim::{Arrivals, Happening, Observer, Setup, Sim};
use fleet_core::travel::Euclidean;
use fleet_core::{Config, NodeId, Objective, Place, Robot, RobotId, RobotSpec, Scheduling, Stop, Strategy};
use fleet_core::{Task, TaskId, TaskSpec, Time, UtcTime};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use crate::effort::pick;

/// Counts the bytes of all frames, once for each receiver.
struct Bytes(usize);

impl Observer for Bytes {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        if let Happening::Sent {
            frame, recipients, ..
        } = happening
        {
            self.0 += frame.len() * *recipients as usize;
        }
    }
}

struct Outcome {
    bytes_per_task: usize,
    /// The metres driven, divided by those of one auction that knows everything.
    route: f64,
}

/// Runs a fleet with 200 m² and `each` tasks for each robot.
fn run(strategy: Strategy, scheduling: Scheduling, size: u128, each: u128) -> Outcome {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let side = (200.0 * size as f64).sqrt();
    let mut place = || Place::at(random.random_range(0.0..side), random.random_range(0.0..side));
    let robot = |k| Robot::new(RobotSpec::new(RobotId::from_u128(k), place())).unwrap();
    let robots: Vec<Robot> = (1..=size).map(robot).collect();
    let mut stop = || Stop::at(place()).lasting(Duration::from_secs(3));
    let task = |k| Task::new(TaskSpec::new(TaskId::from_u128(k), vec![stop()])).unwrap();
    let tasks: Vec<Task> = (1..=size * each).map(task).collect();
    let objective = Objective::minisum();
    let config = Config {
        strategy,
        scheduling,
        objective,
        ..Config::new(NodeId::from_u128(10_000))
    };
    let problem = Problem::new(
        robots.clone(),
        tasks.clone(),
        objective,
        &config.scheme,
        UtcTime::from_secs(0),
    );
    let auction = sequential_auction(&problem, Rule::LowestBid, &mut Euclidean);
    let planned: f64 = auction.schedules.iter().map(|schedule| schedule.metres()).sum();
    let count = tasks.len();
    let arrivals = Arrivals::Pool { open: count, tasks };
    let mut sim = Sim::new(Setup::new(config, Box::new(Euclidean), robots, arrivals)).unwrap();
    let mut bytes = Bytes(0);
    assert!(
        sim.run(Time::ZERO + Duration::from_secs(400), &mut bytes),
        "{} tasks are left",
        sim.open()
    );
    Outcome {
        bytes_per_task: bytes.0 / count,
        route: sim.robots().map(|robot| robot.metres).sum::<f64>() / planned,
    }
}

#[test]
fn twice_as_many_robots_need_hardly_more_bytes_for_a_task() {
    for strategy in [Strategy::Distributed, Strategy::Hybrid]
        .into_iter()
        .take(pick(1, 2))
    {
        let [small, large] =
            [70, 140].map(|size| run(strategy, Scheduling::default(), size, 5).bytes_per_task);
        assert!(
            large * 10 < small * 13 && large < 100_000,
            "{strategy:?}: {small} and {large}"
        );
    }
}

#[test]
fn fleets_follow_a_plan_that_is_searched_in_steps() {
    // Bidders get their first tasks before there is a plan.
    let cases = [(Scheduling::PlanBased, 1.0), (Scheduling::AuctionBased, 1.03)];
    for (scheduling, most) in cases.into_iter().take(pick(1, 2)) {
        let route = run(Strategy::Centralized, scheduling, 100, 10).route;
        assert!(route < most, "{scheduling:?}: {route}");
    }
}
