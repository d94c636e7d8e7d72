use super::{MAX_BYTES, MAX_ENTRY, MAX_UNSYNCED, VERSION};

/// Why a journal was not opened. The text of this error says what to do.
///
/// In every case except [`Storage`](OpenError::Storage), the bytes of the journal have not changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum OpenError<E> {
    /// The bytes do not begin like a journal.
    #[error("this is no journal, and it was left as it is: name another file, or move this one away")]
    NotAJournal,
    /// A newer release of this library wrote the journal.
    #[error("the journal is of version {found}, this library reads up to {VERSION}: use a newer one")]
    Newer {
        /// The version of the journal.
        found: u16,
    },
    /// Durable bytes have changed or are missing, so the node may have lost promises.
    #[error(
        "the journal is damaged at byte {offset} and has lost promises: move it away, and start the node without memory"
    )]
    Damaged {
        /// Where the damaged part begins, in bytes from the start of the journal.
        offset: u64,
    },
    /// The journal cannot count another start of the node.
    #[error(
        "the journal has counted {} starts and can count no more: give the node a new id and journal",
        u32::MAX
    )]
    WornOut,
    /// The storage failed. The journal is as before, or it has already counted this start.
    #[error("the journal cannot be opened: {0}")]
    Storage(#[source] E),
    /// The journal is encrypted, and the storage does not decrypt it. The crate `fleet-encryption` has one that does.
    #[error("the journal is encrypted: keep the file, and open it with its key")]
    Encrypted,
}

/// Why a journal did not take an entry. Nothing has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum AppendError {
    /// The entry has this many bytes, which is more than [`MAX_ENTRY`].
    #[error("the entry has {0} bytes, more than the {MAX_ENTRY} allowed: split it")]
    EntryTooLong(usize),
    /// More than [`MAX_UNSYNCED`] bytes would wait for a sync.
    #[error("more than {MAX_UNSYNCED} bytes wait to be synced: sync the journal, then append again")]
    Unsynced,
    /// The journal would be longer than [`MAX_BYTES`].
    #[error("the journal would have more than {MAX_BYTES} bytes: compact it, then append again")]
    Full,
    /// An earlier write of the journal has failed.
    #[error("an earlier write of the journal failed: compact it with all that is to be remembered")]
    Poisoned,
}

/// Why added entries are not durable. The journal is poisoned.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SyncError<E> {
    /// The storage failed.
    #[error(
        "the journal cannot be written: {0}; hold back what depends on it, and compact it with all that is to be remembered"
    )]
    Storage(#[source] E),
    /// An earlier write of the journal has failed.
    #[error("an earlier write of the journal failed: compact it with all that is to be remembered")]
    Poisoned,
}

/// Why a journal was not compacted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum CompactError<E> {
    /// An entry has this many bytes, which is more than [`MAX_ENTRY`]. Nothing has changed.
    #[error("an entry has {0} bytes, more than the {MAX_ENTRY} allowed: split it")]
    EntryTooLong(usize),
    /// All entries together are longer than [`MAX_BYTES`]. Nothing has changed.
    #[error("the entries have more than the {MAX_BYTES} bytes that a journal may have: forget some")]
    TooLong,
    /// The storage failed. It has either the old content or the new one, and the journal is poisoned.
    #[error("the journal cannot be replaced: {0}; hold back what depends on it, and compact it again")]
    Storage(#[source] E),
}
