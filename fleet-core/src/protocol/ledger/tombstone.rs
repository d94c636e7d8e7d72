//! What is left of a task that ended a while ago: how it ended, and a digest of what it was.

use serde::{Deserialize, Serialize};

use super::fingerprint;
use crate::bytes::encode;
use crate::record::TaskState;
use crate::task::Task;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Tombstone {
    pub(super) state: TaskState,
    /// Whether no other witness takes the task for open any more.
    pub(super) is_agreed: bool,
    /// `None` if the witness has never had the task.
    pub(super) digest: Option<TaskDigest>,
}

/// Tells whether a task is the same as a former one, as `Task::matches` does. The journal stores it, so it must not change.
/// Nor must its order, by which witnesses choose between contents.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct TaskDigest {
    /// Of the plain fields. Of a changed task, only of those that cannot be changed.
    pub(crate) spec: u64,
    /// Of the name and the actions, with the lowest bit clear; 0 if there are none.
    pub(crate) details: u64,
    pub(crate) is_changed: bool,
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
        let details = task.details().map(|details| {
            let mut bytes = encode(&(&details.name, &details.actions));
            if !details.headings.is_empty() || details.interruptible > 0 {
                bytes.extend(encode(&details.headings));
            }
            if details.interruptible > 0 {
                bytes.extend(encode(&details.interruptible));
            }
            fingerprint(&bytes)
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
}
