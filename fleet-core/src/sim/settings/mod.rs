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

mod plan;
mod storm;
mod trials;
mod writers;

use std::time::Duration;

use rand::rngs::Xoshiro256PlusPlus as Random;

use super::cluster::Cluster;
use super::trial::{Case, Coverage, Parts, Verdict};
use super::{Observer, Violation};
use crate::config::Config;
use crate::time::Time;
use plan::Plan;
use writers::Writers;

/// The first machines are robots.
const ROBOTS: usize = 3;
const MACHINES: usize = 8;
const TICK: Duration = Duration::from_millis(200);
const CALM: Time = Time::from_secs(40);
const END: Time = Time::from_secs(100);

/// Runs the storm of `seed`. Returns the first promise that it breaks, and what happened in it.
pub fn storm(seed: u64) -> (Option<Violation>, Coverage) {
    let verdict = SettingsStorm::draw(seed).run(&mut ());
    (verdict.violation, verdict.coverage)
}

/// A storm of the settings, with its fleets.
#[derive(Clone, Debug)]
pub struct SettingsStorm {
    first: Plan,
    /// The fleet with versions on trial.
    second: Option<Plan>,
}

impl SettingsStorm {
    /// Draws a storm from a seed.
    pub fn draw(seed: u64) -> Self {
        SettingsStorm {
            first: Plan::draw(seed),
            second: seed.is_multiple_of(3).then(|| Plan::draw(!seed)),
        }
    }
}

impl Case for SettingsStorm {
    fn sift(&mut self, parts: &mut Parts<'_>) {
        self.first.sift(1, parts);
        self.second.iter_mut().for_each(|plan| plan.sift(2, parts));
    }

    fn run(&self, _observer: &mut dyn Observer) -> Verdict {
        let mut storm = Storm::new(&self.first, Coverage::default());
        let mut broken = storm.run().err();
        if let (None, Some(plan)) = (&broken, &self.second) {
            storm = Storm::new(plan, storm.coverage);
            broken = storm.run_trials().err();
        }
        Verdict::new(broken, storm.coverage, storm.cluster.now)
    }
}

/// A promise, and how it was broken.
type Broken = (&'static str, String);

struct Storm {
    random: Random,
    cluster: Cluster,
    config: Config,
    plan: Plan,
    writers: Writers,
    coverage: Coverage,
}
