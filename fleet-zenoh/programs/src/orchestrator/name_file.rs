//! Keeps the long names of robots in `<name>.names`, so that an orchestrator knows them after a restart, also if the robot is gone.
//!
//! They are not in the journal, because earlier builds could not open it then. The names of tasks are in their records.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use fleet_core::Node;
use fleet_zenoh::Handle;
use tracing::warn;

use crate::names;

/// Time between two looks at the node's robots and open tasks.
const NOTE: Duration = Duration::from_secs(2);
/// Time between two looks at its ended tasks. They are many, and bring no new names.
const NOTE_ENDED: Duration = Duration::from_secs(60);
/// Time between two writes at least.
const SAVE: Duration = Duration::from_millis(250);

pub(super) struct NameFile {
    path: PathBuf,
    /// What the last write has returned.
    saved: u64,
    fails: bool,
    next_note: Instant,
    next_note_ended: Instant,
    next_save: Instant,
}

impl NameFile {
    /// Reads the names that the orchestrator `name` has written into the folder `data`, and notes those that its `node` needs.
    pub(super) fn open(data: &Path, name: &str, node: &Node) -> Self {
        let (path, now) = (data.join(format!("{name}.names")), Instant::now());
        names::load(&path);
        names::note_node(node);
        NameFile {
            path,
            saved: 0,
            fails: false,
            next_note: now,
            next_note_ended: now + NOTE_ENDED,
            next_save: now,
        }
    }

    /// Notes the names that the node needs, and writes new ones, when that is due. Call this regularly.
    pub(super) fn keep(&mut self, node: &Handle) {
        let now = Instant::now();
        if now >= self.next_note {
            self.next_note = now + NOTE;
            // If the node is too busy, the next look does it.
            if now < self.next_note_ended {
                let _ = node.post(|turn| names::note_present(turn.node));
            } else if node.post(|turn| names::note_node(turn.node)).is_ok() {
                self.next_note_ended = now + NOTE_ENDED;
            }
        }
        if now >= self.next_save {
            self.next_save = now + SAVE;
            self.save();
        }
    }

    pub(super) fn save(&mut self) {
        let saved = names::save(&self.path, self.saved);
        match &saved {
            Ok(saved) => self.saved = *saved,
            Err(_) if self.fails => {}
            Err(error) => warn!(
                "data: {}: {error}: after a restart, robots that are gone show their ids",
                self.path.display()
            ),
        }
        self.fails = saved.is_err();
    }
}
