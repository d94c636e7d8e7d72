//! Encryption at rest, with AES-256-GCM. A crate of its own, because `fleet-core` has no randomness and no C code.
//!
//! Wrap the storage of a journal in [`Encrypted`]. Other files use [`Encryptor`] and [`decrypt`].
//!
//! ```
//! use fleet_core::journal::{Journal, MemoryStorage};
//! use fleet_encryption::{Encrypted, Keys};
//!
//! let keys: Keys = Keys::generate()?.parse()?;
//! let (mut journal, _) = Journal::open(Encrypted::new(MemoryStorage::new(), keys))?;
//! journal.append(b"a promise")?;
//! journal.sync()?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod format;
mod keys;
mod storage;

pub use format::{Decrypted, Encryptor, End, HEADER, Kind, OVERHEAD, decrypt, key_of};
pub use keys::{KeyError, KeyId, Keys};
pub use storage::{Encrypted, StorageError};
