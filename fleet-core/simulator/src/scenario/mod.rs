//! What a simulation runs: a floor, robots, tasks and what goes wrong.
//!
//! Times are counted from the start of the run; the [`UtcTime`](fleet_core::UtcTime)s in the tasks are seconds
//! from 0, the start.

mod bundled;
mod check;
mod deployment;
mod draw;
mod faults;
mod floor;
pub(crate) mod generate;
mod labels;
mod links;
mod random;
mod regions;
mod site;
mod toml;
mod traffic;

use std::time::Duration;

use fleet_core::sim::BodyModel;
use fleet_core::{Point, Robot, RobotId, Task, TaskId};

use crate::readers::{Origin, ReadError};

pub use bundled::Bundled;
pub use deployment::Deployment;
pub use faults::{Breakdown, Network, Partition};
pub use floor::Floor;
pub use generate::TaskKind;
pub use links::{TOPOLOGIES, fading_name, topology_name};
pub use site::Site;

pub(crate) use check::check_tasks;
pub(crate) use draw::Area;
pub(crate) use fleet_site::Wrong;
pub(crate) use labels::Labels;
pub(crate) use random::generator;
pub(crate) use regions::Regions;
pub(crate) use toml::operations::Operations;
pub(crate) use toml::{origin_of, read as read_toml};
pub(crate) use traffic::Traffic;

/// All that a run needs to know. The same scenario and seed give the same run.
#[derive(Clone, PartialEq, Debug)]
pub struct Scenario {
    /// The name of the scenario, for headings.
    pub name: String,
    /// Where robots move.
    pub floor: Floor,
    /// The fleet; never empty.
    pub robots: Vec<NamedRobot>,
    /// Where robots charge.
    pub chargers: Vec<Point>,
    /// What has to be done, in the order of submission. Every task can be done by a robot that has what it needs and
    /// can reach it; whether there is time for it is for the run to show.
    pub tasks: Vec<TimedTask>,
    /// When tasks become known.
    pub reveal: Reveal,
    /// When the run ends at the latest; without it, when all tasks are finished.
    pub duration: Option<Duration>,
    /// Where the witnesses are.
    pub deployment: Deployment,
    /// The delays and faults of the network.
    pub network: Network,
    /// When robots are cut off.
    pub partitions: Vec<Partition>,
    /// When robots fail.
    pub breakdowns: Vec<Breakdown>,
    /// The seed of the robots' places, of the random tasks, and of the run.
    pub seed: u64,
    /// What the file asks of the library; the command line may say otherwise.
    pub settings: Settings,
    /// What the reader of the file wants its user to know, for example which keys it ignored.
    pub notes: Vec<String>,
}

/// A robot and its name in files and reports.
#[derive(Clone, PartialEq, Debug)]
pub struct NamedRobot {
    /// The name of the robot, unique in the scenario.
    pub name: String,
    /// The robot at the start of the run.
    pub robot: Robot,
}

/// What the files say of one robot's simulated body.
#[derive(Clone)]
pub(crate) struct OwnBody {
    /// From empty to full.
    pub(crate) charging_time: Option<Duration>,
    /// The level above which its battery takes no charge.
    pub(crate) stops_at: Option<f64>,
    /// How it brakes and turns.
    pub(crate) model: Option<BodyModel>,
    /// What its robot adds to bids. The body is as slow as that says.
    pub(crate) prices: Option<std::sync::Arc<fleet_core::PriceList>>,
}

/// A task and when it becomes known.
#[derive(Clone, PartialEq, Debug)]
pub struct TimedTask {
    /// When the task is submitted, from the start of the run. Zero in a pool.
    pub at: Duration,
    /// The task to submit.
    pub task: Task,
    /// The name of the task, unique in the scenario.
    pub name: String,
}

impl TimedTask {
    /// When the task is both submitted and released.
    pub(crate) fn arrival(&self) -> Duration {
        let release = self.task.release().unwrap_or_default();
        self.at.max(release.since(fleet_core::UtcTime::from_micros(0)))
    }
}

/// When tasks become known.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reveal {
    /// Each task becomes known at its own time.
    Timed,
    /// Tasks become known in order, so that `size` of them are known and unfinished while enough are left.
    Pool {
        /// The number of known, unfinished tasks; at least 1.
        size: usize,
    },
}

/// What a scenario file asks of the library.
#[derive(Clone, Default, PartialEq, Debug)]
pub struct Settings {
    /// The name of the strategy.
    pub strategy: Option<Setting>,
    /// The name of the algorithm that gives tasks to robots.
    pub allocator: Option<Setting>,
    /// The name of the priority scheme.
    pub urgency: Option<Setting>,
    /// Names of the terms of the objective, and their weights (zero or more).
    pub objective: Vec<(Setting, f64)>,
}

/// A word of a scenario file that only the simulator can judge.
#[derive(Clone, PartialEq, Debug)]
pub struct Setting {
    /// The word, as the file has it.
    pub value: String,
    /// Where in the file the word is written.
    pub origin: Origin,
}

impl Setting {
    /// The error that says where the word is written.
    pub fn wrong(&self, message: impl std::fmt::Display) -> ReadError {
        self.origin.clone().wrong(message)
    }
}

impl Scenario {
    /// The warehouse that the simulator runs when it is given nothing else: 50 robots, 500 tasks, faults.
    pub fn bundled(seed: u64) -> Scenario {
        Bundled::Warehouse.read(Some(seed))
    }

    /// These robots and tasks, all known from the start, while nothing goes wrong.
    pub fn calm(name: &str, floor: Floor, robots: Vec<NamedRobot>, tasks: Vec<TimedTask>) -> Self {
        Scenario {
            name: name.to_owned(),
            floor,
            robots,
            chargers: Vec::new(),
            tasks,
            reveal: Reveal::Timed,
            duration: None,
            deployment: Deployment::default(),
            network: Network::default(),
            partitions: Vec::new(),
            breakdowns: Vec::new(),
            seed: 0,
            settings: Settings::default(),
            notes: Vec::new(),
        }
    }

    /// From when no robot is cut off or under repair any more.
    pub(crate) fn last_repair(&self) -> Duration {
        let healed = self.partitions.iter().map(|cut| cut.until);
        let repaired = |event: &Breakdown| event.at.saturating_add(event.repair_after.unwrap_or_default());
        let ends = healed.chain(self.breakdowns.iter().map(repaired));
        ends.max().unwrap_or_default()
    }

    /// The name of a robot.
    pub fn robot_name(&self, id: RobotId) -> Option<&str> {
        let found = self.robots.iter().find(|named| named.robot.id() == id);
        found.map(|named| named.name.as_str())
    }

    /// The name of a task.
    pub fn task_name(&self, id: TaskId) -> Option<&str> {
        let found = self.tasks.iter().find(|timed| timed.task.id() == id);
        found.map(|timed| timed.name.as_str())
    }
}
