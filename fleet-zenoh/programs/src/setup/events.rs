//! Settings of the event log, of traces, and of encryption at rest.

use clap::Args;
use clap::builder::BoolishValueParser;
use fleet_encryption::Keys;
use fleet_site::events::Options;
use serde::Deserialize;

use super::Settings;
use crate::{Wrong, keys, must_be};

/// A smaller limit is probably meant in another unit.
const MIN_KEEP: u64 = 1 << 20;

/// The table `[events]` of a settings file.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct EventsTable {
    /// Whether orchestrators write the event log. The default is `true`.
    pub log: bool,
    /// Whether orchestrators also record their inputs for a *replay* (see `docs/src/monitoring.md#replay`). The default
    /// is `false`.
    pub record: bool,
    /// How many bytes the event log may take. The default is 1,073,741,824.
    pub keep: Option<u64>,
    /// How many bytes all recordings may take. A single recording may use half of that. The default is 4,294,967,296.
    pub keep_recordings: Option<u64>,
    /// The OpenTelemetry collector for the *traces* (see `docs/src/monitoring.md#traces`) of tasks, also on robots.
    /// HTTPS needs a publicly trusted certificate.
    pub otlp: Option<String>,
}

impl Default for EventsTable {
    fn default() -> Self {
        EventsTable {
            log: true,
            record: false,
            keep: None,
            keep_recordings: None,
            otlp: None,
        }
    }
}

/// Flags of an orchestrator for its event log.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Events and traces", about = None)]
pub struct EventsArgs {
    /// Write an event log into the data folder, for `fleetctl report` and `fleetctl events` [default: true]
    #[arg(long, env = "FLEET_EVENTS", value_name = "BOOL", value_parser = BoolishValueParser::new())]
    #[arg(num_args = 0..=1, default_missing_value = "true")]
    events: Option<bool>,
    /// Write the event log, and record all inputs for `fleetctl replay`
    #[arg(long, env = "FLEET_RECORD", value_name = "BOOL", value_parser = BoolishValueParser::new())]
    #[arg(num_args = 0..=1, default_missing_value = "true")]
    record: Option<bool>,
    #[command(flatten)]
    traces: TracesArgs,
}

/// The flag of orchestrators and robots for traces.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Events and traces", about = None)]
pub struct TracesArgs {
    /// Send traces of tasks to this OpenTelemetry collector, by OTLP over HTTP (usually port 4318)
    #[arg(long, env = "OTEL_EXPORTER_OTLP_ENDPOINT", value_name = "URL")]
    otlp: Option<String>,
}

impl EventsArgs {
    /// Overrides the settings file.
    pub fn over(&self, settings: &mut Settings) {
        settings.events.log = self.events.unwrap_or(settings.events.log);
        settings.events.record = self.record.unwrap_or(settings.events.record);
        self.traces.over(settings);
    }
}

impl TracesArgs {
    /// Overrides the settings file.
    pub fn over(&self, settings: &mut Settings) {
        settings.events.otlp = self.otlp.clone().or(settings.events.otlp.take());
    }
}

impl Settings {
    /// Reads the keys for encryption at rest, from `key_file` or `FLEET_KEY`. Without either, there are none.
    ///
    /// # Errors
    /// If both are given, or the keys cannot be read.
    pub fn keys(&self) -> Result<Keys, Wrong> {
        keys::read(self.key_file.as_deref())
    }

    /// Returns how the orchestrator `name` writes its event log. `None` if it writes none.
    pub(crate) fn event_log(&self, name: &str) -> Result<Option<Options>, Wrong> {
        let table = &self.events;
        for (field, bytes) in [
            ("events.keep", table.keep),
            ("events.keep_recordings", table.keep_recordings),
        ] {
            if let Some(bytes) = bytes.filter(|bytes| *bytes < MIN_KEEP) {
                return Err(must_be(field, format_args!("{MIN_KEEP} bytes or more"), bytes));
            }
        }
        let mut options = Options::new(self.data.join(format!("{name}.events")));
        options.keep = table.keep.unwrap_or(options.keep);
        options.keep_recordings = table
            .keep_recordings
            .or(options.keep_recordings)
            .filter(|_| table.record);
        options.keys = self.keys()?;
        options.traffic.clone_from(&self.traffic);
        options.zone = self.zone.iana_name().map(str::to_owned);
        Ok((table.log || table.record).then_some(options))
    }
}
