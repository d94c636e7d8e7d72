//! An encrypted journal under crashes, damage and changing keys.

use fleet_core::journal::{Journal, MemoryStorage, OpenError, Recovered, Storage};
use fleet_encryption::{Encrypted, HEADER, KeyError, Keys, StorageError, key_of};

type Open = Journal<Encrypted<MemoryStorage>>;
type Error = OpenError<StorageError<<MemoryStorage as Storage>::Error>>;

/// One key for each hexadecimal digit, and `plain` for `-`.
fn keys(digits: &str) -> Keys {
    let word = |digit: char| match digit {
        '-' => "plain\n".to_owned(),
        _ => digit.to_string().repeat(64) + "\n",
    };
    digits.chars().map(word).collect::<String>().parse().unwrap()
}

fn open(file: &[u8], digits: &str) -> Result<(Open, Recovered), Error> {
    Journal::open(Encrypted::new(MemoryStorage::holding(file), keys(digits)))
}

fn disk(journal: &mut Open) -> &mut MemoryStorage {
    journal.storage_mut().inner_mut()
}

/// Returns the file afterwards.
fn write(journal: &mut Open, entry: &[u8]) -> Vec<u8> {
    journal.append(entry).unwrap();
    journal.sync().unwrap();
    disk(journal).durable().to_vec()
}

/// A file after its first entry, and after its second.
fn files() -> (Vec<u8>, Vec<u8>) {
    let (mut journal, _) = open(&[], "a").unwrap();
    (write(&mut journal, b"secret"), write(&mut journal, b"second"))
}

#[test]
fn a_crash_at_any_byte_loses_only_the_last_write() {
    let (before, after) = files();
    for at in before.len() + 1..after.len() {
        let wrong = |bytes: &[u8]| bytes.iter().map(|byte| !byte).collect::<Vec<u8>>();
        let bad_end = [&after[..at], &wrong(&after[at..])].concat();
        let bad_start = [&before[..], &wrong(&after[before.len()..at]), &after[at..]].concat();
        let zeros = [before.clone(), vec![0; at - before.len()]].concat();
        for file in [&after[..at], &bad_end, &bad_start, &zeros] {
            let (mut journal, kept) = open(file, "a").unwrap();
            assert_eq!(kept.entries, [b"secret"]);
            assert_eq!(kept.damaged_tail, Some((file.len() - before.len()) as u64));
            let (_, kept) = open(&write(&mut journal, b"onward"), "a").unwrap();
            assert_eq!((kept.entries.len(), kept.boot), (2, 3));
        }
    }
}

#[test]
fn a_changed_bit_before_the_last_write_is_damage_and_no_key_problem() {
    let (before, after) = files();
    for bit in 0..before.len() * 8 {
        let mut file = after.clone();
        file[bit / 8] ^= 1 << (bit % 8);
        match open(&file, "a").unwrap_err() {
            OpenError::Storage(StorageError::Damaged(at)) => assert!(at <= bit / 8),
            other => assert!(bit / 8 < 8, "bit {bit}: {other}"),
        }
    }
    assert!((1..HEADER + 30).all(|length| open(&after[..length], "a").is_err()));
}

#[test]
fn a_missing_key_is_named_and_the_file_stays() {
    let (_, file) = files();
    let mut storage = MemoryStorage::holding(&file[..]);
    let missing = KeyError::Missing(keys("a").current_id().unwrap());
    for given in [keys("b"), Keys::default()] {
        let error = Journal::open(Encrypted::new(&mut storage, given)).unwrap_err();
        assert!(matches!(error, OpenError::Storage(StorageError::Key(error)) if error == missing));
    }
    assert_eq!(Journal::open(&mut storage).unwrap_err(), OpenError::Encrypted);
    assert_eq!(storage.written(), file);
}

#[test]
fn a_plain_journal_is_encrypted_rotated_and_decrypted_by_opening_it() {
    let mut file = write(&mut open(&[], "-").unwrap().0, b"secret");
    for digits in ["a", "ba", "b", "b", "-b"] {
        let next = disk(&mut open(&file, digits).unwrap().0).durable().to_vec();
        assert_eq!(key_of(&next), keys(digits).current_id());
        assert_eq!(next.windows(6).any(|word| word == b"secret"), digits == "-b");
        assert_ne!(
            next.get(..HEADER),
            file.get(..HEADER),
            "each file has its own salt"
        );
        file = next;
    }
    assert_eq!(
        Journal::open(MemoryStorage::holding(file)).unwrap().1.entries,
        [b"secret"]
    );
}

#[test]
fn a_journal_recovers_from_failed_writes_by_compaction() {
    for is_replaced in [false, true] {
        let (mut journal, _) = open(&files().0, "ba").unwrap();
        disk(&mut journal).tear_next_append(11);
        journal.append(b"second").unwrap();
        journal.sync().unwrap_err();
        disk(&mut journal).interrupt_next_replace(is_replaced);
        journal.compact([b"secret".to_vec()]).unwrap_err();
        assert_eq!(
            open(disk(&mut journal).written(), "b").unwrap().1.entries,
            [b"secret"]
        );
        journal.compact([b"secret".to_vec()]).unwrap();
        assert_eq!(
            open(&write(&mut journal, b"onward"), "b").unwrap().1.entries,
            [b"secret", b"onward"]
        );
    }
}

#[test]
fn a_long_replacement_is_whole_or_damaged_and_a_refused_one_changes_nothing() {
    let (mut journal, _) = open(&[], "a").unwrap();
    let entries = Vec::from_iter((0..9).map(|k| vec![k; 1 << 20]));
    journal.compact(entries.clone()).unwrap();
    let replaced = disk(&mut journal).durable().len();
    assert!(journal.compact([vec![0; 2 << 20]]).is_err());
    let file = write(&mut journal, b"next");
    assert!(open(&file, "a").unwrap().1.entries == [entries, vec![b"next".to_vec()]].concat());
    for cut in [replaced - 1, replaced / 2] {
        assert!(matches!(open(&file[..cut], "a"), Err(OpenError::Damaged { .. })));
    }
}

#[test]
fn records_cannot_change_places() {
    let (before, mut file) = files();
    let record = file.len() - before.len();
    let (first, second) = file[before.len() - record..].split_at_mut(record);
    first[8..].swap_with_slice(&mut second[8..]);
    assert!(matches!(
        open(&file, "a"),
        Err(OpenError::Storage(StorageError::Damaged(_)))
    ));
}

#[test]
fn keys_are_read_as_people_write_them_and_never_printed() {
    let text = format!("# new\r\n {}, {} # old\r\n", "A".repeat(64), "b".repeat(64));
    assert!(text.parse::<Keys>().unwrap().ids().eq(keys("ab").ids()));
    assert_eq!(" \n".parse::<Keys>().unwrap_err(), KeyError::Empty);
    assert_eq!(
        format!("{text}abc").parse::<Keys>().unwrap_err(),
        KeyError::Malformed(3)
    );
    assert!(!format!("{:x?}", keys("a")).contains("aa, aa"));
}

/// The file was written from the description of the format, with Python's package `cryptography`.
#[test]
fn a_file_of_format_1_opens() {
    let (_, kept) = open(include_bytes!("format-1.journal"), "a").unwrap();
    assert_eq!((kept.entries, kept.boot), (vec![b"secret".to_vec()], 2));
}
