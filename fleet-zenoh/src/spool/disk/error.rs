//! What can be wrong with a spool.

use std::io;
use std::path::{Path, PathBuf};

/// Why a spool cannot be opened, or cannot keep or read an item.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SpoolError {
    /// A file or folder cannot be read or written.
    #[error("cannot {what} {}: {source}", path.display())]
    File {
        /// The action that failed, such as `read`.
        what: &'static str,
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// Another spool is open in this folder, in this program or another one. The value is the folder.
    #[error("{} is in use: end the other program, or take another folder", .0.display())]
    Busy(PathBuf),
    /// A limit in `Keep` is zero. The value is the name of the field.
    #[error("`{0}` must be 1 or more")]
    Keep(&'static str),
    /// The content needs more bytes or more items than `Keep` allows, even if no other item waits.
    #[error("`content` has {bytes} bytes, compressed, and `keep` allows {most}: allow more, or put less")]
    TooLong {
        /// Compressed size of the content, in bytes.
        bytes: u64,
        /// The limit `Keep::bytes`.
        most: u64,
    },
    /// The content has more than 64 MiB before compression. The value is its size in bytes.
    #[error("`content` has {0} bytes: put it in several items of up to 64 MiB")]
    TooMany(usize),
    /// The folder has used up its item numbers. The value is the folder.
    #[error("{} has used up its numbers: take another folder", .0.display())]
    Full(PathBuf),
    /// An item cannot be encrypted or decrypted. Waiting items stay.
    #[error("{}: {source}", path.display())]
    Key {
        /// The item, or the folder.
        path: PathBuf,
        /// What is wrong with the keys.
        source: fleet_encryption::KeyError,
    },
}

pub(super) fn failed<'a>(
    what: &'static str,
    path: &'a Path,
) -> impl FnOnce(io::Error) -> SpoolError + use<'a> {
    move |source| SpoolError::File {
        what,
        path: path.to_owned(),
        source,
    }
}
