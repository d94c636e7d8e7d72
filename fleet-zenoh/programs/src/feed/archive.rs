//! The folder `<name>.archive`, with the entries that are too old for the file of a feed.
//!
//! Each file is written once. Its name has the times of its oldest and its newest event:
//!
//! | name | format | content |
//! |---|---|---|
//! | `<feed>-<since>-<until>-<number>.events`, `.index` | 2, and 3 for the index | a [segment](super::segment) |
//! | `<since>-<until>-<mark>.jsonl` | 1 | a header, and an event of the history in each line. No cursor reaches these |

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use fleet_encryption::{Encryptor, End, Keys, Kind, decrypt};
use fleet_files::durable;

use super::cursor::Cursor;
use super::line::Row;
use super::seen::Scope;
use super::segment::{self, Index, Rows};
use super::stored::Stored;

/// Files are deleted at this age, or earlier if a feed has too many bytes of them.
const AGE: Duration = Duration::from_secs(30 * 86_400);
/// So many bytes stay at any age: a site may be off for long, and a calendar may leap.
const LEAST: u64 = 48 << 20;
const FIRST_HEADER: &str = "{\"format\":1}\n";
/// Bytes that are encrypted at once.
const RECORD: usize = 1 << 18;

#[derive(Clone)]
pub(super) struct Archive {
    /// The number of the next segment.
    next: Arc<AtomicU64>,
    folder: PathBuf,
    scope: Scope,
    keys: Keys,
    least: u64,
    most: u64,
}

/// One file with events. They are from `since` to `until`, in seconds since 1970.
#[derive(Clone)]
pub(super) struct Part {
    pub(super) since: f64,
    pub(super) until: f64,
    /// Counts the segments of a feed. `None` for format 1.
    pub(super) number: Option<u64>,
    path: PathBuf,
    bytes: u64,
}

impl Part {
    fn index(&self) -> PathBuf {
        self.path.with_extension("index")
    }

    pub(super) fn lacks_index(&self) -> String {
        failed(&self.index(), "is missing")
    }

    pub(super) fn damaged(&self) -> String {
        damaged(&self.path)
    }
}

impl Archive {
    pub(super) fn new(folder: PathBuf, scope: Scope, keys: Keys) -> Self {
        // A third of the history's events are stops and ends, so the cursors of both feeds last about as long.
        let most = match scope {
            Scope::Stops => 384 << 20,
            Scope::History => 1 << 30,
        };
        let archive = Archive {
            next: Arc::default(),
            folder,
            scope,
            keys,
            least: LEAST,
            most,
        };
        let last = archive.parts().last().and_then(|part| part.number);
        archive.next.store(last.unwrap_or(0) + 1, Ordering::Relaxed);
        archive
    }

    /// The files of this feed, in the order in which they were written.
    pub(super) fn parts(&self) -> Vec<Part> {
        let part = |entry: fs::DirEntry| {
            let name = entry.file_name().into_string().ok()?;
            let own = name
                .strip_prefix(self.scope.name())
                .and_then(|name| name.strip_prefix('-'));
            let stem = match own {
                Some(name) => name.strip_suffix(".events")?,
                None => name
                    .strip_suffix(".jsonl")
                    .filter(|_| self.scope == Scope::History)?,
            };
            let mut fields = stem.split('-');
            Some(Part {
                since: fields.next()?.parse().ok()?,
                until: fields.next()?.parse().ok()?,
                number: match own {
                    Some(_) => Some(fields.next()?.parse().ok()?),
                    None => None,
                },
                path: entry.path(),
                bytes: entry.metadata().ok()?.len(),
            })
        };
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let mut parts = Vec::from_iter(entries.filter_map(part));
        parts.sort_by(|a, b| a.number.cmp(&b.number).then(a.since.total_cmp(&b.since)));
        parts
    }

    /// Writes the next segment.
    pub(super) fn add(&self, index: &Index, rows: &[Row]) -> Result<Part, String> {
        let number = self.next.load(Ordering::Relaxed);
        let (since, until) = (index.head.since.floor(), index.head.until.ceil());
        let name = format!(
            "{}-{}-{}-{number}.events",
            self.scope.name(),
            since as u64,
            until as u64
        );
        let (path, content) = (self.folder.join(name), segment::encode(rows));
        let part = Part {
            since,
            until,
            number: Some(number),
            path,
            bytes: content.len() as u64,
        };
        self.remove_drafts();
        // The index comes first: a file of events counts as soon as it is there.
        let written = self
            .make_folder()
            .and_then(|()| self.write(&part.index(), &index.encode()));
        let written = written.and_then(|()| self.write(&part.path, &content));
        if let Err(error) = written {
            // Each further try would leave more files on a disk that is full already.
            for file in [&part.path, &part.index()] {
                let _ = fs::remove_file(file);
            }
            return Err(failed(&self.folder, error));
        }
        self.next.store(number + 1, Ordering::Relaxed);
        Ok(part)
    }

    /// `None` if it was deleted.
    pub(super) fn index(&self, part: &Part) -> Result<Option<Index>, String> {
        let path = part.index();
        let bytes = self.read(&path)?;
        let index = |bytes: Vec<u8>| Index::decode(&bytes).ok_or_else(|| damaged(&path));
        bytes.map(index).transpose()
    }

