//! Tasks and commitments as journal entries of version 1 and receipts of format 2 have them.

use alloc::string::String;
use alloc::vec::Vec;

use postcard::take_from_bytes;
use serde::Deserialize;

use crate::action::Action;
use crate::bytes::decode;
use crate::details::Details;
use crate::ledger::Commitment;
use crate::ledger::commitment::{Key, WorkReport};
use crate::place::Place;
use crate::task::{Task, TaskSpec};
use crate::time::UtcTime;

/// A task that had only the fields of a [`TaskSpec`] for all that it says.
///
/// A task with more than that names itself at the end of `after`. Its `note` then holds the name, the actions and the real note.
/// The headings follow if it names itself twice, and the number of interruptible stops too if it does so three times. The
/// revision of a changed task comes last.
#[derive(Deserialize)]
pub(super) struct OldTask(TaskSpec);

impl OldTask {
    pub(super) fn convert(self) -> Option<Task> {
        let OldTask(mut spec) = self;
        let marks = spec.after.iter().rev().take_while(|id| **id == spec.id).count();
        if marks == 0 {
            return Task::new(spec).ok();
        }
        let packed = core::mem::take(&mut spec.note);
        let ((name, actions, note), mut rest) =
            take_from_bytes::<(Option<String>, Vec<(usize, Action)>, Vec<u8>)>(&packed).ok()?;
        let mut details = Details {
            name,
            actions,
            ..Details::default()
        };
        if marks >= 2 {
            (details.headings, rest) = take_from_bytes(rest).ok()?;
        }
        if marks >= 3 {
            (details.interruptible, rest) = take_from_bytes(rest).ok()?;
        }
        let revision = if rest.is_empty() {
            None
        } else {
            Some(decode(rest)?)
        };
        spec.after.truncate(spec.after.len() - marks);
        spec.note = note;
        Some(Task::detailed(spec, details).ok()?.with_revision(revision))
    }
}

/// A commitment from when every robot began at the first stop.
#[derive(Deserialize)]
pub(super) struct OldCommitment {
    key: Key,
    report: WorkReport,
    seen: (UtcTime, Place),
    is_released: bool,
    is_cleared: bool,
}

impl OldCommitment {
    pub(super) fn convert(self) -> Commitment {
        Commitment {
            key: self.key,
            report: self.report,
            seen: self.seen,
            is_released: self.is_released,
            is_cleared: self.is_cleared,
            first_stop: 0,
        }
    }
}
