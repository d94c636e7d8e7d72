//! Fault injection of human errors: storms in which processes, folders and settings are not as they should be.

mod copies;
mod draw;
mod run;
mod state;
mod swaps;

use std::collections::BTreeMap;
use std::time::Duration;

use super::happening::Observer;
use super::storm::Storm;
use super::trial::{self, Case, Parts, Verdict, shrink_parts};
use crate::config::Config;
use crate::ids::NodeId;
use crate::ledger::LeaseTerms;
use crate::time::Time;

pub(super) use state::HumanErrors;

/// A storm that also injects human errors: people lose or mix up data folders, start a process twice, or change the
/// settings of a node. The nodes [ask](crate::Node::joining) the others before they take part.
///
/// # Example
/// ```
/// use fleet_core::sim::{Astray, Scale, Storm};
///
/// let storm = Astray::draw(Storm::draw(3, Scale::SMALL));
/// assert!(storm.run_storm(&mut ()).violation.is_none());
/// ```
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Astray {
    /// The fleet, its tasks and all faults that are not mistakes of people.
    pub storm: Storm,
    /// Whether nodes ask the others before they take part. If `false`, only the storm is run, without the fields below.
    pub asks: bool,
    /// Nodes that start with settings that differ from those of the fleet.
    pub odd: BTreeMap<NodeId, Odd>,
    /// Mistakes that people make during the run.
    pub incidents: Vec<Incident>,
    /// Whether the fleet [replaces its witnesses](crate::Succession), with little patience. Witnesses then also hand over,
    /// and die between the two steps. Use this without `incidents`.
    pub replaces_witnesses: bool,
}

/// How the settings of a node differ from those of its fleet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Odd {
    /// The node has leases of 30 s.
    Lease,
    /// The node has a shorter `heartbeat` and a shorter `suspicion`.
    Heartbeat,
    /// The node has the same witnesses in another order.
    Order,
}

/// A mistake that people make with one node at a given time. The simulation leaves out a mistake after which too many
/// witnesses would be without their memory (A5).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Incident {
    /// The node that people make the mistake with.
    pub node: NodeId,
    /// Simulated time of the mistake.
    pub at: Time,
    /// The kind of mistake.
    pub what: Slip,
}

impl Incident {
    /// Creates the mistake `what` with `node` at the simulated time `at`.
    pub const fn new(node: NodeId, at: Time, what: Slip) -> Self {
        Incident { node, at, what }
    }
}

/// A mistake that people can make with a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Slip {
    /// The process of the node dies, and starts again without its data folder.
    Folder {
        /// Time until the process starts again.
        restart: Duration,
        /// Restart count with which the process starts again.
        boot: u32,
    },
    /// A second process with the same name starts on another machine. Later one of the two is stopped for good.
    Twin {
        /// Restart count of the second process, which has no data folder. `None` if it has a copy of the first one's
        /// data folder.
        boot: Option<u32>,
        /// Time from the start of the second process until one of the two is stopped.
        until: Duration,
        /// `true` if the first process is stopped, `false` if the second one is. If the fleet needs the memory of one
        /// of them, that process stays in any case.
        first: bool,
    },
    /// The process of a witness is stopped, and starts again with the data folder of another site.
    Swap {
        /// Time until the process starts again.
        restart: Duration,
        /// Time from then until a person empties the folder.
        until: Duration,
    },
    /// The process of the node is stopped, and starts again with other settings.
    Settings {
        /// Time until the process starts again.
        restart: Duration,
        /// How the new settings differ from those of the fleet; `None` if they are the same.
        odd: Option<Odd>,
    },
    /// Only the other witnesses reach this witness, and it reaches only them.
    Unreached {
        /// Time until the robots reach it again.
        until: Duration,
    },
    /// All witnesses are stopped, whichever node the incident names, and start again from copies of their data folders.
    /// They wait until a person trusts the copies.
    Copies {
        /// Time until the processes start again.
        restart: Duration,
        /// Time from then until the person trusts the copies, and restarts the processes.
        trust: Duration,
    },
}

