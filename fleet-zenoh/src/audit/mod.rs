//! Writes the audit: a file of JSON lines that say who did what and when, and what was refused.
//!
//! ```json
//! {"at":"2027-01-15T08:00:00.5Z","who":"operator.anna.7","what":"cancel","task":"00000000-0000-0000-0000-00000000002a","allowed":true,"why":"asked by fleetctl"}
//! ```
//!
//! A program adds its own records with [`Audit::record`]. [`Watch`] adds what Zenoh refuses.

mod record;
mod watch;
mod writer;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, TrySendError, channel, sync_channel};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

pub use record::AuditRecord;
pub use watch::{Watch, WatchError};
use writer::Writer;

/// Records that wait to be written; more are lost, and counted.
const QUEUE: usize = 1_024;
/// How long the last handle waits until all is written.
const END: Duration = Duration::from_secs(2);

/// How large an audit file gets, and how many are kept.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Keep {
    /// Largest size of a file in bytes. A line that does not fit begins a new file. Default: 16 MiB. Values below 4 KiB
    /// count as 4 KiB.
    pub bytes: u64,
    /// Number of older files to keep beside the current one. Default: 4. `<name>.1` is the latest of them; the oldest
    /// is deleted.
    pub files: u32,
}

impl Default for Keep {
    /// Returns limits of 16 MiB for each file, and four older files.
    fn default() -> Self {
        Keep {
            bytes: 16 << 20,
            files: 4,
        }
    }
}

/// Why the audit cannot be opened or written.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AuditError {
    /// The file of the audit cannot be written.
    #[error("cannot write the audit {}: {source}", path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The operating system did not start the thread.
    #[error("no thread could be started: {0}")]
    Thread(io::Error),
    /// The waiting records were not written within the time that the caller allowed.
    #[error("the audit was not written within {0:?}")]
    Late(Duration),
}

enum Message {
    Record(AuditRecord),
    /// Answered when all before it is on disk.
    Flush(SyncSender<()>),
}

/// The audit of one program. Clones write to the same file. A separate thread writes the records, so that callers do
/// not wait for the disk. It syncs each record within half a second.
///
/// Dropping the last clone waits for up to two seconds until all records are on disk.
#[derive(Clone, Debug)]
pub struct Audit {
    end: Arc<End>,
}

#[derive(Debug)]
struct End {
    /// None when it is to end.
    messages: Option<SyncSender<Message>>,
    lost: Arc<AtomicU64>,
    refusals: AtomicU64,
    /// Disconnected when the thread has ended.
    ended: Mutex<Receiver<()>>,
}

impl Audit {
    /// Opens the audit in the file `path`, and appends to it. A missing file is created, and on Unix only its owner can
    /// read it.
    ///
    /// # Errors
    /// If the file cannot be written, or the operating system does not start the thread.
    pub fn open(path: &Path, keep: Keep) -> Result<Self, AuditError> {
        let lost = Arc::new(AtomicU64::new(0));
        let mut writer = Writer::open(path, keep, lost.clone()).map_err(|source| AuditError::File {
            path: path.to_owned(),
            source,
        })?;
        let (messages, queue) = sync_channel(QUEUE);
        let (end, ended) = channel::<()>();
        let write = move || {
            loop {
                match queue.recv_timeout(writer.until_sync().unwrap_or(Duration::MAX)) {
                    Ok(Message::Record(record)) => writer.write(&record),
                    Ok(Message::Flush(done)) => {
                        writer.sync();
                        // Who asked may have given up.
                        let _ = done.try_send(());
                    }
                    Err(RecvTimeoutError::Timeout) => {}
                    Err(RecvTimeoutError::Disconnected) => break,
                }
                if writer.until_sync() == Some(Duration::ZERO) {
                    writer.sync();
                }
            }
            writer.sync();
            drop(end);
        };
        let thread = thread::Builder::new().name("fleet-audit".to_owned());
        thread.spawn(write).map_err(AuditError::Thread)?;
        Ok(Audit {
            end: Arc::new(End {
                messages: Some(messages),
                lost,
                refusals: AtomicU64::new(0),
                ended: Mutex::new(ended),
            }),
        })
    }

    /// Adds a record to the audit, without waiting. Each text is cut to 512 bytes. If 1,024 records already wait, this
    /// one is lost, and a later line has the number of lost records.
    pub fn record(&self, record: AuditRecord) {
        self.end
            .refusals
            .fetch_add(u64::from(!record.is_allowed), Ordering::Relaxed);
        let message = Message::Record(record.cut());
        let sent = self.end.messages.as_ref().map(|it| it.try_send(message));
        if !matches!(sent, Some(Ok(()))) {
            self.end.lost.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Returns how many records of refusals were added since the audit was opened.
    pub fn refusals(&self) -> u64 {
        self.end.refusals.load(Ordering::Relaxed)
    }

    /// Returns the number of lost records that no line reports yet. A record is lost if too many others wait, or the
    /// disk is full.
    pub fn lost(&self) -> u64 {
        self.end.lost.load(Ordering::Relaxed)
    }

    /// Waits until all earlier records are on disk.
    ///
    /// # Errors
    /// If that takes longer than `within`.
    pub fn flush(&self, within: Duration) -> Result<(), AuditError> {
        let late = AuditError::Late(within);
        let (done, is_done) = sync_channel(1);
        let mut message = Message::Flush(done);
        let (step, mut left) = (Duration::from_millis(5), within);
        while let Some(messages) = &self.end.messages {
            match messages.try_send(message) {
                Ok(()) => return is_done.recv_timeout(left).map_err(|_| late),
                Err(TrySendError::Disconnected(_)) => break,
                Err(TrySendError::Full(back)) if left > step => {
                    message = back;
                    left -= step;
                    thread::sleep(step);
                }
                Err(TrySendError::Full(_)) => break,
            }
        }
        Err(late)
    }
}

impl Drop for End {
    /// What waits is written, unless the disk takes too long.
    fn drop(&mut self) {
        self.messages = None;
        if let Ok(ended) = self.ended.get_mut() {
            // It says nothing: the channel is closed, or the time is over.
            let _ = ended.recv_timeout(END);
        }
    }
}
