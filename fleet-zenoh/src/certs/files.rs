//! Reads and writes the files of certificates, with errors that name the step that failed.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use fleet_files::durable;

use super::error::CertsError;

/// Bytes of a file that is read; an index of some ten thousand certificates.
const LONGEST: u64 = 16 << 20;

pub(crate) fn failed<'a>(
    what: &'static str,
    path: &'a Path,
) -> impl Fn(std::io::Error) -> CertsError + use<'a> {
    move |source| CertsError::File {
        what,
        path: path.to_owned(),
        source,
    }
}

pub(crate) fn unfit(path: &Path, why: impl ToString) -> CertsError {
    CertsError::Content {
        path: path.to_owned(),
        why: why.to_string(),
    }
}

/// The text of a file, if it is not longer than such a file can be.
pub(crate) fn read(path: &Path) -> Result<String, CertsError> {
    let mut text = String::new();
    let file = File::open(path).map_err(failed("open", path))?;
    let mut bounded = file.take(LONGEST + 1);
    bounded.read_to_string(&mut text).map_err(failed("read", path))?;
    if text.len() as u64 > LONGEST {
        return Err(unfit(path, format_args!("it has more than {LONGEST} bytes")));
    }
    Ok(text)
}

/// Puts a file in the place of another one, or makes it. Who reads it meanwhile reads the old one or the new one.
pub(crate) fn replace(path: &Path, text: &str) -> Result<(), CertsError> {
    durable::replace(path, text).map_err(failed("replace", path))
}

/// Makes a file that nobody but its owner can read.
pub(crate) fn create_secret(path: &Path, text: &str) -> Result<(), CertsError> {
    durable::create_secret(path, text).map_err(failed("create", path))
}
