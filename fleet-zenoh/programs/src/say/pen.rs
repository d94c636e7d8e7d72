//! Writing to the standard error on a thread of its own: the other threads never wait for the reader.

use std::io::{self, Write};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Condvar, LazyLock, Mutex};
use std::time::Duration;

use tracing_appender::non_blocking::{NonBlocking, NonBlockingBuilder};

/// Lines that wait to be written; more are dropped and counted.
const ROOM: usize = 4_096;
/// How long a program that ends waits for them.
const LAST: Duration = Duration::from_secs(1);

static QUEUE: LazyLock<NonBlocking> = LazyLock::new(|| {
    let builder = NonBlockingBuilder::default().buffered_lines_limit(ROOM);
    let (queue, guard) = builder.thread_name("say").finish(Stderr { reported: 0 });
    // `flush` does the guard's job. The guard would end the thread, and if the queue is full it prints to the standard output,
    // which may be blocked too.
    std::mem::forget(guard);
    queue
});
static SENT: AtomicUsize = AtomicUsize::new(0);
/// The lines that are written, or reported as dropped.
static DONE: Mutex<usize> = Mutex::new(0);
static PROGRESS: Condvar = Condvar::new();

/// Has whole lines written, soon.
pub(super) fn write(lines: &str) {
    SENT.fetch_add(1, Ordering::SeqCst);
    let _ = QUEUE.clone().write(lines.as_bytes());
}

/// Waits until all that was said is written.
pub(super) fn flush() {
    let sent = SENT.load(Ordering::SeqCst);
    if let Ok(done) = DONE.lock() {
        drop(PROGRESS.wait_timeout_while(done, LAST, |done| *done < sent));
    }
}

/// What the thread of the queue writes to.
struct Stderr {
    /// The dropped lines that the log has told of.
    reported: usize,
}

impl Write for Stderr {
    fn write(&mut self, lines: &[u8]) -> io::Result<usize> {
        let text = crate::names::for_people(&String::from_utf8_lossy(lines));
        // Nobody is there to be told if this fails.
        let _ = io::stderr().write_all(fleet_files::text::printable(&text).as_bytes());
        let lost = QUEUE.error_counter().dropped_lines() - self.reported;
        if lost > 0 {
            let _ = writeln!(
                io::stderr(),
                "... {lost} lines were dropped: they could not be written in time"
            );
            self.reported += lost;
        }
        if let Ok(mut done) = DONE.lock() {
            *done += 1 + lost;
            PROGRESS.notify_all();
        }
        Ok(lines.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// What `tracing` writes its lines to, each in one piece.
pub(super) struct Pen;

impl Write for Pen {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        // A line break in a client's text must not begin what looks like another entry.
        let entry = String::from_utf8_lossy(line)
            .trim_end_matches('\n')
            .replace('\n', "\n  ");
        write(&(entry + "\n"));
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
