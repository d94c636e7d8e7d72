use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use crate::ids::NodeId;
use crate::time::Time;

/// A time during which the network is split in two. Frames between the two sides are lost, in one direction or in both.
#[derive(Clone, PartialEq, Debug)]
pub struct Partition {
    /// Simulated time at which the partition begins.
    pub from: Time,
    /// Simulated time at which the partition heals.
    pub until: Time,
    /// The nodes on one side, which are cut off. All other nodes are on the other side.
    pub nodes: BTreeSet<NodeId>,
    /// Which frames between the two sides are lost.
    pub direction: Direction,
}

/// Which frames are lost in a [`Partition`].
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub enum Direction {
    /// All frames between the two sides.
    #[default]
    Both,
    /// Frames to the nodes that are cut off. Frames from these nodes still arrive.
    In,
    /// Frames from the nodes that are cut off. Frames to these nodes still arrive.
    Out,
}

impl Partition {
    pub(in crate::sim) fn new(
        during: Range<Time>,
        nodes: impl IntoIterator<Item = NodeId>,
        direction: Direction,
    ) -> Self {
        Partition {
            from: during.start,
            until: during.end,
            nodes: nodes.into_iter().collect(),
            direction,
        }
    }

    fn swallows(&self, from: NodeId, to: NodeId) -> bool {
        let (from, to) = (self.nodes.contains(&from), self.nodes.contains(&to));
        match self.direction {
            Direction::Both => from != to,
            Direction::In => to && !from,
            Direction::Out => from && !to,
        }
    }
}

/// A time during which frames take longer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Spike {
    /// Simulated time at which the spike begins.
    pub from: Time,
    /// Simulated time at which the spike ends.
    pub until: Time,
    /// Delay that is added on each hop of a frame.
    pub extra: Duration,
}

/// All partitions, and which of them there are now.
#[derive(Default, Debug)]
pub(super) struct Partitions {
    all: Vec<Partition>,
    active: Vec<usize>,
    /// When the next one begins or heals.
    next: Time,
}

impl Partitions {
    pub(super) fn new(all: Vec<Partition>) -> Self {
        Partitions {
            all,
            ..Partitions::default()
        }
    }

    pub(super) fn add(&mut self, cut: Partition) -> usize {
        self.all.push(cut);
        self.next = Time::ZERO;
        self.all.len() - 1
    }

    /// Goes on to `now`, and returns whether any may have begun or healed.
    pub(super) fn advance(&mut self, now: Time) -> bool {
        if now < self.next {
            return false;
        }
        let active =
            |(number, cut): (usize, &Partition)| (cut.from <= now && now < cut.until).then_some(number);
        self.active = self.all.iter().enumerate().filter_map(active).collect();
        let edges = self.all.iter().flat_map(|cut| [cut.from, cut.until]);
        self.next = edges.filter(|at| *at > now).min().unwrap_or(Time::NEVER);
        true
    }

    /// Whether a partition separates the two.
    pub(super) fn cut(&self, from: NodeId, to: NodeId) -> bool {
        let mut active = self.active.iter().map(|number| &self.all[*number]);
        active.any(|cut| cut.swallows(from, to))
    }
}
