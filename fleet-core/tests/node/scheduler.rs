//! A coordinator that leaves the search for better plans to a scheduler.

use std::sync::Arc;
use std::time::Duration;

use fleet_core::allocate::search::Rounds;
use fleet_core::allocate::{PlanReply, PlanRequest};
use fleet_core::{
    Config, Euclidean, Event, OwnPrice, Place, PriceList, Scheduling, Stop, Strategy, TaskSpec,
};
use serde_json::json;

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task, task_id};

const PLANNERS: [(Strategy, Scheduling); 3] = [
    (Strategy::Centralized, Scheduling::PlanBased),
    (Strategy::Centralized, Scheduling::AuctionBased),
    (Strategy::Hybrid, Scheduling::AuctionBased),
];

/// Two robots, 100 m apart. Only the first one can lift.
fn with_scheduler((strategy, scheduling): (Strategy, Scheduling)) -> Fleet {
    let config = Config {
        strategy,
        scheduling,
        ..Config::new(CHIEF)
    };
    let mut lifter = robot(1, 0.0);
    lifter.abilities = serde_json::from_value(json!(["lift"])).unwrap();
    let mut fleet = Fleet::with(config, [lifter, robot(2, 100.0)]);
    fleet.run(5.0);
    fleet.chief().use_scheduler(Some(Duration::from_secs(2)));
    fleet
}

fn requests(fleet: &Fleet) -> Vec<PlanRequest> {
    fleet.news(|event| match event {
        Event::PlanRequested(request) => Some((**request).clone()),
        _ => None,
    })
}

/// Waits for a request, and solves it as another machine would.
fn reply(fleet: &mut Fleet) -> PlanReply {
    fleet.wait(1.0, |fleet| !requests(fleet).is_empty());
    let request = PlanRequest::decode(&requests(fleet)[0].encode()).unwrap();
    fleet.told.clear();
    PlanReply::decode(&request.solve(&mut Rounds(10), &mut Euclidean).encode()).unwrap()
}

fn altered(reply: PlanReply, field: &str, value: serde_json::Value) -> PlanReply {
    let mut reply = serde_json::to_value(reply).unwrap();
    reply[field] = value;
    serde_json::from_value(reply).unwrap()
}

#[test]
fn robots_get_their_tasks_as_soon_as_the_scheduler_replies() {
    for planner in PLANNERS {
        let mut fleet = with_scheduler(planner);
        fleet.submit(task(1, 10.0));
        fleet.submit(task(2, 90.0));
        let reply = reply(&mut fleet);
        fleet.chief().handle_plan(reply);
        fleet.wait(1.5, |fleet| (1..=2).all(|k| fleet.owner(k) == Some(k)));
    }
}

#[test]
fn a_scheduler_plans_with_the_own_prices_of_the_robots() {
    let costly = PriceList::new().with_each_task(OwnPrice::new().with_cost(500.0));
    for prices in [costly, PriceList::new().with_slowness(50.0).unwrap()] {
        let mut fleet = with_scheduler(PLANNERS[0]);
        fleet.robot(1).set_pricing(Some(Arc::new(prices)));
        fleet.run(3.0);
        fleet.submit(task(1, 10.0));
        fleet.submit(task(2, 90.0));
        fleet.wait(1.0, |fleet| !requests(fleet).is_empty());
        let (sent, bytes) = (requests(&fleet).remove(0), requests(&fleet)[0].encode());
        assert_eq!((bytes[0], &PlanRequest::decode(&bytes).unwrap()), (2, &sent));
        assert!((0..bytes.len()).all(|at| PlanRequest::decode(&bytes[..at]).is_err()));
        let reply = reply(&mut fleet);
        fleet.chief().handle_plan(reply);
        fleet.wait(1.5, |fleet| (1..=2).all(|k| fleet.owner(k) == Some(2)));
    }
}

#[test]
fn no_robot_waits_for_a_search_that_would_take_longer_than_its_tasks() {
    let mut fleet = with_scheduler(PLANNERS[0]);
    let stop = Stop::at(Place::at(0.000_1, 0.0));
    fleet.submit(TaskSpec::new(task_id(1), vec![stop]));
    fleet.wait(0.2, |fleet| fleet.is_owned(1));
    assert_eq!(requests(&fleet).len(), 0);
}

