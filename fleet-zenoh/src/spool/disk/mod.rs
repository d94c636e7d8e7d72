//! The folder in which items wait.

mod encryption;
mod error;
mod files;
mod item;
mod listing;
mod room;

use std::collections::BTreeMap;
use std::fs::{OpenOptions, TryLockError};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

pub use error::SpoolError;
use error::failed;
use fleet_core::journal::FileLock;
use fleet_encryption::{HEADER, Keys, OVERHEAD};
pub use item::Item;

use super::counts::Counts;
use super::name::Name;
use super::pack::{self, PACKED, PART};

/// Parts that one content is made into at most.
const PARTS: usize = 64;
/// Times that the disk is asked for an item.
const TRIES: u32 = 5;
const DAMAGED: &str = "damaged";
const REFUSED: &str = "refused";
const LOCK: &str = "lock";

/// Limits for the items that wait in a spool. If there are more, the spool drops the oldest items and counts them. The
/// item that is being sent is never dropped, and does not count towards the limits.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Keep {
    /// Largest size of all items together, compressed, in bytes; at least 1. Default: 64 MiB.
    pub bytes: u64,
    /// Largest number of items; at least 1. Default: 4,096.
    pub items: usize,
}

impl Default for Keep {
    /// Returns limits of 4,096 items and 64 MiB.
    fn default() -> Self {
        Keep {
            bytes: 64 << 20,
            items: 4_096,
        }
    }
}

/// A folder in which items wait on disk, in the order in which they were put.
///
/// Each item is a gzip file, `<number>-<name>.gz`. Even after a crash, the file is either complete or missing.
///
/// Numbers rise, also across restarts. A new folder begins with the microseconds since 1970, so that it does not reuse
/// the keys of a folder that was lost. When the last item leaves the folder, an empty file `<number>-<name>.last` keeps
/// its number.
///
/// Damaged items are moved to the folder `damaged`, and items that the sink refuses to `refused`. Each of these folders
/// keeps its last 16 items. The spool leaves other files in its folder alone.
///
/// Only one spool can be open in a folder at a time.
#[derive(Debug)]
pub struct Spool {
    folder: PathBuf,
    keep: Keep,
    waiting: BTreeMap<Item, u64>,
    /// The one that is being sent.
    in_hand: Option<Item>,
    /// How often in a row the disk did not give one.
    unread: u32,
    /// The one with the highest number that there ever was.
    last: Option<Item>,
    /// The one that a file remembers.
    marked: Option<Item>,
    counts: Counts,
    keys: Keys,
    /// Unlocked when it is dropped.
    _lock: FileLock,
}

impl Spool {
    /// Opens the spool in `folder`, with the items that already wait there. A missing folder is created.
    ///
    /// # Errors
    /// If another spool has the folder open, the folder cannot be read or written, or a limit in `keep` is zero.
    pub fn open(folder: &Path, keep: Keep) -> Result<Self, SpoolError> {
        Spool::open_with_keys(folder, keep, Keys::default())
    }

    /// Opens a spool that encrypts new items on disk. [`take`](Self::take) decrypts them, so sinks get plain gzip.
    ///
    /// # Errors
    /// As for [`open`](Self::open). Both also fail if a waiting item needs a key that was not given.
    pub fn open_with_keys(folder: &Path, keep: Keep, keys: Keys) -> Result<Self, SpoolError> {
        for (field, is) in [("keep.bytes", keep.bytes), ("keep.items", keep.items as u64)] {
            if is == 0 {
                return Err(SpoolError::Keep(field));
            }
        }
        fleet_files::durable::create_private_folder(folder).map_err(failed("make", folder))?;
        let mut spool = Spool {
            folder: folder.to_owned(),
            keep,
            waiting: BTreeMap::new(),
            in_hand: None,
            unread: 0,
            last: None,
            marked: None,
            counts: Counts::default(),
            keys,
            _lock: lock(folder)?,
        };
        spool.list().map_err(failed("list", folder))?;
        spool.check_keys()?;
        Ok(spool)
    }

