//! Robots with a budget for the bytes that they send.

use std::num::NonZeroU32;

use fleet_core::sim::trial::run_storm;
use fleet_core::sim::{Scale, Storm};
use fleet_core::{Config, Scheduling, Strategy, wire};

use crate::effort::pick;
use crate::node::distributed::choosing;
use crate::node::fleet::{CHIEF, Fleet, Order, robot, robot_id, task};
use crate::node::hybrid::each_done_once;

#[test]
fn robots_keep_their_budget_and_still_do_all_tasks() {
    let mut config = choosing(1);
    config.bandwidth.total = NonZeroU32::new(500);
    let mut fleet = Fleet::with(config, (1..=4).map(|k| robot(k, k as f64)));
    fleet.work_by_themselves(5.0);
    fleet.exclusive = (1..=30).collect();
    (1..=30).for_each(|k| fleet.submit(task(k, 3.0 * k as f64)));
    let seconds = fleet.wait(300.0, |fleet| (1..=30).all(|k| fleet.is_over(k)));
    each_done_once(&fleet, 30);
    for k in 1..=4 {
        let own = fleet.said.iter().filter(|(from, _)| *from == robot_id(k).node());
        let bytes: usize = own.map(|(_, message)| wire::encode(message).len()).sum();
        assert!(
            bytes as f64 <= 500.0 * (seconds + 2.0),
            "{bytes} bytes in {seconds} s"
        );
        assert!(fleet.robot(k).traffic().any(|(_, traffic)| traffic.shed > 0));
    }
    assert!(fleet.chief().traffic().all(|(_, traffic)| traffic.shed == 0));
}

#[test]
fn no_budget_is_so_small_that_it_costs_a_lease() {
    let mut config = Config {
        scheduling: Scheduling::PlanBased,
        ..Config::new(CHIEF)
    };
    config.bandwidth.total = NonZeroU32::new(1);
    let mut fleet = Fleet::with(config, [robot(1, 0.0)]);
    fleet.submit(task(1, 5.0));
    fleet.run(60.0);
    assert_eq!(fleet.orders(1), [Order::Start(1)]);
    fleet.work(1, 1);
    assert!(fleet.is_over(1));
}

#[test]
fn storms_break_no_promise_of_robots_with_a_budget() {
    for (seed, strategy) in (0..pick(3, 12)).zip(
        [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid]
            .into_iter()
            .cycle(),
    ) {
        let mut storm = Storm::draw(
            seed,
            Scale {
                strategy,
                ..Scale::SMALL
            },
        );
        storm.config.bandwidth.control = NonZeroU32::new(1_000);
        let violation = run_storm(&storm).violation;
        assert!(violation.is_none(), "seed {seed}: {violation:?}");
    }
}
