use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{self, Read, Seek, Write};
use std::path::{Path, PathBuf};
use std::vec::Vec;

use super::{FileLock, MAX_BYTES, Storage};

/// A journal in a file on disk. Only one process at a time can use the file.
///
/// Beside the file `name`, there is always an empty file `name.lock`. While the content is replaced, there is also a
/// file `name.new`.
///
/// Only Unix systems can sync a folder. On other systems, a replacement is as durable as the renaming of a file.
#[derive(Debug)]
pub struct FileStorage {
    path: PathBuf,
    file: File,
    /// Locked for as long as this lives. It is not the file itself, because that one is replaced.
    _lock: FileLock,
}

/// Why a file cannot hold a journal. The text of this error says what to do.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum FileError {
    /// Another process uses the file, or another [`FileStorage`] of this process.
    #[error("{}: this journal is in use: stop the other process, or name another file", .0.display())]
    InUse(PathBuf),
    /// The folder of the file does not exist.
    #[error("{}: there is no such folder: create it first", .0.display())]
    NoFolder(PathBuf),
    /// The file is longer than [`MAX_BYTES`], so it cannot be a journal.
    #[error("{}: more than {MAX_BYTES} bytes cannot be a journal: name another file", .0.display())]
    TooLong(PathBuf),
    /// The operating system refused an action.
    #[error("{}: cannot {action}: {source}", .path.display())]
    Io {
        /// The file or folder that the action was for.
        path: PathBuf,
        /// The refused action, for example `sync`.
        action: &'static str,
        /// The error of the operating system.
        source: io::Error,
    },
}

impl FileStorage {
    /// Opens the file at `path`, or creates it so that only its owner can read it.
    ///
    /// # Errors
    /// If the folder does not exist, another process uses the file, or the system refuses an action.
    pub fn open(path: impl AsRef<Path>) -> Result<Self, FileError> {
        let path = resolve(path.as_ref())?;
        let lock = lock(&path)?;
        let mut options = owner_only();
        options.read(true).append(true).create(true);
        let file = options.open(&path).map_err(failed(&path, "open the file"))?;
        sync_folder(&path)?;
        Ok(FileStorage {
            path,
            file,
            _lock: lock,
        })
    }

    /// Writes `parts` to the file `new`, durably, and gives it the name of the journal. `None` if a part is.
    fn write_new(
        &self,
        new: &Path,
        parts: &mut dyn Iterator<Item = Option<Vec<u8>>>,
    ) -> Result<Option<File>, FileError> {
        remove(new)?; // what a crash has left
        let mut options = owner_only();
        options.read(true).append(true).create_new(true);
        let mut file = options.open(new).map_err(failed(new, "create the file"))?;
        for part in parts {
            let Some(part) = part else { return Ok(None) };
            file.write_all(&part).map_err(failed(new, "write"))?;
        }
        file.sync_all().map_err(failed(new, "sync"))?;
        fs::rename(new, &self.path).map_err(failed(&self.path, "replace the file"))?;
        Ok(Some(file))
    }
}

impl Storage for FileStorage {
    type Error = FileError;

    fn read(&mut self) -> Result<Vec<u8>, FileError> {
        let mut bytes = Vec::new();
        self.file.rewind().map_err(failed(&self.path, "read"))?;
        let mut start = (&self.file).take(MAX_BYTES + 1);
        start
            .read_to_end(&mut bytes)
            .map_err(failed(&self.path, "read"))?;
        if bytes.len() as u64 > MAX_BYTES {
            return Err(FileError::TooLong(self.path.clone()));
        }
        Ok(bytes)
    }

    fn append(&mut self, bytes: &[u8]) -> Result<(), FileError> {
        self.file.write_all(bytes).map_err(failed(&self.path, "write"))
    }

    fn sync(&mut self) -> Result<(), FileError> {
        self.file.sync_data().map_err(failed(&self.path, "sync"))
    }

    fn replace(&mut self, content: &[u8]) -> Result<(), FileError> {
        self.replace_in_parts(&mut core::iter::once(Some(content.to_vec())))
            .map(drop)
    }

    fn replace_in_parts(
        &mut self,
        parts: &mut dyn Iterator<Item = Option<Vec<u8>>>,
    ) -> Result<bool, FileError> {
        let new = beside(&self.path, ".new");
        match self.write_new(&new, parts) {
            Ok(Some(file)) => self.file = file,
            unfinished => {
                let _ = remove(&new); // gives back its room; the next replacement tries again
                return unfinished.map(|_| false);
            }
        }
        sync_folder(&self.path).map(|()| true)
    }
}

/// The file, wherever the process goes: as a path from the root.
fn resolve(path: &Path) -> Result<PathBuf, FileError> {
    let name = path.file_name().ok_or(io::ErrorKind::InvalidInput.into());
    let name = name.map_err(failed(path, "take this as the name of a file"))?;
    let folder = match path.parent() {
        Some(folder) if folder != Path::new("") => folder,
        _ => Path::new("."),
    };
    match folder.canonicalize() {
        Ok(folder) => Ok(folder.join(name)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Err(FileError::NoFolder(folder.into())),
        Err(error) => Err(failed(folder, "find the folder")(error)),
    }
}

/// A journal has the notes of tasks, so other users of the machine must not read it.
fn owner_only() -> OpenOptions {
    #[cfg_attr(not(unix), allow(unused_mut))]
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
}

fn lock(path: &Path) -> Result<FileLock, FileError> {
    let name = beside(path, ".lock");
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(false);
    let file = options.open(&name).map_err(failed(&name, "open the file"))?;
    match FileLock::take(file) {
        Ok(lock) => Ok(lock),
        Err(TryLockError::WouldBlock) => Err(FileError::InUse(path.into())),
        Err(TryLockError::Error(error)) => Err(failed(&name, "lock the file")(error)),
    }
}

/// `path` with more at its end.
fn beside(path: &Path, end: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(end);
    name.into()
}

fn remove(path: &Path) -> Result<(), FileError> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed(path, "remove the file")(error)),
        _ => Ok(()),
    }
}

/// Makes the names in the folder of `path` durable.
fn sync_folder(path: &Path) -> Result<(), FileError> {
    let folder = path.parent().unwrap_or(path);
    if cfg!(unix) {
        let synced = File::open(folder).and_then(|folder| folder.sync_all());
        synced.map_err(failed(folder, "sync the folder"))?;
    }
    Ok(())
}

fn failed(path: &Path, action: &'static str) -> impl FnOnce(io::Error) -> FileError {
    move |source| FileError::Io {
        path: path.into(),
        action,
        source,
    }
}
