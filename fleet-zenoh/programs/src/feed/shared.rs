//! What the node, the writer and the readers of a feed share.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::SyncSender;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fleet_core::ledger::Commitment;
use fleet_core::{Event, Node, Turn};
use fleet_site::protocol::TaskEvent;
use tokio::sync::{OwnedMutexGuard, watch};

use super::archive::Archive;
use super::cursor::Cursor;
use super::kinds::Kinds;
use super::loads::{Carried, Clearing};
use super::log::{Log, Lost};
use super::search::Search;
use super::seen::{Scope, Seen};

/// The feed of an orchestrator, for its readers and its node.
#[derive(Clone)]
pub(crate) struct Feed(pub(super) Arc<Shared>);

pub(super) struct Shared {
    pub(super) scope: Scope,
    pub(super) log: Mutex<Log>,
    pub(super) archive: Option<Archive>,
    searching: Arc<tokio::sync::Mutex<()>>,
    pub(super) grown: watch::Sender<()>,
    pub(super) seen: SyncSender<Seen>,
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
    pub(super) fn new(scope: Scope, log: Log, archive: Option<Archive>, seen: SyncSender<Seen>) -> Self {
        Feed(Arc::new(Shared {
            scope,
            log: Mutex::new(log),
            archive,
            searching: Arc::default(),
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
    pub(super) fn on_event(&self, event: &Event, turn: &Turn<'_>) {
        if let Event::Joined { .. } = event {
            self.0.has_joined.store(true, Ordering::Relaxed);
        }
        for seen in Seen::of(event, turn, self.0.scope) {
            self.send(seen);
        }
    }

    /// Takes the event of an order. Never blocks.
    pub(crate) fn note_order(&self, event: TaskEvent) {
        self.send(Seen::Order(Box::new(event)));
    }

    /// Takes who has just cleared this `load`. Never blocks.
    pub(crate) fn note_clearing(&self, load: &Commitment, node: &Node, clearing: Clearing) {
        let mut carried = Carried::new(load, node);
        carried.clearing = Some(clearing);
        self.send(Seen::Carried(Box::new(carried)));
    }

    fn send(&self, seen: Seen) {
        if self.0.seen.try_send(seen).is_err() {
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

    /// Returns up to `limit` events of these `kinds` after `cursor`, and moves it past them.
    pub(crate) fn read(
        &self,
        cursor: &mut Cursor,
        kinds: &Kinds,
        limit: usize,
    ) -> Result<Vec<Arc<TaskEvent>>, Lost> {
        let knows_others = self.0.knows_others.load(Ordering::Relaxed);
        let log = self.log();
        let read = match log.is_after_backup(cursor) {
            true => Err(Lost::AfterBackup),
            false => log.read(cursor, kinds, limit),
        };
        match read {
            Err(Lost::Foreign | Lost::AfterBackup) if !knows_others => Err(Lost::NotYet),
            read => read,
        }
    }

    /// Waits until no other search runs. Each holds a file of the archive in memory.
    pub(crate) async fn turn_to_search(&self) -> OwnedMutexGuard<()> {
        self.0.searching.clone().lock_owned().await
    }

    /// Returns the oldest events that are wanted, also from the archive.
    pub(crate) fn search(&self, search: &Search) -> Result<Vec<Arc<TaskEvent>>, String> {
        // The log comes first, since events only move from there to the archive.
        let log = self.log();
        let (recent, remember) = (log.find(|event| search.wants(event)), log.remember);
        drop(log);
        search.run(self.0.archive.as_ref(), recent, remember)
    }

    /// Tells when there may be new events.
    pub(crate) fn watch(&self) -> watch::Receiver<()> {
        self.0.grown.subscribe()
    }

    pub(super) fn log(&self) -> MutexGuard<'_, Log> {
        self.0.log.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
