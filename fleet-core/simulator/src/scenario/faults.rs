use std::time::Duration;

use fleet_core::RobotId;
use fleet_core::sim::{Fading, Faults, Topology};

/// The delays and faults of a simulated network. The default is a perfect network.
#[derive(Clone, Default, PartialEq, Debug)]
pub struct Network {
    /// Which nodes are neighbours.
    pub topology: Topology,
    /// How the losses on a link follow each other.
    pub fading: Fading,
    /// The shortest delay of a message.
    pub min_delay: Duration,
    /// The longest delay of a message that is not held back.
    pub max_delay: Duration,
    /// Share of messages that never arrive, from 0 to 1.
    pub loss: f64,
    /// Share of messages that arrive twice, from 0 to 1.
    pub duplicate: f64,
    /// Share of messages that may be overtaken, from 0 to 1.
    pub reorder: f64,
    /// The faults of messages between robots and servers, if the servers are at another site.
    pub uplink: Option<Faults>,
}

/// Robots that can talk to each other but to nobody else for a while.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Partition {
    /// When the network splits, from the start of the run.
    pub from: Duration,
    /// When the network heals, from the start of the run; after `from`.
    pub until: Duration,
    /// The robots that are cut off; never empty.
    pub robots: Vec<RobotId>,
}

/// A robot that stops working.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Breakdown {
    /// The robot that breaks down.
    pub robot: RobotId,
    /// When the robot breaks down, from the start of the run.
    pub at: Duration,
    /// The time until the robot works again. With `None` it never does.
    pub repair_after: Option<Duration>,
}
