//! When a task that goes on where it was left may pass to another robot, and when it must wait for this one (B5).

use alloc::string::String;

use super::{Commitments, Own, Stage};
use crate::context::Context;
use crate::ids::TaskId;
use crate::ledger::Commitment;
use crate::ledger::commitment::WorkReport;
use crate::limits::shortened_to;
use crate::load::Load;
use crate::message::News;
use crate::place::Place;

impl Own {
    /// Whether a pick, a drop or an action is announced, and its end is not reported.
    pub(super) fn has_open_effect(&self) -> bool {
        self.announces_effect(&self.commitment.report)
    }

    fn announces_effect(&self, report: &WorkReport) -> bool {
        let has_effect = self
            .task
            .as_ref()
            .is_some_and(|task| task.has_effect_at(report.stops_done as usize));
        report
            .work
            .is_some_and(|change| change != Load::ZERO || has_effect)
    }

    /// Whether another robot could go on from this `report`, whatever becomes of this robot afterwards.
    pub(super) fn can_hand_over(&self, report: &WorkReport) -> bool {
        // A body without a watchdog may go on by itself, until it has said that it has failed and stands.
        let stops =
            self.has_watchdog || (matches!(report.left, Some(News::Failed(_))) && report.work.is_none());
        let task = self.task.as_ref().filter(|task| task.is_done_once());
        stops
            && !self.announces_effect(report)
            && report.load.fits(&Load::ZERO)
            && task.is_some_and(|task| task.can_change_robots_at(report.stops_done as usize))
    }
}

impl Commitments {
    /// Whether a pick, a drop or an action is announced for `task`, and its end is not reported.
    pub(in crate::node::robot) fn has_open_effect(&self, task: TaskId) -> bool {
        let is_open = |own: &Own| own.has_open_effect() && !own.commitment.is_cleared && !own.is_over();
        self.own
            .iter()
            .any(|own| own.commitment.task() == Some(task) && is_open(own))
    }

    /// The work that the body has begun for `task` has ended for this `reason`, and nobody knows how much of it is done.
    pub(in crate::node::robot) fn note_failure(
        &mut self,
        task: TaskId,
        reason: String,
        here: Place,
        cx: &mut Context<'_>,
    ) {
        let index = self.held(task).or_else(|| self.open(task));
        if let Some(index) = index.filter(|index| self.own[*index].stage == Stage::Begun) {
            self.own[index].has_given_up = true;
            let why = News::Failed(shortened_to(reason, Commitment::REASON));
            self.change(index, here, cx, |report| report.left = Some(why));
        }
    }

    /// Another robot has come further with `task`, so this one will not go on from where it had left it.
    pub(in crate::node::robot) fn release(&mut self, task: TaskId, cx: &mut Context<'_>) {
        if let Some(index) = self.held(task) {
            self.own[index].commitment.is_released = true;
            self.save(index, cx);
        }
    }
}
