//! People's order to change a task that has not begun. The [ledger](crate::ledger::change) says why it is safe.

mod attempt;
mod changes;
mod error;

use alloc::sync::Arc;

pub use changes::ChangeId;
pub(super) use changes::Changes;
pub use error::ChangeError;

use super::recording::Input;
use super::turn::Turn;
use super::{Node, Parts};
use crate::context::Context;
use crate::ids::{NodeId, TaskId};
use crate::invalid::{Invalid, Problem};
use crate::ledger::change::ChangeMessage;
use crate::record::TaskRecord;
use crate::task::Assurance;
use crate::task::{Task, TaskChange};
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Begins to change a task that has not begun, at any witness. [`change_outcome`](Self::change_outcome) tells how
    /// that ends. While a change is under way, the same call returns the same id.
    ///
    /// A robot that has the task gives it back first, also if it is on its way to the first stop. Then the task is
    /// allocated anew. It keeps its id, its age and its pause.
    ///
    /// # Errors
    /// If this witness knows already that the task cannot be changed. Nothing has changed then.
    pub fn change_task(
        &mut self,
        now: Time,
        task: TaskId,
        change: TaskChange,
        travel: &mut dyn Travel,
    ) -> Result<ChangeId, ChangeError> {
        self.note(|| Input::Change(now, task, change.clone()));
        self.see_absence(now, false);
        let is_best_effort = |record: &TaskRecord| record.task.assurance() == Assurance::BestEffort;
        let record = self.coordinator.as_ref().and_then(|own| own.record(task));
        if self.extensions.apart.works() && record.is_some_and(is_best_effort) {
            let problem =
                Problem::Other("is best-effort, so a group that is cut off may have begun it: cancel it");
            return Err(ChangeError::Invalid(Invalid::new("task", problem)));
        }
        let takes_part = self.is_admitted() && self.extensions.observer.is_none();
        self.with(now, travel, |parts, cx| {
            let coordinator = parts.coordinator.as_ref();
            let coordinator = coordinator.filter(|one| takes_part && one.witness().is_ready());
            let changes = &mut parts.extensions.changes;
            changes.begin(task, change, coordinator.ok_or(ChangeError::NotReady)?, cx)
        })
    }

    /// Returns how a change has ended; `None` while it is under way, which is a few seconds at most.
    ///
    /// `Ok` has the changed task. It is a promise: no robot has done the task with the old values, and none will. The
    /// node keeps the latest 256 outcomes. Older ones read as [`ChangeError::Unconfirmed`].
    pub fn change_outcome(&self, change: ChangeId) -> Option<Result<Arc<Task>, ChangeError>> {
        self.extensions.changes.outcome(change)
    }
}

impl Turn<'_> {
    /// Begins to change a task that has not begun. See [`Node::change_task`].
    ///
    /// # Errors
    /// If this witness knows already that the task cannot be changed.
    pub fn change_task(&mut self, task: TaskId, change: TaskChange) -> Result<ChangeId, ChangeError> {
        self.node.change_task(self.now, task, change, self.travel)
    }
}

impl Parts<'_> {
    pub(super) fn handle_change(&mut self, from: NodeId, message: ChangeMessage, cx: &mut Context<'_>) {
        if let Some(answer) = self.answer_change(from, message, cx) {
            cx.out.send_change(from, &answer);
        }
    }

    fn answer_change(
        &mut self,
        from: NodeId,
        message: ChangeMessage,
        cx: &mut Context<'_>,
    ) -> Option<ChangeMessage> {
        let (changes, is_witness) = (&mut self.extensions.changes, cx.config.is_witness(from));
        match message {
            ChangeMessage::Probe if is_witness => return Some(ChangeMessage::Able),
            ChangeMessage::Prepare {
                edition,
                task,
                epoch,
                returned,
            } if is_witness && edition == cx.config.edition => {
                let coordinator = self.coordinator.as_mut()?;
                let vote = coordinator.prepare_change(from, (task, epoch), &returned, cx)?;
                return Some(ChangeMessage::Vote(task, epoch, vote));
            }
            ChangeMessage::Store { edition, record } if is_witness && edition == cx.config.edition => {
                let vote = self.coordinator.as_mut()?.store_change(&record, cx)?;
                return Some(ChangeMessage::Vote(
                    record.task.id(),
                    record.task.revision()?,
                    vote,
                ));
            }
            ChangeMessage::Return(task, epoch) if is_witness => {
                return Some(match self.robot.as_mut()?.return_for_change(task, epoch, cx) {
                    true => ChangeMessage::Returned(task, epoch),
                    false => ChangeMessage::Begun(task),
                });
            }
            ChangeMessage::Able => changes.note_able(from, self.coordinator.as_ref()?, cx),
            ChangeMessage::Vote(task, epoch, vote) if is_witness => {
                changes.advance(task, self.coordinator.as_ref(), |attempt| {
                    attempt.receive_vote(from, epoch, vote, cx)
                });
            }
            ChangeMessage::Returned(task, epoch) => changes.advance(task, None, |attempt| {
                attempt.receive_return(from, epoch, cx);
                None
            }),
            ChangeMessage::Begun(task) => changes.advance(task, self.coordinator.as_ref(), |attempt| {
                attempt.receive_begun(from)
            }),
            ChangeMessage::Holds(claims) => {
                for (task, epoch, revision) in claims.into_iter().take(cx.config.limits.plan) {
                    self.coordinator.as_mut()?.note_revision(task, epoch, revision);
                }
            }
            _ => {}
        }
        None
    }
}
