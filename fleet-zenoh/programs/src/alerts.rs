//! What the leader does about alerts while no page is open: it puts incidents into the history, and ends acknowledgements
//! with their causes. The witnesses keep the acknowledgements as a document.

use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use fleet_core::health::Level;
use fleet_core::store::{Document, WriteError};
use fleet_core::{Node, Turn};
use fleet_live::{Acknowledgements, Answer, Causes, History, IncidentLog, Query, View};
use fleet_site::protocol::Health;
use fleet_zenoh::Handle;

use crate::feed::{Feed, event_id};
use crate::health::Board;
use crate::names::{self, Shown};

const DOCUMENT: &str = "acknowledgements";
/// The time between two looks at the causes.
const LOOK: Duration = Duration::from_secs(1);
/// A new leader lets this many looks pass, in which it learns of the trouble that only a leader knows.
const LEARNING: u32 = 5;
/// Only one in this many looks is for the history, because each makes an overview on the node's thread.
const HISTORY: u32 = 3;

/// The acknowledgements that `node` knows. `None` if a later release has written them.
pub(crate) fn acknowledgements(node: &Node) -> Option<Acknowledgements> {
    match node.document(DOCUMENT) {
        Some(document) => Acknowledgements::decode(document.value()),
        None => Some(Acknowledgements::default()),
    }
}

/// Begins to replace the acknowledgements that the node knows.
pub(crate) fn store(list: &Acknowledgements, turn: &mut Turn<'_>) -> Result<(), WriteError> {
    let version = turn.node.document(DOCUMENT).map_or(0, Document::version);
    turn.write_document(DOCUMENT, version, list.encode()).map(drop)
}

/// The programs whose health is not OK, under the names that people see.
pub(crate) fn unwell(board: &Board) -> Health {
    readable(board.answer(|_, level| level != Level::Ok))
}

pub(crate) fn readable(mut health: Health) -> Health {
    for node in &mut health.nodes {
        node.node = names::readable(&node.node);
    }
    health
}

/// The causes of the alerts that the page shows now.
pub(crate) fn causes(turn: &Turn<'_>, unwell: &Health) -> Causes {
    overview(turn, unwell).causes()
}

fn overview(turn: &Turn<'_>, unwell: &Health) -> Answer {
    let history = History::default();
    let mut view = View::new(turn.node, turn.now, turn.utc(), &history, &Shown).look(&Query::Fleet);
    view.add_health(unwell);
    view
}

/// Looks at the alerts once a second.
pub(crate) struct Keeper {
    board: Board,
    history: Feed,
    incidents: Arc<Mutex<IncidentLog>>,
    /// For how many looks the node has led.
    led: Arc<AtomicU32>,
    looked: Instant,
}

impl Keeper {
    pub(crate) fn new(board: Board, history: Feed) -> Self {
        Keeper {
            board,
            history,
            incidents: Arc::default(),
            led: Arc::default(),
            looked: Instant::now(),
        }
    }

    /// Call this often.
    pub(crate) fn keep(&mut self, node: &Handle) {
        if self.looked.elapsed() < LOOK {
            return;
        }
        self.looked = Instant::now();
        let (led, board) = (self.led.clone(), self.board.clone());
        let (history, incidents) = (self.history.clone(), self.incidents.clone());
        // A node that is too busy now catches up at the next look.
        let _ = node.post(move |turn| {
            let mut incidents = incidents.lock().unwrap_or_else(PoisonError::into_inner);
            if !turn.leads() {
                *incidents = IncidentLog::default();
                return led.store(0, Ordering::Relaxed);
            }
            let Some(looks) = led.fetch_add(1, Ordering::Relaxed).checked_sub(LEARNING) else {
                return;
            };
            forget_ended(turn, &board);
            if looks % HISTORY == 0 {
                for mut event in incidents.look(overview(turn, &unwell(&board)).incidents(), turn.utc()) {
                    event.id = event_id(&event.id);
                    history.note_order(event);
                }
            }
        });
    }
}

fn forget_ended(turn: &mut Turn<'_>, board: &Board) {
    if let Some(stored) = acknowledgements(turn.node).filter(|stored| !stored.is_empty()) {
        let mut left = stored.clone();
        left.keep_only(&causes(turn, &unwell(board)));
        if left != stored {
            // The next look tries again.
            let _ = store(&left, turn);
        }
    }
}
