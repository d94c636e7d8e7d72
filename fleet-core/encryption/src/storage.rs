//! The encrypted storage of a journal.

use fleet_core::journal::{MAX_BYTES, MAX_UNSYNCED, Storage};

use crate::format::{Encryptor, End, HEADER, Kind, decrypt};
use crate::keys::{KeyError, Keys};

/// Encrypts the bytes of a [`Journal`](fleet_core::Journal) on another storage.
///
/// Each write of the journal stays one write of the storage, so a crash loses no more than without encryption. Plain
/// journals open too. Opening a journal rewrites it with the current key.
#[derive(Debug)]
pub struct Encrypted<S> {
    storage: S,
    keys: Keys,
    /// `None` before the first replacement and after a failed write: then the end of the file is unknown.
    encryptor: Option<Encryptor>,
}

/// Why an [`Encrypted`] storage failed.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StorageError<E> {
    /// The storage below failed.
    #[error(transparent)]
    Storage(E),
    /// The key is missing. The file is unchanged.
    #[error(transparent)]
    Key(#[from] KeyError),
    /// The file has wrong bytes at this offset that no crash explains.
    #[error(
        "the file is damaged at byte {0} and has lost promises: move it away, and start the node without memory"
    )]
    Damaged(usize),
    /// The file is full, or a write has failed before.
    #[error("the file takes no more bytes until the journal is compacted")]
    NeedsCompaction,
}

impl<S> Encrypted<S> {
    /// Wraps `storage`.
    pub const fn new(storage: S, keys: Keys) -> Self {
        Encrypted {
            storage,
            keys,
            encryptor: None,
        }
    }

    /// Returns the storage below.
    pub const fn inner_mut(&mut self) -> &mut S {
        &mut self.storage
    }
}

impl<S: Storage> Encrypted<S> {
    fn write(
        &mut self,
        mut encryptor: Encryptor,
        content: &[u8],
        write: fn(&mut S, &[u8]) -> Result<(), S::Error>,
    ) -> Result<(), StorageError<S::Error>> {
        self.encryptor = None;
        let bytes = encryptor.encrypt_or_pass(content);
        // The journal counts only its own bytes, and a longer file would not open again.
        if encryptor.written() > MAX_BYTES {
            return Err(StorageError::NeedsCompaction);
        }
        write(&mut self.storage, &bytes).map_err(StorageError::Storage)?;
        self.encryptor = Some(encryptor);
        Ok(())
    }
}

impl<S: Storage> Storage for Encrypted<S> {
    type Error = StorageError<S::Error>;

    fn read(&mut self) -> Result<Vec<u8>, Self::Error> {
        let file = self.storage.read().map_err(StorageError::Storage)?;
        let length = file.len();
        let mut read = decrypt(&self.keys, Kind::Journal, file)?;
        let torn = length - read.offset;
        // A replacement wrote the first record in one step. An append is one batch and less framing than a header.
        let may_be_torn = read.offset > HEADER && torn <= MAX_UNSYNCED + HEADER;
        match read.end {
            End::Whole => {}
            // The journal takes zeros for a torn write, drops them, and reports the loss.
            End::Cut | End::Garbled if may_be_torn => read.content.extend(vec![0; torn.min(MAX_UNSYNCED)]),
            _ => return Err(StorageError::Damaged(read.offset)),
        }
        Ok(read.content)
    }

    fn append(&mut self, bytes: &[u8]) -> Result<(), Self::Error> {
        let encryptor = self.encryptor.take().ok_or(StorageError::NeedsCompaction)?;
        self.write(encryptor, bytes, S::append)
    }

    fn sync(&mut self) -> Result<(), Self::Error> {
        self.storage.sync().map_err(StorageError::Storage)
    }

    fn replace(&mut self, content: &[u8]) -> Result<(), Self::Error> {
        self.write(Encryptor::new(&self.keys, Kind::Journal)?, content, S::replace)
    }
}
