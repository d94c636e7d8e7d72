//! When the coordinator ends a task that is not done: it is cancelled, too late, or can never be done.

use alloc::format;
use alloc::string::{String, ToString};

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::timers::{Timer, next_multiple};
use crate::ids::TaskId;
use crate::ledger::Phase;

impl Coordinator {
    /// A task is to end here.
    pub(in crate::coordinator) fn end(&mut self, task: TaskId, phase: Phase) {
        self.decisions.push_back((task, phase, None));
    }

    fn fail(&mut self, task: TaskId, reason: String) {
        self.end(task, Phase::Failed(reason));
    }

    /// If a task that this one waits for has ended undone, this one will never be done.
    pub(super) fn see_predecessors(&mut self, task: TaskId) {
        let Some(record) = self.facts.record(task) else {
            return;
        };
        let undone = |before: &&TaskId| {
            let state = self.facts.witness.ledger().state(**before);
            state.is_some_and(|state| state.settled && state.phase != Phase::Done)
        };
        if let Some(before) = record.task.after().iter().find(undone).copied() {
            self.fail_after(task, before);
        }
    }

    pub(super) fn fail_after(&mut self, task: TaskId, before: TaskId) {
        if self.facts.leading {
            self.fail(task, format!("its predecessor {before} is not done"));
        }
    }

    /// If people want a task to end, the coordinator that leads decides so.
    pub(super) fn see_called_off(&mut self, task: TaskId) {
        if self.facts.leading && self.facts.record(task).is_some_and(|it| it.order.cancelled) {
            self.end(task, Phase::Cancelled);
        }
    }

    /// Sees whether a task has missed its deadline. Work that has begun may go on. A failure cannot be undone, so none
    /// follows from a calendar that may be wrong.
    pub(in crate::coordinator) fn see_deadline(&mut self, task: TaskId, cx: &Context<'_>) {
        let Some(record) = self.facts.unended(task) else {
            return;
        };
        let Some(deadline) = record.task.deadline() else {
            return;
        };
        if cx.now.utc < deadline {
            self.timers
                .set(cx.now.time + deadline.since(cx.now.utc), Timer::Deadline(task));
        } else if !matches!(record.state.phase, Phase::Running(_))
            && self.facts.leading
            && !cx.now.is_disputed
        {
            self.fail(task, "its deadline passed".to_string());
        }
    }

    /// If its team can never begin, it will never be done; the leading coordinator decides so. A fellow that nobody has
    /// submitted by the time that any submission can be late will not come.
    pub(in crate::coordinator) fn see_team(&mut self, task: TaskId, cx: &Context<'_>) {
        let facts = &self.facts;
        let Some(record) = facts.unended(task) else {
            return;
        };
        let team = record.task.team();
        if team.is_empty() || !facts.leading || facts.team_has_begun(task, team) {
            return;
        }
        let unknown = |fellow: &&TaskId| facts.witness.ledger().state(**fellow).is_none();
        if let Some(reason) = team.iter().find_map(|fellow| facts.is_lost_to(task, *fellow)) {
            return self.fail(task, reason);
        }
        let late = record.submitted + cx.config.remember <= cx.now.utc;
        if late && let Some(fellow) = team.iter().find(unknown) {
            return self.fail(task, format!("{fellow} of its team was never submitted"));
        }
        if !facts.is_complete(task) {
            self.timers
                .set(next_multiple(cx.now.time, cx.config.reoffer), Timer::Team(task));
        }
    }
}
