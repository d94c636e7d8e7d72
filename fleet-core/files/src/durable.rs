//! Files that are whole after a power cut.
//!
//! The hidden items serve the other crates of fleet-core, and change without notice.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use atomic_write_file::AtomicWriteFile;

/// Puts `content` in the place of the file at `path`, or creates it. A reader finds the old content or the new one, also after a
/// power cut. Meanwhile there is a hidden file beside it.
///
/// # Errors
/// If the system refuses. The file then has the old content or the new one.
pub fn replace(path: &Path, content: impl AsRef<[u8]>) -> io::Result<()> {
    commit(draft(path)?, content.as_ref())
}

/// Like [`replace`], but only the owner can read the new file.
#[doc(hidden)]
pub fn replace_private(path: &Path, content: &[u8]) -> io::Result<()> {
    commit(open(path, 0o600, false)?, content)
}

/// Replaces a file that exists, also through a link. Its owner and permissions stay, because root may change the secret of a
/// service's user.
#[doc(hidden)]
pub fn replace_secret(path: &Path, text: &str) -> io::Result<()> {
    commit(open(&path.canonicalize()?, 0o600, true)?, text.as_bytes())
}

/// Opens a hidden file that replaces the one at `path` when it is committed, and is deleted when it is dropped.
#[doc(hidden)]
pub fn draft(path: &Path) -> io::Result<AtomicWriteFile> {
    open(path, 0o666, false)
}

/// Returns the name of the file that the [`draft`] called `name` was to replace. A crash leaves a draft behind.
#[doc(hidden)]
pub fn target_of_draft(name: &str) -> Option<&str> {
    let (target, random) = name.strip_prefix('.')?.rsplit_once('.')?;
    (random.len() == 6).then_some(target)
}

/// With `inherit`, `path` must not be a symbolic link: the file would get the link's permissions, and anyone could write it.
#[cfg_attr(not(unix), allow(unused_mut, unused_variables))]
fn open(path: &Path, mode: u32, inherit: bool) -> io::Result<AtomicWriteFile> {
    let mut options = AtomicWriteFile::options();
    #[cfg(unix)]
    {
        use std::os::unix::fs::OpenOptionsExt as _;

        use atomic_write_file::unix::OpenOptionsExt as _;
        options.mode(mode).preserve_mode(inherit).preserve_owner(inherit);
    }
    options.open(path)
}

fn commit(mut file: AtomicWriteFile, content: &[u8]) -> io::Result<()> {
    file.write_all(content)?;
    file.commit()
}

/// Creates a file that only its owner can read. It never overwrites one, which may hold the only copy of a key.
#[doc(hidden)]
pub fn create_secret(path: &Path, text: &str) -> io::Result<()> {
    let mut file = owner_only().write(true).create_new(true).open(path)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    sync_beside(path)
}

/// Returns options with which a new file can be read only by its owner. Only Unix systems have such permissions.
#[doc(hidden)]
pub fn owner_only() -> OpenOptions {
    #[cfg_attr(not(unix), allow(unused_mut))]
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
}

/// Creates `folder` and its parents so that only their owner can enter them. Folders that exist keep their permissions.
#[doc(hidden)]
pub fn create_private_folder(folder: &Path) -> io::Result<()> {
    let mut builder = fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.recursive(true).create(folder)
}

/// Takes all permissions on an open file or folder from everybody but its owner.
#[doc(hidden)]
#[cfg_attr(not(unix), allow(unused_variables))]
pub fn make_private(file: &File) -> io::Result<()> {
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt as _;
        let mode = file.metadata()?.permissions().mode();
        file.set_permissions(fs::Permissions::from_mode(mode & 0o700))?;
    }
    Ok(())
}

/// Makes the names in the folder of `path` durable. Only Unix systems can do that.
#[doc(hidden)]
pub fn sync_beside(path: &Path) -> io::Result<()> {
    match path.parent() {
        Some(folder) if cfg!(unix) => File::open(Path::new(".").join(folder))?.sync_all(),
        _ => Ok(()),
    }
}

/// Renames `path` to `path.1`, that to `path.2`, and so on. Of more than `files` such files, the oldest goes.
///
/// # Errors
/// If the system refuses. A further call goes on from there.
#[doc(hidden)]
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

/// Returns the name that `path` has after it was [rotated](rotate) `number` times.
#[doc(hidden)]
pub fn numbered(path: &Path, number: u32) -> PathBuf {
    match number {
        0 => path.to_owned(),
        _ => path.with_added_extension(number.to_string()),
    }
}
