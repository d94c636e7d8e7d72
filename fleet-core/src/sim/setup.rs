use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::clock::Clock;
use super::mishap::{Command, Mishap};
use super::network::{Faults, Partition, Sites, Spike, Topology};
use crate::config::Config;
use crate::ids::{NodeId, RobotId};
use crate::invalid::{Invalid, Problem};
use crate::place::Place;
use crate::robot::Robot;
use crate::sorted::SortedSet;
use crate::task::Task;
use crate::time::Time;
use crate::travel::{PlaceError, Travel};

/// The tasks of a simulation, and when the simulation submits them.
#[derive(Clone, Debug)]
pub enum Arrivals {
    /// Each task is submitted at its own time after the start.
    Timed(Vec<(Duration, Task)>),
    /// Tasks are submitted in order. As soon as one ends, the next one follows, so that the number of open tasks stays
    /// the same.
    Pool {
        /// Number of tasks that are submitted and have not ended, as long as there are enough.
        open: usize,
        /// All tasks, in the order in which they are submitted.
        tasks: Vec<Task>,
    },
}

/// A robot that breaks down: its process dies, and its body stops where it is.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Breakdown {
    /// The robot that breaks down.
    pub robot: RobotId,
    /// Simulated time of the breakdown.
    pub at: Time,
    /// Time until the robot is up again, without its memory; `None` if it never is.
    pub repair: Option<Duration>,
}

/// Everything that a simulation starts from.
pub struct Setup {
    /// Settings of all nodes.
    pub config: Config,
    /// The map, or another source of the ways and distances between places.
    pub travel: Box<dyn Travel>,
    /// The robots, at the places where they start.
    pub robots: Vec<Robot>,
    /// The tasks, and when they are submitted.
    pub arrivals: Arrivals,
    /// Which nodes are direct neighbours.
    pub topology: Topology,
    /// Places of nodes that are not robots, for a [radio network](Topology::Radio). A node without a place is a
    /// neighbour of all nodes.
    pub places: BTreeMap<NodeId, Place>,
    /// Delays, losses and other faults of the network.
    pub faults: Faults,
    /// The sites of the nodes, and the faults of the links between sites.
    pub sites: Sites,
    /// Times during which the network is split.
    pub partitions: Vec<Partition>,
    /// Times during which frames take longer.
    pub spikes: Vec<Spike>,
    /// Numbers of frames that the network loses in addition to [`faults`](Setup::faults). Frames are numbered from 0 in
    /// the order of sending, with a number of its own for each receiver.
    pub lose: BTreeSet<u64>,
    /// Robots that break down.
    pub breakdowns: Vec<Breakdown>,
    /// Other faults that hit nodes.
    pub mishaps: Vec<Mishap>,
    /// Orders that people give.
    pub commands: Vec<Command>,
    /// The clocks of nodes whose clock is wrong. All other nodes show the simulated time.
    pub clocks: BTreeMap<NodeId, Clock>,
    /// Time to charge a battery from empty to full. 30 minutes by default.
    pub charging_time: Duration,
    /// Seed of all random choices. 1 by default.
    pub seed: u64,
}

impl Setup {
    /// Creates a setup with these robots and tasks, without faults. All nodes are neighbours, on a good network.
    pub fn new(config: Config, travel: Box<dyn Travel>, robots: Vec<Robot>, arrivals: Arrivals) -> Self {
        Setup {
            config,
            travel,
            robots,
            arrivals,
            topology: Topology::Full,
            places: BTreeMap::new(),
            faults: Faults::default(),
            sites: Sites::default(),
            partitions: Vec::new(),
            spikes: Vec::new(),
            lose: BTreeSet::new(),
            breakdowns: Vec::new(),
            mishaps: Vec::new(),
            commands: Vec::new(),
            clocks: BTreeMap::new(),
            charging_time: Duration::from_secs(1800),
            seed: 1,
        }
    }

    pub(super) fn check(&self) -> Result<(), SetupError> {
        self.config.check()?;
        self.faults.check().map_err(|invalid| invalid.within("faults"))?;
        if self.robots.is_empty() {
            return Err(SetupError::NoRobots);
        }
        let mut ids = SortedSet::new();
        for robot in &self.robots {
            let id = robot.id();
            if !ids.insert(id) {
                return Err(SetupError::SameId(id));
            }
            self.travel
                .check(robot.pose().place)
                .map_err(|error| SetupError::Place(id, error))?;
        }
        let stranger = |breakdown: &&Breakdown| !ids.contains(&breakdown.robot);
        if let Some(breakdown) = self.breakdowns.iter().find(stranger) {
            return Err(SetupError::NoSuchRobot(breakdown.robot));
        }
        let there = |node: &NodeId| ids.contains(&node.robot()) || self.config.witnesses.contains(node);
        if let Some(mishap) = self.mishaps.iter().find(|mishap| !there(&mishap.node)) {
            return Err(SetupError::NoSuchNode(mishap.node));
        }
        let topology = self.topology.check(there);
        topology.map_err(|invalid| invalid.within("topology"))?;
        let sites = self.sites.check(there);
        sites.map_err(|invalid| invalid.within("sites"))?;
        for (node, place) in &self.places {
            let field = format!("places[{node}]");
            if ids.contains(&node.robot()) {
                let problem = Problem::Other("must not be given: a robot is where its body is");
                return Err(Invalid::new(field, problem).into());
            }
            if !there(node) {
                return Err(Invalid::new("places", Problem::Unknown(node.to_string())).into());
            }
            place.check().map_err(|invalid| invalid.within(field))?;
        }
        Ok(())
    }
}

/// Why a simulation cannot start.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum SetupError {
    /// A value of the setup is invalid.
    #[error(transparent)]
    Config(#[from] Invalid),
    /// The setup has no robots.
    #[error("robots: must not be empty")]
    NoRobots,
    /// Two robots have this id.
    #[error("robots: {0} is the id of two nodes")]
    SameId(RobotId),
    /// This robot starts at a place where no robot can be.
    #[error("robots: {0} {1}")]
    Place(RobotId, PlaceError),
    /// A breakdown names this robot, which the setup does not have.
    #[error("breakdowns: there is no robot {0}")]
    NoSuchRobot(RobotId),
    /// A mishap names this node, which the setup does not have.
    #[error("mishaps: there is no node {0}")]
    NoSuchNode(NodeId),
}
