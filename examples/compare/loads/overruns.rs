//! What goes wrong in a load with overruns. Neither the fleet nor the baselines are told of it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use fleet_core::sim::Sim;
use fleet_core::{OwnPrice, Pricing, Priority, RobotId, Task, TaskId};
use fleet_examples::scenario::Scenario;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

/// The share of the tasks whose work overruns. Critical tasks do not, so that only the dispatcher can make them late.
const SHARE: f64 = 0.15;
/// The least and the most seconds of an overrun. Its logarithm is drawn evenly, so most overruns are short.
const SECONDS: (f64, f64) = (30.0, 600.0);

#[derive(Clone, Default, Debug)]
pub(super) struct Overruns {
    /// How many seconds longer than stated the work at the first stop takes.
    work: BTreeMap<TaskId, f64>,
    /// The robot that cannot move.
    pub(super) immobile: Option<RobotId>,
}

impl Overruns {
    pub(super) fn draw(scenario: &Scenario) -> Self {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(!scenario.seed);
        let mut work = BTreeMap::new();
        for task in scenario.tasks.iter().map(|timed| &timed.task) {
            if task.priority() != Priority::Critical && random.random_bool(SHARE) {
                work.insert(
                    task.id(),
                    SECONDS.0 * libm::pow(SECONDS.1 / SECONDS.0, random.random()),
                );
            }
        }
        // A fleet of one keeps its robot.
        let immobile = scenario.robots.get(1).map(|named| named.robot.id());
        Overruns { work, immobile }
    }

    pub(super) fn seconds(&self, task: &Task) -> f64 {
        self.work.get(&task.id()).copied().unwrap_or(0.0)
    }

    pub(super) fn apply(&self, sim: &mut Sim) {
        let truth = Arc::new(self.clone());
        for robot in Vec::from_iter(sim.robots().map(|robot| robot.id)) {
            sim.slow_down(robot, truth.clone());
        }
        if let Some(robot) = self.immobile {
            sim.immobilise(robot);
        }
    }
}

impl Pricing for Overruns {
    fn price(&self, task: &Task) -> OwnPrice {
        OwnPrice::new().with_time(Duration::from_secs_f64(self.seconds(task)))
    }
}
