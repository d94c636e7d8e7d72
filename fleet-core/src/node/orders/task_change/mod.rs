//! People's order to change a task that has not begun. The [ledger](crate::ledger::change) says why it is safe.

mod attempt;
mod changes;
mod error;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::NodeId;
use crate::ledger::change::ChangeMessage;
use crate::node::robot::RobotRole;

pub use changes::ChangeId;
pub(crate) use changes::Changes;
pub use error::ChangeError;

impl Changes {
    /// Returns the answer for the sender, if there is one.
    pub(crate) fn receive(
        &mut self,
        from: NodeId,
        message: ChangeMessage,
        robot: Option<&mut RobotRole>,
        coordinator: Option<&mut Coordinator>,
        cx: &mut Context<'_>,
    ) -> Option<ChangeMessage> {
        let is_witness = cx.config.is_witness(from);
        match message {
            ChangeMessage::Probe if is_witness => return Some(ChangeMessage::Able),
            ChangeMessage::Prepare {
                edition,
                task,
                epoch,
                returned,
            } if is_witness && edition == cx.config.edition => {
                let coordinator = coordinator?;
                let vote = coordinator.prepare_change(from, (task, epoch), &returned, cx)?;
                return Some(ChangeMessage::Vote(task, epoch, vote));
            }
            ChangeMessage::Store { edition, record } if is_witness && edition == cx.config.edition => {
                let vote = coordinator?.store_change(&record, cx)?;
                return Some(ChangeMessage::Vote(
                    record.task.id(),
                    record.task.revision()?,
                    vote,
                ));
            }
            ChangeMessage::Return(task, epoch) if is_witness => {
                return Some(match robot?.return_for_change(task, epoch, cx) {
                    true => ChangeMessage::Returned(task, epoch),
                    false => ChangeMessage::Begun(task),
                });
            }
            ChangeMessage::Able => self.note_able(from, coordinator.as_deref()?, cx),
            ChangeMessage::Vote(task, epoch, vote) if is_witness => {
                self.advance(task, coordinator.as_deref(), |attempt| {
                    attempt.receive_vote(from, epoch, vote, cx)
                });
            }
            ChangeMessage::Returned(task, epoch) => self.advance(task, None, |attempt| {
                attempt.receive_return(from, epoch, cx);
                None
            }),
            ChangeMessage::Begun(task) => self.advance(task, coordinator.as_deref(), |attempt| {
                attempt.receive_begun(from)
            }),
            ChangeMessage::Holds(claims) => {
                let coordinator = coordinator?;
                for (task, epoch, revision) in claims.into_iter().take(cx.config.limits.plan) {
                    coordinator.note_revision(task, epoch, revision);
                }
            }
            _ => {}
        }
        None
    }
}
