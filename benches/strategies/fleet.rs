//! The robots and tasks of all runs of a seed, and what the runs have in common.

use std::time::Duration;

use fleet_core::pattern::LinkBudget;
use fleet_core::sim::{Fading, Faults, Setup};
use fleet_core::{NodeId, Place, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec};
use fleet_simulator::run::{Choices, ObjectiveChoice, UrgencyChoice};
use fleet_simulator::scenario::{Floor, NamedRobot, Scenario, TimedTask};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde::Serialize;

use crate::args::Args;
use crate::case::{Case, seconds, shown};

/// Side of the square of this many robots, in metres; its area grows with them.
const SIDE: f64 = 100.0;
const ON_SIDE: f64 = 50.0;
/// Shortest and longest visit, in milliseconds.
const SERVICE: (u64, u64) = (2_000, 8_000);
/// Time that nodes take between a question and its answer.
const STEP: Duration = Duration::from_millis(20);
/// The first of the witnesses that are no robots.
pub(crate) const APART: u128 = 0xc000_0000_0000_0000_0000_0000_0000_0001;

/// What is the same in all runs. As JSON, it is the settings of the results.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Fleet {
    pub(crate) tasks_per_robot: usize,
    pub(crate) witnesses: usize,
    pub(crate) among_robots: bool,
    /// How many tasks a robot may be planned, as a multiple of the average.
    #[serde(skip)]
    room: f64,
    /// Whether all times follow from the losses.
    #[serde(skip)]
    fit: bool,
    #[serde(serialize_with = "shown")]
    pub(crate) objective: ObjectiveChoice,
    #[serde(serialize_with = "shown")]
    pub(crate) priority: UrgencyChoice,
    #[serde(serialize_with = "seconds")]
    pub(crate) duration: Duration,
    /// Of the search for the plan.
    pub(crate) plan_rounds: u64,
    pub(crate) seeds: Vec<u64>,
}

impl Fleet {
    pub(crate) fn new(args: &Args) -> Self {
        let (seeds, plan_rounds) = match (args.quick, args.full) {
            (true, _) => (1, 5_000),
            (_, true) => (10, 50_000),
            _ => (3, 50_000),
        };
        let minisum = || "minisum".parse().expect("it is a preset");
        Fleet {
            tasks_per_robot: args.tasks_per_robot.unwrap_or(10),
            witnesses: args.witnesses.unwrap_or(3),
            among_robots: args.among_robots,
            room: args.room,
            fit: args.fit,
            objective: args.objective.clone().unwrap_or_else(minisum),
            priority: args.urgency.unwrap_or(UrgencyChoice::Classes),
            duration: args.duration.unwrap_or(Duration::from_secs(1800)),
            plan_rounds: args.plan_rounds.unwrap_or(plan_rounds),
            seeds: args.seeds(seeds),
        }
    }

    pub(crate) fn tasks(&self, robots: usize) -> usize {
        robots * self.tasks_per_robot
    }

    /// This many robots and their tasks, drawn from a seed.
    pub(crate) fn scenario(&self, robots: usize, seed: u64) -> Scenario {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let side = SIDE * (robots as f64 / ON_SIDE).sqrt();
        let mut place = || {
            let [x, y] = [(); 2].map(|()| side * random.random::<f64>());
            (Place::at(x, y), random.random_range(SERVICE.0..=SERVICE.1))
        };
        let robots = (1..=robots as u128).map(|id| {
            let robot = Robot::new(RobotSpec::new(RobotId::from_u128(id), place().0));
            NamedRobot {
                name: id.to_string(),
                robot: robot.expect("nothing of it is drawn but its place"),
            }
        });
        let robots: Vec<NamedRobot> = robots.collect();
        let tasks = (1..=self.tasks(robots.len()) as u128).map(|id| {
            let (place, service) = place();
            let stop = Stop::at(place).lasting(Duration::from_millis(service));
            let task = Task::new(TaskSpec::new(TaskId::from_u128(id), vec![stop]));
            TimedTask {
                at: Duration::ZERO,
                task: task.expect("it has one stop"),
                name: id.to_string(),
            }
        });
        let (width, height, tasks) = (side, side, tasks.collect());
        Scenario {
            seed,
            ..Scenario::calm("", Floor::Open { width, height }, robots, tasks)
        }
    }

    /// The simulation of one case and seed.
    pub(crate) fn setup(&self, case: &Case, seed: u64) -> Setup {
        let choices = Choices {
            topology: Some(case.topology.clone()),
            fading: Some(case.fading),
            loss: Some(case.loss),
            ..case.strategy.choices(self.priority, &self.objective)
        };
        let mut scenario = self.scenario(case.robots, seed);
        let apart = case.arrivals / scenario.tasks.len() as u32;
        for (k, timed) in (0..).zip(&mut scenario.tasks) {
            timed.at = apart * k;
        }
        let mut setup = choices.setup(&scenario);
        setup.config.witnesses = self.witnesses(case.robots);
        setup.config.settle = case.settle;
        if self.fit {
            let fits = link(case, &Faults::default()).apply(&mut setup.config);
            fits.expect("its times and shares are in their ranges");
        }
        setup.config.limits.bundle = case.bundle;
        setup.config.room = self.room.into();
        setup
    }

    /// Some of the robots, the same way apart from each other in their order; or other nodes.
    fn witnesses(&self, robots: usize) -> Vec<NodeId> {
        let numbers = 0..self.witnesses;
        if self.among_robots {
            let robot = |k: usize| (2 * k + 1) * robots / (2 * self.witnesses);
            numbers.map(|k| NodeId::from_u128(robot(k) as u128 + 1)).collect()
        } else {
            numbers.map(|k| NodeId::from_u128(APART + k as u128)).collect()
        }
    }
}

/// What is known of the links of a case. Where losses hang together, five times as long as they do on average is the
/// longest that nothing gets through.
fn link(case: &Case, delays: &Faults) -> LinkBudget {
    let together = match case.fading {
        Fading::Independent => Duration::ZERO,
        Fading::GilbertElliott { burst } => burst,
        Fading::Rayleigh { coherence } => coherence,
    };
    LinkBudget {
        round_trip: delays.delay_max * 2 + STEP,
        loss: case.loss.min(0.5),
        outage: together * 5,
        ..LinkBudget::SITE
    }
}
