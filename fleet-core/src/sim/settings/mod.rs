//! Storms for the [settings of the fleet](crate::settings) and the store below them.
//!
//! Writers at all witnesses set, stage, promote and roll back at the same time. Meanwhile the network splits, nodes
//! crash and lose their journals, and the witnesses change.
//!
//! | promise | |
//! |---|---|
//! | C1 | A version has the same content everywhere, and builds on the one before. An acknowledged change is in it, a refused one is not. |
//! | C2 | A node that keeps its journal never returns to an older version. |
//! | C3 | A robot runs exactly the values of one version, and a staged one only if it is in the group. |
//! | C4 | When the faults end, a change succeeds, and all robots run it and report it. |
//! | C5 | The leader gives a version on trial to the next group only after a robot of its group, and each that was not ill before, was healthy on it for the stated time. A rollback restores exactly the values from before. |
//! | C6 | When the faults end, every trial ends: a good version reaches all robots, and a bad one is rolled back. |
//!
//! In every third storm, a second fleet goes through such faults with versions on trial.

mod storm;
mod trials;
mod writers;

use std::time::Duration;

use rand::rngs::Xoshiro256PlusPlus as Random;

use super::Violation;
use super::cluster::Cluster;
use super::trial::Coverage;
use crate::config::Config;
use crate::ids::NodeId;
use crate::time::Time;
use writers::Writers;

/// The first machines are robots.
const ROBOTS: usize = 3;
const MACHINES: usize = 8;
const TICK: Duration = Duration::from_millis(200);
const CALM: Time = Time::from_secs(40);
const END: Time = Time::from_secs(100);

/// Runs the storm of `seed`. Returns the first promise that it breaks, and what happened in it.
pub fn storm(seed: u64) -> (Option<Violation>, Coverage) {
    let mut storm = Storm::draw(seed);
    let mut violation = storm.run().err();
    if violation.is_none() && seed.is_multiple_of(3) {
        storm = Storm {
            coverage: storm.coverage,
            ..Storm::draw(!seed)
        };
        violation = storm.run_trials().err();
    }
    let at = storm.cluster.now;
    (
        violation.map(|(promise, what)| Violation { promise, at, what }),
        storm.coverage,
    )
}

/// A promise, and how it was broken.
type Broken = (&'static str, String);

struct Storm {
    random: Random,
    cluster: Cluster,
    config: Config,
    /// The witnesses that are to take over, until that begins.
    successors: Option<Vec<NodeId>>,
    /// Whether nodes ask before they take part.
    joins: bool,
    /// The chance of a write in each tick.
    writes: f64,
    writers: Writers,
    coverage: Coverage,
}