    /// Makes the index of `part` anew from its entries, if `index` has an older format. A damaged segment keeps the old one.
    pub(super) fn upgrade(&self, part: &Part, index: Index, remember: Duration) -> Index {
        let read = || {
            self.rows(part)
                .ok()??
                .after(Cursor::default(), |_| true)
                .collect::<Option<Vec<_>>>()
        };
        let rows = (!index.is_current()).then(read).flatten();
        let anew = rows.map(|rows| Index::new(index.head.before.clone(), &rows, remember));
        let Some(anew) = anew.filter(|anew| anew.head.end == index.head.end) else {
            return index;
        };
        // If this fails, the next start does the work again.
        let _ = self.write(&part.index(), &anew.encode());
        anew
    }

    /// The entries of a segment. `None` if it was deleted.
    pub(super) fn rows(&self, part: &Part) -> Result<Option<Rows>, String> {
        let rows = |text| Rows::new(text).ok_or_else(|| part.damaged());
        self.text(part, segment::HEADER)?.map(rows).transpose()
    }

    /// Passes each event of `part` to `each` whose line `may_match`. To skip the others unparsed is much faster.
    pub(super) fn events(
        &self,
        part: &Part,
        may_match: impl Fn(&str) -> bool,
        mut each: impl FnMut(Stored),
    ) -> Result<(), String> {
        let header = part.number.map_or(FIRST_HEADER, |_| segment::HEADER);
        let text = self.text(part, header)?.unwrap_or_default();
        for line in text.lines().filter(|line| may_match(line)) {
            let event = match part.number {
                Some(_) => serde_json::from_str(line).map(|row: Row| row.3.map(|_| Stored::clone(&row.2))),
                None => serde_json::from_str(line).map(Some),
            };
            event.map_err(|_| part.damaged())?.into_iter().for_each(&mut each);
        }
        Ok(())
    }

    /// Deletes what is too old at `now`, or too much. Returns the numbers of the deleted segments.
    pub(super) fn prune(&self, now: f64) -> Result<Vec<u64>, String> {
        let (parts, mut deleted) = (self.parts(), Vec::new());
        let mut bytes: u64 = parts.iter().map(|part| part.bytes).sum();
        for part in parts {
            // A later segment stays too, whatever its times: cursors could not cross the gap.
            let is_old = part.until + AGE.as_secs_f64() < now && bytes - part.bytes >= self.least;
            if bytes <= self.most && !is_old {
                match part.number {
                    Some(_) => break,
                    None => continue,
                }
            }
            fs::remove_file(&part.path).map_err(|error| failed(&part.path, error))?;
            let _ = fs::remove_file(part.index()); // format 1 has none
            bytes -= part.bytes;
            deleted.extend(part.number);
        }
        Ok(deleted)
    }

    fn text(&self, part: &Part, header: &str) -> Result<Option<String>, String> {
        let text = |bytes| {
            let mut text = String::from_utf8(bytes).ok()?;
            let is_whole = text.starts_with(header) && text.ends_with('\n');
            is_whole.then(|| text.split_off(header.len()))
        };
        let bytes = self.read(&part.path)?;
        bytes
            .map(|bytes| text(bytes).ok_or_else(|| part.damaged()))
            .transpose()
    }

    /// `None` if the file is not there.
    fn read(&self, path: &Path) -> Result<Option<Vec<u8>>, String> {
        let bytes = match fs::read(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            bytes => bytes.map_err(|error| failed(path, error))?,
        };
        let read = decrypt(&self.keys, Kind::Log, bytes).map_err(|error| failed(path, error))?;
        match read.end {
            End::Whole => Ok(Some(read.content)),
            _ => Err(damaged(path)),
        }
    }

    fn make_folder(&self) -> io::Result<()> {
        if !self.folder.is_dir() {
            durable::create_private_folder(&self.folder)?;
            File::open(self.folder.join(".."))?.sync_all()?;
        }
        Ok(())
    }

    /// Removes what a crash has left of this feed's files. No limit counts it, and it would keep an old key in use.
    fn remove_drafts(&self) {
        for entry in fs::read_dir(&self.folder).into_iter().flatten().flatten() {
            let name = entry.file_name();
            let target = name.to_str().and_then(durable::target_of_draft);
            if target.is_some_and(|target| target.starts_with(self.scope.name())) {
                let _ = fs::remove_file(entry.path());
            }
        }
    }

    fn write(&self, path: &Path, content: &[u8]) -> io::Result<()> {
        let mut encryptor = Encryptor::new(&self.keys, Kind::Log).map_err(io::Error::other)?;
        let mut file = durable::draft(path)?;
        for record in content.chunks(RECORD) {
            file.write_all(&encryptor.encrypt(record))?;
        }
        file.commit()
    }
}

fn damaged(path: &Path) -> String {
    failed(
        path,
        "is damaged, or of a later release: ask another orchestrator, or delete it",
    )
}

