//! The reports on a task that the node has yet to answer.

use super::query::NodeAccess;
use crate::ids::TaskId;
use crate::node::Report;

#[derive(Debug, Default)]
pub(super) struct Reports {
    /// Nothing goes on before the node has answered this.
    unsent: Option<(TaskId, Report)>,
    /// Work that has changed the load just before a halt.
    late: Option<(TaskId, Report)>,
    /// Whether the executor has been told to leave the stop of that work.
    has_left_stop: bool,
}

impl Reports {
    pub(super) fn add(&mut self, task: TaskId, report: Report) {
        self.unsent = Some((task, report));
    }

    pub(super) fn add_late(&mut self, task: TaskId, report: Report) {
        self.late = Some((task, report));
    }

    /// The robot takes up `task` anew.
    pub(super) fn forget(&mut self, task: TaskId) {
        self.unsent.take_if(|(reported, _)| *reported == task);
    }

    pub(super) const fn has_unsent(&self) -> bool {
        self.unsent.is_some()
    }

    pub(super) const fn has_late(&self) -> bool {
        self.late.is_some()
    }

    /// Sends the unsent report. Returns whether the node took it, or `None` without an answer.
    pub(super) fn send(&mut self, node: &mut impl NodeAccess) -> Option<bool> {
        let is_taken = report(self.unsent.clone()?, node)?;
        self.unsent = None;
        Some(is_taken)
    }

    /// Sends the late report. Returns whether the task `in_hand` must go on to its next stop, which it does only once.
    pub(super) fn send_late(&mut self, in_hand: Option<TaskId>, node: &mut impl NodeAccess) -> bool {
        let Some(late) = self.late.clone() else {
            return false;
        };
        let is_in_hand = in_hand == Some(late.0);
        let is_taken = report(late, node);
        self.late.take_if(|_| is_taken.is_some());
        // A call without an answer may still run. The node then refuses the repeat, although it has left the stop.
        let leaves = is_taken != Some(false) && is_in_hand && !self.has_left_stop;
        self.has_left_stop = (self.has_left_stop || leaves) && self.late.is_some();
        leaves
    }
}

/// The node may get a report twice. It then refuses the second.
fn report((task, report): (TaskId, Report), node: &mut impl NodeAccess) -> Option<bool> {
    node.with_turn(move |turn| turn.report(task, report).is_ok())
}
