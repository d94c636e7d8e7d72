//! A fleet, its tasks and its mishaps, from one number.

use std::collections::BTreeMap;
use std::time::Duration;

use super::clock::Clock;
use super::mishap::{Command, Mishap, Trouble, Wish};
use super::network::{Faults, Partition, Spike, Topology};
use super::setup::{Arrivals, Breakdown, Setup};
use crate::config::Config;
use crate::ids::NodeId;
use crate::regime::Strategy;
use crate::robot::Robot;
use crate::sorted::SortedSet;
use crate::task::Task;
use crate::time::Time;
use crate::travel::Euclidean;

/// The size of a storm, and the kind of its fleet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Scale {
    /// Number of robots.
    pub robots: u32,
    /// Number of witnesses.
    pub witnesses: u32,
    /// Number of tasks.
    pub tasks: u32,
    /// Number of teams that are formed from these tasks. Each team has two or three tasks.
    pub teams: u32,
    /// `true` if the witnesses are robots, `false` if they are coordinators.
    pub among_robots: bool,
    /// Strategy of the fleet. If it is not [`Strategy::Centralized`], the storm also draws a topology, links that fade,
    /// and changes of the strategy.
    pub strategy: Strategy,
}

impl Scale {
    /// Eight robots, three witnesses, thirty tasks.
    pub const SMALL: Scale = Scale {
        robots: 8,
        witnesses: 3,
        tasks: 30,
        teams: 0,
        among_robots: false,
        strategy: Strategy::Centralized,
    };

    /// Fifty robots, three witnesses, two hundred tasks.
    pub const LARGE: Scale = Scale {
        robots: 50,
        tasks: 200,
        ..Scale::SMALL
    };
}

/// No mishap begins later than this, in seconds.
pub(super) const LAST: f64 = 60.0;
/// By when what can be mended is mended.
pub(super) const MENDED: f64 = 90.0;
/// From when nothing is broken or cut off any more, and the network is good.
pub(super) const CALM: f64 = 110.0;

/// A fleet, its tasks and its faults, drawn from one seed. [`run_storm`](super::trial::run_storm) runs it.
///
/// Half of the faults are drawn evenly from their ranges, half are at the ends of their ranges.
#[derive(Clone, Debug)]
pub struct Storm {
    /// The seed that the storm was drawn from.
    pub seed: u64,
    /// The size of the storm.
    pub scale: Scale,
    /// Settings of all nodes.
    pub config: Config,
    /// The robots, at the places where they start.
    pub robots: Vec<Robot>,
    /// The tasks, each with the time from the start until it is submitted.
    pub tasks: Vec<(Duration, Task)>,
    /// Delays, losses and other faults of the network until the [calm](Storm::calm).
    pub faults: Faults,
    /// Which nodes are direct neighbours until the [calm](Storm::calm). From then on all nodes are.
    pub topology: Topology,
    /// Times during which the network is split.
    pub partitions: Vec<Partition>,
    /// Times during which frames take longer.
    pub spikes: Vec<Spike>,
    /// Robots that break down.
    pub breakdowns: Vec<Breakdown>,
    /// Other faults that hit nodes.
    pub mishaps: Vec<Mishap>,
    /// Orders that people give.
    pub commands: Vec<Command>,
    /// The clocks of nodes whose clock is wrong.
    pub clocks: BTreeMap<NodeId, Clock>,
}

impl Storm {
    /// Returns the simulated time at which the calm begins. From then on the network is good, and all faults are over,
    /// except for nodes that never return.
    pub fn calm(&self) -> Time {
        Time::from_secs(CALM as u64)
    }

    /// Returns the simulated time by which every task must have ended. Until then a single robot could do all tasks,
    /// one after the other.
    pub fn end(&self) -> Time {
        self.calm() + Duration::from_secs(100 + 90 * u64::from(self.scale.tasks))
    }

    /// Returns the setup of a simulation with this storm. Its network does not get better by itself at the
    /// [calm](Self::calm): [`run_storm`](super::trial::run_storm) sees to that.
    pub fn setup(&self) -> Setup {
        let mut setup = Setup::new(
            self.config.clone(),
            Box::new(Euclidean),
            self.robots.clone(),
            Arrivals::Timed(self.tasks.clone()),
        );
        setup.faults = self.faults;
        setup.topology = self.topology.clone();
        setup.partitions = self.partitions.clone();
        setup.spikes = self.spikes.clone();
        setup.breakdowns = self.breakdowns.clone();
        setup.mishaps = self.mishaps.clone();
        setup.commands = self.commands.clone();
        setup.clocks = self.clocks.clone();
        setup.charging_time = Duration::from_secs(60);
        setup.seed = self.seed;
        setup
    }

    pub(super) fn add_mishap(&mut self, node: NodeId, at: Time, what: Trouble) {
        self.mishaps.push(Mishap { node, at, what });
    }

    pub(super) fn add_command(&mut self, at: Time, what: Wish) {
        self.commands.push(Command { at, what });
    }

    pub(super) fn nodes(&self) -> Vec<NodeId> {
        let robots = self.robots.iter().map(|robot| robot.id().node());
        let all: SortedSet<NodeId> = self.config.witnesses.iter().copied().chain(robots).collect();
        all.into_iter().collect()
    }
}
