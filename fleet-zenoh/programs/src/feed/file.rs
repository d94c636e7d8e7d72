//! The feed on disk: `<name>.feed`, a journal of JSON lines that is encrypted like that of the node.

use std::path::{Path, PathBuf};

use fleet_core::journal::{AppendError, FileStorage, Journal};
use fleet_encryption::{Encrypted, Keys};
use serde::{Deserialize, Serialize};

use super::cursor::Origin;
use super::line::Line;
use super::restored::Restored;
use crate::node;

const FORMAT: u32 = 1;

/// The first entry of the journal.
#[derive(Serialize, Deserialize)]
struct Header {
    format: u32,
    origin: Origin,
    #[serde(default, skip_serializing_if = "Restored::is_empty")]
    restored: Restored,
}

pub(super) struct File {
    journal: Journal<Encrypted<FileStorage>>,
    path: PathBuf,
    pub(super) origin: Origin,
    restored: Restored,
    /// Whether it must be written anew: at the start, and after a failure.
    is_stale: bool,
}

impl File {
    /// Opens the file, and passes its lines to `each`. A copy of a file may lack numbers that were given, so it gets a new
    /// origin.
    pub(super) fn open(
        path: &Path,
        keys: Keys,
        is_copy: bool,
        mut each: impl FnMut(Line) -> Result<(), String>,
    ) -> Result<Self, String> {
        let unfit = |error: &dyn std::fmt::Display| {
            format!(
                "data: {}: {error}. Without this file, the orchestrator gets the events from the others",
                path.display()
            )
        };
        let storage = FileStorage::open(path).map_err(|error| format!("data: {error}"))?;
        let (journal, kept) = Journal::open(Encrypted::new(storage, keys)).map_err(|error| unfit(&error))?;
        let mut entries = kept.entries.into_iter();
        let header = entries
            .next()
            .map(|entry| serde_json::from_slice::<Header>(&entry));
        let header = header.transpose().map_err(|error| unfit(&error))?;
        if header.as_ref().is_some_and(|header| header.format != FORMAT) {
            return Err(unfit(&"a later release has written it"));
        }
        for entry in entries {
            each(serde_json::from_slice(&entry).map_err(|error| unfit(&error))?)?;
        }
        let origin = header.as_ref().filter(|_| !is_copy).map(|header| header.origin);
        Ok(File {
            journal,
            path: path.to_owned(),
            origin: origin.unwrap_or_else(|| node::process() as Origin),
            restored: header.map(|header| header.restored).unwrap_or_default(),
            is_stale: true,
        })
    }

    pub(super) const fn restored(&self) -> &Restored {
        &self.restored
    }

    /// If this is news, the file is [due](Self::is_due).
    pub(super) fn note_restore(&mut self, restored: &Restored) {
        self.is_stale |= self.restored.join(restored);
    }

    /// The file has lines that the feed could not take, so it is [due](Self::is_due).
    pub(super) const fn note_excess(&mut self) {
        self.is_stale = true;
    }

    /// Whether the file must be written anew, or is much longer than the `bytes` of its entries that are left.
    pub(super) fn is_due(&self, bytes: usize) -> bool {
        self.is_stale || self.journal.is_worth_compacting(bytes as u64)
    }

    pub(super) fn append(&mut self, lines: &[Line]) -> Result<(), String> {
        self.is_stale = true;
        for line in lines {
            let line = json(line);
            let mut appended = self.journal.append(&line);
            // Ends with many results can be more than one sync takes.
            if matches!(appended, Err(AppendError::Unsynced)) {
                self.journal.sync().map_err(|error| self.failed(error))?;
                appended = self.journal.append(&line);
            }
            appended.map_err(|error| self.failed(error))?;
        }
        self.journal.sync().map_err(|error| self.failed(error))?;
        self.is_stale = false;
        Ok(())
    }

    pub(super) fn replace(&mut self, lines: &[Line]) -> Result<(), String> {
        let header = json(&Header {
            format: FORMAT,
            origin: self.origin,
            restored: self.restored.clone(),
        });
        self.is_stale = true;
        let entries = [header].into_iter().chain(lines.iter().map(json));
        self.journal
            .compact(entries)
            .map_err(|error| self.failed(error))?;
        self.is_stale = false;
        Ok(())
    }

    fn failed(&self, error: impl std::fmt::Display) -> String {
        format!("data: {}: {error}", self.path.display())
    }
}

fn json(entry: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(entry).expect("plain data")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_of_format_1_are_read() {
        for text in [
            r#"{"floor":[7,0]}"#,
            r#"{"entry":[7,9,{"id":"a1","what":"stop","at":1.5,"task":"t","robot":"r","stop":0,"x":1.0,"y":2.0}]}"#,
            r#"{"entry":[7,9,{"id":"a1","what":"done","at":9.5,"task":"t","robot":"r","since":1.5}]}"#,
            r#"{"delivered":["b2","00000007-9.0000000a-0"]}"#,
        ] {
            assert_eq!(
                json(&serde_json::from_str::<Line>(text).unwrap()),
                text.as_bytes()
            );
        }
    }
}
