//! Storms with loads keep the promises B1 and B5, and find their planted bugs.

use fleet_core::Strategy;
use fleet_core::planted::Bug;
use fleet_core::sim::trial::run_storm;
use fleet_core::sim::{Scale, Storm};

use crate::effort::pick;
use crate::planted::search;

fn storm(seed: u64, strategy: Strategy) -> Storm {
    let scale = Scale {
        robots: 4,
        tasks: 10,
        strategy,
        ..Scale::SMALL
    };
    Storm::draw(seed, scale).with_loads().with_rounds()
}

#[test]
fn storms_with_loads_break_no_promise() {
    for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
        for seed in 0..pick(1, 10) {
            assert_eq!(
                run_storm(&storm(seed, strategy)).violation,
                None,
                "{strategy:?} {seed}"
            );
        }
    }
}

#[test]
fn storms_find_the_planted_bugs_of_loads() {
    for bug in Bug::OF_LOADS {
        let promise = if bug == Bug::StartOver { "B5" } else { "B1" };
        search(bug, promise, |seed| {
            run_storm(&storm(seed, Strategy::Centralized)).violation
        });
    }
}
