//! The events that are too old for the history's feed, in the folder `<name>.archive`.
//!
//! Each file is written once: a header with the format, and then an event in each line. Its name has the times of its oldest
//! and its newest event.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use fleet_encryption::{Encryptor, End, Keys, Kind, decrypt};
use fleet_site::protocol::TaskEvent;

/// Files are deleted at this age, or earlier if they are more than this many bytes.
const AGE: Duration = Duration::from_secs(30 * 86_400);
const BYTES: u64 = 1 << 30;
const HEADER: &str = "{\"format\":1}\n";

#[derive(Clone)]
pub(super) struct Archive {
    folder: PathBuf,
    keys: Keys,
    most: u64,
}

/// One file. Its events are from `since` to `until`, in seconds since 1970.
pub(super) struct Part {
    pub(super) since: f64,
    pub(super) until: f64,
    path: PathBuf,
    bytes: u64,
}

impl Archive {
    pub(super) const fn new(folder: PathBuf, keys: Keys) -> Self {
        Archive {
            folder,
            keys,
            most: BYTES,
        }
    }

    /// Stores `events`, and deletes what is too old at `now`.
    pub(super) fn add(&self, events: &[Arc<TaskEvent>], now: f64) -> Result<(), String> {
        let written = self.write(events).and_then(|()| self.prune(now));
        written.map_err(|error| failed(&self.folder, error))
    }

    /// The files, oldest first.
    pub(super) fn parts(&self) -> Vec<Part> {
        let part = |entry: fs::DirEntry| {
            let name = entry.file_name().into_string().ok()?;
            let mut times = name.strip_suffix(".jsonl")?.split('-').map(str::parse::<f64>);
            Some(Part {
                since: times.next()?.ok()?,
                until: times.next()?.ok()?,
                path: entry.path(),
                bytes: entry.metadata().ok()?.len(),
            })
        };
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let mut parts = Vec::from_iter(entries.filter_map(part));
        parts.sort_by(|a, b| a.since.total_cmp(&b.since));
        parts
    }

    /// Passes each event of `part` to `each` whose line `may_match`. To skip the others unparsed is much faster.
    pub(super) fn read(
        &self,
        part: &Part,
        may_match: impl Fn(&str) -> bool,
        mut each: impl FnMut(TaskEvent),
    ) -> Result<(), String> {
        let path = &part.path;
        let bytes = match fs::read(path) {
            // The writer has deleted it meanwhile.
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            bytes => bytes.map_err(|error| failed(path, error))?,
        };
        let damaged = || {
            failed(
                path,
                "is damaged, or of a later release: ask another orchestrator, or delete it",
            )
        };
        let read = decrypt(&self.keys, Kind::Log, bytes).map_err(|error| failed(path, error))?;
        let text = str::from_utf8(&read.content)
            .ok()
            .filter(|_| matches!(read.end, End::Whole));
        let lines = text
            .and_then(|text| text.strip_prefix(HEADER))
            .ok_or_else(damaged)?;
        for line in lines.lines().filter(|line| may_match(line)) {
            each(serde_json::from_str(line).map_err(|_| damaged())?);
        }
        Ok(())
    }

    fn write(&self, events: &[Arc<TaskEvent>]) -> io::Result<()> {
        let Some(first) = events.first() else {
            return Ok(());
        };
        let times = || events.iter().map(|event| event.at.max(0.0));
        let (since, until) = (times().fold(f64::MAX, f64::min), times().fold(0.0, f64::max));
        fs::create_dir_all(&self.folder)?;
        let new = self.folder.join("new");
        let (mut file, mut encryptor) = (
            File::create(&new)?,
            Encryptor::new(&self.keys, Kind::Log).map_err(io::Error::other)?,
        );
        file.write_all(&encryptor.encrypt(HEADER.as_bytes()))?;
        for events in events.chunks(1_000) {
            let mut lines = Vec::new();
            for event in events {
                serde_json::to_writer(&mut lines, &**event)?;
                lines.push(b'\n');
            }
            file.write_all(&encryptor.encrypt(&lines))?;
        }
        file.sync_all()?;
        // An id comes from the network, so only its hexadecimal digits may get into a path.
        let mark = String::from_iter(first.id.chars().filter(char::is_ascii_hexdigit).take(8));
        let name = format!("{}-{}-{mark}.jsonl", since as u64, until.ceil() as u64);
        fs::rename(new, self.folder.join(name))?;
        File::open(&self.folder)?.sync_all()
    }

    fn prune(&self, now: f64) -> io::Result<()> {
        let parts = self.parts();
        let mut bytes: u64 = parts.iter().map(|part| part.bytes).sum();
        for part in parts {
            if bytes > self.most || part.until + AGE.as_secs_f64() < now {
                fs::remove_file(&part.path)?;
                bytes -= part.bytes;
            }
        }
        Ok(())
    }
}

fn failed(path: &Path, why: impl std::fmt::Display) -> String {
    format!("data: {}: {why}", path.display())
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    const DAY: f64 = 86_400.0;

    pub(in crate::feed) fn archive(name: &str) -> Archive {
        let folder = std::env::temp_dir().join(format!("fleet-archive-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&folder);
        Archive::new(folder, Keys::default())
    }

    pub(in crate::feed) fn remove(archive: &Archive) {
        fs::remove_dir_all(&archive.folder).unwrap();
    }

    pub(in crate::feed) fn event(task: &str, what: &str, at: f64) -> Arc<TaskEvent> {
        let mut event = TaskEvent::default();
        (event.id, event.at) = (format!("{task} {what}"), at);
        (event.task, event.what) = (task.to_owned(), what.to_owned());
        Arc::new(event)
    }

    fn days(archive: &Archive) -> Vec<f64> {
        archive.parts().iter().map(|part| part.since / DAY).collect()
    }

    #[test]
    fn files_go_after_thirty_days_or_when_they_are_too_many_bytes() {
        let mut archive = archive("ages");
        for day in [0.0, 1.0, 2.0, 31.0] {
            archive.add(&[event("a", "done", day * DAY)], day * DAY).unwrap();
        }
        assert_eq!(days(&archive), [1.0, 2.0, 31.0]);
        archive.most = archive.parts().iter().map(|part| part.bytes).sum::<u64>() - 1;
        archive.add(&[], 31.0 * DAY).unwrap();
        assert_eq!(days(&archive), [2.0, 31.0]);
        remove(&archive);
    }

    #[test]
    fn format_1_is_read_and_a_damaged_file_is_named() {
        let archive = archive("format");
        fs::create_dir_all(&archive.folder).unwrap();
        let (path, mut tasks) = (archive.folder.join("1-2-ab.jsonl"), Vec::new());
        let text =
            "{\"format\":1}\n{\"id\":\"ab\",\"what\":\"done\",\"at\":1.5,\"task\":\"t\",\"robot\":null}\n";
        fs::write(&path, text).unwrap();
        let mut read = || archive.read(&archive.parts()[0], |_| true, |event| tasks.push(event.task));
        read().unwrap();
        fs::write(&path, &text[..text.len() - 5]).unwrap();
        assert!(read().unwrap_err().contains("1-2-ab.jsonl: is damaged"));
        assert_eq!(tasks, ["t"]);
        remove(&archive);
    }
}
