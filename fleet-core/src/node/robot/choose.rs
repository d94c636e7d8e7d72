//! What the robot does where it chooses its tasks itself.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Held, RobotRole};
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::health::Restriction;
use crate::ids::TaskId;
use crate::ledger::Lease;
use crate::message::{News, Refusal};
use crate::output::StopReason;
use crate::place::Place;
use crate::schedule::Schedule;
use crate::standing::Standing;
use crate::strategy::{Claims, Robot};
use crate::task::Task;
use crate::time::UtcTime;

impl RobotRole {
    /// A task that it chose itself was refused to it.
    pub(super) fn note_refusal(&mut self, task: TaskId, refusal: Refusal) {
        let me = self.robot.id().node();
        if self.held.get(&task).is_some_and(|held| held.from == me) {
            // Of all that was said against it, the highest epoch tells under which it may be had.
            let barrier = self.claimant.get(task).and_then(Lease::barrier);
            let refusal = match (refusal, barrier) {
                (Refusal::Stale(_) | Refusal::Taken(_), Some(barrier)) => Refusal::Stale(barrier),
                _ => refusal,
            };
            self.refusals.insert(task, refusal);
        }
    }
}

impl Robot for RobotRole {
    fn claims(&self) -> Claims {
        let claim = |(task, held): (&TaskId, &Held)| (*task, (held.epoch, self.owns(*task)));
        self.held.iter().map(claim).collect()
    }

    fn take_refusals(&mut self) -> BTreeMap<TaskId, Refusal> {
        core::mem::take(&mut self.refusals)
    }

    fn plan(&mut self, cx: &mut Context<'_>) -> Schedule {
        self.replan(cx);
        self.schedule.clone()
    }

    fn take_failures(&mut self) -> Vec<TaskId> {
        core::mem::take(&mut self.failed)
    }

    fn room(&self, now: UtcTime, config: &Config) -> (usize, bool) {
        let room = config.limits.plan.saturating_sub(self.held.len());
        match self.closed() {
            Some(_) => (0, false),
            None if room > 0 => (room, false),
            None => (self.for_later(now).count(), true),
        }
    }

    fn may_do(&self, task: &Task) -> bool {
        let told = self.news.get(&task.id());
        let done = told.is_some_and(|told| told.news == News::Done);
        let is_able =
            self.robot.lacks(task.needs()).is_none() && !self.restriction.forbids(task.needs(), false);
        is_able && !done && !self.has_fellow_of(task)
    }

    fn restriction(&self) -> &Restriction {
        &self.restriction
    }

    fn is_barred_from(&self, task: &Task, cx: &mut Context<'_>) -> bool {
        RobotRole::is_barred_from(self, task, cx)
    }

    fn new_key(&mut self) -> u32 {
        RobotRole::new_key(self)
    }

    fn claim(&mut self, task: Arc<Task>, standing: Standing, epoch: Epoch, cx: &mut Context<'_>) -> bool {
        !self.is_fenced(task.id(), epoch) && self.take_chosen(task, &standing, epoch, cx)
    }

    fn let_go(&mut self, task: TaskId, cx: &mut Context<'_>) {
        let claim = self.held.get(&task).filter(|held| held.stops_done.is_none());
        if let Some(epoch) = claim.map(|held| held.epoch) {
            self.revoke(task, epoch, StopReason::Revoked, cx);
        }
    }

    fn starve(&mut self) {
        self.hungry = true;
    }

    fn waits_for_team(&self) -> bool {
        self.has_waiting_team()
    }

    fn whereabouts(&self) -> (Place, f64) {
        (self.robot.pose().place, self.robot.speed())
    }
}