    /// Compresses `content` and writes it to disk before this call returns. The spool keeps it until it is sent, or
    /// dropped for lack of room.
    ///
    /// Content of more than [`PART`] bytes becomes several items, `<name>.1of3` and so on. Unpacked one after the
    /// other, they are the content. A crash during the call can leave only the first of them.
    ///
    /// # Errors
    /// If the content is too long, or cannot be written. Then the spool keeps nothing of it.
    pub fn put(&mut self, name: &Name, content: &[u8]) -> Result<(), SpoolError> {
        let count = content.len().div_ceil(PART).max(1);
        if count > PARTS {
            return Err(SpoolError::TooMany(content.len()));
        }
        let parts: io::Result<Vec<Vec<u8>>> = match content {
            [] => pack::pack(content).map(|packed| vec![packed]),
            _ => content.chunks(PART).map(pack::pack).collect(),
        };
        let parts = parts.map_err(failed("compress something for", &self.folder))?;
        let parts = self.encrypt(&parts)?;
        let bytes = parts.iter().map(|part| part.len() as u64).sum();
        if bytes > self.keep.bytes || count > self.keep.items {
            let most = self.keep.bytes;
            return Err(SpoolError::TooLong { bytes, most });
        }
        self.make_room(count, bytes);
        let mut done = Vec::new();
        for (k, part) in parts.iter().enumerate() {
            let name = match count {
                1 => name.to_string(),
                _ => format!("{name}.{}of{count}", k + 1),
            };
            match self.write(name, part) {
                Ok(item) => done.push(item),
                Err(error) => {
                    done.iter().for_each(|item| self.remove(item));
                    return Err(error);
                }
            }
        }
        Ok(())
    }

    /// Returns the oldest item that waits, and its size on disk in bytes. `None` means that no item waits.
    pub fn first(&self) -> Option<(&Item, u64)> {
        self.waiting.first_key_value().map(|(item, bytes)| (item, *bytes))
    }

    /// Returns the last item that was ever put, even if it was sent or dropped since. `None` if there never was one.
    pub const fn last(&self) -> Option<&Item> {
        self.last.as_ref()
    }

    /// Reads an item to send it, and returns its gzip file. The spool does not drop the item until you call
    /// [`sent`](Self::sent), [`refused`](Self::refused) or [`put_back`](Self::put_back).
    ///
    /// Returns `None` if the item no longer waits, or is damaged. The spool puts a damaged item aside.
    ///
    /// # Errors
    /// If the disk does not return the item. Try again later: after five failures in a row, the item counts as damaged.
    pub fn take(&mut self, item: &Item) -> Result<Option<Vec<u8>>, SpoolError> {
        if !self.waiting.contains_key(item) {
            return Ok(None);
        }
        let path = self.folder.join(item.file());
        let packed = match files::read(&path, HEADER + OVERHEAD + PACKED) {
            Ok(file) => self.decrypt(&path, file)?.filter(|packed| pack::check(packed)),
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::FileTooLarge) => None,
            Err(error) if self.unread + 1 < TRIES => {
                self.unread += 1;
                return Err(failed("read", &path)(error));
            }
            Err(_) => None,
        };
        self.unread = 0;
        match &packed {
            Some(_) => self.in_hand = Some(item.clone()),
            None => {
                self.counts.damaged += 1;
                self.put_aside(item, DAMAGED);
            }
        }
        Ok(packed)
    }

    /// Deletes an item that the sink has confirmed.
    pub fn sent(&mut self, item: &Item) {
        self.counts.sent += 1;
        self.remove(item);
    }

    /// Moves an item that the sink refused for good to the folder `refused`.
    pub fn refused(&mut self, item: &Item) {
        self.counts.refused += 1;
        self.put_aside(item, REFUSED);
    }

    /// Lets the item that was last [taken](Self::take) wait again, because it cannot be sent now.
    pub fn put_back(&mut self) {
        self.in_hand = None;
        self.make_room(0, 0);
    }

    /// Returns the number of items that wait, and what happened to the others since the spool was opened.
    pub fn counts(&self) -> Counts {
        Counts {
            waiting: self.waiting.len(),
            bytes: self.waiting.values().sum(),
            ..self.counts.clone()
        }
    }

    fn write(&mut self, name: String, packed: &[u8]) -> Result<Item, SpoolError> {
        let item = Item::new(self.next()?, name);
        let path = self.folder.join(item.file());
        files::create(&path, packed).map_err(failed("write", &path))?;
        self.waiting.insert(item.clone(), packed.len() as u64);
        self.last = Some(item.clone());
        Ok(item)
    }

    fn next(&self) -> Result<u64, SpoolError> {
        let number = match &self.last {
            Some(last) => last.number() + 1,
            None => {
                let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
                u64::try_from(since.as_micros()).unwrap_or(u64::MAX)
            }
        };
        match number <= item::LAST {
            true => Ok(number),
            false => Err(SpoolError::Full(self.folder.clone())),
        }
    }
}

fn lock(folder: &Path) -> Result<FileLock, SpoolError> {
    let path = folder.join(LOCK);
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(false);
    let file = options.open(&path).map_err(failed("open", &path))?;
    FileLock::take(file).map_err(|error| match error {
        TryLockError::WouldBlock => SpoolError::Busy(folder.to_owned()),
        TryLockError::Error(source) => failed("lock", &path)(source),
    })
}
