//! Judges the work at a stop: whether it is done, and whether the load is as before.

use alloc::string::String;

use super::body::{Body, Notice};
use super::command::BodyCommand;
use super::query::Reply;
use super::stage::Job;
use crate::ids::TaskId;
use crate::ledger::Outcome;
use crate::ledger::commitment::work_number;
use crate::node::Report;

#[derive(Debug, Default)]
pub(super) struct Work {
    /// The number of the latest work that the body has begun, until the robot leaves that stop.
    number: Option<u64>,
    /// Whether the node waits for the end of work that changes the load.
    is_load_open: bool,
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
    /// The body was halted in this work, and does not know whether the load has changed.
    InDoubt,
}

impl Work {
    pub(super) const fn note_reply(&mut self, reply: &Reply) {
        self.is_load_open = reply.is_load_open;
    }

    /// Whether the body surely has a load of `job`. The node is in doubt as soon as it has announced the next work, which
    /// may be long before that begins.
    pub(super) fn surely_carries(&self, job: Option<&Job>) -> bool {
        !self.is_load_open && job.is_some_and(Job::has_load)
    }

    /// Starts the work at the stop of `job`, but none twice. The robot may have `committed` to it under a number.
    pub(super) fn start(
        &mut self,
        job: &Job,
        committed: Option<u64>,
        is_busy: bool,
        body: &mut impl Body,
    ) -> Start {
        let own = || work_number(job.task.id(), job.epoch.count.into(), job.stop as u32);
        let number = committed.unwrap_or_else(own);
        if self.number.replace(number) == Some(number) {
            match body.outcome(number) {
                Some(Outcome::Done) => return Start::Done,
                Some(Outcome::Unknown) if job.changes_load() => return Start::InDoubt,
                None if is_busy => return Start::Later,
                _ => {}
            }
        }
        if job.stop == 0 {
            body.notice(&Notice::Begun);
        }
        body.obey(BodyCommand::Work(&job.task, job.stop, number));
        Start::Begun
    }

    /// A later task of the same id can have the same numbers.
    pub(super) const fn leave_stop(&mut self) {
        self.number = None;
    }

    pub(super) fn note_doubt(&mut self, task: TaskId, reason: String) {
        self.doubt = Some((task, reason));
    }

    /// Returns why the load of the task `in_hand` is in doubt, once.
    pub(super) fn take_doubt(&mut self, in_hand: Option<TaskId>) -> Option<String> {
        let (task, reason) = self.doubt.take()?;
        (in_hand == Some(task)).then_some(reason)
    }

    /// The report of a task that has failed for this `reason`, at work or on the way.
    pub(super) fn failure(&self, reason: String, is_at_work: bool, body: &mut impl Body) -> Report {
        // A failure says that the load is as before. The way back to halted work tells nothing of that.
        let mut outcome = || self.number.and_then(|number| body.outcome(number));
        let is_unknown = !is_at_work || outcome().is_some_and(|it| it != Outcome::NotDone);
        match self.is_load_open && is_unknown {
            true => Report::GiveBack,
            false => Report::Failed(reason),
        }
    }
}

/// The report of work that the body has finished.
pub(super) fn success(body: &mut impl Body) -> Report {
    body.result().map_or(Report::StopDone, Report::StopDoneWith)
}
