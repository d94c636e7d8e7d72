//! Whose turn it is, under every strategy: others come before a robot that failed, and work of now before work for later.

use fleet_core::ledger::Phase;
use fleet_core::{Config, Priority, Report, RobotSpec, Scheduling, Strategy, TaskSpec, UtcTime, Waiting};

use crate::node::fleet::{CHIEF, Fleet, Order, robot, task, task_id};

const EACH: [(Strategy, Scheduling); 4] = [
    (Strategy::Centralized, Scheduling::AuctionBased),
    (Strategy::Centralized, Scheduling::PlanBased),
    (Strategy::Distributed, Scheduling::AuctionBased),
    (Strategy::Hybrid, Scheduling::AuctionBased),
];

/// A fleet under each strategy.
fn fleets(robots: &[RobotSpec]) -> impl Iterator<Item = Fleet> + '_ {
    EACH.into_iter().map(|(strategy, scheduling)| {
        let config = Config {
            strategy,
            scheduling,
            ..Config::new(CHIEF)
        };
        Fleet::with(config, robots.iter().cloned())
    })
}

fn tomorrow(fleet: &Fleet, k: u128) -> TaskSpec {
    let mut spec = task(k, 10.0 + k as f64);
    spec.release = UtcTime::from_secs_f64(fleet.now.as_secs_f64() + 24.0 * 3600.0);
    spec
}

#[test]
fn a_task_that_one_robot_failed_at_goes_to_another_one_at_once() {
    for mut fleet in fleets(&[robot(1, 0.0), robot(2, 50.0)]) {
        fleet.submit(task(1, 5.0));
        fleet.wait(5.0, |fleet| fleet.owner(1) == Some(1));
        fleet.report(1, 1, Report::Failed("slipped".into()));
        // In cells a robot takes what is advised to it with the next plan.
        let took = fleet.wait(3.0, |fleet| fleet.is_owned(1));
        assert_eq!(
            fleet.owner(1),
            Some(2),
            "{:?} after {took} s",
            fleet.config.strategy
        );
    }
}

#[test]
fn a_robot_that_nobody_can_stand_in_for_tries_again_after_a_pause_that_grows() {
    for mut fleet in fleets(&[robot(1, 0.0)]) {
        let (reoffer, strategy) = (fleet.config.reoffer.as_secs_f64(), fleet.config.strategy);
        fleet.submit(task(1, 5.0));
        fleet.wait(5.0, |fleet| fleet.is_owned(1));
        for pause in [reoffer, 2.0 * reoffer] {
            fleet.report(1, 1, Report::Failed("locked".into()));
            let waited = fleet.wait(pause + reoffer + 2.0, |fleet| fleet.is_owned(1));
            assert!(waited >= pause, "{strategy:?}: only {waited} s");
        }
        fleet.report(1, 1, Report::Failed("locked".into()));
        fleet.run(1.0);
        assert_eq!(fleet.phase(1), Phase::Failed("locked".into()), "{strategy:?}");
    }
}

#[test]
fn people_are_told_that_it_waits_because_its_robot_failed() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    fleet.submit(task(1, 5.0));
    fleet.wait(5.0, |fleet| fleet.is_owned(1));
    fleet.report(1, 1, Report::Failed("locked".into()));
    fleet.run(1.0);
    let now = fleet.now;
    let why: Option<Waiting> = fleet.chief().why_waiting(now, task_id(1));
    let text = why.unwrap().describe(&|id| format!("{}", id.as_u128()));
    assert_eq!(text, "no robot takes it: 1: failed at it a while ago");
}

#[test]
fn a_critical_task_of_now_does_not_wait_for_work_of_tomorrow() {
    for mut fleet in fleets(&[robot(1, 0.0)]) {
        let plan = fleet.config.limits.plan as u128;
        let (strategy, scheduling) = (fleet.config.strategy, fleet.config.scheduling);
        for k in 1..=plan + 8 {
            let spec = tomorrow(&fleet, k);
            fleet.submit(spec);
        }
        fleet.run(60.0);
        for k in [1_000, 1_001] {
            let mut urgent = task(k, 300.0);
            urgent.priority = Priority::Critical;
            fleet.submit(urgent);
        }
        let set_out = |fleet: &Fleet| {
            let orders = fleet.orders(1);
            orders.contains(&Order::Start(1_000)) || orders.contains(&Order::Start(1_001))
        };
        fleet.wait(8.0, set_out);
        fleet.wait(8.0, |fleet| fleet.is_owned(1_000) && fleet.is_owned(1_001));
        // What made room for them waits on.
        let waits = |k| matches!(fleet.phase(k), Phase::Open | Phase::Held);
        assert!((1..=plan + 8).all(waits), "{strategy:?} {scheduling:?}");
    }
}