impl Odd {
    /// The settings of a node, if those of its fleet are `config`. `None` if they would not be valid.
    pub(super) fn settings(self, config: &Config) -> Option<Config> {
        let mut odd = config.clone();
        match self {
            Odd::Lease => {
                let terms = LeaseTerms::new(Duration::from_secs(30), config.lease.drift());
                odd.lease = terms.unwrap_or(config.lease);
            }
            Odd::Heartbeat => {
                odd.heartbeat = config.heartbeat.mul_f64(0.7);
                odd.suspicion = config.suspicion.mul_f64(0.8);
            }
            Odd::Order => odd.witnesses.rotate_left(1),
        }
        odd.check().is_ok().then_some(odd)
    }
}

/// A storm without mistakes of people, whose nodes do not ask.
impl From<Storm> for Astray {
    fn from(storm: Storm) -> Self {
        Astray {
            storm,
            asks: false,
            odd: BTreeMap::new(),
            incidents: Vec::new(),
            replaces_witnesses: false,
        }
    }
}

impl Case for Astray {
    fn sift(&mut self, parts: &mut Parts<'_>) {
        self.storm.sift(parts);
        self.odd
            .retain(|node, odd| parts.keeps("settings", &format_args!("{node:?}, {odd:?}")));
        parts.list("incident", &mut self.incidents);
    }

    fn run(&self, observer: &mut dyn Observer) -> Verdict {
        self.run_storm(observer)
    }
}

impl Astray {
    /// Returns `storm` in a fleet that [replaces its witnesses](Self::replaces_witnesses). In most such storms nodes ask.
    pub fn replacing_witnesses(storm: Storm) -> Self {
        Astray {
            asks: !storm.seed.is_multiple_of(4),
            replaces_witnesses: true,
            ..storm.into()
        }
    }

    /// Runs the storm and the calm after it. Checks the promises after every step, and stops when one is broken.
    pub fn run_storm(&self, observer: &mut dyn Observer) -> Verdict {
        trial::run_with_human_errors(self, observer)
    }

    /// Lists the parts that can be left out, each with its kind and a description. The parts of the storm come first.
    /// The index of a part is its number for [`without`](Self::without).
    pub fn parts(&self) -> Vec<String> {
        self.clone().leave_out(&[])
    }

    /// Returns a copy without these parts, which are given by their index in [`parts`](Self::parts). Other numbers have
    /// no effect.
    #[must_use]
    pub fn without(&self, parts: &[usize]) -> Self {
        let mut less = self.clone();
        less.leave_out(parts);
        less
    }

    /// Finds the parts that a failure does not need: `fails` returns whether a smaller storm still fails. Returns the
    /// numbers of these parts, for [`without`](Self::without).
    ///
    /// Calls `progress` after each attempt, with the number of parts that are left out so far and the number of all
    /// parts.
    pub fn shrink_where(
        &self,
        mut fails: impl FnMut(&Astray) -> bool,
        progress: impl FnMut(usize, usize),
    ) -> Vec<usize> {
        shrink_parts(self.parts().len(), |out| fails(&self.without(out)), progress)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Scale;

    #[test]
    fn each_part_can_be_left_out() {
        let storms = (0..20).map(|seed| Astray::draw(Storm::draw(seed, Scale::SMALL)));
        let mut incidents = 0;
        for storm in storms {
            let parts = storm.parts();
            incidents += storm.incidents.len();
            for out in trial::parts(&storm.storm).len()..parts.len() {
                let text = |part: &String| part.split_once(": ").map(|(_, text)| text.to_owned());
                let left: Vec<_> = storm.without(&[out]).parts().iter().map(text).collect();
                let mut expected: Vec<_> = parts.iter().map(text).collect();
                expected.remove(out);
                assert_eq!(left, expected);
            }
            let none = storm.without(&(0..parts.len()).collect::<Vec<_>>());
            assert!(none.incidents.is_empty() && none.odd.is_empty());
        }
        assert!(incidents > 20);
    }
}
