//! What can be wrong with certificates.

use std::io;
use std::path::PathBuf;

use super::identity::{Identity, IdentityError};

/// Why an operation on certificates failed.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CertsError {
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
    /// A file cannot be used, because its content is not valid.
    #[error("{} is of no use: {why}", path.display())]
    Content {
        /// The file.
        path: PathBuf,
        /// What is wrong with the content.
        why: String,
    },
    /// The operation would overwrite a file. The value is that file.
    #[error("{} exists already: take another folder", .0.display())]
    Exists(PathBuf),
    /// The authority is already open, in this program or another one. The value is its folder.
    #[error("{} is in use by another program: try again when it has ended", .0.display())]
    Busy(PathBuf),
    /// The role or the id is not valid.
    #[error(transparent)]
    Identity(#[from] IdentityError),
    /// An entry of `hosts` is neither a host name nor an IP address. The value is that entry.
    #[error("`hosts` has names of hosts and addresses, not `{0}`")]
    Host(String),
    /// The requested validity is not between 1 minute and 10 years. The value is the requested one.
    #[error("`validity` is from 1 minute to 10 years, not {0:?}")]
    Validity(std::time::Duration),
    /// A valid certificate already has this id, perhaps in another role. The value is its identity. Keys show only the
    /// id, so each id belongs to one holder.
    #[error("`id` is that of {0} already: rotate that certificate, revoke it, or take another id")]
    Taken(Identity),
    /// No certificate has this name that is valid, or can be renewed. The value is the name.
    #[error("there is no certificate `{0}`, or it is revoked: `list` names them")]
    Unknown(String),
    /// The authority has used up its serial numbers.
    #[error("the authority has issued all its serial numbers: begin a new one")]
    Full,
    /// The library `rcgen` did not make the certificate.
    #[error("the certificate was not made: {0}")]
    Sign(#[from] rcgen::Error),
}
