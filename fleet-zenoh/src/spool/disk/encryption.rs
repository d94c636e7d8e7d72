//! Encrypts the items of a spool while they wait.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use fleet_encryption::{Encryptor, End, HEADER, KeyError, Kind, decrypt};

use super::{Spool, SpoolError};

impl Spool {
    pub(super) fn encrypt(&self, parts: &[Vec<u8>]) -> Result<Vec<Vec<u8>>, SpoolError> {
        let files = parts
            .iter()
            .map(|part| Ok(Encryptor::new(&self.keys, Kind::Spool)?.encrypt(part)));
        files.collect::<Result<_, _>>().map_err(at(&self.folder))
    }

    /// Returns `None` if the file is damaged.
    pub(super) fn decrypt(&self, path: &Path, file: Vec<u8>) -> Result<Option<Vec<u8>>, SpoolError> {
        let read = decrypt(&self.keys, Kind::Spool, file).map_err(at(path))?;
        Ok((read.end == End::Whole).then_some(read.content))
    }

    /// Finds a missing key at the start. Later, its item would block all newer ones until the spool is full.
    pub(super) fn check_keys(&self) -> Result<(), SpoolError> {
        for item in self.waiting.keys() {
            let (path, mut header) = (self.folder.join(item.file()), vec![0; HEADER]);
            // `take` deals with files that cannot be read.
            if File::open(&path)
                .and_then(|mut file| file.read_exact(&mut header))
                .is_ok()
            {
                self.decrypt(&path, header)?;
            }
        }
        Ok(())
    }
}

fn at(path: &Path) -> impl FnOnce(KeyError) -> SpoolError {
    |source| SpoolError::Key {
        path: path.to_owned(),
        source,
    }
}
