//! A journal: the file with everything that a node must not forget.
//!
//! A [`Journal`] keeps entries, as bytes, on any [`Storage`]. It does no I/O of its own and reads no clock.
//!
//! # Writing
//! [`append`](Journal::append) takes an entry into memory. [`sync`](Journal::sync) writes all these entries as one
//! frame, and makes it durable. Rely only on entries that a successful sync or [`compact`](Journal::compact) has
//! covered, and tell no other node about an entry before that.
//!
//! # When a write fails
//! The first failure of the storage *poisons* the journal. It is not known then what the storage holds after the last
//! durable byte. A later success would prove nothing: after a failed sync, the system may take the lost bytes for
//! written.
//!
//! So every append and sync fails, without touching the storage, until one of these succeeds:
//! - `compact`, with everything that the node must remember, including the entries since the last successful sync. It
//!   relies on nothing that was written before. You can try it as often as you like.
//! - opening the journal again, which counts as another start of the node.
//!
//! Durable entries stay durable. Of the entries of one interrupted sync, the next opening finds all or none. It never
//! finds them without the entries before them.
//!
//! # Opening
//! Opening a journal counts one more start of the node, and writes the whole content again in one durable step. So it
//! relies on nothing that only the memory of the system holds.
//!
//! If a crash has cut the last frame short, opening removes that frame and reports it: its sync never succeeded. Any
//! other damage is an [error](OpenError::Damaged), and never a silent loss. Only three kinds look like an interrupted
//! write, or like none:
//! - the very last frame has changed after it was durable.
//! - whole frames are missing at the end.
//! - bytes were cut out or inserted, so that the bytes behind them have moved.
//!
//! None of these reaches back to before the last opening or compaction.
//!
//! # The format
//! A journal begins with eight bytes: `fleetj` and the version. Frames follow, each with the parts
//! `length u32 | check of the head u32 | check of all u32 | payload`. All numbers are little-endian.
//!
//! The first check is the CRC-32 of the frame's place (u64) and length, the second one that of place, length and
//! payload. A payload is `1 | boot u32`, or `2` and any number of `length u32 | entry`.
//!
//! There is one boot frame. All frames before it were written in one step with it, and are never cut short. Each later
//! frame is one sync.

mod content;
mod error;
#[cfg(feature = "std")]
mod file;
mod frame;
mod image;
#[cfg(feature = "std")]
mod lock;
mod memory;
mod storage;

use alloc::vec::Vec;

use content::Batch;
pub use error::{AppendError, CompactError, OpenError, SyncError};
#[cfg(feature = "std")]
pub use file::{FileError, FileStorage};
use image::Image;
#[cfg(feature = "std")]
pub use lock::FileLock;
pub use memory::{MemoryError, MemoryStorage};
pub use storage::Storage;

/// The version of the journal format that this library writes, and the newest one that it reads.
pub const VERSION: u16 = 1;
/// The longest entry, in bytes: 1 MiB.
pub const MAX_ENTRY: usize = 1 << 20;
/// The most bytes that may wait for a [`sync`](Journal::sync): 4 MiB. Each entry counts four bytes more than its
/// length, and all together count one more.
pub const MAX_UNSYNCED: usize = frame::MAX_PAYLOAD;
/// The longest journal, in bytes: 128 MiB.
pub const MAX_BYTES: u64 = 1 << 27;

/// Below this many bytes more than twice what is live, a journal is not worth compacting.
const SLACK: u64 = 1 << 16;

/// The durable memory of a node, in any [`Storage`]. The [module](self) tells what you can rely on after failures.
///
/// # Example
/// ```
/// use fleet_core::journal::{Journal, MemoryStorage};
///
/// let (mut journal, recovered) = Journal::open(MemoryStorage::new())?; // or a `FileStorage`
/// assert_eq!((recovered.boot, recovered.entries.len()), (1, 0));
/// journal.append(b"granted: task 7 to robot 3")?;
/// journal.sync()?; // from here on others may be told
///
/// let (journal, recovered) = Journal::open(journal.into_storage())?; // after a restart
/// assert_eq!(journal.boot(), 2);
/// assert_eq!(recovered.entries, [b"granted: task 7 to robot 3"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Journal<S> {
    storage: S,
    boot: u32,
    /// Bytes that are durable.
    length: u64,
    unsynced: Batch,
    poisoned: bool,
}

/// The content of a journal, as [`Journal::open`] found it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recovered {
    /// The entries, in the order in which they were appended.
    pub entries: Vec<Vec<u8>>,
    /// The restart count of the node: how often it was started, this start included.
    pub boot: u32,
    /// How many bytes were cut off at the end, because a crash had interrupted their writing. `None` if the journal was
    /// whole.
    pub damaged_tail: Option<u64>,
}

