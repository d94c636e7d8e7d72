//! Ends a link that Zenoh never begins to read.

use std::io;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// Each end writes so often in Zenoh's handshake, and then begins to send.
const HANDSHAKE: u32 = 2;
/// Zenoh begins to read a moment after it has begun to send. That never takes this long.
const UNREAD: Duration = Duration::from_secs(3);

/// Fails the writes of a link that nobody reads after its handshake, so that Zenoh closes the link and opens another.
///
/// Once Zenoh reads a link, it ends the link by itself after a lease of silence. It may then rightly pause for long, while it
/// forwards to a slow link. The watchdog needs no timer: Zenoh writes a sign of life four times in each lease.
#[derive(Debug, Default)]
pub struct Watchdog(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    writes: u32,
    readers: u32,
    /// The first write after the handshake.
    sends_since: Option<Instant>,
    /// Whether a read was under way since then.
    is_read: bool,
}

/// A read that is under way.
struct Reader<'a>(&'a Watchdog);

impl Watchdog {
    /// Awaits `read`. The link counts as read meanwhile.
    pub async fn during<T>(&self, read: impl Future<Output = T>) -> T {
        self.lock().readers += 1;
        let _reader = Reader(self);
        read.await
    }

    /// Call this before each write.
    ///
    /// # Errors
    /// If the link has sent for three seconds, and nobody has read it meanwhile.
    pub fn check(&self) -> io::Result<()> {
        let mut state = self.lock();
        state.writes = state.writes.saturating_add(1);
        if state.is_read || state.writes <= HANDSHAKE {
            return Ok(());
        }
        state.is_read = state.readers > 0;
        if state.sends_since.get_or_insert_with(Instant::now).elapsed() < UNREAD || state.is_read {
            return Ok(());
        }
        let why = format!("nobody has read the link for {UNREAD:?}");
        Err(io::Error::new(io::ErrorKind::TimedOut, why))
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // Nothing panics while it is held.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Reader<'_> {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        state.readers -= 1;
        state.is_read |= state.sends_since.is_some();
    }
}
