//! Files that are there whole or not at all.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;

use fleet_files::durable;

/// Makes a file that nobody but its owner can read. After a crash it is there, or is not.
pub(super) fn create(path: &Path, bytes: &[u8]) -> io::Result<()> {
    // What is not known to be durable is not there: it will be put again.
    durable::replace_private(path, bytes).inspect_err(|_| _ = fs::remove_file(path))
}

/// All of a file that is not longer than `longest`.
pub(super) fn read(path: &Path, longest: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let file = File::open(path)?;
    file.take(longest as u64 + 1).read_to_end(&mut bytes)?;
    match bytes.len() > longest {
        true => Err(io::ErrorKind::FileTooLarge.into()),
        false => Ok(bytes),
    }
}
