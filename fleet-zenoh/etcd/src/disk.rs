//! The folders in which the keys become files, and in which the last good settings outlast a restart.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use crate::source::Snapshot;

/// The files that the fleet is being given.
const NEXT: &str = "next";
/// The files that the fleet took last.
const GOOD: &str = "good";
const PREVIOUS: &str = "previous";
/// This file exists while the fleet may have taken other files than the good ones.
const DOUBT: &str = "doubt";
const REVISION: &str = "revision";

pub(crate) struct Disk(PathBuf);

impl Disk {
    pub(crate) fn open(folder: &Path) -> io::Result<Self> {
        let mut private = fs::DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut private, 0o700);
        private.recursive(true).create(folder)?;
        let disk = Disk(folder.to_owned());
        disk.repair()?;
        Ok(disk)
    }

    /// Finishes a [`keep`](Self::keep) that has ended between its two renames.
    fn repair(&self) -> io::Result<()> {
        let [good, next, previous] = [GOOD, NEXT, PREVIOUS].map(|name| self.0.join(name));
        if good.exists() || !previous.exists() {
            return Ok(());
        }
        // Without the mark, `next` may be half written.
        let is_whole = self.is_in_doubt() && next.exists();
        fs::rename(if is_whole { next } else { previous }, good)?;
        sync(&self.0)
    }

    /// The folder with the files that the fleet took last.
    pub(crate) fn good(&self) -> Option<PathBuf> {
        Some(self.0.join(GOOD)).filter(|good| good.exists())
    }

    /// Whether the files that the fleet took last are surely those of `snapshot`.
    pub(crate) fn has_given(&self, snapshot: &Snapshot) -> bool {
        let wanted = snapshot
            .files
            .iter()
            .map(|(key, value)| (file_name(key), value.clone()));
        !self.is_in_doubt() && read(&self.0.join(GOOD)).is_ok_and(|files| files == wanted.collect())
    }

    pub(crate) fn is_in_doubt(&self) -> bool {
        self.0.join(DOUBT).exists()
    }

    /// Writes the files for an attempt, and returns their folder. The disk is in doubt from now on.
    pub(crate) fn prepare(&self, snapshot: &Snapshot) -> io::Result<PathBuf> {
        self.repair()?;
        let folder = self.0.join(NEXT);
        ignore_missing(fs::remove_dir_all(&folder))?;
        fs::create_dir(&folder)?;
        let create = |name: &str, bytes: &[u8]| {
            let mut file = File::create_new(folder.join(name))?;
            file.write_all(bytes)?;
            file.sync_all()
        };
        for (key, value) in &snapshot.files {
            create(&file_name(key), value)?;
        }
        create(REVISION, snapshot.revision.to_string().as_bytes())?;
        File::create(self.0.join(DOUBT))?;
        sync(&folder)?;
        sync(&self.0)?;
        Ok(folder)
    }

    /// Notes that the fleet has taken the prepared files.
    pub(crate) fn keep(&self) -> io::Result<()> {
        let [good, next, previous] = [GOOD, NEXT, PREVIOUS].map(|name| self.0.join(name));
        // Only renames touch the good folder, so a crash never leaves half of it.
        ignore_missing(fs::remove_dir_all(&previous))?;
        ignore_missing(fs::rename(&good, previous))?;
        fs::rename(next, good)?;
        sync(&self.0)?;
        self.end_doubt()
    }

    pub(crate) fn end_doubt(&self) -> io::Result<()> {
        ignore_missing(fs::remove_file(self.0.join(DOUBT)))?;
        sync(&self.0)
    }
}

/// The revision of etcd that the files in `folder` are from.
pub(crate) fn revision(folder: &Path) -> io::Result<String> {
    fs::read_to_string(folder.join(REVISION))
}

fn read(folder: &Path) -> io::Result<BTreeMap<String, Vec<u8>>> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        files.insert(name, fs::read(entry.path())?);
    }
    files.remove(REVISION);
    Ok(files)
}

/// Makes the names in `folder` outlast a loss of power.
fn sync(folder: &Path) -> io::Result<()> {
    if cfg!(unix) {
        File::open(folder)?.sync_all()?;
    }
    Ok(())
}

fn ignore_missing(result: io::Result<()>) -> io::Result<()> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

/// A key can have any bytes, and must not name a hidden file or one outside the folder.
fn file_name(key: &[u8]) -> String {
    let escape = |byte: &u8| match byte.is_ascii_alphanumeric() || b"-_.".contains(byte) {
        true => char::from(*byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    format!("key-{}.toml", key.iter().map(escape).collect::<String>())
}
