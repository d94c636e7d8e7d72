//! A witness's part in changing a task that has not begun.
//!
//! A change is a decision under a new epoch, which becomes the task's *revision*. It has two phases, as in Paxos:
//!
//! 1. A witness promises the epoch when each robot that it has ever granted the task has said that it has given the
//!    task back undone. A lease that has run out is not enough: the robot may have finished the task, and not yet told.
//! 2. It stores the changed task if it has granted nothing since. From then on it grants a new claim only to a robot
//!    that has [shown](ChangeMessage::Holds) this revision, or a later one.
//!
//! The change is confirmed when a majority has stored it. Each majority of grants has one of those witnesses, so no
//! robot has done the task with the old values, and none will. One grant is enough for a best-effort task, so all
//! witnesses must store its change.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::Witness;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::message::Refusal;
use crate::record::TaskRecord;
use crate::time::Time;

/// The kind of the frames that change tasks.
pub(crate) const KIND: u8 = 74;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum ChangeMessage {
    /// A witness asks whether a node can read changed tasks. Earlier builds do not answer.
    Probe,
    Able,
    /// The first phase, with the robots that have given the task back, and up to which epoch.
    Prepare {
        edition: u32,
        task: TaskId,
        epoch: Epoch,
        returned: Vec<(NodeId, Epoch)>,
    },
    /// The second phase.
    Store {
        edition: u32,
        record: TaskRecord,
    },
    /// The answer in either phase. A witness that cannot say yet sends none.
    Vote(TaskId, Epoch, Vote),
    /// A witness asks a robot to give back a task that it was granted under this epoch.
    Return(TaskId, Epoch),
    /// The robot has not done the task, and never works on it under this epoch or an earlier one.
    Returned(TaskId, Epoch),
    /// The robot keeps the task.
    Begun(TaskId),
    /// The changed tasks that a robot claims, each with the epoch of the claim and the revision that the robot has.
    Holds(Vec<(TaskId, Epoch, Epoch)>),
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum Vote {
    /// With the record that the witness has: another change may have come first.
    Promised(TaskRecord),
    Stored,
    /// These robots were granted the task under these epochs, and have not given it back.
    Granted(Vec<(NodeId, Epoch)>),
    Stale(Epoch),
    Begun(RobotId),
    Ended,
}

impl Witness {
    /// No robot has begun `task`, because it is not released yet. A robot whose lease has ended will not begin it either.
    pub(crate) fn write_off_takers(&mut self, task: TaskId, now: Time) {
        let holder = self.holder(task, now);
        for (robot, epoch) in Vec::from_iter(self.ledger.takers(task)) {
            if holder.is_none_or(|(holder, _)| holder != robot) {
                self.ledger.note_return(task, robot, epoch);
            }
        }
    }

    /// The first phase.
    pub(crate) fn promise_change(
        &mut self,
        from: NodeId,
        (task, epoch): (TaskId, Epoch),
        returned: &[(NodeId, Epoch)],
        now: Time,
    ) -> Option<Vote> {
        self.begin(now);
        for (robot, epoch) in returned {
            self.ledger.note_return(task, *robot, *epoch);
        }
        let takers: Vec<_> = self.ledger.takers(task).take(self.rules.batch).collect();
        if !takers.is_empty() {
            return Some(Vote::Granted(takers));
        }
        match self.vote(from, task, epoch, false, now) {
            Ok(_) => Some(Vote::Promised(self.ledger.get(task)?.record.clone())),
            Err(Refusal::Stale(known)) => Some(Vote::Stale(known)),
            Err(_) => None,
        }
    }

    /// The second phase. Returns a higher epoch that is against it.
    pub(crate) fn store_change(&mut self, record: &TaskRecord, now: Time) -> Option<Epoch> {
        let (task, epoch) = (record.task.id(), record.task.revision()?);
        if self.awaits_change(task, epoch) {
            self.join(record, now);
        }
        Some(self.highest_epoch(task)).filter(|highest| *highest > epoch)
    }

    /// Whether `epoch` is promised for a change, and nothing has become of the task since.
    pub(crate) fn awaits_change(&self, task: TaskId, epoch: Epoch) -> bool {
        let known = self.ledger.get(task).filter(|_| self.is_ready());
        known.is_some_and(|known| {
            let state = &known.record.state;
            let is_untouched = self.ledger.takers(task).next().is_none()
                && state.epoch <= epoch
                && !state.phase.is_terminal();
            known.promise.epoch == epoch && is_untouched
        })
    }

    /// The highest epoch of `task` that this witness has promised or heard of.
    pub(crate) fn highest_epoch(&self, task: TaskId) -> Epoch {
        let known = self.ledger.get(task);
        known.map_or(Epoch::ZERO, |known| {
            known.promise.epoch.max(known.record.state.epoch)
        })
    }

    /// The restart count of another witness, as far as it is known.
    pub(crate) fn boot_of(&self, witness: NodeId) -> u32 {
        self.peers.last_sign(witness).0
    }
}