fn failed(path: &Path, why: impl std::fmt::Display) -> String {
    format!("data: {}: {why}", path.display())
}

#[cfg(test)]
pub(super) mod tests {
    use tempfile::TempDir;

    use super::super::stored::tests::{DAY, event};
    use super::*;

    /// An archive whose folder is deleted with it.
    pub(in crate::feed) struct Trial(pub(in crate::feed) Archive, TempDir);

    impl Trial {
        pub(in crate::feed) fn new(most: u64) -> Self {
            let folder = TempDir::new().unwrap();
            let archive = Archive::new(folder.path().join("archive"), Scope::History, Keys::default());
            Trial(Archive { most, ..archive }, folder)
        }

        pub(in crate::feed) fn add(&self, events: &[Stored]) {
            let row = |event: &Stored| Row(7, 9, Arc::new(event.clone()), Some(Vec::new()));
            let rows = Vec::from_iter(events.iter().map(row));
            self.0
                .add(&Index::new(Cursor::default(), &rows, DAY), &rows)
                .unwrap();
        }

        pub(in crate::feed) fn file(&self, k: usize) -> PathBuf {
            self.0.parts()[k].path.clone()
        }
    }

    #[test]
    fn files_go_after_thirty_days_or_when_they_are_too_many_bytes() {
        let (mut trial, day) = (Trial::new(u64::MAX), DAY.as_secs_f64());
        let days = |archive: &Archive| Vec::from_iter(archive.parts().iter().map(|part| part.since / day));
        for at in [0.0, 1.0, 2.0, 31.0] {
            trial.add(&[event("a", "done", at * day)]);
        }
        assert_eq!(trial.0.prune(3_000.0 * day), Ok(Vec::new()));
        trial.0.least = 0;
        trial.0.prune(31.0 * day).unwrap();
        assert_eq!(days(&trial.0), [1.0, 2.0, 31.0]);
        trial.0.most = trial.0.parts().iter().map(|part| part.bytes).sum::<u64>() - 1;
        assert_eq!(trial.0.prune(31.0 * day), Ok(vec![2]));
        assert_eq!(days(&trial.0), [2.0, 31.0]);
        assert_eq!(fs::read_dir(&trial.0.folder).unwrap().count(), 4);
    }

    #[test]
    fn the_next_segment_removes_what_a_crash_has_left() {
        let trial = Trial::new(u64::MAX);
        let folder = trial.1.path().join("archive");
        fs::create_dir(&folder).unwrap();
        std::mem::forget(durable::draft(&folder.join("history-0-1-1.events")).unwrap());
        trial.add(&[event("a", "done", 1.0)]);
        assert_eq!(fs::read_dir(folder).unwrap().count(), 2);
    }

    #[test]
    fn formats_1_and_2_are_read_and_a_damaged_file_is_named() {
        let event = r#"{"id":"ab","what":"done","at":1.5,"task":"t","robot":null}"#;
        for (name, text) in [
            ("1-2-ab.jsonl", format!("{{\"format\":1}}\n{event}\n")),
            (
                "history-1-2-1.events",
                format!("{{\"format\":2}}\n[7,9,{event},[[8,3]]]\n[8,3,{event},null]\n"),
            ),
        ] {
            let Trial(archive, _) = &Trial::new(u64::MAX);
            fs::create_dir_all(&archive.folder).unwrap();
            let (path, mut tasks) = (archive.folder.join(name), Vec::new());
            fs::write(&path, &text).unwrap();
            let mut read = || archive.events(&archive.parts()[0], |_| true, |it| tasks.push(it.event.task));
            read().unwrap();
            fs::write(&path, &text[..text.len() - 5]).unwrap();
            assert!(read().unwrap_err().contains(&format!("{name}: is damaged")));
            assert_eq!(tasks, ["t"]);
        }
    }

    #[test]
    fn an_index_of_format_2_is_read_and_made_anew_with_the_tasks_that_are_done() {
        let rows = [Row(
            7,
            9,
            Arc::new(event("t", "done", 86_402.5)),
            Some(Vec::new()),
        )];
        let head =
            r#"{"format":2,"before":"","end":"00000007-9","kinds":["done"],"since":86402.5,"until":86402.5}"#;
        let hash = segment::hash("t done").to_be_bytes();
        let bytes = [head.as_bytes(), b"\n", &hash, &[0, 0, 0, 2, 0, 1, 0x51, 0x83]].concat();
        assert_eq!(Index::decode(&bytes).unwrap().encode(), bytes);

        let Trial(archive, _folder) = &Trial::new(u64::MAX);
        let part = archive.add(&Index::decode(&bytes).unwrap(), &rows).unwrap();
        let stored = || archive.index(&part).unwrap().unwrap();
        let finds = |index: Index| {
            [segment::hash("t done"), segment::hash_of_done("t")].map(|hash| index.spans(hash).count())
        };
        assert_eq!(finds(stored()), [1, 0]);
        assert_eq!(finds(archive.upgrade(&part, stored(), DAY)), [1, 1]);
        assert!(stored().encode().starts_with(br#"{"format":3,"#));
        assert_eq!(finds(stored()), [1, 1]);
    }
}
