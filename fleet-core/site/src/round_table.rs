//! A round as it is written, in a settings file or in the settings of the fleet.

use std::path::PathBuf;

use fleet_core::recurring::Missed;
use serde::Deserialize;

/// What a round does while a task of the last one has not ended.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Deserialize, serde::Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Overlap {
    /// The round is submitted.
    #[default]
    Allow,
    /// The round is left out.
    Skip,
}

/// A `[[round]]` of the settings file. Times are in seconds.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RoundTable {
    /// The round's name, with which the names of its tasks start. This key must be given.
    pub(crate) name: String,
    /// When the round is due, as a cron pattern in `zone`. A sixth field, in front, is the second. This key must be
    /// given.
    pub(crate) when: String,
    /// A *task list* (see `docs/src/interfaces.md#task-lists`) beside the settings file, which is read at the start. It
    /// has up to 1,000 tasks, which may not have times of their own. This key must be given.
    pub(crate) tasks: PathBuf,
    /// The days, and ranges of days, without a *round* (see `docs/src/client.md#recurring-work`). The default is `[]`.
    #[serde(default)]
    pub(crate) except: Vec<toml::Value>,
    /// How late a missed round may still run. It can be at most half of `timing.remember`. The default is 60.
    pub(crate) catch_up: Option<f64>,
    /// Which missed rounds run. You can choose the `latest`, or `all` of them, up to 100. The default is `latest`.
    #[serde(default)]
    pub(crate) missed: Missed,
    /// With `skip`, a round is skipped while a task of the previous round is open. That needs a `catch_up` of 10 or
    /// more. The default is `allow`.
    #[serde(default)]
    pub(crate) overlap: Overlap,
    /// When the tasks are due, in seconds from the round's time.
    pub(crate) due_within: Option<f64>,
    /// The deadline of the tasks, in seconds from the round's time.
    pub(crate) deadline_within: Option<f64>,
}
