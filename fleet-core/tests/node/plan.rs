//! A coordinator that gives tasks by a plan for all, without bids.

use fleet_core::message::Message;
use fleet_core::output::Reopened;
use fleet_core::{Config, Event, Objective, Priority, Report, RobotSpec, Scheduling, Strategy, TaskSpec};

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task};

fn planned(robots: impl IntoIterator<Item = RobotSpec>) -> Fleet {
    let config = Config {
        scheduling: Scheduling::PlanBased,
        ..Config::new(CHIEF)
    };
    Fleet::with(config, robots)
}

fn announced(fleet: &Fleet) -> bool {
    let announces = |(_, message): &(_, Message)| matches!(message, Message::Announce(_));
    fleet.said.iter().any(announces)
}

#[test]
fn each_robot_gets_its_part_of_one_plan_and_nobody_is_asked_for_a_price() {
    let mut fleet = planned([robot(1, 0.0), robot(2, 100.0)]);
    for (k, x) in [(1, 10.0), (2, 110.0), (3, 20.0), (4, 120.0)] {
        fleet.submit(task(k, x));
    }
    fleet.wait(1.0, |fleet| (1..=4).all(|k| fleet.is_owned(k)));
    let owners: Vec<_> = (1..=4).map(|k| fleet.owner(k)).collect();
    assert_eq!(owners, [Some(1), Some(2), Some(1), Some(2)]);
    assert!(!announced(&fleet));
}

#[test]
fn a_robot_gives_back_what_it_has_not_begun_for_one_that_comes_nearer() {
    let mut fleet = planned([robot(1, 0.0)]);
    (1..=3).for_each(|k| fleet.submit(task(k, 200.0 + k as f64)));
    fleet.wait(1.0, |fleet| (1..=3).all(|k| fleet.is_owned(k)));
    fleet.join(robot(2, 200.0), 1);
    fleet.wait(5.0, |fleet| (1..=3).all(|k| fleet.owner(k) == Some(2)));
    let moved = fleet.news(|event| match event {
        Event::Task { reopened, .. } => reopened.clone(),
        _ => None,
    });
    assert_eq!(moved, vec![Reopened::Replanned; 3]);
}

#[test]
fn robots_that_begin_together_get_one_plan_and_give_nothing_back() {
    let mut fleet = planned([]);
    fleet.join(robot(1, 0.0), 1);
    for (k, x) in [(1, 10.0), (2, 20.0), (3, 210.0), (4, 410.0)] {
        fleet.submit(task(k, x));
    }
    for (k, x) in [(2, 200.0), (3, 400.0)] {
        fleet.run(0.4);
        fleet.join(robot(k, x), 1);
    }
    fleet.run(1.0);
    assert_eq!([1, 2, 3, 4].map(|k| fleet.owner(k)), [1, 1, 2, 3].map(Some));
    assert_eq!(fleet.count("return"), 0);
}

#[test]
fn what_has_begun_stays_with_its_robot() {
    let mut fleet = planned([robot(1, 0.0)]);
    fleet.submit(task(1, 200.0));
    fleet.wait(1.0, |fleet| fleet.is_owned(1));
    fleet.report(1, 1, Report::Begun);
    fleet.join(robot(2, 200.0), 1);
    fleet.run(5.0);
    assert_eq!(fleet.owner(1), Some(1));
}

#[test]
fn what_its_robot_refuses_goes_to_the_lowest_bidder() {
    let mut fleet = planned([robot(1, 0.0), robot(2, 100.0)]);
    fleet.robot(1).take_tasks(false); // which nobody else knows
    fleet.submit(task(1, 10.0));
    fleet.wait(2.0, |fleet| fleet.is_owned(1));
    assert_eq!(fleet.owner(1), Some(2));
    assert!(announced(&fleet));
}

#[test]
fn a_robot_that_does_not_know_how_to_give_back_keeps_its_task() {
    let mut fleet = planned([robot(1, 0.0)]);
    fleet.submit(task(1, 200.0));
    fleet.wait(1.0, |fleet| fleet.is_owned(1));
    fleet.lose = Box::new(|_, _, message| matches!(message, Message::Return { .. }));
    fleet.join(robot(2, 200.0), 1);
    fleet.run(20.0);
    assert_eq!(fleet.owner(1), Some(1));
}

