//! What goes wrong in a load. Neither the fleet nor the baselines are told of it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use fleet_core::sim::Sim;
use fleet_core::{OwnPrice, Place, Pricing, Priority, RobotId, Task, TaskId, Time};
use fleet_simulator::scenario::Scenario;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use super::draw::DEAD_CHARGER;
use super::load::Load;
use super::rows::Extra;

/// The share of the tasks whose work overruns. Critical tasks do not, so that only the dispatcher can make them late.
const SHARE: f64 = 0.15;
/// The least and the most seconds of an overrun. Its logarithm is drawn evenly, so most overruns are short.
const SECONDS: (f64, f64) = (30.0, 600.0);

#[derive(Clone, Default, Debug)]
pub(super) struct Surprises {
    /// How many seconds longer than stated the work at the first stop takes.
    work: BTreeMap<TaskId, f64>,
    /// The robot that cannot move.
    pub(super) immobile: Option<RobotId>,
    pub(super) dead_charger: Option<Place>,
}

impl Surprises {
    pub(super) fn draw(load: &Load, scenario: &Scenario) -> Self {
        let mut surprises = Surprises::default();
        if load.has(Extra::Overruns) {
            surprises.draw_overruns(scenario);
        }
        if load.has(Extra::ScarceChargers) {
            surprises.dead_charger = Some(DEAD_CHARGER.into());
        }
        surprises
    }

    fn draw_overruns(&mut self, scenario: &Scenario) {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(!scenario.seed);
        for task in scenario.tasks.iter().map(|timed| &timed.task) {
            if task.priority() != Priority::Critical && random.random_bool(SHARE) {
                self.work.insert(
                    task.id(),
                    SECONDS.0 * libm::pow(SECONDS.1 / SECONDS.0, random.random()),
                );
            }
        }
        // A fleet of one keeps its robot.
        self.immobile = scenario.robots.get(1).map(|named| named.robot.id());
    }

    pub(super) fn seconds(&self, task: &Task) -> f64 {
        self.work.get(&task.id()).copied().unwrap_or(0.0)
    }

    pub(super) fn apply(&self, sim: &mut Sim) {
        let truth = Arc::new(self.clone());
        for robot in Vec::from_iter(sim.robots().map(|totals| totals.robot)) {
            sim.slow_down(robot, truth.clone());
        }
        if let Some(robot) = self.immobile {
            sim.immobilise(robot);
        }
        if let Some(charger) = self.dead_charger {
            sim.break_charger(charger, Time::ZERO, Time::NEVER);
        }
    }
}

impl Pricing for Surprises {
    fn price(&self, task: &Task) -> OwnPrice {
        OwnPrice::new().with_time(Duration::from_secs_f64(self.seconds(task)))
    }
}
