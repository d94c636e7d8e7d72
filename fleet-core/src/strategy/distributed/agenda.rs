//! What a node has still to think about and to tell, and when it will.

use super::board::Board;
use crate::context::Context;
use crate::ids::TaskId;
use crate::message::Scope;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;
use crate::travel::AT_ONCE;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Agenda {
    /// Tasks to be told of, and whether with their content.
    to_tell: SortedMap<TaskId, bool>,
    /// Tasks that may have become open to bids, or closed.
    to_look_at: SortedSet<TaskId>,
    /// When to think and tell, if there is something to.
    due: Time,
    /// When to go on with what did not fit into the last call.
    unfinished: Time,
}

impl Agenda {
    pub(super) const fn new() -> Self {
        Agenda {
            to_tell: SortedMap::new(),
            to_look_at: SortedSet::new(),
            due: Time::NEVER,
            unfinished: Time::NEVER,
        }
    }

    pub(super) const fn due(&self) -> Time {
        self.due
    }

    pub(super) fn next_timeout(&self) -> Time {
        self.due.min(self.unfinished)
    }

    /// The node goes on thinking at its next timeout. If each frame paid for a slice, the frames would pile up.
    pub(super) fn interrupt(&mut self, now: Time) {
        self.unfinished = now + AT_ONCE;
    }

    pub(super) fn handle_timeout(&mut self) {
        self.due = self.next_timeout();
    }

    /// The node thinks at `time`, or earlier.
    pub(super) fn think_by(&mut self, time: Time) {
        self.due = self.due.min(time);
    }

    /// There is something to think about, or to tell.
    pub(super) fn stir(&mut self, cx: &Context<'_>) {
        self.think_by(cx.now.time + cx.config.gather);
    }

    /// Nothing is due until the next news.
    pub(super) const fn calm(&mut self) {
        (self.due, self.unfinished) = (Time::NEVER, Time::NEVER);
    }

    pub(super) fn look_at(&mut self, tasks: impl IntoIterator<Item = TaskId>) {
        self.to_look_at.extend(tasks);
    }

    /// There is news of a task: looks at it, and at the others of its team, which may be more urgent by it.
    pub(super) fn look_anew(&mut self, task: TaskId, board: &Board) {
        self.to_look_at.insert(task);
        self.look_at(board.fellows(task));
    }

    /// Each task may have become one to bid for, or none.
    pub(super) fn look_at_all(&mut self, board: &Board) {
        self.look_at(board.live(Scope::ALL));
    }

    pub(super) fn take_to_look_at(&mut self) -> SortedSet<TaskId> {
        core::mem::take(&mut self.to_look_at)
    }

    /// The neighbours are to be told of a task.
    pub(super) fn queue_to_send(&mut self, task: TaskId, with_content: bool) {
        *self.to_tell.entry(task).or_default() |= with_content;
    }

    pub(super) fn take_to_send(&mut self) -> SortedMap<TaskId, bool> {
        core::mem::take(&mut self.to_tell)
    }
}
