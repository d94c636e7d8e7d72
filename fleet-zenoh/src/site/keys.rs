//! Reads the keys for encryption at rest.

use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::{env, fmt};

use fleet_encryption::Keys;
use fleet_files::text;
use fleet_site::Wrong;

/// There is no flag for the keys themselves, because all users of a machine can see a command line.
const VARIABLE: &str = "FLEET_KEY";
const MAX_FILE: usize = 1 << 20;

/// Reads the keys from `file` or `FLEET_KEY`. Without either, there are none.
pub fn read(file: Option<&Path>) -> Result<Keys, Wrong> {
    match (file, env::var_os(VARIABLE)) {
        (Some(_), Some(_)) => Err(Wrong::new(
            "key_file",
            "is given, and so is FLEET_KEY: remove one of them",
        )),
        (Some(file), None) => Ok(read_file(file)?.0),
        (None, Some(text)) => parse(&text.to_string_lossy()).map_err(|error| Wrong::new(VARIABLE, error)),
        (None, None) => Ok(Keys::default()),
    }
}

/// Returns the keys of a file, and its text.
pub fn read_file(path: &Path) -> Result<(Keys, String), Wrong> {
    // The error below would print the key.
    if parse(&path.to_string_lossy()).is_ok() && !path.exists() {
        return Err(Wrong::new(
            "key_file",
            "must name a file: a key itself goes into FLEET_KEY",
        ));
    }
    let wrong = |error: &dyn fmt::Display| Wrong::new("key_file", format!("{}: {error}", path.display()));
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(MAX_FILE as u64).read_to_end(&mut bytes));
    if read.map_err(|error| wrong(&error))? == MAX_FILE {
        return Err(wrong(&"is too long for a key file"));
    }
    let text = text::decode(&bytes).map_err(|error| wrong(&error))?.text;
    Ok((parse(&text).map_err(|error| wrong(&error))?, text))
}

fn parse(text: &str) -> Result<Keys, String> {
    text.parse()
        .map_err(|error| format!("{error}; `fleetctl keys new` makes one"))
}