#[test]
fn where_robots_choose_for_themselves_nobody_asks_for_tasks_back() {
    let config = Config {
        scheduling: Scheduling::PlanBased,
        strategy: Strategy::Distributed,
        ..Config::new(CHIEF)
    };
    let mut fleet = Fleet::with(config, [robot(1, 0.0)]);
    fleet.submit(task(1, 200.0));
    fleet.wait(20.0, |fleet| fleet.is_owned(1));
    fleet.said.clear();
    fleet.join(robot(2, 200.0), 1);
    fleet.run(10.0);
    assert_eq!(fleet.count("return"), 0);
}

#[test]
fn a_lost_request_to_give_back_is_repeated() {
    for scheduling in [Scheduling::AuctionBased, Scheduling::PlanBased] {
        let mut fleet = Fleet::with(
            Config {
                scheduling,
                ..Config::new(CHIEF)
            },
            [robot(1, 0.0)],
        );
        fleet.submit(task(1, 200.0));
        fleet.run(5.0);
        fleet.lose = Box::new(|_, _, message| matches!(message, Message::Return { .. }));
        fleet.join(robot(2, 200.0), 1);
        fleet.run(5.0);
        fleet.heal();
        fleet.wait(3.0, |fleet| fleet.owner(1) == Some(2));
    }
}

#[test]
fn an_auction_waits_once_more_for_the_robot_of_the_plan() {
    for (late, first) in [(1.5, 1), (2.5, 2)] {
        let mut fleet = Fleet::of([robot(1, 0.0), robot(2, 100.0)]);
        fleet.lose =
            Box::new(|from, _, message| from == robot_id(1).node() && matches!(message, Message::Bids(_)));
        fleet.run(3.0);
        fleet.submit(task(1, 1.0));
        fleet.run(late);
        fleet.heal();
        fleet.run(1.0);
        assert_eq!(fleet.sayers("accept")[0], first);
    }
}

#[test]
fn a_long_trip_is_put_off_only_while_tasks_keep_coming_and_that_pays() {
    let cases = [
        (Objective::minisum(), Priority::Normal, 60, 15..17),
        (Objective::minisum(), Priority::Normal, -9, 0..1),
        (Objective::minisum(), Priority::High, 60, 0..1),
        (Objective::miniave(), Priority::Normal, 60, 0..1),
    ];
    for scheduling in [Scheduling::AuctionBased, Scheduling::PlanBased] {
        for (objective, priority, stream, waits) in cases.clone() {
            let mut fleet = Fleet::with(
                Config {
                    scheduling,
                    objective,
                    ..Config::new(CHIEF)
                },
                [robot(1, 0.0), robot(2, 1_000.0)],
            );
            let waited = (-9..30).find(|second| {
                if *second < stream {
                    fleet.submit(task((second + 20) as u128, 0.0));
                }
                if *second == 0 {
                    fleet.submit(TaskSpec {
                        priority,
                        ..task(1, 1_100.0)
                    });
                }
                fleet.run(1.0);
                *second >= 0 && fleet.is_owned(1)
            });
            assert!(
                waited.is_some_and(|waited| waits.contains(&waited)),
                "{scheduling:?}: {waited:?}, not {waits:?}"
            );
        }
    }
}

#[test]
fn the_plan_knows_how_much_of_the_work_in_hand_is_done() {
    let config = Config {
        scheduling: Scheduling::PlanBased,
        objective: Objective::miniave(),
        ..Config::new(CHIEF)
    };
    let mut fleet = Fleet::with(config, [robot(1, 0.0)]);
    let mut long = task(1, 0.0);
    long.stops[0].service = core::time::Duration::from_secs(100);
    fleet.submit(long);
    fleet.wait(1.0, |fleet| fleet.is_owned(1));
    fleet.report(1, 1, Report::Begun);
    fleet.submit(task(2, 1.0));
    fleet.run(95.0);
    // The first robot is at the second task in 6 s, and this one would need 49 s.
    fleet.join(robot(2, 50.0), 1);
    fleet.run(2.0);
    assert_eq!(fleet.owner(2), Some(1));
}
