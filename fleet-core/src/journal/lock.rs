use std::fs::{File, TryLockError};

/// An exclusive lock on a file, which ends as soon as this value is dropped.
///
/// Closing a locked file does not do that. While another thread starts a process, the child has the file open too,
/// and keeps the lock for a moment. A program that then opens its journal again would find it in use.
#[derive(Debug)]
pub struct FileLock(File);

impl FileLock {
    /// Locks `file`, without waiting.
    ///
    /// # Errors
    /// If the file is locked already, or the system cannot lock it.
    pub fn take(file: File) -> Result<Self, TryLockError> {
        file.try_lock().map(|()| FileLock(file))
    }
}

impl Drop for FileLock {
    fn drop(&mut self) {
        let _ = self.0.unlock(); // if this fails, the lock still ends when the file is closed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lock_ends_though_a_child_process_has_the_file_open() {
        let path = tempfile::NamedTempFile::new().unwrap();
        let open = || File::create(&path).unwrap();
        let file = open();
        let inherited = file.try_clone().unwrap();
        let lock = FileLock::take(file).unwrap();
        assert!(matches!(FileLock::take(open()), Err(TryLockError::WouldBlock)));
        drop(lock);
        assert!(FileLock::take(open()).is_ok());
        drop(inherited);
    }
}
