//! Whether a data folder is the one that it was, or a copy of it.
//!
//! A copy knows nothing of what the program with the first folder has promised since. So each orchestrator writes down in
//! `<name>.folder` what the file system gives a folder and no copy of it: its number, and when it was made. Moving a folder on
//! one disk changes neither.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;
use std::{fs, io};

/// Before what is written down: the version of the format.
const FORMAT: &str = "1";
/// What a backup has written down. No folder has this number and time.
const BACKUP: &str = "1 0 0\n";

/// The data folder of one orchestrator.
#[derive(Debug)]
pub(crate) struct Folder {
    note: PathBuf,
    /// What it is now; none if the file system does not tell.
    now: Option<String>,
    copied: bool,
}

impl Folder {
    /// The folder `data` of the orchestrator called `name`. If nothing is written down yet, that is done now.
    pub(crate) fn of(data: &Path, name: &str) -> Self {
        let (note, now) = (data.join(format!("{name}.folder")), identity(data));
        let before = fs::read_to_string(&note).ok();
        let before = before.filter(|before| before.split_whitespace().next() == Some(FORMAT));
        let copied = before.is_some() && now.is_some() && before != now;
        let folder = Folder { note, now, copied };
        if before.is_none() {
            let _ = folder.settle(); // the journal says why a folder cannot be written
        }
        folder
    }

    /// Whether it was a copy that had not [settled](Self::settle) when this program started.
    pub(crate) const fn is_copy(&self) -> bool {
        self.copied
    }

    /// From now on it is a folder of its own.
    pub(crate) fn settle(&self) -> io::Result<()> {
        fleet_files::durable::replace(&self.note, self.now.as_deref().unwrap_or_default())
    }

    /// Whether this very copy has [got its halt](Self::note_halt). A copy of it has not.
    pub(crate) fn has_had_halt(&self) -> bool {
        let note = fs::read_to_string(&self.note).unwrap_or_default();
        note.split_inclusive('\n').skip(1).last() == self.now.as_deref()
    }

    /// Writes down that the journal of this copy has the halt of a restore. A further copy into the folder undoes that.
    pub(crate) fn note_halt(&self) -> io::Result<()> {
        let mut file = fs::File::options().append(true).open(&self.note)?;
        file.write_all(self.now.as_deref().unwrap_or_default().as_bytes())?;
        file.sync_all()
    }

    /// Marks `folder` as a backup of the orchestrator `name`, until it [settles](Self::settle).
    pub(crate) fn mark_as_backup(folder: &Path, name: &str) -> io::Result<()> {
        fleet_files::durable::replace(&folder.join(format!("{name}.folder")), BACKUP)
    }

    /// The orchestrator of which `folder` is marked as a backup.
    pub(crate) fn backup_of(folder: &Path) -> Option<String> {
        fs::read_dir(folder).ok()?.flatten().find_map(|entry| {
            let name = entry.file_name().to_str()?.strip_suffix(".folder")?.to_owned();
            fs::read_to_string(entry.path())
                .ok()?
                .starts_with(BACKUP)
                .then_some(name)
        })
    }
}

fn identity(folder: &Path) -> Option<String> {
    let metadata = fs::metadata(folder).ok()?;
    let made = metadata.created().ok()?.duration_since(UNIX_EPOCH).ok()?;
    Some(format!("{FORMAT} {} {}\n", number(&metadata), made.as_nanos()))
}

#[cfg(unix)]
fn number(metadata: &fs::Metadata) -> u64 {
    std::os::unix::fs::MetadataExt::ino(metadata)
}

#[cfg(not(unix))]
const fn number(_: &fs::Metadata) -> u64 {
    0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_of_a_folder_is_told_from_the_same_one_under_another_name() {
        let place = tempfile::tempdir().unwrap();
        let [first, copy, moved] = ["first", "copy", "moved"].map(|name| place.path().join(name));
        fs::create_dir_all(&first).unwrap();
        fs::create_dir_all(&copy).unwrap();
        assert!(!Folder::of(&first, "c1").is_copy());
        fs::copy(first.join("c1.folder"), copy.join("c1.folder")).unwrap();
        fs::rename(&first, &moved).unwrap();
        assert!(!Folder::of(&moved, "c1").is_copy());
        let copied = Folder::of(&copy, "c1");
        assert!(copied.is_copy());
        assert!(Folder::of(&copy, "c1").is_copy(), "until it has asked the others");
        copied.note_halt().unwrap();
        assert!(copied.has_had_halt() && Folder::of(&copy, "c1").is_copy());
        fs::copy(moved.join("c1.folder"), copy.join("c1.folder")).unwrap();
        assert!(!copied.has_had_halt());
        copied.settle().unwrap();
        assert!(!Folder::of(&copy, "c1").is_copy());
    }
}
