//! A panic in the application's code costs one task or one robot, and the fleet works on.

use std::sync::Arc;

use fleet_core::allocate::custom::{CustomAllocator, View};
use fleet_core::urgency::{PriorityScheme, Scheme};
use fleet_core::{
    Config, OwnPrice, Phase, Pricing, Priority, RobotId, Strategy, Task, TaskId, Travel, Urgency, UtcTime,
};

use crate::line::{A, CHIEF, Site, id, stop, task};
use crate::strategies::configs;

/// It panics at task 1, in each of its roles.
#[derive(Debug)]
struct Brittle;

impl Pricing for Brittle {
    fn price(&self, task: &Task) -> OwnPrice {
        assert!(task.id() != id(1), "no such part");
        OwnPrice::new()
    }
}

impl PriorityScheme for Brittle {
    fn urgency(&self, task: &Task, submitted: UtcTime, now: UtcTime) -> Urgency {
        self.price(task);
        Scheme::FixedClasses.urgency(task, submitted, now)
    }
}

impl CustomAllocator for Brittle {
    fn propose(&self, view: &View<'_>, _: &mut dyn Travel) -> Vec<(TaskId, RobotId)> {
        let tasks = view.open.iter().inspect(|open| drop(self.price(open.task)));
        tasks.map(|open| (open.task.id(), A)).collect()
    }
}

fn site(config: Config) -> Site {
    let tasks = [1, 2].map(|k| (0, task(k, Priority::Normal, &[stop(1.0, 1)])));
    Site::new(config, &[0.0], tasks.into())
}

#[test]
fn a_robot_whose_price_panics_declines_that_task_and_says_why() {
    for config in configs(CHIEF) {
        let mut site = site(config.clone());
        site.sim.set_pricing(A, Arc::new(Brittle));
        site.run_to(60);
        assert_eq!(
            [1, 2].map(|k| site.phase(k)),
            [Phase::Open, Phase::Done],
            "{}",
            site.way
        );
        // Robots that choose for themselves tell nobody why they leave a task alone.
        if config.strategy == Strategy::Distributed {
            continue;
        }
        let (chief, now) = site.chief();
        let why = chief.why_waiting(now, id(1)).unwrap().describe(&|_| "a".into());
        assert!(
            why.contains("panic") && why.contains("no such part"),
            "{}: {why}",
            site.way
        );
    }
}

#[test]
fn the_robots_bid_when_an_allocator_panics() {
    let mut site = site(Config::new(CHIEF));
    site.sim = site.sim.with_allocator(Arc::new(Brittle)).unwrap();
    site.run_to(60);
    assert_eq!([1, 2].map(|k| site.phase(k)), [Phase::Done, Phase::Done]);
}

#[test]
fn a_task_at_which_a_scheme_panics_is_still_done() {
    for config in configs(CHIEF) {
        let mut site = site(config);
        site.sim = site.sim.with_scheme(Arc::new(Brittle));
        site.run_to(60);
        assert_eq!(
            [1, 2].map(|k| site.phase(k)),
            [Phase::Done, Phase::Done],
            "{}",
            site.way
        );
    }
}
