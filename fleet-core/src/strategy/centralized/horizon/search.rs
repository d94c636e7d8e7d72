//! The search for a better plan, in steps: one group of near robots at a time, here or on a scheduler.

use core::time::Duration;

use super::scheduler::{Pending, Scheduler};
use crate::allocate::{Effort, PlanReply, Replanner, Routes, Snapshot};
use crate::context::Context;
use crate::ids::RobotId;
use crate::sorted::SortedSet;
use crate::time::Time;

/// The most rounds of search for each second of the fleet's work. A round takes some 50 µs, so the coordinator keeps up
/// with its robots, however many they are and however short their tasks. From 250 to 4,000, routes hardly differ.
pub(super) const ROUNDS_A_SECOND: f64 = 250.0;

/// The search may use the rounds of this much time in advance, for a burst of tasks.
const ADVANCE: Duration = Duration::from_secs(120);

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Search {
    scheduler: Scheduler,
    /// The search that a scheduler is doing.
    pending: Option<Pending>,
    /// The robots around which the search has yet to look.
    unsearched: SortedSet<RobotId>,
    /// The robots that have yet to be searched before a mostly new plan is committed.
    draft: SortedSet<RobotId>,
    /// The time up to which the search has used its [`ROUNDS_A_SECOND`].
    used_until: Time,
}

impl Search {
    pub(super) const fn use_scheduler(&mut self, patience: Option<Duration>) {
        self.scheduler.patience = patience;
    }

    pub(super) fn receive(&mut self, reply: PlanReply) {
        self.scheduler.receive(reply);
    }

    /// Whether the plan is mostly new, and too rough to be committed yet.
    pub(super) fn is_draft(&self) -> bool {
        !self.draft.is_empty()
    }

    /// Whether further steps are to come.
    pub(super) fn is_unfinished(&self) -> bool {
        self.is_draft() || !self.unsearched.is_empty() || self.pending.is_some()
    }

    /// Until when the reply of a scheduler may still come.
    pub(super) fn awaits_reply(&self, now: Time) -> Option<Time> {
        let pending = self.pending.as_ref();
        pending
            .filter(|pending| self.scheduler.is_busy_with(pending, now))
            .map(Pending::deadline)
    }

    /// Drops the steps that are still to come.
    pub(super) fn stop(&mut self) {
        (self.draft, self.unsearched, self.pending) = Default::default();
    }

    /// The next steps are to search around these robots.
    pub(super) fn stir(&mut self, robots: impl IntoIterator<Item = RobotId>) {
        self.unsearched.extend(robots);
    }

    pub(super) fn begin_draft(&mut self, robots: impl IntoIterator<Item = RobotId>) {
        self.draft.extend(robots);
    }

    pub(super) fn keep_only(&mut self, is_planned: impl Fn(&RobotId) -> bool) {
        self.draft.retain(&is_planned);
        self.unsearched.retain(&is_planned);
    }

    /// Takes the reply of a scheduler into `routes`, or gives up on one that is overdue.
    pub(super) fn take_reply(&mut self, routes: &mut Routes, now: Time) {
        if let Some(pending) = self
            .pending
            .take_if(|pending| !self.scheduler.is_busy_with(pending, now))
        {
            let unsearched = self.scheduler.finish(pending, routes);
            self.draft.retain(|robot| unsearched.contains(robot));
            self.stir(unsearched);
        }
    }

    /// Searches one group of `plan`, into which this many tasks have come, with this many rounds for every 20. If there
    /// is a scheduler, asks that instead. The plan was built from `snapshot`.
    pub(super) fn step(
        &mut self,
        plan: &mut Replanner,
        (new, rounds): (usize, u64),
        snapshot: Snapshot,
        cx: &mut Context<'_>,
    ) {
        let Some(middle) = self.draft.first().or(self.unsearched.first()).copied() else {
            return;
        };
        let effort = Effort {
            rounds,
            new,
            is_draft: self.is_draft(),
            times: 1,
        };
        if self.scheduler.patience.is_none() {
            // A draft cannot wait, because no robot gets its tasks before it is searched.
            if !effort.is_draft && self.used_until > cx.now.time + ADVANCE {
                return;
            }
            let (searched, rounds) = plan.search_around(middle, effort, &mut cx.travel);
            for robot in searched {
                self.draft.remove(&robot);
                self.unsearched.remove(&robot);
            }
            let took = Duration::from_secs_f64(rounds as f64 / ROUNDS_A_SECOND);
            self.used_until = self.used_until.max(cx.now.time) + took;
        } else if self.pending.is_none() {
            let unsearched = &core::mem::take(&mut self.unsearched) | &self.draft;
            self.pending =
                Some(
                    self.scheduler
                        .request(plan.update_snapshot(snapshot), unsearched, effort, cx),
                );
        }
    }
}
