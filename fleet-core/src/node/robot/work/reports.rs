//! What follows when the body reports on its task.

use alloc::string::{String, ToString};
use alloc::sync::Arc;

use super::super::commitments::Commitments;
use super::super::report::{Report, ReportError, shortened};
use super::super::tasks::Held;
use super::super::team::Meeting;
use super::{Reported, Work};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::TaskId;
use crate::ledger::Outcome;
use crate::limits::RESULT_BYTES;
use crate::message::{Forfeit, News};
use crate::output::StopReason;
use crate::stop_result::StopResult;
use crate::task::Task;

impl Work {
    pub(in super::super) fn take_report(
        &mut self,
        task: TaskId,
        report: Report,
        cx: &mut Context<'_>,
    ) -> Result<Reported, ReportError> {
        let is_owned = self.tasks.owned(task, cx.now.time).is_some();
        let is_at_work = is_owned && self.motion.check(task, true).is_ok();
        let late = self.commitments.open_stop(task).filter(|_| !is_at_work);
        match (&report, late) {
            (Report::StopDoneWith(text), _)
                if text.len() > RESULT_BYTES && (is_at_work || late.is_some()) =>
            {
                return Err(self.refuse_result(task, text.len(), cx));
            }
            (Report::StopDoneWith(text), Some((epoch, stop))) => {
                self.news
                    .add_result(&StopResult::new(task, stop as usize, epoch, text.clone()));
                return Ok(self.end_stop_late(task, cx));
            }
            (Report::InDoubt(reason), Some(_)) if !is_owned => {
                self.note_doubt(task, reason.clone(), cx);
                self.give_up(task, Forfeit::Application, cx);
                return Ok(Reported::Accepted);
            }
            (Report::StopDone, Some(_)) => return Ok(self.end_stop_late(task, cx)),
            _ => {}
        }
        is_owned.then_some(()).ok_or(ReportError::NotOwned)?;
        match report {
            Report::Begun => return self.begin_stop(task, None, cx),
            Report::Ready { stops_by_itself } => return self.begin_stop(task, Some(stops_by_itself), cx),
            Report::StopDone => self.end_stop(task, cx)?,
            Report::StopDoneWith(text) => {
                self.keep_result(task, text)?;
                self.end_stop(task, cx)?;
            }
            Report::Failed(reason) => self.finish(task, News::Failed(shortened(reason)), cx),
            Report::GiveBack => self.give_up(task, Forfeit::Application, cx),
            Report::InDoubt(reason) => {
                self.note_doubt(task, reason, cx);
                self.give_up(task, Forfeit::Application, cx);
            }
        }
        Ok(Reported::Accepted)
    }

    /// Without `stops_by_itself`, the program does not wait for a commitment.
    fn begin_stop(
        &mut self,
        task: TaskId,
        stops_by_itself: Option<bool>,
        cx: &mut Context<'_>,
    ) -> Result<Reported, ReportError> {
        self.motion.check(task, false)?;
        self.motion.arrive();
        let release = self.tasks.get(task).and_then(|held| held.task().release());
        if release.is_some_and(|release| release > cx.now.utc) {
            return Err(ReportError::NotReleased);
        }
        match self
            .tasks
            .meet_team(task, cx.now.time)
            .ok_or(ReportError::NotOwned)?
        {
            Meeting::Together => {}
            Meeting::Arrived => return Ok(Reported::WaitsForTeam),
            Meeting::Waiting => return Err(ReportError::NotTogether),
        }
        let held = self.tasks.get(task).ok_or(ReportError::NotOwned)?;
        if self.is_too_loaded_for(held) {
            self.give_up(task, Forfeit::Displaced, cx);
            return Err(ReportError::NotOwned);
        }
        let (here, quorum) = (self.robot.pose().place, self.tasks.quorum());
        let is_stored = self
            .commitments
            .commit(held, stops_by_itself.unwrap_or(true), (here, quorum), cx);
        if !is_stored && stops_by_itself.is_some() {
            return Err(ReportError::NotCommitted);
        }
        let stop = held.finished();
        self.commitments.begin(task);
        self.motion.begin_work(cx.now.utc);
        let first = self.tasks.begin(task);
        self.progress
            .begin_work(cx.now.time, self.plan.next_work_of(task));
        self.replan(cx);
        // A task that waits for its release or its grant to interrupt this one keeps its place.
        if first.is_some() || self.interruptible_work().is_none() || self.plan.next_task() == Some(task) {
            self.put_first(task, cx);
        }
        if let Some(epoch) = first {
            let news = if stop == 0 {
                News::Started
            } else {
                News::Progress(stop)
            };
            self.send_news(task, epoch, news, cx);
        }
        Ok(Reported::Accepted)
    }

