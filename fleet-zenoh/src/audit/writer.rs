//! Lines in files that do not grow for ever.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use fleet_core::UtcTime;
use fleet_files::durable;
use serde::Serialize;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::{AuditRecord, Keep};

/// A file takes a few lines at least.
const SMALLEST: u64 = 4_096;
/// A line is durable after this time. Lines within it share one sync.
const SYNC: Duration = Duration::from_millis(500);

pub(super) struct Writer {
    path: PathBuf,
    keep: Keep,
    file: File,
    written: u64,
    /// The last line was not written as a whole.
    torn: bool,
    /// When the oldest line was written that is not durable.
    unsynced: Option<Instant>,
    lost: Arc<AtomicU64>,
}

impl Writer {
    pub(super) fn open(path: &Path, keep: Keep, lost: Arc<AtomicU64>) -> io::Result<Self> {
        let file = append(path)?;
        Ok(Writer {
            path: path.to_owned(),
            written: file.metadata()?.len(),
            torn: is_torn(path)?,
            unsynced: None,
            keep,
            file,
            lost,
        })
    }

    /// One that cannot be written is lost, and counted.
    pub(super) fn write(&mut self, record: &AuditRecord) {
        self.unsynced.get_or_insert_with(Instant::now);
        let lost = self.lost.swap(0, Ordering::Relaxed);
        if lost > 0 {
            let told = AuditRecord::refused(record.at, "", "audit", format_args!("{lost} entries were lost"));
            if self.append_line(&told).is_err() {
                self.lost.fetch_add(lost, Ordering::Relaxed);
            }
        }
        if self.append_line(record).is_err() {
            self.lost.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// How long the next sync can wait. `None` if all is durable.
    pub(super) fn until_sync(&self) -> Option<Duration> {
        self.unsynced.map(|since| SYNC.saturating_sub(since.elapsed()))
    }

    pub(super) fn sync(&mut self) {
        self.unsynced = None;
        // That the disk fails is seen, and counted, with the next line.
        let _ = self.file.sync_data();
    }

    fn append_line(&mut self, record: &AuditRecord) -> io::Result<()> {
        let mut line = line(record);
        if self.written + line.len() as u64 > self.keep.bytes.max(SMALLEST) {
            self.begin_file()?;
        }
        if self.torn {
            line.insert(0, '\n'); // or neither of the two lines could be read
        }
        let written = self.file.write_all(line.as_bytes());
        // On a full disk perhaps nothing of the line was written: then the next one needs no new line before it.
        self.torn = written.is_err() && is_torn(&self.path).unwrap_or(true);
        written?;
        self.written += line.len() as u64;
        Ok(())
    }

    /// Every file gets the next number, and the last one goes if all numbers are taken.
    fn begin_file(&mut self) -> io::Result<()> {
        self.file.sync_data()?;
        durable::rotate(&self.path, self.keep.files)?;
        self.file = append(&self.path)?;
        (self.written, self.torn) = (0, false);
        Ok(())
    }
}

fn append(path: &Path) -> io::Result<File> {
    let file = durable::owner_only().append(true).create(true).open(path)?;
    // Some folders cannot be read. A file in such a one is better than no audit.
    let _ = durable::sync_beside(path);
    Ok(file)
}

/// Whether the last line of a file has no end: the program or the machine stopped while it was written.
fn is_torn(path: &Path) -> io::Result<bool> {
    let mut file = File::open(path)?;
    let mut last = *b"\n";
    if file.metadata()?.len() > 0 {
        file.seek(SeekFrom::End(-1))?;
        file.read_exact(&mut last)?;
    }
    Ok(last != *b"\n")
}

/// A record in the file. The keys are in alphabetical order.
#[derive(Serialize)]
struct Line<'a> {
    allowed: bool,
    at: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    task: Option<String>,
    what: &'a str,
    who: &'a str,
    #[serde(skip_serializing_if = "str::is_empty")]
    why: &'a str,
}

fn line(record: &AuditRecord) -> String {
    let line = Line {
        allowed: record.is_allowed,
        at: spelt(record.at),
        task: record.task.map(|task| task.to_string()),
        what: &record.what,
        who: &record.who,
        why: &record.why,
    };
    serde_json::to_string(&line).expect("plain data") + "\n"
}

/// As people and programs read it (RFC 3339); a moment that has no year of four digits in microseconds.
fn spelt(at: UtcTime) -> String {
    let nanos = i128::from(at.as_micros()) * 1_000;
    let date = OffsetDateTime::from_unix_timestamp_nanos(nanos).ok();
    let spelt = date.and_then(|date| date.format(&Rfc3339).ok());
    spelt.unwrap_or_else(|| format!("{at:?}"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_line_is_json_whatever_is_in_it() {
        let mut record = AuditRecord::refused(
            UtcTime::from_micros(1_800_000_000_500_000),
            "a\"\n",
            "submit",
            "no\\",
        );
        record.task = Some(fleet_core::TaskId::from_u128(42));
        let line = line(&record);
        assert_eq!(line.matches('\n').count(), 1);
        let read: serde_json::Value = serde_json::from_str(&line).unwrap();
        assert_eq!(read["at"], "2027-01-15T08:00:00.5Z");
        assert_eq!((&read["who"], &read["why"]), (&json!("a\"\n"), &json!("no\\")));
        assert_eq!(read["task"], "00000000-0000-0000-0000-00000000002a");
        assert_eq!(spelt(UtcTime::MAX), format!("{:?}", UtcTime::MAX));
    }
}
