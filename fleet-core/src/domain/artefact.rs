//! A file that robots install, and the names that are safe to use for it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::invalid::{Invalid, Problem, at_most};

/// Bytes of a cell's name, or of a file's.
pub(crate) const NAME: usize = 128;

/// A signed file. Each robot fetches the file from its own source, and checks it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Artefact {
    /// The version that a robot reports when it runs this file.
    pub version: String,
    /// The name of the file, without a folder.
    pub file: String,
    /// The hash of the file.
    pub sha256: [u8; 32],
    /// The signature of [`signed_bytes`](Self::signed_bytes).
    pub signature: Vec<u8>,
}

impl Artefact {
    /// Creates an artefact without a signature.
    pub fn new(version: &str, file: &str, sha256: [u8; 32]) -> Self {
        Artefact {
            version: version.into(),
            file: file.into(),
            sha256,
            signature: Vec::new(),
        }
    }

    /// Returns what the signature covers: version, file name and hash.
    pub fn signed_bytes(&self) -> Vec<u8> {
        let head = format!("fleet artefact 1\n{}\n{}\n", self.version, self.file);
        [head.as_bytes(), &self.sha256].concat()
    }

    /// Checks the names and lengths, but not the signature.
    ///
    /// # Errors
    /// Names the wrong field.
    pub fn check(&self) -> Result<(), Invalid> {
        check_version(&self.version)?;
        check_name("file", &self.file, NAME)?;
        at_most("signature", self.signature.len(), 512)
    }
}

/// Checks the name of a version. A valid name is safe in a path, a URL and a command line.
///
/// # Errors
/// Unless it has up to 40 letters, digits and `.-_+~`, and begins with a letter or digit.
pub fn check_version(version: &str) -> Result<(), Invalid> {
    check_name("version", version, 40)
}

pub(crate) fn check_name(field: &str, name: &str, bytes: usize) -> Result<(), Invalid> {
    at_most(field, name.len(), bytes)?;
    let is_plain = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || ".-_+~".contains(c));
    let rule = "must begin with a letter or digit, and may have only these and .-_+~";
    require(is_plain && name.starts_with(char::is_alphanumeric), field, rule)
}

pub(crate) fn require(holds: bool, field: &str, rule: &'static str) -> Result<(), Invalid> {
    holds
        .then_some(())
        .ok_or_else(|| Invalid::new(field, Problem::Other(rule)))
}
