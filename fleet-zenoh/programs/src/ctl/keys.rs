//! `fleetctl keys`: makes and rotates the keys for encryption at rest.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

use clap::Subcommand;
use fleet_encryption::{HEADER, KeyId, key_of};
use fleet_files::durable;
use serde::Serialize;

use super::{Failure, show};
use crate::keys;
use crate::out::outln;
use crate::setup::{Common, Settings};

/// What to do with keys.
#[derive(Subcommand, Clone)]
pub(crate) enum Keys {
    /// Create a key file that only its owner can read
    New {
        /// The key file
        file: PathBuf,
    },
    /// Put a new key first in a key file; programs use it from their next start
    Rotate {
        /// The key file
        file: PathBuf,
    },
    /// Count the files in the data folder that need each key
    List,
}

/// The id of the key that a file now begins with.
#[derive(Serialize)]
struct NewKey {
    key: Option<String>,
}

/// How many files need a key.
#[derive(Serialize)]
struct KeyUse {
    number: Option<usize>,
    key: String,
    files: u64,
}

pub(super) fn run(command: &Keys, common: &Common, json: bool) -> Result<(), Failure> {
    let key = || fleet_encryption::Keys::generate().map_err(|error| Failure::Refused(error.to_string()));
    let (file, written) = match command {
        Keys::New { file } => (file, durable::create_secret(file, &format!("{}\n", key()?))),
        Keys::Rotate { file } => {
            let (keys, old) = keys::read_file(file)?;
            if keys.current_id().is_none() {
                return Err(failure(file, "remove the word `plain` first"));
            }
            (file, durable::replace_secret(file, &format!("{}\n{old}", key()?)))
        }
        Keys::List => return list(&Settings::read(common)?, json),
    };
    written.map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => failure(file, "exists: `fleetctl keys rotate` adds a key to it"),
        _ => failure(file, error),
    })?;
    let id = keys::read_file(file)?.0.current_id().map(|id| id.to_string());
    match json {
        true => show::as_json(&NewKey { key: id }),
        false => outln!(
            "{}: new key {}. Keep a copy: no file opens without its key.",
            file.display(),
            id.unwrap_or_default()
        ),
    }
    Ok(())
}

fn failure(path: &Path, why: impl std::fmt::Display) -> Failure {
    Failure::Input(format!("{}: {why}", path.display()))
}

fn list(settings: &Settings, json: bool) -> Result<(), Failure> {
    let keys = settings.keys()?;
    let mut files = keys.ids().map(|id| (id, 0)).collect();
    let data = settings.data_to_read();
    count(&data, &mut files).map_err(|error| failure(&data, error))?;
    let number = |id| keys.ids().position(|given| given == id).map(|index| index + 1);
    let mut rows: Vec<_> = files
        .into_iter()
        .map(|(id, files)| (number(id), id, files))
        .collect();
    rows.sort();
    if json {
        let rows = rows.iter().map(|(number, id, files)| KeyUse {
            number: *number,
            key: id.to_string(),
            files: *files,
        });
        show::as_json(&Vec::from_iter(rows));
        return Ok(());
    }
    outln!("number   key               files");
    for (number, id, files) in rows {
        outln!(
            "{:8} {id}  {files}",
            number.map_or("missing".to_owned(), |number| number.to_string())
        );
    }
    Ok(())
}

fn count(folder: &Path, files: &mut BTreeMap<KeyId, u64>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let (path, mut header) = (entry?.path(), Vec::new());
        if path.is_dir() && !path.ends_with("lost+found") {
            count(&path, files)?;
        } else if path.is_file() {
            File::open(path)?.take(HEADER as u64).read_to_end(&mut header)?;
        }
        if let Some(id) = key_of(&header) {
            *files.entry(id).or_default() += 1;
        }
    }
    Ok(())
}
