//! How many bytes a witness keeps. All of them must fit into its [journal](crate::journal), also when every task ends.
//!
//! | above | the witness |
//! |---|---|
//! | [`CROWDED`] | keeps the content of an ended task only for [`SHORT_KEEP`], and shortens the reasons of failures |
//! | [`ADMITTED`] | refuses new tasks |
//! | [`COPIED`] | takes no unknown task from other witnesses, which admit tasks at the same time |
//!
//! The rest of the journal is for documents, for what is known of robots, and for the entries between two compactions.

use core::time::Duration;

use super::Witness;

const CROWDED: usize = 84 << 20;
const ADMITTED: usize = 96 << 20;
const COPIED: usize = 112 << 20;
/// Robots, clients and the other witnesses have read a task's end by then.
const SHORT_KEEP: Duration = Duration::from_secs(10);

impl Witness {
    /// Tells the witness how many bytes the commitments take. They share the room for tasks with the ledger.
    pub(crate) const fn set_bytes_beside(&mut self, bytes: usize) {
        self.bytes_beside = bytes;
    }

    const fn bytes(&self) -> usize {
        self.ledger.bytes() + self.bytes_beside
    }

    /// The share of the room for tasks that is taken, by bytes or by their number. At 1, new tasks are refused.
    pub(crate) fn fullness(&self) -> f64 {
        let by_number = self.ledger.len() as f64 / self.rules.tasks as f64;
        by_number.max(self.bytes() as f64 / ADMITTED as f64)
    }

    pub(crate) const fn is_crowded(&self) -> bool {
        self.bytes() > CROWDED
    }

    /// The limit in bytes, if the witness has reached it.
    pub(crate) fn reached_limit(&self) -> Option<usize> {
        (self.bytes() >= ADMITTED).then_some(ADMITTED)
    }

    /// Whether the witness may keep one more task that another witness tells of.
    pub(super) fn has_room(&self) -> bool {
        self.ledger.len() < self.rules.tasks && self.bytes() < COPIED
    }

    /// How long the content of an ended task is kept at present.
    pub(super) fn keep(&self) -> Duration {
        match self.is_crowded() {
            true => self.rules.keep.min(SHORT_KEEP),
            false => self.rules.keep,
        }
    }
}
