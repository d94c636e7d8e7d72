//! More tasks wait than the plan has room for.

use std::collections::BTreeSet;

use fleet_core::ledger::Phase;
use fleet_core::{
    Ability, Config, Event, Place, Priority, RobotSpec, Scheduling, Stop, TaskSpec, UtcTime, Waiting,
};

use crate::node::fleet::{CHIEF, Fleet, robot, task, task_id};

fn fleets(robots: &[RobotSpec]) -> impl Iterator<Item = Fleet> + '_ {
    [Scheduling::AuctionBased, Scheduling::PlanBased]
        .into_iter()
        .map(|scheduling| {
            let config = Config {
                scheduling,
                ..Config::new(CHIEF)
            };
            Fleet::with(config, robots.iter().cloned())
        })
}

fn owned_by(fleet: &Fleet, robot: u128, last: u128) -> Vec<u128> {
    (1..=last).filter(|k| fleet.owner(*k) == Some(robot)).collect()
}

fn lasting(mut spec: TaskSpec) -> TaskSpec {
    spec.stops[0].service = std::time::Duration::from_secs(10);
    spec
}

#[test]
fn each_robot_gets_the_next_few_tasks_nearest_to_it_whatever_their_order() {
    for mut fleet in fleets(&[robot(1, 0.0), robot(2, 1_201.0)]) {
        (0..1_200)
            .map(|k| k * 7 % 1_200 + 1)
            .for_each(|k| fleet.submit(lasting(task(k, k as f64))));
        fleet.run(0.2);
        assert_eq!(owned_by(&fleet, 1, 1_200), [1, 2, 3, 4, 5, 6]);
        assert_eq!(owned_by(&fleet, 2, 1_200), Vec::from_iter(1_195..=1_200));
        let now = fleet.now;
        assert_eq!(
            fleet.chief().why_waiting(now, task_id(600)),
            Some(Waiting::Queued)
        );
    }
}

#[test]
fn the_next_task_begins_where_the_last_one_ends() {
    for mut fleet in fleets(&[robot(1, 0.0)]) {
        // Each leads to the pickup of the next, across the floor. Many others are nearer to the robot than half of these.
        let place = |k: u128| {
            if k.is_multiple_of(2) {
                1_000.0 + k as f64
            } else {
                k as f64
            }
        };
        let delivery =
            |k, from, to| TaskSpec::new(task_id(k), [from, to].map(|x| Stop::at(Place::at(x, 0.0))).into());
        (1..=20).for_each(|k| fleet.submit(delivery(k, place(k), place(k + 1))));
        for k in 21..=400 {
            let mut visit = task(k, 400.0 + k as f64 / 2.0);
            visit.stops[0].service = std::time::Duration::from_secs(1_000);
            fleet.submit(visit);
        }
        fleet.run(0.2);
        let owned = owned_by(&fleet, 1, 400);
        let side = |parity| owned.iter().filter(|k| **k <= 20 && *k % 2 == parity).count();
        assert_eq!((side(0), side(1), owned.len()), (3, 3, 6), "{owned:?}");
    }
}

#[test]
fn near_robots_do_not_outbid_the_others_for_all_of_a_backlog() {
    for far in [-20.0, -100.0] {
        let mut fleet = Fleet::of((1..=8).map(|k| robot(k, if k <= 4 { 0.0 } else { far })));
        (1..=1_200).for_each(|k| fleet.submit(task(k, k as f64 / 10.0)));
        fleet.run(0.2);
        let owners: BTreeSet<u128> = (1..=1_200).filter_map(|k| fleet.owner(k)).collect();
        assert_eq!(owners.len(), 8, "{far}: {owners:?}");
    }
}

#[test]
fn few_robots_bid_for_each_task_of_a_backlog_however_short_the_tasks_are() {
    let mut fleet = Fleet::of((1..=10).map(|k| robot(k, k as f64 / 10.0)));
    for k in 1..=1_000 {
        let stop = Stop::at(Place::at(k as f64 / 1_000.0, 0.0));
        fleet.submit(TaskSpec::new(task_id(k), vec![stop]));
    }
    fleet.run(0.5);
    let bids = fleet.news(|event| match event {
        Event::Awarded(award) => Some(award.bids.len() + award.declined.len()),
        _ => None,
    });
    assert!(bids.len() >= 100, "{} awards", bids.len());
    assert_eq!(bids.iter().max(), Some(&3));
}

