//! What a coordinator of all cells advises this robot to do.

use alloc::vec::Vec;

use super::Distributed;
use crate::context::Context;
use crate::ids::{NodeId, TaskId};
use crate::message::{Compare, Message};
use crate::time::Time;
use crate::transport::Class;

/// The last advice.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Advice {
    /// Who gave it, and when it was heard.
    from: Option<(NodeId, Time)>,
    tasks: Vec<TaskId>,
    /// Until then some may come, if there was none yet.
    expected: Option<Time>,
}

impl Advice {
    /// None yet, and it is waited for until then.
    pub(super) fn expected(until: Time) -> Self {
        Advice {
            expected: Some(until),
            ..Advice::default()
        }
    }

    /// Whether there is none yet, and some may come.
    pub(super) const fn may_come(&self) -> bool {
        self.expected.is_some()
    }

    /// What the robot should do, unless nothing was heard for too long: then it is on its own.
    pub(super) fn tasks(&self) -> Option<&[TaskId]> {
        self.from.map(|_| &self.tasks[..])
    }

    /// Whether the robot should do `task`.
    pub(super) fn names(&self, task: TaskId) -> bool {
        self.tasks().is_some_and(|tasks| tasks.contains(&task))
    }
}

impl Distributed {
    /// Of two that advise it the one that comes first in the settings is listened to, as long as it is heard: whoever
    /// hears the same ones then follows the same plan.
    pub(super) fn take_advice(&mut self, from: NodeId, mut tasks: Vec<TaskId>, cx: &mut Context<'_>) {
        let better = |(adviser, _): (NodeId, Time)| cx.config.ranks_before(adviser, from);
        if self.cells.is_none() || self.advice.from.is_some_and(better) {
            return;
        }
        tasks.truncate(cx.config.limits.plan);
        let unknown = tasks
            .iter()
            .copied()
            .filter(|task| self.board.get(*task).is_none());
        let unknown: Vec<TaskId> = unknown.collect();
        if !unknown.is_empty() && self.shortlist.is_none() {
            let question = Message::Compare(Compare::Content(unknown));
            cx.out.send(from, Class::Control, question);
        }
        self.advice.expected = None;
        let first = self.advice.from.replace((from, cx.now.time)).is_none();
        if first || tasks != self.advice.tasks {
            let before = core::mem::replace(&mut self.advice.tasks, tasks);
            self.agenda.look_at(before);
            self.agenda.look_at(self.advice.tasks.iter().copied());
            if first {
                self.agenda.look_at_all(&self.board);
            }
            self.agenda.stir(cx);
        }
    }

    /// Advice of a coordinator that is not heard any more is worth nothing, once another one would have been heard.
    pub(super) fn forget_old_advice(&mut self, cx: &Context<'_>) {
        let patience = cx.config.suspicion + cx.config.commit;
        let old = |(_, heard): (_, Time)| heard + patience <= cx.now.time;
        let late = |until: Time| until <= cx.now.time;
        if self.advice.from.is_some_and(old) || self.advice.expected.is_some_and(late) {
            self.advice = Advice::default();
            self.agenda.look_at_all(&self.board);
        }
    }
}
