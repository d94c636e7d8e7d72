//! Counts the figures of the last day, and keeps them through a restart in a small file beside the event log. To count
//! them from the log itself would mean to read up to a gigabyte at each start.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use fleet_files::durable;
use fleet_live::Day;
use fleet_zenoh::Handle;
use tracing::warn;

use super::SharedHistory;

const COUNT: Duration = Duration::from_secs(1);
/// A process that is killed loses this much. The other orchestrators fill the gap.
const SAVE: Duration = Duration::from_secs(60);

pub(crate) struct Figures {
    history: SharedHistory,
    /// `None` without an event log.
    file: Option<PathBuf>,
    fails: bool,
    counted: Instant,
    saved: Instant,
}

impl Figures {
    /// Goes on from the figures beside the `folder` of the event log. In that, all files are encrypted.
    pub(crate) fn open(folder: Option<&Path>) -> Self {
        let file = folder.map(|folder| folder.with_extension("day.json"));
        let day = file.as_ref().and_then(|file| match read(file) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                warn!(
                    "events: {}: {error}: the figures of the last day begin anew",
                    file.display()
                );
                None
            }
            day => day.ok(),
        });
        Figures {
            history: SharedHistory::after(day.unwrap_or_default()),
            file,
            fails: false,
            counted: Instant::now(),
            saved: Instant::now(),
        }
    }

    pub(crate) fn history(&self) -> SharedHistory {
        self.history.clone()
    }

    /// Counts and saves when that is due. Call this often.
    pub(crate) fn keep(&mut self, node: &Handle) {
        if self.counted.elapsed() >= COUNT {
            self.counted = Instant::now();
            let history = self.history();
            // If the node is too busy, the next count has it all.
            let _ = node.post(move |turn| history.lock().count(turn.node, turn.now, turn.utc()));
        }
        if self.saved.elapsed() >= SAVE {
            self.save();
        }
    }

    pub(crate) fn save(&mut self) {
        self.saved = Instant::now();
        let Some(file) = &self.file else { return };
        let day = self.history.lock().day().clone();
        let saved = write(file, &day);
        if let (Err(error), false) = (&saved, self.fails) {
            warn!(
                "events: {}: {error}: a restart will lose the figures of the last day",
                file.display()
            );
        }
        self.fails = saved.is_err();
    }
}

fn read(file: &Path) -> io::Result<Day> {
    Ok(serde_json::from_slice(&fs::read(file)?)?)
}

fn write(file: &Path, day: &Day) -> io::Result<()> {
    durable::replace(file, serde_json::to_vec(day)?)
}
