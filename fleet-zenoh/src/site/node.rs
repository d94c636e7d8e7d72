//! What orchestrators and robots have in common: their journal, their clock, and how they end.

use std::hash::{BuildHasher, Hasher, RandomState};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use fleet_core::journal::{FileError, FileStorage, Journal, Recovered, Storage};
use fleet_core::{Invalid, Node, Time, UtcTime};
use fleet_encryption::{Encrypted, KeyError, Keys, StorageError};
use tracing::{error, info, warn};

use super::disk::{DiskTrouble, DiskWatch};
use crate::link::Metered;
use crate::{Handle, Runner, ZenohTransport};

/// A node that runs on its own thread, over Zenoh and with a journal on disk.
pub type Running = Runner<Metered<ZenohTransport>, Disk>;

/// Time between two looks at the system's calendar.
const CALENDAR: Duration = Duration::from_secs(10);
/// How long a node may take to end.
const END: Duration = Duration::from_secs(5);

/// The file of a journal. It logs when writing fails and when it works again; in between the node is silent.
/// It also measures its syncs, so that a witness with a slow disk leaves the lead to another.
#[derive(Debug)]
pub struct Disk {
    storage: Encrypted<FileStorage>,
    path: PathBuf,
    watch: DiskWatch,
}

impl Disk {
    /// Only the programs of a site may use this.
    #[doc(hidden)]
    pub fn watch(&self) -> DiskWatch {
        self.watch.clone()
    }

    fn file_error(&self, action: &'static str, error: StorageError<FileError>) -> FileError {
        let source = match error {
            StorageError::Storage(error) => return error,
            StorageError::Key(KeyError::Missing(_)) => {
                io::Error::other(format!("{error} to --key-file or FLEET_KEY"))
            }
            error => io::Error::other(error),
        };
        let path = self.path.clone();
        FileError::Io { path, action, source }
    }

    fn note_write<T>(&mut self, result: Result<T, StorageError<FileError>>) -> Result<T, FileError> {
        let result = result.map_err(|error| self.file_error("write", error));
        let failed = self
            .watch
            .note_failure(result.as_ref().err().map(FileError::to_string));
        match &result {
            Err(error) if !failed => {
                error!("data: {error}: this node is silent until it works again")
            }
            Ok(_) if failed => info!("data: the journal is written again"),
            _ => {}
        }
        result
    }
}

impl Storage for Disk {
    type Error = FileError;

    fn read(&mut self) -> Result<Vec<u8>, FileError> {
        self.storage
            .read()
            .map_err(|error| self.file_error("read", error))
    }

    fn append(&mut self, bytes: &[u8]) -> Result<(), FileError> {
        let result = self.watch.watch(|| self.storage.append(bytes));
        self.note_write(result)
    }

    fn sync(&mut self) -> Result<(), FileError> {
        let was_slow = self.watch.is_slow();
        let result = self.watch.time(|| self.storage.sync());
        if let Some(DiskTrouble::Slow(why)) = (!was_slow).then(|| self.watch.trouble()).flatten() {
            warn!("data: {why}");
        }
        self.note_write(result)
    }

    fn replace(&mut self, content: &[u8]) -> Result<(), FileError> {
        let result = self.watch.watch(|| self.storage.replace(content));
        self.note_write(result)
    }

    fn replace_in_parts(
        &mut self,
        parts: &mut dyn Iterator<Item = Option<Vec<u8>>>,
    ) -> Result<bool, FileError> {
        match self.watch.watch(|| self.storage.replace_in_parts(parts)) {
            Ok(false) => Ok(false), // this has mended no earlier failure
            result => self.note_write(result),
        }
    }

    fn is_slow(&self) -> Option<bool> {
        Some(self.watch.is_slow())
    }
}

/// The journal of the node called `name` in the folder `data`, which is made for its owner alone if it is not there.
///
/// # Errors
/// If it cannot be read or written, or another process has it.
pub fn journal(data: &Path, name: &str) -> Result<(Journal<Disk>, Recovered), String> {
    journal_with_keys(data, name, Keys::default())
}

/// Opens the same [`journal`], and encrypts it if `keys` has a current key.
///
/// # Errors
/// As for [`journal`], or if the journal needs a key that is missing.
pub fn journal_with_keys(data: &Path, name: &str, keys: Keys) -> Result<(Journal<Disk>, Recovered), String> {
    fleet_files::durable::create_private_folder(data)
        .map_err(|error| format!("data: {}: {error}", data.display()))?;
    let path = data.join(format!("{name}.journal"));
    let storage = FileStorage::open(&path).map_err(|error| format!("data: {error}"))?;
    Journal::open(Disk {
        storage: Encrypted::new(storage, keys),
        path,
        watch: DiskWatch::new(data),
    })
    .map_err(|error| format!("data: the journal of {name}: {error}"))
}

/// Returns the current time by the system's calendar.
pub fn utc() -> UtcTime {
    SystemTime::now().into()
}

/// Restores `node` from the `entries` of its journal, and gives it the system's calendar at `now`. The node
/// takes part when the others have let it in.
///
/// # Errors
/// If `node` is an error, or the entries are not those of this node.
pub fn restored(node: Result<Node, Invalid>, entries: Vec<Vec<u8>>, now: Time) -> Result<Node, String> {
    let node = node.map_err(|invalid| invalid.to_string())?;
    let mut node = node
        .with_memory(entries)
        .map_err(|error| format!("data: {error}"))?;
    node.set_utc(now, utc());
    Ok(node.joining(process()))
}

/// A number that no other process has, by which nodes tell two of one name apart.
pub fn process() -> u64 {
    // The standard library draws the keys of each hasher at random.
    RandomState::new().build_hasher().finish()
}

/// Keeps a node's calendar in step with the system's, which people or NTP may set.
#[derive(Debug)]
pub struct Calendar {
    set: Instant,
}

impl Default for Calendar {
    /// It has just been set.
    fn default() -> Self {
        Calendar { set: Instant::now() }
    }
}

impl Calendar {
    /// Sets the node's calendar when that is due. Call this regularly; it does nothing if the node has ended.
    pub fn keep(&mut self, node: &Handle) {
        if self.set.elapsed() >= CALENDAR {
            self.set = Instant::now();
            let _ = node.post(|turn| turn.set_utc(utc()));
        }
    }
}

/// Ends a node in good order.
///
/// # Errors
/// If it hangs, or had panicked.
pub fn end(runner: Running) -> Result<(), String> {
    runner.stop(END).map_err(|error| error.to_string())
}
