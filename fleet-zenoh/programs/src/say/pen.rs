//! Writing to the standard error on a thread of its own: the other threads never wait for the reader.

use std::io::{self, Write};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::thread;
use std::time::Duration;

/// Lines that wait to be written; more are dropped and counted.
const ROOM: usize = 4_096;
/// How long a program that ends waits for them.
const LAST: Duration = Duration::from_secs(1);

enum Item {
    Line(Vec<u8>),
    /// All before it is written when this is told.
    Flush(Sender<()>),
}

static LOST: AtomicU64 = AtomicU64::new(0);

/// The way to the thread, which begins with the first line; none if the machine gives no thread.
fn way() -> Option<&'static SyncSender<Item>> {
    static WAY: OnceLock<Option<SyncSender<Item>>> = OnceLock::new();
    let start = || {
        let (to, from) = sync_channel(ROOM);
        let thread = thread::Builder::new().name("say".to_owned());
        thread.spawn(move || work(&from)).ok().map(|_| to)
    };
    WAY.get_or_init(start).as_ref()
}

fn work(from: &Receiver<Item>) {
    for item in from {
        match item {
            Item::Line(line) => print(&line),
            Item::Flush(done) => drop(done.send(())),
        }
        let lost = LOST.swap(0, Ordering::Relaxed);
        if lost > 0 {
            let _ = writeln!(
                io::stderr(),
                "... {lost} lines were dropped: they could not be written in time"
            );
        }
    }
}

/// Has whole lines written, soon.
pub(super) fn write(lines: Vec<u8>) {
    match way() {
        Some(way) => drop(
            way.try_send(Item::Line(lines))
                .map_err(|_| LOST.fetch_add(1, Ordering::Relaxed)),
        ),
        None => print(&lines),
    }
}

fn print(lines: &[u8]) {
    let lines = crate::names::for_people(&String::from_utf8_lossy(lines));
    let lines = fleet_files::text::printable(&lines);
    // Nobody is there to be told if this fails.
    let _ = io::stderr().write_all(lines.as_bytes());
}

/// Waits until all that was said is written.
pub(super) fn flush() {
    let (done, is_done) = channel();
    if way().is_some_and(|way| way.try_send(Item::Flush(done)).is_ok()) {
        let _ = is_done.recv_timeout(LAST);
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
        write((entry + "\n").into_bytes());
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
