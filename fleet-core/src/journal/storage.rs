use alloc::vec::Vec;

/// The medium on which a journal keeps its bytes, such as a file.
///
/// Only [`sync`](Self::sync) and [`replace`](Self::replace) make bytes durable. After a crash of the machine, bytes
/// that were appended and not synced can be lost, in part or all.
pub trait Storage {
    /// Why an action of this storage failed.
    type Error: core::error::Error + 'static;

    /// Returns all bytes, also those that are not synced. Returns none if the storage is new.
    ///
    /// # Errors
    /// If the bytes cannot be read. Nothing has changed.
    fn read(&mut self) -> Result<Vec<u8>, Self::Error>;

    /// Writes `bytes` behind all others.
    ///
    /// # Errors
    /// If not all of `bytes` were written. Any first part of them may stay.
    fn append(&mut self, bytes: &[u8]) -> Result<(), Self::Error>;

    /// Makes all appended bytes durable.
    ///
    /// # Errors
    /// If some bytes may not be durable. A later success does not prove that these bytes are durable.
    fn sync(&mut self) -> Result<(), Self::Error>;

    /// Replaces all bytes by `content`, durably and in one step. After a crash, the storage has either the old bytes or
    /// the new ones.
    ///
    /// An implementation must not rely on bytes that were appended before.
    ///
    /// # Errors
    /// If the new content may not be durable. The storage has either the old content or the new one.
    fn replace(&mut self, content: &[u8]) -> Result<(), Self::Error>;

    /// Like [`replace`](Self::replace), for content that comes in `parts`. A part that is `None` calls the replacement
    /// off: the storage keeps its bytes. Returns whether the bytes were replaced.
    ///
    /// The default joins the parts in memory. A storage that writes each part at once saves that memory.
    ///
    /// # Errors
    /// As for `replace`.
    fn replace_in_parts(
        &mut self,
        parts: &mut dyn Iterator<Item = Option<Vec<u8>>>,
    ) -> Result<bool, Self::Error> {
        let mut content = Vec::new();
        for part in parts {
            let Some(mut part) = part else { return Ok(false) };
            content.append(&mut part);
        }
        self.replace(&content).map(|()| true)
    }

    /// Returns whether syncs have been slow of late, so that another witness should lead. `None` if the storage does not
    /// measure that.
    fn is_slow(&self) -> Option<bool> {
        None
    }
}

impl<S: Storage + ?Sized> Storage for &mut S {
    type Error = S::Error;

    fn read(&mut self) -> Result<Vec<u8>, Self::Error> {
        (**self).read()
    }

    fn append(&mut self, bytes: &[u8]) -> Result<(), Self::Error> {
        (**self).append(bytes)
    }

    fn sync(&mut self) -> Result<(), Self::Error> {
        (**self).sync()
    }

    fn replace(&mut self, content: &[u8]) -> Result<(), Self::Error> {
        (**self).replace(content)
    }

    fn replace_in_parts(
        &mut self,
        parts: &mut dyn Iterator<Item = Option<Vec<u8>>>,
    ) -> Result<bool, Self::Error> {
        (**self).replace_in_parts(parts)
    }

    fn is_slow(&self) -> Option<bool> {
        (**self).is_slow()
    }
}
