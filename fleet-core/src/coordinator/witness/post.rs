//! What those who choose for themselves are told of tasks: which there are, and how they stand.

use alloc::vec::Vec;

use crate::coordinator::facts::Facts;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::ledger::{Phase, TaskState};
use crate::message::Posting;
use crate::sorted::SortedSet;

/// The tasks that others are to be told of.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Posts {
    /// Whether anybody is told.
    told: bool,
    /// Those that have changed since.
    changed: SortedSet<TaskId>,
}

impl Posts {
    /// How `task` stands has changed: that is to be told, if anybody is.
    pub(crate) fn note(&mut self, task: TaskId) {
        if self.told {
            self.changed.insert(task);
        }
    }

    /// What has changed of tasks since this was last asked.
    pub(crate) fn take(&mut self, facts: &Facts) -> Vec<Posting> {
        let tasks = core::mem::take(&mut self.changed);
        tasks.into_iter().filter_map(|task| facts.posting(task)).collect()
    }

    /// From now on robots that choose for themselves are told of tasks, of all of them first, or are not. Whether they are
    /// and were not before.
    pub(crate) fn begin(&mut self, told: bool, facts: &Facts) -> bool {
        let begins = told && !self.told;
        self.told = told;
        match (begins, told) {
            (true, _) => self.changed.extend(facts.tasks.ids()),
            (_, false) => self.changed.clear(),
            _ => {}
        }
        begins
    }

    /// Others speak of these as if they had not ended: those that have are to be told of.
    pub(crate) fn note_ended(&mut self, tasks: impl IntoIterator<Item = TaskId>, facts: &Facts) {
        for task in tasks {
            let record = facts.record(task);
            if record.is_some_and(|record| record.state.phase.is_terminal()) {
                self.note(task);
            }
        }
    }
}

impl Facts {
    pub(super) fn posting(&self, task: TaskId) -> Option<Posting> {
        let record = self.record(task).filter(|record| record.state.is_accepted())?;
        let row = self.tasks.get(task);
        let team = record.task.team();
        let begun = !team.is_empty() && self.team_has_begun(task, team);
        // How far its robot has come is of no interest there.
        let phase = match &record.state.phase {
            Phase::Running(_) => Phase::Held,
            phase => phase.clone(),
        };
        Some(Posting {
            task,
            content: Some((record.task.clone(), record.submitted)),
            state: TaskState {
                phase,
                ..record.state.clone()
            },
            order: record.order,
            ready: row.is_some_and(|row| row.waiting_for == 0) && (begun || self.is_complete(task)),
            lapsed: match row {
                Some(row) if row.is_lapsed() => record.state.epoch,
                // Nobody owns a task under this one. It names the task: nodes compare sums of what they know, and would take one
                // task for another that was submitted at the same moment.
                _ => Epoch {
                    issuer: NodeId::from(task.uuid()),
                    ..Epoch::ZERO
                },
            },
            begun,
            first_stop: match record.state.phase {
                Phase::Open => self.first_stop(task),
                _ => 0,
            },
        })
    }
}
