//! A document of the store, as frames and journals have it.

use alloc::sync::Arc;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::epoch::Epoch;
use crate::ids::scramble_bytes;
use crate::time::UtcTime;

/// A document names the writers of this many of its latest versions.
const WRITERS: usize = 8;

/// One version of a document in the [store](crate::store).
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Document {
    pub(crate) stamp: Stamp,
    /// Latest first. A writer that has missed the answers finds here whether it has succeeded.
    writers: Vec<Epoch>,
    value: Arc<[u8]>,
}

/// Orders the versions of a document.
///
/// Both fields rise with each write. The time comes first for a fleet whose witnesses have all lost their journals:
/// its versions begin again at 1, and robots must still take them.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Stamp {
    micros: i64,
    pub(crate) version: u64,
}

/// What a node has learned about a document.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum DocumentChange {
    /// The witness votes for no ballot below this one.
    Promised(Epoch),
    /// A witness has proposed this value under this ballot.
    Accepted(Epoch, Document),
    /// A majority of the witnesses has voted for this value.
    Committed(Document),
}

impl Document {
    /// Returns the version: 1 after the first write, and one more after each other.
    pub const fn version(&self) -> u64 {
        self.stamp.version
    }

    /// Returns the bytes that were written.
    pub fn value(&self) -> &[u8] {
        &self.value
    }

    /// Whether a write can have made this, or it stands for no document. Version 0 with a time would undo a write.
    pub(crate) fn is_valid(&self) -> bool {
        self.version() > 0 || self.stamp == Stamp::default()
    }

    pub(crate) fn next(&self, value: Arc<[u8]>, writer: Epoch, now: UtcTime) -> Document {
        let stamp = Stamp {
            micros: now.as_micros().max(self.stamp.micros.saturating_add(1)),
            version: self.version().saturating_add(1),
        };
        let writers = [writer].into_iter().chain(self.writers.iter().copied());
        Document {
            stamp,
            writers: writers.take(WRITERS).collect(),
            value,
        }
    }

    /// The next version of a document that several nodes may write at once. Different values get different stamps.
    pub(crate) fn joined(&self, value: &[u8]) -> Document {
        let micros = self
            .stamp
            .micros
            .saturating_add(i64::from(scramble_bytes(value) as u32));
        Document {
            writers: Vec::new(),
            ..self.next(value.into(), Epoch::ZERO, UtcTime::from_micros(micros))
        }
    }

    pub(crate) fn writer_of(&self, version: u64) -> Option<Epoch> {
        let age = usize::try_from(self.version().checked_sub(version)?).ok()?;
        self.writers.get(age).copied()
    }
}
