//! The JSON that a program puts on `fleet/<fleet>/health/<sender>/*`.

use std::time::Duration;

use fleet_core::health::{Level, Monitor, Restriction, Status, Summary};
use serde::{Deserialize, Serialize};

use crate::setup::Tier;

/// The version of the format. New optional fields do not change it.
const VERSION: u32 = 1;

/// The health of one program.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    version: u32,
    pub(super) program: String,
    pub(super) tier: Tier,
    pub(crate) cell: String,
    /// Tells replicas apart that send under one name.
    pub(super) instance: Option<String>,
    /// Seconds since 1970, by the sender's clock.
    pub(super) sent: f64,
    /// Seconds after which the report is stale.
    pub(super) valid_for: f64,
    /// Further seconds for which the report is valid while the orchestrator hears the robot's heartbeats.
    #[serde(default)]
    pub(super) extension: f64,
    /// Whether the program stops on purpose, and this is its last report.
    pub(super) last: bool,
    pub(crate) restriction: Restriction,
    pub(crate) checks: Vec<Status>,
}

impl Report {
    /// Bytes of the longest report that is read.
    pub(super) const BYTES: usize = 128 << 10;

    pub(super) fn new(program: &str, tier: Tier, cell: &str, valid_for: Duration) -> Self {
        Report {
            version: VERSION,
            program: program.into(),
            tier,
            cell: cell.into(),
            instance: None,
            sent: 0.0,
            valid_for: valid_for.as_secs_f64(),
            extension: 0.0,
            last: false,
            restriction: Restriction::default(),
            checks: Vec::new(),
        }
    }

    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        let report: Report = serde_json::from_slice(bytes).ok()?;
        (report.version == VERSION && report.checks.len() <= Monitor::CHECKS).then_some(report)
    }

    pub(super) fn name(&self, sender: &str) -> String {
        self.instance
            .as_ref()
            .map_or(sender.to_owned(), |instance| format!("{sender}@{instance}"))
    }

    pub(crate) fn level(&self) -> Level {
        self.checks
            .iter()
            .map(|check| check.level)
            .collect::<Summary>()
            .level()
    }

    pub(super) fn problems(&self) -> impl Iterator<Item = &Status> {
        self.checks.iter().filter(|check| check.level != Level::Ok)
    }
}
