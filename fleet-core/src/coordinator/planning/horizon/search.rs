//! The search for a better plan, in steps: one group of near robots at a time.
//!
//! A short step is part of its revision. A long one runs beside the next revisions, here or on a scheduler.

use core::time::Duration;

use super::scheduler::{Pending, Scheduler};
use crate::allocate::{Effort, GroupSearch, PlanReply, Planning, Replanner, Routes, Snapshot};
use crate::computation::Running;
use crate::context::Context;
use crate::ids::RobotId;
use crate::sorted::SortedSet;
use crate::time::Time;

/// The most rounds of search for each second of the fleet's work. A round takes some 50 µs, so the coordinator keeps up
/// with its robots, however many they are and however short their tasks. From 250 to 4,000, routes hardly differ.
pub(super) const ROUNDS_A_SECOND: f64 = 250.0;

/// The search may use the rounds of this much time in advance, for a burst of tasks.
const ADVANCE: Duration = Duration::from_secs(120);

/// Awards wait for a step of at most this many rounds, which take about 0.1 s.
const SHORT: u64 = 2_000;

/// Where the next step of search is done.
pub(super) enum Next {
    Nothing,
    Within(GroupSearch),
    Aside(Effort),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Search {
    scheduler: Scheduler,
    /// The step that runs beside the revisions, and how many tasks have come into the plan since it began.
    pending: Option<Pending>,
    new: usize,
    /// The robots around which the search has yet to look.
    unsearched: SortedSet<RobotId>,
    /// The robots that have yet to be searched before more than the first tasks of a mostly new plan are committed.
    draft: SortedSet<RobotId>,
    /// The time up to which the search has used its [`ROUNDS_A_SECOND`].
    used_until: Time,
}

impl Search {
    pub(super) const fn use_scheduler(&mut self, patience: Option<Duration>) {
        self.scheduler.patience = patience;
    }

    /// Returns whether a revision is to follow.
    pub(super) fn receive(&mut self, reply: PlanReply) -> bool {
        self.scheduler.receive(reply);
        self.is_unfinished()
    }

    pub(super) fn running(&mut self) -> Option<&mut Running<Planning>> {
        Some(&mut self.pending.as_mut()?.running)
    }

    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.pending.as_ref()?.running.due()
    }

    /// Does a slice of the step that runs beside the revisions. Returns whether that has ended.
    pub(super) fn advance(&mut self, cx: &mut Context<'_>) -> bool {
        let pending = self.pending.as_mut();
        pending.is_some_and(|pending| self.scheduler.advance(pending, cx))
    }

    /// Whether the plan is mostly new, and too rough to commit more than each robot's first task.
    pub(super) fn is_draft(&self) -> bool {
        !self.draft.is_empty()
    }

    /// Whether further steps are to come.
    fn is_unfinished(&self) -> bool {
        self.is_draft() || !self.unsearched.is_empty() || self.pending.is_some()
    }

    /// Whether a revision would take a further step, or the result of one.
    pub(super) fn has_next_step(&self, now: Time) -> bool {
        let is_busy = |pending| self.scheduler.is_busy_with(pending, now);
        self.is_unfinished() && !self.pending.as_ref().is_some_and(is_busy)
    }

    /// Until when the reply of a scheduler may still come.
    pub(super) fn awaits_reply(&self, now: Time) -> Option<Time> {
        let pending = self.pending.as_ref()?;
        (pending.running.is_idle() && self.scheduler.is_busy_with(pending, now)).then_some(pending.deadline)
    }

    /// Drops a step of this node if the plan, which has this many `tasks`, has more than doubled since the step began.
    /// That happens while a long list of tasks is coming in. Returns whether it has dropped one.
    pub(super) fn drop_outgrown(&mut self, tasks: usize) -> bool {
        let is_outgrown = |pending: &mut Pending| !pending.running.is_idle() && tasks > 2 * pending.tasks;
        let Some(pending) = self.pending.take_if(is_outgrown) else {
            return false;
        };
        self.stir(pending.unsearched);
        true
    }

    /// This many tasks have come into the plan. Returns them together with those that came while a step was running.
    pub(super) fn count_new(&mut self, tasks: usize) -> usize {
        let all = core::mem::take(&mut self.new) + tasks;
        if self.pending.is_some() {
            self.new = all;
        }
        all
    }

    /// Drops the steps that are still to come.
    pub(super) fn stop(&mut self) {
        (self.draft, self.unsearched, self.pending, self.new) = Default::default();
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
            let is_of_draft = pending.is_draft;
            let unsearched = self.scheduler.finish(pending, routes);
            if is_of_draft {
                self.draft.retain(|robot| unsearched.contains(robot));
            }
            self.stir(unsearched);
        }
    }

    /// Chooses the next group of `plan`, into which this many tasks have come, with this many rounds for every 20.
    pub(super) fn next(
        &mut self,
        plan: &Replanner,
        (new, rounds): (usize, u64),
        cx: &mut Context<'_>,
    ) -> Next {
        let Some(middle) = self.draft.first().or(self.unsearched.first()).copied() else {
            return Next::Nothing;
        };
        let effort = Effort {
            rounds,
            new,
            is_draft: self.is_draft(),
            times: 1,
        };
        if self.pending.is_some() {
            return Next::Nothing;
        }
        if self.scheduler.patience.is_some() {
            return Next::Aside(effort);
        }
        // A draft cannot wait, because robots get only their first tasks before it is searched.
        if !effort.is_draft && self.used_until > cx.now.time + ADVANCE {
            return Next::Nothing;
        }
        let search = plan.group_search(middle, effort, &mut cx.travel);
        let took = Duration::from_secs_f64(search.rounds() as f64 / ROUNDS_A_SECOND);
        self.used_until = self.used_until.max(cx.now.time) + took;
        if search.rounds() > SHORT {
            return Next::Aside(effort);
        }
        for robot in search.searched() {
            self.draft.remove(robot);
            self.unsearched.remove(robot);
        }
        Next::Within(search)
    }

    /// Begins a step that runs beside the next revisions.
    pub(super) fn begin_aside(&mut self, snapshot: Snapshot, effort: Effort, cx: &mut Context<'_>) {
        // The robots of a draft go first. The others stay in line meanwhile.
        let unsearched = match self.is_draft() && self.scheduler.patience.is_none() {
            true => self.draft.clone(),
            false => &self.unsearched | &self.draft,
        };
        self.unsearched.retain(|robot| !unsearched.contains(robot));
        self.pending = Some(self.scheduler.request(snapshot, unsearched, effort, cx));
    }
}
