//! What is kept of each run, and the JSON file of all runs.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::draw::Site;

const VERSION: u32 = 1;

/// Who does the work, and how it comes. All but the streams and the shift have a steady backlog.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Mode {
    /// The site as it is drawn. The laws are about these runs.
    Fleet,
    Ghosts,
    Nearest,
    FleetStream,
    NearestStream,
    /// A long stream of three classes, whose critical orders have due times.
    Shift,
}

/// Names a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Key {
    pub(super) site: u32,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) scan: Option<u32>,
    pub(super) mode: Mode,
    pub(super) robots: usize,
    pub(super) seconds: u32,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Record {
    #[serde(flatten)]
    pub(super) key: Key,
    /// Orders done in each third of the run.
    pub(super) delivered: [u32; 3],
    /// The mean number of robots in each third that were not on a charger.
    pub(super) not_charging: [f64; 3],
    /// Robots at the end.
    pub(super) blocked: usize,
    /// Critical orders. Those that can still be in time are in neither count.
    pub(super) in_time: u32,
    pub(super) overdue: u32,
    /// The mean seconds from the submission of a critical order until a robot sets out, or else until the end.
    pub(super) set_out: Option<f64>,
    pub(super) ran_empty: usize,
    pub(super) stranded: usize,
    pub(super) failed: usize,
    pub(super) overlaps: u64,
    pub(super) metres: f64,
    /// By the default objective. An unfinished order counts until the end.
    pub(super) cost: f64,
    /// By how many percent bids were wrong about the time from setting out to the end, in the median.
    pub(super) bid_error: Option<f64>,
    pub(super) cpu_seconds: Option<f64>,
}

impl Record {
    pub(super) fn done(&self) -> f64 {
        self.delivered.into_iter().map(f64::from).sum()
    }

    pub(super) fn per_hour(&self) -> f64 {
        self.done() * 3600.0 / f64::from(self.key.seconds)
    }
}

/// Two decimals keep the file short.
pub(super) fn rounded(value: f64) -> f64 {
    (value * 100.0).round() / 100.0
}

#[derive(Default, Deserialize)]
pub(super) struct Records {
    version: u32,
    runs: Vec<Record>,
}

impl Records {
    pub(super) fn read(path: &Path) -> Result<Self, String> {
        let named = |why: String| format!("{}: {why}", path.display());
        let text = fs::read_to_string(path).map_err(|error| named(error.to_string()))?;
        let records: Records = serde_json::from_str(&text)
            .map_err(|error| named(format!("is no file of `compare --sites --json`: {error}")))?;
        match records.version {
            VERSION => Ok(records),
            other => Err(named(format!(
                "has version {other}, but this build reads {VERSION}"
            ))),
        }
    }

    /// One line for each run. The file is replaced in one step, so that a crash leaves a whole one.
    pub(super) fn write(&self, path: &Path) -> Result<(), String> {
        let write = || {
            let lines: Result<Vec<String>, _> = self.runs.iter().map(serde_json::to_string).collect();
            let text = format!(
                "{{\"version\":{VERSION},\"runs\":[\n{}\n]}}\n",
                lines?.join(",\n")
            );
            // A link or a device must stay what it is.
            if path.symlink_metadata().is_ok_and(|found| !found.is_file()) {
                return fs::write(path, text);
            }
            let draft = path.with_extension(format!("{}.part", std::process::id()));
            fs::write(&draft, text)?;
            fs::rename(draft, path)
        };
        write().map_err(|error| format!("{}: {error}", path.display()))
    }

    pub(super) fn get(&self, key: Key) -> Option<&Record> {
        self.runs.iter().find(|run| run.key == key)
    }

    pub(super) fn of_site(&self, site: &Site) -> impl Iterator<Item = &Record> {
        let name = (site.seed, site.scan());
        self.runs
            .iter()
            .filter(move |run| (run.key.site, run.key.scan) == name)
    }

    pub(super) fn add(&mut self, record: Record) {
        self.runs.push(record);
        self.runs.sort_by_key(|run| run.key);
    }
}
