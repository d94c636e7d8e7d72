//! Where reports go, and how fast.

use std::time::Duration;

use fleet_zenoh::spool::{Keep, PART, Target};
use serde::Deserialize;

use super::span;
use crate::{Wrong, must_be};

/// More often nothing is looked at.
const SHORTEST: Duration = Duration::from_millis(100);

/// What a settings file says of reports.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReportsTable {
    /// Where *uploads* (see `docs/src/monitoring.md#upload-logs`) go, which is a folder, `file:///PATH` or
    /// `s3://BUCKET/PREFIX`. This key must be given.
    pub(crate) to: String,
    /// The highest rate of sending, in bytes a second. It is capped by `bandwidth.bulk`. The default is 50,000.
    #[serde(default = "rate")]
    pub(crate) rate: u32,
    /// How many bytes may wait on disk, in up to 4,096 uploads. Beyond that, the oldest uploads are dropped. The
    /// default is 67,108,864.
    #[serde(default = "keep")]
    pub(crate) keep: u64,
    /// The seconds between two uploads. The default is 60.
    #[serde(default = "every")]
    pub(crate) every: f64,
}

const fn rate() -> u32 {
    50_000
}

const fn keep() -> u64 {
    64 << 20
}

const fn every() -> f64 {
    60.0
}

/// The checked settings for reports.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ReportSettings {
    /// The folder or bucket that receives the reports.
    pub(crate) to: Target,
    /// The highest rate of sending, in bytes a second.
    pub(crate) rate: u32,
    /// The limits for reports that wait on disk.
    pub(crate) keep: Keep,
    /// Time between two reports.
    pub(crate) every: Duration,
}

impl ReportsTable {
    /// As they are meant.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub(super) fn read(&self) -> Result<ReportSettings, Wrong> {
        let to: Target = self.to.parse().map_err(|error| Wrong::new("reports.to", error))?;
        if matches!(to, Target::S3 { .. }) && !cfg!(feature = "s3") {
            let message =
                "is S3, which this program was built without: build it with --features s3, or name a folder";
            return Err(Wrong::new("reports.to", message));
        }
        if self.rate == 0 {
            return Err(Wrong::new("reports.rate", "must be 1 byte a second or more"));
        }
        let mut keep = Keep::default();
        keep.bytes = self.keep;
        if keep.bytes < 2 * PART as u64 {
            let least = format!("{} bytes or more", 2 * PART);
            return Err(must_be("reports.keep", least, self.keep));
        }
        let every = span("reports.every", self.every)?;
        if every < SHORTEST {
            return Err(must_be("reports.every", "0.1 seconds or more", self.every));
        }
        Ok(ReportSettings {
            to,
            rate: self.rate,
            keep,
            every,
        })
    }
}
