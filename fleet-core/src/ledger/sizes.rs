//! The bytes that tasks and commitments take in the [journal](crate::journal).

use serde::Serialize;

use super::commitment::Commitment;
use crate::record::{Phase, TaskState};
use crate::task::Task;

/// The bytes of a task's state and promise, or of its tombstone and digest, with their heads in the journal.
const MARKS: usize = 140;
/// The bytes of a usual commitment in the journal.
const COMMITMENT: usize = 160;
/// The bytes that the journal and an entry add to its content.
const HEAD: usize = 6;

/// The bytes of `content` in the journal.
pub(super) fn of_entry(content: &impl Serialize) -> usize {
    HEAD + postcard::serialized_size(content).unwrap_or(0)
}

/// The bytes that a witness keeps of each task, with or without its content.
pub(super) fn of_state(state: &TaskState) -> usize {
    match &state.phase {
        Phase::Failed(reason) => MARKS + reason.len(),
        _ => MARKS,
    }
}

/// The bytes that are kept free, so that `task` can run and end.
pub(super) fn reserve(task: &Task) -> usize {
    Commitment::REASON + COMMITMENT * usize::from(Commitment::is_needed_for(task))
}
