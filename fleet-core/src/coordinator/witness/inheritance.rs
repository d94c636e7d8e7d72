//! Urgency passes to predecessors: a task counts as the most urgent task that waits for it, directly or through others.

use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::tasks::Tasks;
use crate::context::Context;
use crate::ids::TaskId;
use crate::ledger::{TaskRecord, Witness};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Inheritance {
    /// For each task that inherits: the task whose urgency it has.
    sources: SortedMap<TaskId, TaskId>,
    /// Those that inherit and wait for no other task, the most urgent first.
    ready: Vec<TaskId>,
    /// When this is worked out next, and not before when.
    due: Option<Time>,
    backoff_until: Time,
}

impl Inheritance {
    /// A task that waits, or that others wait for, has come, changed or ended. The update comes before the next plan.
    pub(super) fn update_soon(&mut self, cx: &Context<'_>) {
        let soon = self.backoff_until.max(cx.now.time + cx.config.gather / 2);
        self.due = self.due.or(Some(soon));
    }

    pub(crate) const fn next_timeout(&self) -> Option<Time> {
        self.due
    }

    pub(crate) fn source_of(&self, task: TaskId) -> Option<TaskId> {
        self.sources.get(&task).copied()
    }

    pub(crate) fn ready(&self) -> &[TaskId] {
        &self.ready
    }

    /// Returns whether anything has changed. It looks once at each task that waits, and at each of its predecessors.
    pub(crate) fn update(&mut self, tasks: &Tasks, witness: &Witness, cx: &Context<'_>) -> bool {
        (self.due, self.backoff_until) = (None, cx.now.time + cx.config.retry);
        let live = |task: TaskId| {
            tasks
                .get(task)
                .and(witness.ledger().get(task))
                .map(|it| &it.record)
        };
        let urgency = |record: &TaskRecord| cx.standing(&record.task, record.submitted).urgency;
        let followers: SortedSet<TaskId> = tasks.followers().collect();
        let followers = followers.into_iter().filter_map(live);
        let followers = followers.filter(|record| !record.order.stops() && !record.state.phase.is_terminal());
        let mut followers: Vec<_> = followers.map(|record| (urgency(record), record)).collect();
        followers.order_by_key(|(urgency, _)| Reverse(*urgency));
        let (mut sources, mut ready, mut seen) = (SortedMap::new(), Vec::new(), SortedSet::new());
        for (most, source) in followers {
            let mut open = vec![source];
            while let Some(follower) = open.pop() {
                // What was seen before has the urgency of an earlier source, and so has all that it waits for.
                let new = follower
                    .task
                    .after()
                    .iter()
                    .filter(|before| seen.insert(**before));
                for before in new.filter_map(|before| live(*before)) {
                    let task = before.task.id();
                    if urgency(before) < most {
                        sources.insert(task, source.task.id());
                        ready.extend(tasks.get(task).filter(|row| row.waiting_for == 0).map(|_| task));
                    }
                    open.extend((!before.order.stops()).then_some(before));
                }
            }
        }
        let is_news = (&sources, &ready) != (&self.sources, &self.ready);
        (self.sources, self.ready) = (sources, ready);
        is_news
    }
}
