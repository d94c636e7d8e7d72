//! Work whose end is open, and tasks with which another robot has gone on (B5).

use alloc::string::String;

use super::{Commitments, Own, Stage};
use crate::context::Context;
use crate::ids::TaskId;
use crate::ledger::Commitment;
use crate::limits::shortened_to;
use crate::message::News;
use crate::place::Place;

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
