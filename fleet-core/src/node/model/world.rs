//! A small world: its nodes, the frames that its network carries, and what else happens in it.

use std::time::Duration;

use super::content::Content;
use crate::config::Config;
use crate::ids::NodeId;
use crate::ledger::LeaseTerms;
use crate::place::Place;
use crate::resource::{Kind, Resource};
use crate::time::Time;

/// Seconds of real time after which a lease has ended at the robot, and its guard at the witness.
pub const LEASE: u64 = 8;
pub(super) const DOCUMENT: &str = "shared/text";
pub(super) const RESOURCE: &str = "door";

/// The place of a node in its world. The witnesses come first.
pub type Index = usize;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Input {
    /// A witness adds this letter to the version of the document that it knows.
    Write(char),
    /// A robot asks for the resource, and asks again whenever it loses it.
    Ask,
    Release,
    /// A witness takes the task, with its stop this many metres away.
    Submit(u8),
    /// A witness is about to leave.
    HandOver,
    Restart,
    LoseDisk,
    /// This many seconds of real time pass, and the node does what is due.
    Wait(u64),
}

/// One step of a script.
#[derive(Clone, Copy, Debug)]
pub enum Step {
    At(Index, Input),
    /// This many seconds of real time pass for all nodes.
    Wait(u64),
    /// In a prelude: these nodes hear what they have sent to each other, and the answers. The frames may still arrive again.
    Deliver(&'static [Index]),
    /// No frame that was sent so far arrives any more.
    DropFrames,
    /// In a prelude: the same, and of later frames only these arrive. A long prelude needs more kinds than a search can afford.
    Narrow(Carries),
}

/// Whether a frame from the first node to the second can arrive.
pub type Carries = fn(Index, Index, &Content) -> bool;

#[derive(Clone)]
pub struct World {
    pub name: &'static str,
    pub witnesses: usize,
    pub robots: usize,
    /// The capacity of the resource. With 0 the site has none.
    pub capacity: u32,
    pub carries: Carries,
    /// What has happened before the search begins.
    pub prelude: Vec<Step>,
    /// Each script keeps its own order. The search mixes them in every way.
    pub scripts: Vec<Vec<Step>>,
    /// What must happen in some order of events, or the world is too small to prove anything.
    pub shows: Vec<&'static str>,
}

impl World {
    pub const fn nodes(&self) -> usize {
        self.witnesses + self.robots
    }

    pub fn can_arrive(&self, from: Index, to: Index, content: &Content) -> bool {
        let mut steps = self.prelude.iter().chain(self.scripts.iter().flatten());
        let has_task = steps.any(|step| matches!(step, Step::At(_, Input::Submit(_))));
        let is_needed = match content {
            Content::Ledger(_) => has_task || self.has_succession(),
            Content::Robot => self.has_succession(),
            _ => true,
        };
        is_needed && (self.carries)(from, to, content)
    }

    /// Whether the fleet replaces its witnesses: it does if one of them leaves.
    pub(super) fn has_succession(&self) -> bool {
        self.prelude
            .iter()
            .any(|step| matches!(step, Step::At(_, Input::HandOver)))
    }

    pub(super) fn config(&self) -> Config {
        let mut config = Config::new(id(0));
        config.witnesses = (0..self.witnesses).map(id).collect();
        // A millisecond less than `LEASE` by the slowest clock, so that the guard too ends within `LEASE`.
        config.lease = LeaseTerms::new(Duration::from_millis(750 * LEASE - 1), 0.25).unwrap();
        config.stopping = Duration::from_millis(100);
        config.suspicion = Duration::from_secs(20);
        if self.capacity > 0 {
            let mut door = Resource::new(RESOURCE, Kind::Door);
            (door.capacity, door.stops) = (self.capacity, vec![Place::at(9.0, 9.0)]);
            config.resources = vec![door];
        }
        config
    }

    /// Reads the clock of a node after this many `seconds` of real time.
    ///
    /// Witnesses run as fast as is allowed and robots as slowly, which is the worst for a lease. Later nodes are behind,
    /// so that a higher ballot can have an earlier date.
    pub(super) fn clock(&self, node: Index, seconds: u64) -> Time {
        let rate = if node < self.witnesses { 1_250 } else { 750 };
        Time::from_secs(100 * (self.nodes() - node) as u64) + Duration::from_millis(rate * seconds)
    }
}

pub const fn id(node: Index) -> NodeId {
    NodeId::from_u128(node as u128 + 1)
}