    fn keep_result(&mut self, task: TaskId, text: String) -> Result<(), ReportError> {
        self.motion.check(task, true)?;
        let held = self.tasks.get(task).ok_or(ReportError::NotOwned)?;
        let stop = held.finished() as usize;
        self.news
            .add_result(&StopResult::new(task, stop, held.epoch(), text));
        Ok(())
    }

    /// Stores why nobody knows how the work in hand has ended, so that the task waits for a person.
    fn note_doubt(&mut self, task: TaskId, reason: String, cx: &mut Context<'_>) {
        let here = self.robot.pose().place;
        if let Some(held) = self.tasks.get(task)
            && held.task().is_done_once()
            && self.motion.check(task, true).is_ok()
        {
            // Even work without a load or an action keeps other robots away now.
            self.commitments
                .commit(held, false, (here, self.tasks.quorum()), cx);
            self.commitments.begin(task);
        }
        self.commitments.note_failure(task, reason, here, cx);
    }

    /// A part of a result would mislead, so the stop fails. Its work is done, and must not be taken for work that did not happen.
    fn refuse_result(&mut self, task: TaskId, bytes: usize, cx: &mut Context<'_>) -> ReportError {
        let error = ReportError::LongResult(bytes);
        let is_done_once = self
            .tasks
            .get(task)
            .is_some_and(|held| held.task().is_done_once());
        if is_done_once || self.commitments.open_stop(task).is_some() {
            self.note_doubt(task, Commitments::for_good(&error.to_string()), cx);
            self.give_up(task, Forfeit::Application, cx);
        } else {
            self.motion.stop(task, StopReason::Lost(Forfeit::Application), cx);
            self.finish(task, News::Failed(error.to_string()), cx);
        }
        error
    }

    fn end_stop(&mut self, task: TaskId, cx: &mut Context<'_>) -> Result<(), ReportError> {
        self.motion.check(task, true)?;
        self.motion.end_work();
        self.commitments.end_stop(task, self.robot.pose().place, cx);
        let (done, held) = self.tasks.finish_stop(task).ok_or(ReportError::NotOwned)?;
        let (epoch, has_more) = (held.epoch(), held.next_stop().is_some());
        let waiting = self.plan.next_task().filter(|next| *next != task);
        self.put_first(task, cx);
        self.plan.complete(cx.now.utc);
        if has_more {
            if let Some(urgent) = waiting
                && self.interruptible_work().is_some()
            {
                self.plan.interrupt_for(urgent, cx);
            }
            self.send_news(task, epoch, News::Progress(done), cx);
        } else {
            self.finish(task, News::Done, cx);
        }
        Ok(())
    }

    /// The body has finished a pick, a drop or an action just as it was stopped. That is a fact, whoever owns the task by now.
    fn end_stop_late(&mut self, task: TaskId, cx: &mut Context<'_>) -> Reported {
        self.drop_task(task, StopReason::Later, cx);
        let finished = self.commitments.end_stop(task, self.robot.pose().place, cx);
        self.report_if_done(finished, cx);
        Reported::Accepted
    }

    /// The body knows the end of work that the robot has left open.
    pub(in super::super) fn settle(&mut self, number: u64, outcome: Outcome, cx: &mut Context<'_>) {
        let finished = self
            .commitments
            .settle(number, outcome, self.robot.pose().place, cx);
        self.report_if_done(finished, cx);
    }

    fn report_if_done(&mut self, finished: Option<(Arc<Task>, Epoch)>, cx: &mut Context<'_>) {
        if let Some((task, epoch)) = finished {
            let held = Held::new(task, epoch, self.robot.id().node(), cx.now.time);
            self.send_end(&held, News::Done, cx);
        }
    }

    /// The body is through with a task, one way or the other.
    fn finish(&mut self, task: TaskId, news: News, cx: &mut Context<'_>) {
        self.motion.put_down(task);
        let Some(held) = self.tasks.remove(task) else {
            return;
        };
        self.commitments
            .leave(task, news.clone(), None, self.robot.pose().place, cx);
        self.replan(cx);
        self.plan.close(task, cx);
        self.send_end(&held, news, cx);
    }

    /// Work on `task` has begun, so what was planned before it comes later now.
    pub(super) fn put_first(&mut self, task: TaskId, cx: &mut Context<'_>) {
        for job in self.plan.begin(task, cx) {
            self.put_back_or_forfeit(&job, cx);
        }
    }
}