#[test]
fn without_a_reply_the_coordinator_searches_by_itself_and_asks_no_more() {
    for planner in PLANNERS {
        let mut fleet = with_scheduler(planner);
        fleet.submit(task(1, 10.0));
        fleet.run(4.0);
        fleet.submit(task(2, 90.0));
        fleet.wait(1.5, |fleet| fleet.is_owned(1) && fleet.is_owned(2));
        assert_eq!(requests(&fleet).len(), 1, "{planner:?}");
    }
}

#[test]
fn the_coordinator_follows_a_reply_only_as_far_as_it_is_possible() {
    let mut fleet = with_scheduler(PLANNERS[0]);
    let mut heavy = task(2, 11.0);
    heavy.needs = serde_json::from_value(json!(["lift"])).unwrap();
    for task in [task(1, 10.0), heavy, task(3, 9.0)] {
        fleet.submit(task);
    }
    let routes = json!([
        [robot_id(2), ([1, 1, 2, 99].map(task_id))],
        [robot_id(9), [task_id(3)]]
    ]);
    let reply = altered(reply(&mut fleet), "routes", routes);
    fleet.chief().handle_plan(reply);
    fleet.wait(0.5, |fleet| (1..=3).all(|k| fleet.is_owned(k)));
    assert_eq!([fleet.owner(1), fleet.owner(2)], [Some(2), Some(1)]);
    assert_eq!(fleet.count("refuse"), 0);
}

#[test]
fn a_reply_to_another_request_or_without_progress_is_not_followed() {
    for (field, value) in [
        ("number", json!(77)),
        ("unsearched", json!([robot_id(1), robot_id(2)])),
    ] {
        let mut fleet = with_scheduler(PLANNERS[0]);
        fleet.submit(task(1, 10.0));
        let far = altered(reply(&mut fleet), "routes", json!([[robot_id(2), [task_id(1)]]]));
        fleet.chief().handle_plan(altered(far, field, value));
        fleet.wait(2.5, |fleet| fleet.is_owned(1));
        assert_eq!((fleet.owner(1), requests(&fleet).len()), (Some(1), 0), "{field}");
    }
}

#[test]
fn every_task_is_done_once_however_late_the_replies_are() {
    for (planner, delay) in PLANNERS
        .into_iter()
        .flat_map(|planner| [0.1, 1.5, 3.0].map(|delay| (planner, delay)))
    {
        let mut fleet = with_scheduler(planner);
        fleet.work_by_themselves(1.0);
        fleet.exclusive = (1..=20).collect();
        for k in 1..=20 {
            fleet.submit(task(k, (k * 37 % 100) as f64));
            fleet.run(delay);
            for request in requests(&fleet) {
                fleet.chief().use_scheduler(Some(Duration::from_secs(2)));
                fleet
                    .chief()
                    .handle_plan(request.solve(&mut Rounds(1), &mut Euclidean));
            }
            fleet.told.clear();
        }
        fleet.wait(120.0, |fleet| (1..=20).all(|k| fleet.is_over(k)));
        crate::node::hybrid::each_done_once(&fleet, 20);
    }
}

#[test]
fn a_damaged_request_is_refused_or_solved_without_a_panic() {
    let mut fleet = with_scheduler(PLANNERS[0]);
    (1..=3).for_each(|k| fleet.submit(task(k, 10.0 * k as f64)));
    fleet.run(0.5);
    let bytes = requests(&fleet)[0].encode();
    assert_eq!(bytes[0], 1, "the version of the format");
    for at in 0..bytes.len() {
        assert!(PlanRequest::decode(&bytes[..at]).is_err());
        for byte in [0, 1, 0x7f, 0xff] {
            let mut damaged = bytes.clone();
            damaged[at] = byte;
            if let Ok(request) = PlanRequest::decode(&damaged) {
                request.solve(&mut Rounds(1), &mut Euclidean);
            }
        }
    }
}
