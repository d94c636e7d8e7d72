//! Judges the work at a stop: whether it is done, and whether the load is as before.

use alloc::collections::VecDeque;
use alloc::string::String;

use super::body::{Body, Notice};
use super::command::BodyCommand;
use super::guarded::Guarded;
use super::query::Reply;
use super::stage::Job;
use crate::ids::TaskId;
use crate::ledger::Outcome;
use crate::ledger::commitment::work_number;
use crate::node::Report;

/// A task interrupts only less urgent ones, so a robot has far less halted work than this to return to.
const HALTED: usize = 16;

#[derive(Debug, Default)]
pub(super) struct Work {
    /// The number of the latest work that the body has begun, until the robot leaves that stop.
    number: Option<u64>,
    /// The numbers of the work that was halted and may begin again, the latest last.
    halted: VecDeque<u64>,
    /// Whether the node waits for the end of a pick, a drop or an action.
    has_open_effect: bool,
    /// The task whose work has ended in doubt just before a halt, and why.
    doubt: Option<(TaskId, String)>,
}

/// What has become of work that was to begin.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Start {
    Begun,
    /// The body was halted in this work, and may still finish it.
    Later,
    /// The body was halted in this work, and has finished it all the same.
    Done,
    /// The body was halted in this work, and does not know whether the pick, the drop or the action has happened.
    InDoubt,
}

impl Work {
    pub(super) const fn note_reply(&mut self, reply: &Reply) {
        self.has_open_effect = reply.has_open_effect;
    }

    /// Whether the body surely has a load of `job`. The node is in doubt as soon as it has announced the next work, which
    /// may be long before that begins.
    pub(super) fn surely_carries(&self, job: Option<&Job>) -> bool {
        !self.has_open_effect && job.is_some_and(Job::has_load)
    }

    /// Starts the work at the stop of `job`, but none twice. The node's `reply` has its number if the robot has committed to it.
    pub(super) fn start(
        &mut self,
        job: &Job,
        reply: &Reply,
        is_busy: bool,
        body: &mut Guarded<impl Body>,
    ) -> Start {
        let own = || work_number(job.task.id(), job.epoch.count.into(), job.stop as u32);
        let number = reply.work.unwrap_or_else(own);
        let was_halted = self.halted.contains(&number);
        if self.number.replace(number) == Some(number) {
            match body.outcome(number) {
                Some(Outcome::Done) => return Start::Done,
                Some(Outcome::Unknown) if job.has_effect() => return Start::InDoubt,
                None if is_busy => return Start::Later,
                _ => {}
            }
        }
        if job.stop == 0 {
            body.notice(&Notice::Begun);
        }
        if was_halted || reply.is_repeated {
            body.notice(&Notice::Repeated);
        }
        body.obey(BodyCommand::Work(&job.task, job.stop, number));
        Start::Begun
    }

    /// The body was halted during its work.
    pub(super) fn note_halt(&mut self) {
        self.halted.retain(|number| Some(*number) != self.number);
        self.halted.extend(self.number);
        self.halted.drain(..self.halted.len().saturating_sub(HALTED));
    }

    /// A later task of the same id can have the same numbers.
    pub(super) fn leave_stop(&mut self) {
        let number = self.number.take();
        self.halted.retain(|halted| Some(*halted) != number);
    }

    pub(super) fn note_doubt(&mut self, task: TaskId, reason: String) {
        self.doubt = Some((task, reason));
    }

    /// Returns the task whose work is in doubt and the reason, once.
    pub(super) const fn take_doubt(&mut self) -> Option<(TaskId, String)> {
        self.doubt.take()
    }

    /// The report of a task that has failed for this `reason`, at work or on the way.
    pub(super) fn failure(&self, reason: String, is_at_work: bool, body: &mut Guarded<impl Body>) -> Report {
        // A failure says that nothing was done. The way back to halted work tells nothing of that.
        let mut outcome = || self.number.and_then(|number| body.outcome(number));
        let is_unknown = !is_at_work || outcome().is_some_and(|it| it != Outcome::NotDone);
        match self.has_open_effect && is_unknown {
            true => Report::InDoubt(reason),
            false => Report::Failed(reason),
        }
    }
}

/// The report of work that the body has finished.
pub(super) fn success(body: &mut Guarded<impl Body>) -> Report {
    let done = |result: Option<String>| result.map_or(Report::StopDone, Report::StopDoneWith);
    body.result().map_or_else(Report::InDoubt, done)
}
