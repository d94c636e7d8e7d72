//! What the commands of an order have done at this witness, or why they have not.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::confirmation::{ConfirmationId, Subject};
use super::task_change::ChangeId;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::orders::{Outcome, Progress, Refusal, Stage, TaskOutcome};
use crate::sorted::SortedSet;
use crate::task::Task;

/// What an order has done here, and what a majority has yet to store of that.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Effect {
    pub(crate) outcome: Outcome,
    /// What must happen before the outcome is whole.
    pub(crate) awaited: Vec<Awaited>,
    pub(crate) subjects: Vec<Subject>,
    pub(crate) confirmation: Option<ConfirmationId>,
    /// The witnesses that have the changed halts, until they are a majority.
    pub(crate) halts: Option<SortedSet<NodeId>>,
}

/// The number is the task's index in the outcome.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Awaited {
    Accepted(usize, Box<Task>),
    Ended(usize),
    Changed(usize, ChangeId),
    Charging(RobotId),
    /// The end of the doubt with this restart count and number.
    Placed(RobotId, (u32, u32)),
}

/// Why a command is not done.
pub(crate) enum Hitch {
    Later(Stage),
    Hindered(Refusal),
    Refused(Refusal),
}

impl From<Refusal> for Hitch {
    fn from(refusal: Refusal) -> Self {
        Hitch::Refused(refusal)
    }
}

impl Effect {
    pub(crate) fn await_task(&mut self, task: TaskId, awaited: impl FnOnce(usize) -> Awaited) {
        self.awaited.push(awaited(self.outcome.tasks.len()));
        self.outcome.tasks.push((task, TaskOutcome::Pending));
    }

    /// Runs `command` for one task of many. A refusal is of that task alone.
    pub(crate) fn for_task(
        &mut self,
        task: TaskId,
        command: impl FnOnce(&mut Self) -> Result<(), Hitch>,
    ) -> Result<(), Hitch> {
        match command(self) {
            Err(Hitch::Refused(refusal)) => self.outcome.tasks.push((task, TaskOutcome::Refused(refusal))),
            other => other?,
        }
        Ok(())
    }

    /// Returns the effect if its outcome is whole, else the progress. An effect that still waits is left in `begun`.
    pub(crate) fn conclude(
        mut self,
        result: Result<(), Hitch>,
        begun: &mut Option<Effect>,
    ) -> Result<Self, Box<Progress>> {
        let (stage, outcome) = match result {
            Ok(()) if self.awaited.is_empty() => return Ok(self),
            Err(Hitch::Refused(refusal)) => {
                self.outcome.refusal = Some(refusal);
                self.outcome
                    .tasks
                    .retain(|(_, outcome)| *outcome != TaskOutcome::Pending);
                return Ok(self);
            }
            Ok(()) => (Stage::Waiting, begun.insert(self).outcome.clone()),
            Err(Hitch::Hindered(refusal)) => (
                Stage::Hindered,
                Outcome {
                    refusal: Some(refusal),
                    ..self.outcome
                },
            ),
            Err(Hitch::Later(stage)) => (stage, Outcome::default()),
        };
        Err(Box::new(Progress {
            outcome,
            ..stage.into()
        }))
    }

    pub(crate) const fn is_confirmed(&self) -> bool {
        self.subjects.is_empty() && self.halts.is_none()
    }
}

pub(crate) const fn done(outcome: Outcome, is_repeated: bool) -> Progress {
    Progress {
        stage: Stage::Done,
        outcome,
        is_new: false,
        is_repeated,
    }
}
