//! By which reading of its map an orchestrator plans.
//!
//! Earlier builds read some maps [in another way](SiteMap::open_earlier), and stored tasks have their positions in that
//! plane. So `<name>.reading` in the data folder says which reading the site has. A journal without that file is from an
//! earlier build. An orchestrator without either begins with the corrected reading, and yields if its fleet has the other.

use std::path::{Path, PathBuf};
use std::{fs, io};

use fleet_zenoh::Handle;
use tracing::warn;

use super::outvoted::{ANSWER, Outvoted};
use crate::Wrong;
use crate::map::{self, SiteMap};
use crate::setup::Settings;

const EARLIER: &str = "earlier";
const CORRECTED: &str = "corrected";
/// The folder is new, and the fleet has not confirmed the corrected reading yet.
const OPEN: &str = "open";

pub(super) struct Reading {
    path: PathBuf,
    /// What the file must say.
    word: &'static str,
    /// The hash of the map in use.
    hash: u64,
    /// Whether the map in use is an earlier reading that differs from the corrected one.
    is_outdated: bool,
    /// While the reading is open: the hash of the earlier one, if that differs.
    other: Option<u64>,
    is_alone: bool,
    outvoted: Outvoted,
}

impl Reading {
    /// Reads the map of the orchestrator called `name`. It writes nothing.
    pub(super) fn open(settings: &Settings, name: &str) -> Result<(Self, Option<SiteMap>), Wrong> {
        let path = settings.data.join(format!("{name}.reading"));
        let has_journal = settings.data.join(format!("{name}.journal")).exists();
        let noted = match fs::read_to_string(&path) {
            Ok(text) => {
                let word = [EARLIER, CORRECTED, OPEN]
                    .into_iter()
                    .find(|word| *word == text.trim());
                let what = format_args!("{}: must say `{EARLIER}` or `{CORRECTED}`", path.display());
                Some(word.ok_or_else(|| Wrong::new("data", what))?)
            }
            Err(error) if path.exists() => {
                return Err(Wrong::new("data", format_args!("{}: {error}", path.display())));
            }
            Err(_) => None,
        };
        let word = match noted {
            Some(EARLIER) => EARLIER,
            _ if !has_journal => OPEN,
            // Also without a map: it may only be forgotten at this start.
            word => word.unwrap_or(EARLIER),
        };
        let corrected = settings.open_map();
        let hash = corrected.as_ref().ok().map(|map| map::hash(map.as_ref()));
        let earlier = (word != CORRECTED).then(|| map::earlier(settings)).flatten();
        let earlier = earlier.filter(|earlier| Some(earlier.hash()) != hash);
        let (other, is_outdated) = (
            earlier.as_ref().map(SiteMap::hash),
            word == EARLIER && earlier.is_some(),
        );
        let map = if is_outdated { earlier } else { corrected? };
        let reading = Reading {
            path,
            word,
            hash: map::hash(map.as_ref()),
            is_outdated,
            other: other.filter(|_| word == OPEN),
            is_alone: settings.config.witnesses.len() == 1,
            outvoted: Outvoted::default(),
        };
        Ok((reading, map))
    }

    /// Adds what to do to the error of settings that may have been written for the earlier reading.
    pub(super) fn explain(&self, error: impl Into<String>) -> String {
        let hint = ". If an earlier build began this site, give this orchestrator a site file with `reading = \"earlier\"`";
        error.into() + if self.other.is_some() { hint } else { "" }
    }

    /// Writes the file, unless it is right already.
    pub(super) fn store(&self) -> Result<(), String> {
        if fs::read_to_string(&self.path).is_ok_and(|text| text.trim() == self.word) {
            return Ok(());
        }
        replace(&self.path, self.word).map_err(|error| format!("data: {}: {error}", self.path.display()))
    }

    pub(super) fn announce(&self) {
        if self.is_outdated {
            warn!(
                "map: this site keeps the reading of an earlier build, which has the levels, lifts, names or unexplored floor \
                 of this map wrong; `fleetctl map check` shows the corrected reading. To adopt it: upgrade all programs, let \
                 all tasks end, write `reading = \"corrected\"` in the site file, and restart the orchestrators"
            );
        }
    }

    /// Follows the fleet. Returns whether the orchestrator has yielded, and must start again.
    pub(super) fn keep(&mut self, node: &Handle, has_joined: bool) -> bool {
        // A site whose map has the same hash in both readings has nothing to keep.
        let is_open = self.word == OPEN || (self.word == EARLIER && !self.is_outdated && self.hash != 0);
        if !is_open {
            return false;
        }
        let asked = node.ask(|turn| (turn.node.kept_out().is_some(), turn.node.fleet_map()));
        let Ok((is_out, theirs)) = asked.wait(ANSWER) else {
            return false;
        };
        let is_confirmed = self.other.is_none() || self.is_alone || theirs == Some(self.hash);
        let is_outvoted = is_out && theirs.is_some() && theirs == self.other;
        let yields = self.outvoted.must_yield(is_outvoted);
        if yields {
            warn!(
                "map: the other orchestrators keep the reading of an earlier build, so this one starts again with it"
            );
            (self.word, self.is_outdated) = (EARLIER, true);
        } else if has_joined && !is_out && is_confirmed {
            self.word = CORRECTED;
        } else {
            return false;
        }
        self.store().inspect_err(|error| warn!("{error}")).is_ok() && yields
    }
}

fn replace(path: &Path, word: &str) -> io::Result<()> {
    path.parent()
        .map_or(Ok(()), fleet_files::durable::create_private_folder)?;
    fleet_files::durable::replace(path, format!("{word}\n"))
}
