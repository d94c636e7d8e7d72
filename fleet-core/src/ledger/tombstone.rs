//! What is left of a task that ended a while ago: how it ended, and a digest of what it was.

use alloc::vec::Vec;

use uuid::Uuid;

use super::{Entry, fingerprint};
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::record::TaskState;
use crate::task::Task;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Tombstone {
    pub(super) state: TaskState,
    /// Whether no other witness takes the task for open any more.
    pub(super) is_agreed: bool,
    /// `None` if the witness has never had the task, or an earlier build has dropped it.
    pub(super) digest: Option<TaskDigest>,
}

/// Tells whether a task is the same as a former one, as [`Task::matches`] does. The journal stores it, so it must not change.
/// Nor must its order, by which witnesses choose between contents.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct TaskDigest {
    /// Of the plain fields. Of a changed task, only of those that cannot be changed.
    spec: u64,
    /// Of the name and the actions, with the lowest bit clear; 0 if there are none.
    details: u64,
    is_changed: bool,
}

impl TaskDigest {
    pub(super) fn of(task: &Task) -> Self {
        TaskDigest::with(task, task.revision().is_some())
    }

    fn with(task: &Task, is_changed: bool) -> Self {
        let spec = match is_changed {
            true => task.fixed_fields(),
            false => task.clone().into_spec(),
        };
        let details = task.details().map(|details| match details.headings.is_empty() {
            _ if details.interruptible > 0 => {
                fingerprint(&encode(&(details, &details.headings, details.interruptible)))
            }
            true => fingerprint(&encode(details)),
            false => fingerprint(&encode(&(details, &details.headings))),
        });
        TaskDigest {
            spec: fingerprint(&encode(&spec)),
            details: details.unwrap_or(0) & !1,
            is_changed,
        }
    }

    pub(super) fn matches(self, submitted: &Task) -> bool {
        let other = TaskDigest::with(submitted, self.is_changed);
        self.spec == other.spec && (self.details == other.details || self.details == 0 || other.details == 0)
    }

    /// The entry that follows the tombstone's in a journal that no longer has the task. It has the form of a promise, which earlier builds pass over for a task
    /// without content. So they can still open the journal.
    pub(super) fn entry(self, task: TaskId) -> Entry {
        let bits = Uuid::from_u64_pair(self.spec, self.details | u64::from(self.is_changed));
        Entry::Promise {
            task,
            epoch: Epoch::ZERO,
            to: NodeId::from(bits),
            lease: false,
        }
    }

    /// Reads the field `to` of such an [entry](Self::entry).
    pub(super) fn read(to: NodeId) -> Self {
        let (spec, rest) = to.uuid().as_u64_pair();
        TaskDigest {
            spec,
            details: rest & !1,
            is_changed: rest & 1 == 1,
        }
    }
}

fn encode(value: &impl serde::Serialize) -> Vec<u8> {
    // Tasks are plain data in memory: serialising them into a growing vector cannot fail.
    postcard::to_vec(value).expect("tasks are serialisable")
}
