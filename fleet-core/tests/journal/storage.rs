//! What every storage must do, over those of this crate.

use fleet_core::journal::{FileStorage, MemoryStorage, Storage};

use crate::journal::file::Folder;

/// The bytes that are read are those that were written, in their order.
fn check(mut storage: impl Storage) {
    let mut expected = Vec::new();
    for step in 0..12_u8 {
        let bytes = vec![step; usize::from(step) % 5];
        if step % 4 == 3 {
            storage.replace(&bytes).expect("works");
            expected = bytes;
        } else {
            storage.append(&bytes).expect("works");
            expected.extend(bytes);
        }
        assert_eq!(storage.read().expect("works"), expected, "step {step}");
        storage.sync().expect("works");
        assert_eq!(storage.read().expect("works"), expected, "step {step}");
    }
    let mut replace = |parts: [Option<&[u8]>; 3]| {
        let mut parts = parts.into_iter().map(|part| part.map(Vec::from));
        let is_replaced = storage.replace_in_parts(&mut parts).expect("works");
        storage.append(b"!").expect("works");
        (is_replaced, storage.read().expect("works"))
    };
    assert_eq!(
        replace([Some(b"ab"), Some(b""), Some(b"c")]),
        (true, b"abc!".to_vec())
    );
    assert_eq!(
        replace([Some(b"de"), None, Some(b"f")]),
        (false, b"abc!!".to_vec())
    );
}

#[test]
fn the_memory_storage_does_what_every_storage_must() {
    check(MemoryStorage::new());
}

#[test]
fn the_file_storage_does_what_every_storage_must() {
    let folder = Folder::new();
    check(FileStorage::open(folder.file()).expect("free"));
}
