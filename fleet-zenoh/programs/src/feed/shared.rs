//! What the node, the writer and the readers of a feed share.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::SyncSender;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fleet_core::{Event, Node};
use fleet_site::protocol::TaskEvent;
use tokio::sync::watch;

use super::cursor::Cursor;
use super::log::{Log, Lost};
use super::progress::Progress;

/// The feed of an orchestrator, for its readers and its node.
#[derive(Clone)]
pub(crate) struct Feed(pub(super) Arc<Shared>);

pub(super) struct Shared {
    pub(super) log: Mutex<Log>,
    pub(super) grown: watch::Sender<()>,
    pub(super) seen: SyncSender<Progress>,
    /// Whether the node may know of work that the writer was not told.
    pub(super) has_missed: AtomicBool,
    pub(super) has_joined: AtomicBool,
    pub(super) has_delivered: AtomicBool,
    /// Whether the writer has asked the others since the node joined them, and can write.
    pub(super) is_open: AtomicBool,
    /// Whether it has fetched the entries of all others once, or has given up waiting for them.
    pub(super) knows_others: AtomicBool,
    pub(super) stops: AtomicBool,
}

impl Feed {
    pub(super) fn new(log: Log, seen: SyncSender<Progress>) -> Self {
        Feed(Arc::new(Shared {
            log: Mutex::new(log),
            grown: watch::Sender::new(()),
            seen,
            has_missed: AtomicBool::new(true),
            has_joined: AtomicBool::default(),
            has_delivered: AtomicBool::default(),
            is_open: AtomicBool::default(),
            knows_others: AtomicBool::default(),
            stops: AtomicBool::default(),
        }))
    }

    /// Takes an event of the node. Never blocks.
    pub(crate) fn tell(&self, event: &Event, node: &Node) {
        if let Event::Joined { .. } = event {
            self.0.has_joined.store(true, Ordering::Relaxed);
        }
        if Progress::of(event, node).is_some_and(|seen| self.0.seen.try_send(seen).is_err()) {
            self.0.has_missed.store(true, Ordering::Relaxed);
        }
    }

    /// Whether this feed grows with the work of the fleet.
    pub(crate) fn is_open(&self) -> bool {
        self.0.is_open.load(Ordering::Relaxed)
    }

    /// The cursor before the oldest event that is kept.
    pub(crate) fn start(&self) -> Cursor {
        self.log().start()
    }

    /// The cursor after the newest event.
    pub(crate) fn end(&self) -> Cursor {
        self.log().end()
    }

    /// Returns up to `limit` events after `cursor`, and moves it past them.
    pub(crate) fn read(&self, cursor: &mut Cursor, limit: usize) -> Result<Vec<Arc<TaskEvent>>, Lost> {
        let knows_others = self.0.knows_others.load(Ordering::Relaxed);
        match self.log().read(cursor, limit) {
            Err(Lost::Foreign) if !knows_others => Err(Lost::NotYet),
            read => read,
        }
    }

    /// Tells when there may be new events.
    pub(crate) fn watch(&self) -> watch::Receiver<()> {
        self.0.grown.subscribe()
    }

    pub(super) fn log(&self) -> MutexGuard<'_, Log> {
        self.0.log.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
