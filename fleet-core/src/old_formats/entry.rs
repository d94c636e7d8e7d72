//! Journal entries of version 1.

use alloc::vec::Vec;

use serde::Deserialize;

use super::task::{OldCommitment, OldTask};
use crate::bytes::decode;
use crate::epoch::Epoch;
use crate::ledger::{Content, Entry, Parcel, TaskDigest};
use crate::record::{Order, TaskRecord, TaskState};
use crate::time::UtcTime;

// The numbers of the variants whose layout has changed.
const RECORD: u8 = 0;
const COMMITMENT: u8 = 14;
const PARCEL: u8 = 21;
const TASKS_OF_PARCEL: u8 = 3;

#[derive(Deserialize)]
struct OldRecord {
    task: OldTask,
    submitted: UtcTime,
    state: TaskState,
    order: Order,
}

impl OldRecord {
    fn convert(self) -> Option<TaskRecord> {
        Some(TaskRecord {
            task: self.task.convert()?.into(),
            submitted: self.submitted,
            state: self.state,
            order: self.order,
        })
    }
}

/// Reads an entry from the bytes that follow its version. Returns `None` if they are damaged.
pub(crate) fn entry_1(bytes: &[u8]) -> Option<Entry> {
    Some(match bytes {
        [RECORD, rest @ ..] => Entry::Record(decode::<OldRecord>(rest)?.convert()?),
        [COMMITMENT, rest @ ..] => Entry::Commitment(decode::<OldCommitment>(rest)?.convert().into()),
        [PARCEL, TASKS_OF_PARCEL, rest @ ..] => {
            let records = decode::<Vec<OldRecord>>(rest)?
                .into_iter()
                .map(OldRecord::convert);
            Entry::Parcel(Parcel(Content::Tasks(records.collect::<Option<_>>()?)))
        }
        _ => match decode(bytes)? {
            // The digest of an ended task was stored as a promise, in the place of the node's id.
            Entry::Promise {
                task,
                epoch,
                to,
                lease: false,
            } if epoch == Epoch::ZERO => {
                let (spec, rest) = to.uuid().as_u64_pair();
                let (details, is_changed) = (rest & !1, rest & 1 == 1);
                Entry::Digest(
                    task,
                    TaskDigest {
                        spec,
                        details,
                        is_changed,
                    },
                )
            }
            entry => entry,
        },
    })
}
