//! Fleets of more than `limits.invited` robots, which choose from shortlists.

use std::collections::BTreeSet;

use fleet_core::message::{Message, Scope};
use fleet_core::{Assurance, Config, Event, NodeId, Priority, Strategy, TaskSpec};

use crate::node::distributed::choosing;
use crate::node::fleet::{CHIEF, Fleet, name, robot, robot_id, task};
use crate::node::hybrid::each_done_once;

const BOTH: [Strategy; 2] = [Strategy::Distributed, Strategy::Hybrid];

/// Eight robots at 100, 200, ... metres. Two of them hear of each task.
fn row(strategy: Strategy, witnesses: u128) -> Fleet {
    let mut config = Config {
        strategy,
        ..choosing(witnesses)
    };
    config.limits.invited = 2;
    let mut fleet = Fleet::with(config, (1..=8).map(|k| robot(k, 100.0 * k as f64)));
    fleet.work_by_themselves(5.0);
    fleet.run(10.0);
    fleet.sent.clear();
    fleet
}

fn receivers(fleet: &Fleet, kind: &str) -> BTreeSet<NodeId> {
    let sent = fleet.sent.iter().filter(|(.., message)| name(message) == kind);
    sent.map(|(_, to, _)| *to).collect()
}

fn is_shortlist(message: &Message) -> bool {
    match message {
        Message::Tasks { scope, .. } => *scope == Some(Scope::SHORTLIST),
        Message::Sign(sign) => sign.number == 0,
        _ => false,
    }
}

#[test]
fn only_near_robots_hear_of_a_task_and_of_its_bids() {
    for (strategy, told, rivals) in [
        (Strategy::Distributed, &[3, 4][..], &[3, 4][..]),
        (Strategy::Hybrid, &[3], &[]),
    ] {
        let mut fleet = row(strategy, 3);
        fleet.submit(task(1, 340.0));
        fleet.wait(10.0, |fleet| fleet.is_over(1));
        assert_eq!(fleet.done, [(1, 3)]);
        let nodes = |robots: &[u128]| robots.iter().map(|k| robot_id(*k).node()).collect();
        assert_eq!(receivers(&fleet, "tasks"), nodes(told));
        assert_eq!(receivers(&fleet, "bundles"), nodes(rivals));
    }
}

#[test]
fn a_task_that_near_robots_leave_reaches_the_farthest_one() {
    for strategy in BOTH {
        let mut fleet = row(strategy, 1);
        (1..=7).for_each(|k| fleet.robot(k).take_tasks(false));
        fleet.submit(task(1, 0.0));
        fleet.wait(60.0, |fleet| fleet.is_over(1));
        assert_eq!(fleet.done, [(1, 8)]);
    }
}

#[test]
fn a_robot_asks_again_for_a_lost_list_and_for_lost_content() {
    for lost in ["tasks", "compare"] {
        let mut fleet = row(Strategy::Distributed, 1);
        fleet.lose = Box::new(move |_, _, message| name(message) == lost);
        fleet.submit(task(1, 340.0));
        fleet.run(2.0);
        assert!(!fleet.is_owned(1));
        fleet.heal();
        fleet.wait(1.0, |fleet| fleet.is_owned(1));
    }
}

#[test]
fn the_next_leader_takes_over_before_robots_talk_to_all() {
    for strategy in BOTH {
        let mut fleet = row(strategy, 3);
        let next = fleet.config.witnesses[1];
        fleet.crash(CHIEF);
        fleet.submit_at(next, task(1, 340.0)).unwrap();
        fleet.run(20.0);
        assert_eq!(fleet.done, [(1, 3)]);
        let mut signs = fleet.sent.iter().filter(|(.., message)| name(message) == "sign");
        assert!(signs.all(|(.., sign)| is_shortlist(sign)));
    }
}

#[test]
fn a_robot_without_a_shortlist_learns_the_tasks_from_a_witness() {
    let mut fleet = row(Strategy::Distributed, 1);
    fleet.lose = Box::new(|_, to, message| to == robot_id(8).node() && is_shortlist(message));
    (1..=7).for_each(|k| fleet.robot(k).take_tasks(false));
    fleet.submit(task(1, 0.0));
    fleet.wait(40.0, |fleet| fleet.is_over(1));
    assert_eq!(fleet.done, [(1, 8)]);
}

#[test]
fn robots_without_any_witness_share_the_tasks_of_their_lists() {
    let mut fleet = row(Strategy::Distributed, 1);
    (1..=7).for_each(|k| fleet.robot(k).take_tasks(false));
    fleet.submit(TaskSpec {
        assurance: Assurance::BestEffort,
        ..task(1, 0.0)
    });
    fleet.run(2.0);
    fleet.split([CHIEF]);
    let knows = |fleet: &Fleet| receivers(fleet, "tasks").contains(&robot_id(8).node());
    assert!(!knows(&fleet));
    let claims = |event: &Event| matches!(event, Event::Awarded(_)).then_some(());
    fleet.wait(40.0, |fleet| {
        !fleet.news_at(robot_id(8).node(), claims).is_empty()
    });
}

#[test]
fn a_shortlist_from_a_robot_is_ignored() {
    let mut fleet = row(Strategy::Distributed, 1);
    let empty = Message::Tasks {
        tasks: Vec::new(),
        scope: Some(Scope::SHORTLIST),
    };
    fleet.submit(task(1, 340.0));
    for _ in 0..20 {
        fleet.deliver(robot_id(8).node(), robot_id(3).node(), &empty);
        fleet.run(0.1);
    }
    assert_eq!(fleet.owner(1), Some(3));
}

#[test]
fn of_more_tasks_than_the_lists_hold_the_urgent_one_is_among_the_first() {
    let mut fleet = row(Strategy::Distributed, 1);
    (1..150).for_each(|k| fleet.submit(task(k, 100.0 + 4.7 * k as f64)));
    fleet.submit(TaskSpec {
        priority: Priority::Critical,
        ..task(150, 340.0)
    });
    fleet.wait(1.0, |fleet| fleet.is_owned(150));
    fleet.wait(400.0, |fleet| fleet.done.len() == 150);
    fleet.run(1.0);
    each_done_once(&fleet, 150);
}
