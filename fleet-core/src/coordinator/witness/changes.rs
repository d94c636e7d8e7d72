//! What a coordinator does while people [change](crate::ledger::change) a task, and after that.

use core::time::Duration;

use crate::context::{CALENDARS_AGREE, Context};
use crate::coordinator::Coordinator;
use crate::coordinator::facts::Facts;
use crate::coordinator::timers::Timer;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::ledger::change::Vote;
use crate::ledger::{Phase, TaskRecord};
use crate::message::Claim;
use crate::output::Reopened;
use crate::task::{Assurance, Task};

impl Coordinator {
    /// Why a task cannot be changed, as far as this witness knows.
    pub(crate) fn objection(&self, task: TaskId) -> Option<Vote> {
        let facts = &self.facts;
        let state = facts.witness.ledger().state(task)?;
        if state.phase.is_terminal() || facts.record(task).is_some_and(|record| record.order.cancelled) {
            return Some(Vote::Ended);
        }
        if let (Phase::Running(_), Some(robot)) = (&state.phase, state.robot) {
            return Some(Vote::Begun(robot));
        }
        let mut commitments = facts.commitments.of_task(task);
        let committed = commitments.find(|one| one.bars() || one.goes_on());
        committed.map(|one| Vote::Begun(one.robot()))
    }

    /// The first phase of a change.
    pub(crate) fn prepare_change(
        &mut self,
        from: NodeId,
        (task, epoch): (TaskId, Epoch),
        returned: &[(NodeId, Epoch)],
        cx: &mut Context<'_>,
    ) -> Option<Vote> {
        if let Some(objection) = self.objection(task) {
            return Some(objection);
        }
        let (facts, until) = (&mut self.facts, cx.now.time + cx.config.suspicion);
        let row = facts.tasks.get_mut(task)?;
        let is_late = row.changing.revision >= Some(epoch);
        if !is_late {
            self.timers.set(until, Timer::Changing(task));
            if row.changing.until.replace(until).is_none() {
                row.why = row.why.take().or(row.owner().map(|_| Reopened::Replanned));
                self.withdraw(task, cx);
            }
        }
        // A robot's calendar may be a little ahead. And a robot begins a best-effort task even without a lease.
        let latest = cx.now.utc + Duration::from_micros(CALENDARS_AGREE);
        let is_untouched =
            |task: &Task| task.is_for_later(latest) && task.assurance() == Assurance::Exclusive;
        if self
            .facts
            .record(task)
            .is_some_and(|record| is_untouched(&record.task))
        {
            self.facts.witness.write_off_takers(task, cx.now.time);
        }
        let witness = &mut self.facts.witness;
        let vote = witness.promise_change(from, (task, epoch), returned, cx.now.time);
        self.catch_up(cx);
        vote
    }

    /// The second phase.
    pub(crate) fn store_change(&mut self, record: &TaskRecord, cx: &mut Context<'_>) -> Option<Vote> {
        let (task, revision) = (record.task.id(), record.task.revision());
        let higher = self.facts.witness.store_change(record, cx.now.time);
        self.catch_up(cx);
        let changing = self.facts.tasks.get(task).map(|row| row.changing);
        match changing.is_some_and(|changing| changing.is_stored && changing.revision == revision) {
            true => Some(Vote::Stored),
            false => self.objection(task).or(higher.map(Vote::Stale)),
        }
    }

    /// A robot says with which revision it claims a task.
    pub(crate) fn note_revision(&mut self, task: TaskId, claim: Epoch, revision: Epoch) {
        if let Some(row) = self.facts.tasks.get_mut(task) {
            row.changing.shown = Some((claim, revision));
        }
    }

    /// Robots may have the task again, if no change was heard of lately.
    pub(in crate::coordinator) fn end_changing(&mut self, task: TaskId, cx: &Context<'_>) {
        let until = self.facts.tasks.get_mut(task).map(|row| &mut row.changing.until);
        if until.is_some_and(|until| until.take_if(|until| *until <= cx.now.time).is_some()) {
            self.offer(task, cx);
        }
    }
}

impl Facts {
    /// Whether a claim must wait: the task is being changed, or the robot may have its old values.
    pub(super) fn waits_for_change(&self, claim: &Claim) -> bool {
        let (Some(row), Some(record)) = (self.tasks.get(claim.task), self.record(claim.task)) else {
            return false;
        };
        // A change that came too late for this robot was never confirmed, and must not stop its work.
        let is_owner = claim.leased || claim.stops_done.is_some_and(|stops| stops > 0);
        let is_refused_anyway = claim.epoch < record.state.epoch || record.state.phase.is_terminal();
        let shown = row.changing.shown.filter(|(epoch, _)| *epoch == claim.epoch);
        let is_outdated = shown.map(|(_, revision)| revision) < record.task.revision();
        !is_owner && !is_refused_anyway && (row.changing.until.is_some() || is_outdated)
    }
}
