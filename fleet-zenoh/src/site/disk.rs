//! How the disk with a node's journal does: how long its syncs take, and whether it fails.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The median of this many syncs counts, so that a few slow ones do not move the lead.
const SYNCS: usize = 9;
/// A disk is slow from the first of these times on, until it is below the second.
pub const SLOW: [Duration; 2] = [Duration::from_millis(100), Duration::from_millis(50)];
/// A sync counts for this long. A disk that was slow and has no work gets another chance.
const MEMORY: Duration = Duration::from_secs(60);
/// A write hangs after this time.
const HANGS: Duration = Duration::from_secs(5);

/// What the writes to a journal have shown. Clones share it.
#[derive(Clone, Debug)]
pub struct DiskWatch(Arc<Mutex<Writes>>);

#[derive(Debug, Default)]
struct Writes {
    folder: PathBuf,
    /// When each has ended, and how long it took.
    syncs: VecDeque<(Instant, Duration)>,
    /// When the write began that is under way.
    began: Option<Instant>,
    is_slow: bool,
    failure: Option<String>,
}

/// What is wrong with a disk, in words.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum DiskTrouble {
    /// The node works, and should not lead.
    Slow(String),
    /// The node is silent.
    Fails(String),
}

impl DiskTrouble {
    /// Returns the words for people.
    pub fn into_text(self) -> String {
        let (DiskTrouble::Slow(why) | DiskTrouble::Fails(why)) = self;
        why
    }
}

impl Writes {
    fn median(&mut self, now: Instant) -> Option<Duration> {
        self.syncs.retain(|(at, _)| now.duration_since(*at) < MEMORY);
        let mut times = Vec::from_iter(self.syncs.iter().map(|(_, took)| *took));
        times.sort_unstable();
        let median = times
            .get(times.len() / 2)
            .copied()
            .filter(|_| times.len() > SYNCS / 2);
        let limit = SLOW[usize::from(self.is_slow)];
        self.is_slow = times.iter().filter(|took| **took >= limit).count() > SYNCS / 2;
        median
    }

    fn note_sync(&mut self, ended: Instant, took: Duration) {
        self.syncs.push_front((ended, took));
        self.syncs.truncate(SYNCS);
        self.median(ended);
    }
}

impl DiskWatch {
    pub(crate) fn new(folder: &Path) -> Self {
        DiskWatch(Arc::new(Mutex::new(Writes {
            folder: folder.to_owned(),
            ..Writes::default()
        })))
    }

    fn writes(&self) -> MutexGuard<'_, Writes> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs a `write`, which may hang.
    pub(crate) fn watch<T>(&self, write: impl FnOnce() -> T) -> T {
        self.writes().began = Some(Instant::now());
        let result = write();
        self.writes().began = None;
        result
    }

    /// Runs a `sync`, and notes how long it takes.
    pub(crate) fn time<T>(&self, sync: impl FnOnce() -> T) -> T {
        let began = Instant::now();
        let result = self.watch(sync);
        self.writes().note_sync(Instant::now(), began.elapsed());
        result
    }

    /// Notes why the latest write has failed, or that it has not. Returns whether the one before it had.
    pub(crate) fn note_failure(&self, failure: Option<String>) -> bool {
        std::mem::replace(&mut self.writes().failure, failure).is_some()
    }

    pub(crate) fn is_slow(&self) -> bool {
        let mut writes = self.writes();
        if writes.is_slow {
            // The slow syncs may be too old by now.
            writes.median(Instant::now());
        }
        writes.is_slow
    }

    /// Returns the median time of the latest syncs. `None` if there were too few in the last minute.
    pub fn sync_time(&self) -> Option<Duration> {
        self.writes().median(Instant::now())
    }

    /// Returns what is wrong with the disk.
    pub fn trouble(&self) -> Option<DiskTrouble> {
        let mut writes = self.writes();
        let (millis, folder) = (
            writes.median(Instant::now()).unwrap_or_default().as_millis(),
            writes.folder.display(),
        );
        let hangs = writes
            .began
            .map(|began| began.elapsed())
            .filter(|time| *time >= HANGS);
        let hangs = hangs.map(|time| format!("a write has not ended for {} s", time.as_secs()));
        match writes.failure.clone().or(hangs) {
            Some(why) => Some(DiskTrouble::Fails(format!("the disk of {folder} fails: {why}"))),
            None => writes.is_slow.then(|| {
                DiskTrouble::Slow(format!("the disk of {folder} is slow: a sync takes {millis} ms"))
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_slow_while_most_syncs_are_and_for_a_minute_without_work() {
        let (mut writes, now) = (Writes::default(), Instant::now());
        let mut after = |count, millis| {
            (0..count).for_each(|_| writes.note_sync(now, Duration::from_millis(millis)));
            writes.is_slow
        };
        let states = [
            after(4, 900),
            after(9, 70),
            after(5, 200),
            after(9, 70),
            after(5, 1),
            after(5, 200),
        ];
        assert_eq!(states, [false, false, true, true, false, true]);
        assert_eq!((writes.median(now + MEMORY), writes.is_slow), (None, false));
    }
}
