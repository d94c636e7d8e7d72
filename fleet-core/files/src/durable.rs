//! Files that are whole after a power cut.
//!
//! The hidden items serve the other crates of fleet-core, and change without notice.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// The end of a file's name while the file is written.
#[doc(hidden)]
pub const NEW: &str = ".new";

/// The step that the system refused, for callers whose messages name it.
#[doc(hidden)]
#[derive(Debug)]
#[non_exhaustive]
pub struct Refused {
    /// The step as a verb, such as `create`.
    pub what: &'static str,
    /// The file that the step was about.
    pub path: PathBuf,
    /// What the system said.
    pub source: io::Error,
}

impl From<Refused> for io::Error {
    fn from(refused: Refused) -> Self {
        refused.source
    }
}

fn refused(what: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Refused {
    let path = path.to_owned();
    move |source| Refused { what, path, source }
}

/// Puts `content` in the place of the file at `path`, or creates it. A reader finds the old content or the new one, also after a
/// power cut. Meanwhile there is a file whose name has `.new` at its end.
///
/// # Errors
/// If the system refuses. The file then has the old content or the new one.
pub fn replace(path: &Path, content: impl AsRef<[u8]>) -> io::Result<()> {
    Ok(replace_with(File::options(), path, content.as_ref())?)
}

/// Like [`replace`], with the permissions of `options`.
#[doc(hidden)]
pub fn replace_with(options: OpenOptions, path: &Path, content: &[u8]) -> Result<(), Refused> {
    let draft = with_ending(path, NEW);
    write_and_rename(options, &draft, path, |file| file.write_all(content))?;
    sync_beside(path).map_err(refused("sync the folder of", path))
}

/// Lets `fill` write the file `draft`, and renames that to `path`. After an error no draft is left.
///
/// The file is whole under its new name, but that name is durable only after [`sync_beside`].
#[doc(hidden)]
pub fn write_and_rename(
    mut options: OpenOptions,
    draft: &Path,
    path: &Path,
    fill: impl FnOnce(&mut File) -> io::Result<()>,
) -> Result<(), Refused> {
    write(options.create(true).truncate(true), draft, fill)
        .and_then(|()| fs::rename(draft, path).map_err(refused("replace", path)))
        .inspect_err(|_| _ = fs::remove_file(draft))
}

/// Creates a file that only its owner can read. It never overwrites one, which may hold the only copy of a key.
#[doc(hidden)]
pub fn create_secret(path: &Path, text: &str) -> Result<(), Refused> {
    write(owner_only().create_new(true), path, |file| {
        file.write_all(text.as_bytes())
    })
}

fn write(
    options: &mut OpenOptions,
    path: &Path,
    fill: impl FnOnce(&mut File) -> io::Result<()>,
) -> Result<(), Refused> {
    let mut file = options.write(true).open(path).map_err(refused("create", path))?;
    fill(&mut file).map_err(refused("write", path))?;
    file.sync_all().map_err(refused("sync", path))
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
        _ => with_ending(path, &format!(".{number}")),
    }
}

fn with_ending(path: &Path, ending: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(ending);
    name.into()
}
