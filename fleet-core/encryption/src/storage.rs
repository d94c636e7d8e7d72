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

impl<S: Storage> Storage for Encrypted<S> {
    type Error = StorageError<S::Error>;

    fn read(&mut self) -> Result<Vec<u8>, Self::Error> {
        let file = self.storage.read().map_err(StorageError::Storage)?;
        let length = file.len();
        let mut read = decrypt(&self.keys, Kind::Journal, file)?;
        let torn = length - read.offset;
        // A replacement wrote the first record in one step, and the journal misses its boot frame if a later one of these is
        // bad. An append is one batch and less framing than a header.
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
        let mut encryptor = self.encryptor.take().ok_or(StorageError::NeedsCompaction)?;
        let bytes = encryptor.encrypt(bytes);
        if is_too_long(&encryptor) {
            return Err(StorageError::NeedsCompaction);
        }
        self.storage.append(&bytes).map_err(StorageError::Storage)?;
        self.encryptor = Some(encryptor);
        Ok(())
    }

    fn sync(&mut self) -> Result<(), Self::Error> {
        self.storage.sync().map_err(StorageError::Storage)
    }

    fn replace(&mut self, content: &[u8]) -> Result<(), Self::Error> {
        self.replace_in_parts(&mut std::iter::once(Some(content.to_vec())))
            .map(drop)
    }

    fn replace_in_parts(
        &mut self,
        parts: &mut dyn Iterator<Item = Option<Vec<u8>>>,
    ) -> Result<bool, Self::Error> {
        let mut encryptor = Encryptor::new(&self.keys, Kind::Journal)?;
        let before = self.encryptor.take();
        let mut records = parts.map(|part| {
            let record = encryptor.encrypt(&part?);
            (!is_too_long(&encryptor)).then_some(record)
        });
        let replaced = self.storage.replace_in_parts(&mut records);
        let is_replaced = replaced.map_err(StorageError::Storage)?;
        if is_too_long(&encryptor) {
            return Err(StorageError::NeedsCompaction);
        }
        self.encryptor = if is_replaced { Some(encryptor) } else { before };
        Ok(is_replaced)
    }
}

/// The journal counts only its own bytes, and a longer file would not open again.
const fn is_too_long(encryptor: &Encryptor) -> bool {
    encryptor.written() > MAX_BYTES
}
