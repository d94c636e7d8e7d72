//! Threads that end together.

use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// How long a program waits for its threads. A driver or a file system can block a thread for ever.
const END: Duration = Duration::from_secs(2);

/// Dropping this stops the threads.
#[derive(Default)]
pub(super) struct Threads {
    stops: Vec<Sender<()>>,
    ends: Vec<Receiver<()>>,
}

/// Tells a thread when to end.
pub(super) struct Stop(Receiver<()>);

impl Stop {
    /// Sleeps. Returns `false` as soon as the thread must end.
    pub(super) fn sleep(&self, time: Duration) -> bool {
        self.0.recv_timeout(time) == Err(RecvTimeoutError::Timeout)
    }

    /// Calls `step` now and after each `pause`, until the thread must end.
    pub(super) fn repeat(&self, pause: Duration, mut step: impl FnMut()) {
        step();
        while self.sleep(pause) {
            step();
        }
    }
}

impl Threads {
    pub(super) fn spawn(
        &mut self,
        name: &str,
        work: impl FnOnce(&Stop) + Send + 'static,
    ) -> Result<(), String> {
        let ((stop, stopped), (ended, end)) = (channel(), channel());
        // A gateway has many robots, and its span names the one that a line is about.
        let span = tracing::Span::current();
        crate::spawn(&format!("health-{name}"), move || {
            span.in_scope(|| work(&Stop(stopped)));
            drop(ended);
        })?;
        self.stops.push(stop);
        self.ends.push(end);
        Ok(())
    }
}

impl Drop for Threads {
    fn drop(&mut self) {
        self.stops.clear();
        let began = Instant::now();
        for end in &self.ends {
            let _ = end.recv_timeout(END.saturating_sub(began.elapsed()));
        }
    }
}

/// Locks also after a collector has panicked: the other checks must go on.
pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
