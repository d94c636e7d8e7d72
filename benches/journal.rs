//! Throughput of an encrypted journal against a plain one: `cargo bench -p fleet-benches --bench journal`.
//!
//! Encryption costs one AES-GCM pass and 24 bytes for each sync. The two journals take turns, so that both see the same
//! disk and load. The rows in memory show the cost if the disk took no time at all.

use std::fs;
use std::path::Path;
use std::time::Instant;

use fleet_core::journal::{FileStorage, Journal, MemoryStorage, Storage};
use fleet_encryption::{Encrypted, Keys};

/// About the size of a task with two stops.
const ENTRY: [u8; 200] = [7; 200];
const SYNCS: usize = 1_000;

fn main() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("journal-bench");
    println!(
        "| medium | entries a sync | plain, entries/s | encrypted, entries/s | ratio |\n|---|---|---|---|---|"
    );
    for batch in [1, 32, 256] {
        fs::create_dir_all(&folder).unwrap();
        compare("file", batch, |name| {
            FileStorage::open(folder.join(name)).unwrap()
        });
        fs::remove_dir_all(&folder).unwrap();
        compare("memory", batch, |_| MemoryStorage::new());
    }
}

fn compare<S: Storage>(medium: &str, batch: usize, storage: impl Fn(&str) -> S) {
    let keys: Keys = Keys::generate().unwrap().parse().unwrap();
    let (mut plain, _) = Journal::open(storage("plain")).unwrap();
    let (mut encrypted, _) = Journal::open(Encrypted::new(storage("encrypted"), keys)).unwrap();
    let turns = (0..SYNCS).map(|_| (seconds(&mut plain, batch), seconds(&mut encrypted, batch)));
    let (plain, encrypted) = turns.unzip();
    let [plain, encrypted] = [plain, encrypted].map(|times| batch as f64 / median(times));
    println!(
        "| {medium} | {batch} | {plain:.0} | {encrypted:.0} | {:.2} |",
        encrypted / plain
    );
}

fn seconds(journal: &mut Journal<impl Storage>, batch: usize) -> f64 {
    let start = Instant::now();
    (0..batch).for_each(|_| journal.append(&ENTRY).unwrap());
    journal.sync().unwrap();
    start.elapsed().as_secs_f64()
}

fn median(mut times: Vec<f64>) -> f64 {
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}
