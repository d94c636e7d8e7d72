//! The part of a robot's choice that can take long: to measure tasks, to price them, and to choose a bundle.
//!
//! The robot does as much of it as fits into one call. A computation does the rest on a copy of the [`Consensus`], so the
//! node can go on passing bundles between its neighbours.

use alloc::collections::VecDeque;
use alloc::sync::Arc;

use crate::allocate::consensus::Consensus;
use crate::computation::Computation;
use crate::schedule::{Job, Schedule, Surcharge};
use crate::standing::Standing;
use crate::task::Task;
use crate::time::Time;
use crate::travel::{HeldUp, StandIns};

/// A task with all that its job needs beside the map.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Unmeasured {
    pub(super) key: u32,
    pub(super) task: Arc<Task>,
    pub(super) standing: Standing,
    pub(super) surcharge: Surcharge,
}

impl Unmeasured {
    /// Returns `None` if there is no way between the stops.
    pub(super) fn measure(self, travel: &mut HeldUp<'_>) -> Option<Job> {
        // A task with one stop has no way of its own, but its price will ask for the way there.
        travel.expect(self.task.stops()[0].place);
        let mut job = Job::new(self.key, &self.task, &self.standing, travel)?;
        self.surcharge.add_to(&mut job, travel);
        Some(job)
    }
}

/// What is to be done before the robot chooses, in this order.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Steps {
    /// After a change of the holdups: where to go on [measuring](Consensus::remeasure) the known tasks again.
    pub(super) outdated: Option<u32>,
    /// The robot's plan, if the consensus has an older one.
    pub(super) plan: Option<Schedule>,
    pub(super) unmeasured: VecDeque<Unmeasured>,
}

impl Steps {
    /// Goes on until the slice of `travel` is spent. Returns whether the robot has chosen.
    pub(super) fn advance(&mut self, consensus: &mut Consensus, now: Time, travel: &mut HeldUp<'_>) -> bool {
        while let Some(next) = self.outdated {
            self.outdated = consensus.remeasure(next, travel);
            if travel.is_spent() {
                return false;
            }
        }
        if let Some(plan) = self.plan.take() {
            consensus.rebase(plan, travel);
        }
        while let Some(next) = self.unmeasured.pop_front() {
            let task = next.task.id();
            if let Some(urgency) = consensus.urgency(task) {
                consensus.open(task, urgency, next.measure(travel));
            }
            if travel.is_spent() {
                return false;
            }
        }
        consensus.think_until(now, travel, HeldUp::is_spent);
        !consensus.is_interrupted()
    }
}

/// The steps that are left, with copies of all that they read.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Choosing {
    pub(super) steps: Steps,
    pub(super) consensus: Consensus,
    pub(super) now: Time,
    pub(super) stand_ins: StandIns,
}

impl Computation for Choosing {
    fn advance(&mut self, travel: &mut HeldUp<'_>) -> bool {
        travel.swap(&mut self.stand_ins);
        let has_chosen = self.steps.advance(&mut self.consensus, self.now, travel);
        travel.swap(&mut self.stand_ins);
        has_chosen
    }
}
