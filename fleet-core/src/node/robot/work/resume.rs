//! Going on with a task from the stop that this robot or another one had reached.
//!
//! If the robot has committed to the task, no coordinator takes part: the robot claims it under a new epoch, as it does where
//! robots choose.

use alloc::sync::Arc;

use super::super::service::Service;
use super::super::tasks::Held;
use super::Work;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::ledger::Commitment;
use crate::ledger::commitment::CommitmentMessage;
use crate::message::{Forfeit, News};
use crate::output::StopReason;
use crate::schedule::Job;
use crate::task::Task;

impl Work {
    pub(in super::super) fn handle_commitments(
        &mut self,
        from: NodeId,
        message: CommitmentMessage,
        service: &Service,
        cx: &mut Context<'_>,
    ) {
        match message {
            CommitmentMessage::Stored {
                boot,
                ask,
                commitments,
            } => {
                let quorum = self.tasks.quorum();
                for task in self
                    .commitments
                    .take_stored(from, (boot, ask), &commitments, quorum, cx)
                {
                    self.forfeit(task, Forfeit::Forgotten, cx);
                }
            }
            CommitmentMessage::Content(record) => self.commitments.take_content(&record),
            _ => return,
        }
        // Only now, when a witness is heard: a claim that nobody answers would keep the robot from its charger.
        self.resume(service, cx);
    }

    /// Runs after each input.
    pub(in super::super) fn step_commitments(&mut self, cx: &mut Context<'_>) {
        let here = self.robot.pose().place;
        for task in self.commitments.withdraw(self.motion.task(), here, cx) {
            // The witnesses count an announced task as begun, so they would let its team begin without this robot.
            if self
                .tasks
                .get(task)
                .is_some_and(|held| !held.task().team().is_empty())
            {
                self.forfeit(task, Forfeit::Team, cx);
            }
        }
        self.commitments.follow(&self.tasks, here, cx);
        self.commitments.send(&self.tasks, &self.news, cx);
    }

    pub(in super::super) fn clear_load(&mut self, task: Option<TaskId>, cx: &mut Context<'_>) -> bool {
        self.commitments.clear(task, cx)
    }

    pub(in super::super) fn try_again(&mut self) {
        self.commitments.try_again();
    }

    /// A witness says that this many stops of a claimed task are finished. The offer of the task may have said less.
    pub(in super::super) fn skip_finished_stops(
        &mut self,
        task: TaskId,
        stops_done: u32,
        cx: &mut Context<'_>,
    ) {
        let has_owned = self.tasks.has_owned(task, cx.now.time);
        let Some(held) = self
            .tasks
            .get(task)
            .filter(|held| !(has_owned && held.has_begun()))
        else {
            return;
        };
        let (first_stop, has_begun) = (held.task().first_stop_after(stops_done), held.has_begun());
        let skipped = first_stop.saturating_sub(held.finished());
        // Once the robot owns the task, the witness may mean the work that this robot has announced.
        if !has_owned || skipped > 0 {
            self.tasks.note_attempt(task, stops_done);
        }
        if skipped == 0 {
            return;
        }
        if has_begun {
            // Another robot has gone on meanwhile, so this one must bid for the rest like any other.
            self.commitments.release(task, cx);
            return self.forfeit(task, Forfeit::Forgotten, cx);
        }
        if self.motion.task() == Some(task) {
            self.turn_away(StopReason::Later, cx);
        }
        self.tasks.skip_to(task, first_stop);
        self.replan(cx);
        match self.plan.take_out_to_shorten(task, skipped, cx) {
            Some(job) => self.put_back_or_forfeit(&job, cx),
            None => self.forfeit(task, Forfeit::Unreachable, cx),
        }
    }

    fn resume(&mut self, service: &Service, cx: &mut Context<'_>) {
        if self.charging.is_on() || self.tasks.iter().any(Held::has_begun) {
            return;
        }
        let suits = |task: &Task, commitment: &Commitment| {
            // The task that has displaced it comes first.
            let is_displaced = commitment.report.left == Some(News::Forfeited(Forfeit::Displaced));
            let has_room =
                self.tasks.is_empty() || (!is_displaced && self.tasks.len() < cx.config.limits.plan);
            has_room
                && self.tasks.get(task.id()).is_none()
                && !service.restriction().forbids(task.needs(), true)
        };
        if let Some((task, stops_done, epoch)) = self.commitments.to_resume(cx.now.time, suits) {
            self.claim_again(task, stops_done, epoch, cx);
        }
    }

    /// Does nothing if there is no way to the stops that are left.
    fn claim_again(&mut self, task: Arc<Task>, stops_done: u32, epoch: Epoch, cx: &mut Context<'_>) {
        let standing = cx.scheme.standing(&task, cx.now.utc, cx.now.utc);
        let job = Job::of_rest(
            self.plan.new_key(),
            &task,
            stops_done as usize,
            &standing,
            &mut cx.travel,
        );
        self.replan(cx);
        if !job.is_some_and(|job| self.plan.add_begun(task.id(), &job, cx)) {
            return;
        }
        self.turn_away(StopReason::Later, cx);
        self.commitments.resume(task.id(), epoch, cx);
        self.news.withdraw(task.id());
        let held = Held::new(task, epoch, self.robot.id().node(), cx.now.time);
        self.tasks.claim(held.going_on_after(stops_done));
    }
}