impl<S: Storage> Journal<S> {
    /// Opens the journal in `storage`, and counts one more start of the node. If the storage is empty, this begins a
    /// new journal.
    ///
    /// # Errors
    /// If the bytes are no journal, are damaged or come from a newer release, or if the storage fails.
    pub fn open(mut storage: S) -> Result<(Self, Recovered), OpenError<S::Error>> {
        let content = content::read(storage.read().map_err(OpenError::Storage)?)?;
        let boot = content.boot.checked_add(1).ok_or(OpenError::WornOut)?;
        let (mut entries, mut admits) = (content.entries.iter(), |_, _| true);
        let mut image = Image::new(&mut entries, boot, &mut admits);
        storage.replace_in_parts(&mut image).map_err(OpenError::Storage)?;
        let journal = Journal {
            storage,
            boot,
            length: image.bytes() as u64,
            unsynced: Batch::default(),
            poisoned: false,
        };
        let recovered = Recovered {
            entries: content.entries,
            boot,
            damaged_tail: (content.torn > 0).then_some(content.torn as u64),
        };
        Ok((journal, recovered))
    }

    /// Adds an entry, which the next [`sync`](Self::sync) writes. This call does not touch the storage.
    ///
    /// # Errors
    /// If there is no room, or the journal is [poisoned](self#when-a-write-fails). The entry was not added.
    pub fn append(&mut self, entry: &[u8]) -> Result<(), AppendError> {
        if self.poisoned {
            return Err(AppendError::Poisoned);
        }
        if entry.len() > MAX_ENTRY {
            return Err(AppendError::EntryTooLong(entry.len()));
        }
        if !self.unsynced.has_room(entry) {
            return Err(AppendError::Unsynced);
        }
        if self.length + self.unsynced.bytes_with(entry) as u64 > MAX_BYTES {
            return Err(AppendError::Full);
        }
        self.unsynced.push(entry);
        Ok(())
    }

    /// Writes all added entries, and makes them durable. Does nothing if there are none.
    ///
    /// # Errors
    /// If the storage fails, or the journal is poisoned by an earlier failure. Rely on no entry that was added since
    /// the last successful sync. The journal is poisoned.
    pub fn sync(&mut self) -> Result<(), SyncError<S::Error>> {
        if self.poisoned {
            return Err(SyncError::Poisoned);
        }
        if self.unsynced.is_empty() {
            return Ok(());
        }
        let frame = self.unsynced.frame(self.length);
        self.poisoned = true;
        self.storage.append(&frame).map_err(SyncError::Storage)?;
        self.storage.sync().map_err(SyncError::Storage)?;
        self.poisoned = false;
        self.length += frame.len() as u64;
        self.unsynced.clear();
        Ok(())
    }

    /// Replaces all entries of the journal by `entries`, durably and in one step. This also heals a poisoned journal.
    ///
    /// `entries` must hold everything that the node must remember. Entries that were added and not synced are forgotten
    /// too.
    ///
    /// # Errors
    /// If an entry or the whole journal would be too long: then nothing has changed. If the storage fails: then the
    /// journal is poisoned.
    pub fn compact<I>(&mut self, entries: I) -> Result<(), CompactError<S::Error>>
    where
        I: IntoIterator<Item = Vec<u8>>,
    {
        let (mut entries, mut refusal) = (entries.into_iter(), None);
        let mut admits = |entry, journal| {
            if entry > MAX_ENTRY {
                refusal = Some(CompactError::EntryTooLong(entry));
            } else if journal as u64 > MAX_BYTES {
                refusal = Some(CompactError::TooLong);
            }
            refusal.is_none()
        };
        let mut image = Image::new(&mut entries, self.boot, &mut admits);
        let was_poisoned = core::mem::replace(&mut self.poisoned, true);
        let replaced = self.storage.replace_in_parts(&mut image);
        replaced.map_err(CompactError::Storage)?;
        let length = image.bytes() as u64;
        if let Some(refusal) = refusal {
            self.poisoned = was_poisoned;
            return Err(refusal);
        }
        (self.poisoned, self.length) = (false, length);
        self.unsynced.clear();
        Ok(())
    }
}

impl<S> Journal<S> {
    /// Returns the restart count of the node: how often it was started, this start included.
    pub fn boot(&self) -> u32 {
        self.boot
    }

    /// Raises the restart count to `boot`, if it is lower. Call this when other nodes know of more starts than this
    /// journal. The next [`compact`](Self::compact) writes the number.
    pub fn count_from(&mut self, boot: u32) {
        self.boot = self.boot.max(boot);
    }

    /// Returns the length of the durable part of the journal, in bytes. The bytes between the entries count too.
    pub fn len_bytes(&self) -> u64 {
        self.length
    }

    /// Returns whether a write has failed. Then only [`compact`](Self::compact) helps.
    pub fn is_poisoned(&self) -> bool {
        self.poisoned
    }

    /// Returns whether [`compact`](Self::compact) would save more than half of the journal, and more than 64 KiB.
    /// `live_bytes` is the length of all entries that the node must still remember.
    pub fn is_worth_compacting(&self, live_bytes: u64) -> bool {
        self.length > live_bytes.saturating_mul(2).saturating_add(SLACK)
    }

    /// Returns the storage of this journal.
    pub fn storage(&self) -> &S {
        &self.storage
    }

    /// Returns the storage of this journal, for example to let it fail in a test. The journal does not notice changed
    /// bytes before it is opened again.
    pub fn storage_mut(&mut self) -> &mut S {
        &mut self.storage
    }

    /// Returns the storage of this journal. Entries that were not synced are lost.
    pub fn into_storage(self) -> S {
        self.storage
    }
}
