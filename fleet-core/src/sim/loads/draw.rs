//! The loads of a storm.

use crate::load::Load;
use crate::robot::{Robot, RobotSpec};
use crate::sim::Storm;
use crate::sim::draw::Random;
use crate::task::{Assurance, OnLoss, TaskSpec};

/// Keeps these draws apart from those of the storm itself.
const STREAM: u64 = 0x6c6f_6164_6c6f_6164;
const CAPACITY: f64 = 10.0;
const ROUNDS: usize = 3;

impl Storm {
    /// Makes deliveries of most exclusive tasks with several stops. Each fills a robot or half of it. Half of them have the
    /// default `on_loss`, and the others [retry](OnLoss::Retry) or [ask](OnLoss::Ask).
    #[must_use]
    pub fn with_loads(mut self) -> Self {
        let (mut random, mut drops) = (Random::new(self.seed ^ STREAM), Random::new(!self.seed));
        for robot in &mut self.robots {
            let mut spec = RobotSpec::from(robot.clone());
            spec.capacity = vec![CAPACITY];
            *robot = Robot::new(spec).expect("valid");
        }
        for (_, task) in &mut self.tasks {
            let last = task.stops().len() - 1;
            if last == 0 || task.assurance() != Assurance::Exclusive || random.chance(0.3) {
                continue;
            }
            let mut spec = TaskSpec::from(task.clone());
            let load = Load::new(&[CAPACITY / f64::from(1 + random.below(2))]).expect("valid");
            let pickup = random.below(last as u32) as usize;
            // A stop may follow the drop, so that another robot can go on after finished picks and drops.
            let drop = if drops.chance(0.5) { last } else { pickup + 1 };
            (spec.stops[pickup].load, spec.stops[drop].load) = (load, Load::ZERO - load);
            spec.on_loss = random.pick(&[OnLoss::Retry, OnLoss::Resume, OnLoss::Resume, OnLoss::Ask]);
            *task = task.with_spec(spec).expect("valid");
        }
        self
    }

    /// Lets each task with the default `on_loss` go through its stops three times, so that robots are often lost between
    /// finished picks, drops and actions. Half of the tasks without a load are [independent](OnLoss::Independent).
    #[must_use]
    pub fn with_rounds(mut self) -> Self {
        let tasks = self.tasks.iter_mut().map(|(_, task)| task);
        for (k, task) in tasks
            .filter(|task| task.is_done_once() && task.team().is_empty())
            .enumerate()
        {
            let mut spec = TaskSpec::from(task.clone());
            spec.stops = spec.stops.repeat(ROUNDS);
            if k % 2 == 0 && !task.has_load() {
                spec.on_loss = OnLoss::Independent;
            }
            *task = task.with_spec(spec).expect("valid");
        }
        self
    }
}
