//! What the node, the writer and the readers of a feed share.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::SyncSender;

use fleet_core::ledger::Commitment;
use fleet_core::{Event, Node, Turn};
use fleet_site::protocol::TaskEvent;
use tokio::sync::{OwnedMutexGuard, watch};

use super::cursor::Cursor;
use super::kinds::Kinds;
use super::loads::{Carried, Clearing};
use super::log::{Log, Lost};
use super::search::Search;
use super::seen::{Scope, Seen};
use super::stored::Stored;

/// The feed of an orchestrator, for its readers and its node.
#[derive(Clone)]
pub(crate) struct Feed(pub(super) Arc<Shared>);

pub(super) struct Shared {
    pub(super) scope: Scope,
    log: Log,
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
    pub(super) fn new(scope: Scope, log: Log, seen: SyncSender<Seen>) -> Self {
        Feed(Arc::new(Shared {
            scope,
            log,
            searching: Arc::default(),
            grown: watch::Sender::new(()),
            seen,
            has_missed: AtomicBool::default(),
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

    /// Takes an event that the node does not know of, such as that of an order. Never blocks.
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
    pub(crate) async fn read(
        &self,
        cursor: &mut Cursor,
        kinds: &Kinds,
        limit: usize,
    ) -> Result<Vec<Arc<Stored>>, Lost> {
        let knows_others = self.0.knows_others.load(Ordering::Relaxed);
        let read = if self.log().is_after_backup(cursor) {
            Err(Lost::AfterBackup)
        } else if self.log().is_recent(cursor) {
            self.log().read(cursor, kinds, limit)
        } else {
            let (feed, mut moved, kinds) = (self.clone(), cursor.clone(), kinds.clone());
            let read =
                tokio::task::spawn_blocking(move || (feed.log().read(&mut moved, &kinds, limit), moved));
            let (read, moved) = read.await.map_err(|error| Lost::Unreadable(error.to_string()))?;
            *cursor = moved;
            read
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

    /// Returns the events that are wanted, also from the archive.
    pub(crate) fn search(&self, search: &Search) -> Result<Vec<Arc<Stored>>, String> {
        // The recent ones come first, since events only move from there to the archive.
        let recent = self.log().find_recent(|event| search.wants(event));
        search.run(&self.log().archive, recent, self.log().remember)
    }

    /// Returns those of the `tasks`, by their names, that the feed shows as done.
    pub(crate) fn done_among(&self, tasks: &HashSet<String>) -> HashSet<String> {
        self.log().done_among(tasks)
    }

    /// Tells when there may be new events.
    pub(crate) fn watch(&self) -> watch::Receiver<()> {
        self.0.grown.subscribe()
    }

    pub(super) fn log(&self) -> &Log {
        &self.0.log
    }
}
