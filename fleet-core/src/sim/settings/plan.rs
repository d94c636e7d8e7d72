//! What is drawn for one fleet of a storm before it runs.

use std::ops::Range;
use std::time::Duration;

use rand::{RngExt, SeedableRng};

use super::{CALM, MACHINES, Random};
use crate::config::Config;
use crate::ids::NodeId;
use crate::sim::cluster::Cluster;
use crate::sim::trial::Parts;
use crate::sim::{Clock, Direction, Faults, Network, Partition, Topology};
use crate::time::Time;

const SECONDS: usize = (CALM.as_micros() / 1_000_000) as usize;

#[derive(Clone, Debug)]
pub(super) struct Plan {
    /// Crashes and writes depend on the state of the fleet, so the run draws them from this.
    pub(super) random: Random,
    pub(super) config: Config,
    /// The witnesses that are to take over, until that begins.
    pub(super) successors: Option<Vec<NodeId>>,
    /// Whether nodes ask before they take part.
    pub(super) joins: bool,
    /// The chance of a write in each tick.
    pub(super) writes: f64,
    /// The seconds before the calm in which nodes may crash, and those in which they may write.
    pub(super) crashes_in: Seconds,
    pub(super) writes_in: Seconds,
    clocks: Vec<Clock>,
    faults: Faults,
    partitions: Vec<Partition>,
    network_seed: u64,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Seconds([bool; SECONDS]);

impl Seconds {
    pub(super) fn has(&self, now: Time) -> bool {
        self.0[(now.as_micros() / 1_000_000) as usize]
    }
}

fn ids(machines: Range<usize>) -> Vec<NodeId> {
    machines.map(|at| NodeId::from_u128(at as u128 + 1)).collect()
}

fn draw_partition(random: &mut Random) -> Partition {
    let from = Time::from_micros(random.random_range(0..CALM.as_micros()));
    let until = CALM.min(from + Duration::from_millis(random.random_range(300..12_000)));
    let mut nodes = ids(0..MACHINES);
    nodes.retain(|_| random.random_bool(0.3));
    let direction = [Direction::Both, Direction::In, Direction::Out][random.random_range(0..3)];
    Partition::new(from..until, nodes, direction)
}

impl Plan {
    pub(super) fn draw(seed: u64) -> Self {
        let mut random = Random::seed_from_u64(seed);
        let clock = |_| Clock {
            offset: Duration::from_secs(random.random_range(0..1000)),
            ppm: random.random_range(-900..900),
        };
        let clocks = (0..MACHINES).map(clock).collect();
        let (witnesses, successors) = match random.random_range(0..10) {
            0 => (3..4, Some(4..7)),
            1 => (3..6, Some(5..8)),
            2 => (3..6, Some(5..6)),
            3 => (3..8, None),
            4 => (0..3, None),
            _ => (3..6, None),
        };
        Plan {
            faults: Faults {
                delay_max: Duration::from_millis(random.random_range(5..150)),
                loss: random.random_range(0.0..0.4),
                duplicate: 0.1,
                reorder: 0.1,
                ..Faults::default()
            },
            partitions: (0..random.random_range(0..8))
                .map(|_| draw_partition(&mut random))
                .collect(),
            network_seed: random.random(),
            config: Config {
                witnesses: ids(witnesses),
                ..Config::new(NodeId::default())
            },
            joins: successors.is_none() && random.random_bool(0.5),
            successors: successors.map(ids),
            writes: random.random_range(0.02..0.6),
            crashes_in: Seconds([true; SECONDS]),
            writes_in: Seconds([true; SECONDS]),
            clocks,
            random,
        }
    }

    /// `fleet` tells the parts of two plans apart.
    pub(super) fn sift(&mut self, fleet: usize, parts: &mut Parts<'_>) {
        parts.list("partition", &mut self.partitions);
        parts.network(&mut self.faults);
        if !parts.keeps("clocks", &format_args!("of fleet {fleet} are wrong")) {
            self.clocks.fill(Clock::default());
        }
        parts.option("change of witnesses", &mut self.successors);
        for (kind, seconds) in [("crashes", &mut self.crashes_in), ("writes", &mut self.writes_in)] {
            for (second, stays) in seconds.0.iter_mut().enumerate().filter(|(_, stays)| **stays) {
                *stays = parts.keeps(kind, &format_args!("of fleet {fleet} in second {second}"));
            }
        }
    }

    pub(super) fn cluster(&self) -> Cluster {
        let network = Network::new(self.faults, Topology::default(), self.network_seed);
        Cluster::new(
            network.with_partitions(self.partitions.clone()),
            self.clocks.clone(),
        )
    }
}
