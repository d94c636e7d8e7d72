//! The names of files in their folder: numbered ones, and their durability.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// Makes the names in the folder of `path` durable. Only Unix systems can do that.
pub(crate) fn sync_beside(path: &Path) -> io::Result<()> {
    match path.parent().filter(|_| cfg!(unix)) {
        Some(folder) => File::open(Path::new(".").join(folder))?.sync_all(),
        None => Ok(()),
    }
}

/// Renames `path` to `path.1`, that to `path.2`, and so on. Of more than `files` such files, the oldest goes.
///
/// # Errors
/// If the system refuses. A further call goes on from there.
pub fn rotate(path: &Path, files: u32) -> io::Result<()> {
    // If an earlier attempt failed half-way, some files have moved already: no older one may go for that.
    if !path.exists() {
        return Ok(());
    }
    let free = (1..=files).find(|number| !numbered(path, *number).exists());
    for number in (0..free.unwrap_or(files)).rev() {
        fs::rename(numbered(path, number), numbered(path, number + 1))?;
    }
    match files {
        0 => fs::remove_file(path),
        _ => Ok(()),
    }
}

/// `path` itself for the number 0.
fn numbered(path: &Path, number: u32) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    if number > 0 {
        name.push(format!(".{number}"));
    }
    name.into()
}