#[test]
fn an_urgent_task_and_one_with_a_near_deadline_pass_full_routes() {
    for mut fleet in fleets(&[robot(1, 0.0)]) {
        (1..=300).for_each(|k| fleet.submit(lasting(task(k, k as f64))));
        fleet.run(1.0);
        let deadline = UtcTime::from_secs_f64(fleet.now.as_secs_f64() + 60.0);
        fleet.submit(TaskSpec {
            deadline,
            ..task(301, -30.0)
        });
        fleet.wait(0.2, |fleet| fleet.is_owned(301));
        fleet.submit(TaskSpec {
            priority: Priority::Critical,
            ..task(302, -31.0)
        });
        fleet.wait(0.2, |fleet| fleet.is_owned(302));
    }
}

#[test]
fn a_deadline_counts_as_near_if_the_ways_of_a_full_route_take_longer() {
    for mut fleet in fleets(&[robot(1, 0.0)]) {
        (1..=100).for_each(|k| fleet.submit(task(k, 30.0 * k as f64)));
        fleet.run(1.0);
        let deadline = UtcTime::from_secs_f64(fleet.now.as_secs_f64() + 200.0);
        fleet.submit(TaskSpec {
            deadline,
            ..task(101, -20.0)
        });
        fleet.wait(0.2, |fleet| fleet.is_owned(101));
    }
}

#[test]
fn urgent_tasks_that_nobody_can_do_take_no_task_from_a_robot() {
    for mut fleet in fleets(&[robot(1, 0.0), robot(2, 0.0)]) {
        (1..=100).for_each(|k| fleet.submit(lasting(task(k, (k as f64 - 50.0) * 3.0))));
        fleet.run(1.0);
        fleet.said.clear();
        for k in 101..=150 {
            let needs = [Ability::new("fly").unwrap()].into();
            fleet.submit(TaskSpec {
                priority: Priority::Critical,
                needs,
                ..task(k, 0.0)
            });
        }
        fleet.run(12.0);
        assert_eq!(fleet.count("return"), 0);
    }
}

#[test]
fn a_robot_finds_the_one_task_that_it_is_able_to_do() {
    let lift = || [Ability::new("lift").unwrap()].into();
    let lifter = RobotSpec {
        abilities: lift(),
        ..robot(1, 0.0)
    };
    for mut fleet in fleets(&[lifter, robot(2, 0.0)]) {
        (1..=900).for_each(|k| {
            fleet.submit(TaskSpec {
                needs: lift(),
                ..lasting(task(k, k as f64))
            })
        });
        fleet.submit(task(901, -50.0));
        fleet.wait(0.2, |fleet| fleet.owner(901) == Some(2));
        fleet.run(20.0);
        assert_eq!(
            owned_by(&fleet, 1, 900),
            [1, 2, 3, 4, 5, 6],
            "the idle robot is no reason to award more"
        );
    }
}

#[test]
fn a_robot_that_takes_nothing_keeps_no_task_from_the_others() {
    for mut fleet in fleets(&[robot(1, 0.0), robot(2, 100.0)]) {
        fleet.robot(1).take_tasks(false); // which nobody else knows
        fleet.work_by_themselves(0.2);
        (1..=100).for_each(|k| fleet.submit(task(k, k as f64)));
        fleet.wait(60.0, |fleet| (1..=100).all(|k| fleet.phase(k) == Phase::Done));
    }
}

#[test]
fn a_near_task_passes_older_ones_only_within_the_leeway() {
    // Normal tasks count as equal if they have waited within 20 minutes of each other, also beside high priorities.
    for (age, has_high, passes) in [
        (300.0, true, true),
        (700.0, true, true),
        (1_400.0, true, false),
        (700.0, false, true),
        (1_400.0, false, false),
    ] {
        let mut fleet = Fleet::of([]);
        if has_high {
            let needs = [Ability::new("fly").unwrap()].into();
            fleet.submit(TaskSpec {
                priority: Priority::High,
                needs,
                ..task(99, 0.0)
            });
        }
        (1..=30).for_each(|k| fleet.submit(lasting(task(k, 500.0 + k as f64))));
        fleet.run(age);
        fleet.submit(lasting(task(31, -1.0)));
        fleet.join(robot(1, 0.0), 1);
        fleet.run(2.0);
        assert_eq!(fleet.is_owned(31), passes, "after {age} s, {has_high}");
    }
}
