//! `fleetctl events`, `report` and `replay`. They read files, and need no running fleet.

mod logs;
mod mcap;
mod replay;

use std::ops::Range;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use fleet_files::moment::{self, Calendar, TimeZone};
use fleet_live::run::write_history;
use fleet_site::events::{self, History, ReadError};
use serde::Serialize;

use super::{Failure, show};
use crate::out::{self, outln};
use crate::setup::{Common, Settings};
use crate::{Wrong, names};
use logs::logs;

/// What to do with event logs.
#[derive(Subcommand, Clone)]
pub(crate) enum Command {
    /// Check event logs and print them as JSON lines, or write them as MCAP
    Events {
        /// The logs and the period to export.
        #[command(flatten)]
        selection: Selection,
        /// Write this MCAP file, for Foxglove
        #[arg(long, value_name = "FILE")]
        mcap: Option<PathBuf>,
    },
    /// Make the simulator's HTML report from event logs
    Report {
        /// The logs and the period of the report.
        #[command(flatten)]
        selection: Selection,
        /// The HTML file to write
        #[arg(long, value_name = "FILE", default_value = "fleet-report.html")]
        out: PathBuf,
    },
    /// Run recorded orchestrators again, and check that they decide the same
    Replay(replay::Replay),
}

/// Logs, and a period in them.
#[derive(Args, Clone)]
pub(crate) struct Selection {
    /// Data folders, their NAME.events folders, or files from those; by default the data folder
    #[arg(value_name = "LOG")]
    logs: Vec<PathBuf>,
    /// Skip events before this moment, as 2026-12-18T06:00
    #[arg(long, value_name = "MOMENT")]
    from: Option<String>,
    /// Skip events from this moment on
    #[arg(long, value_name = "MOMENT")]
    until: Option<String>,
}

impl From<ReadError> for Failure {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::Unreadable(text) => Failure::Input(text),
            other => Failure::Refused(other.to_string()),
        }
    }
}

pub(super) fn run(command: &Command, common: &Common, json: bool) -> Result<(), Failure> {
    let settings = Settings::read(common)?;
    let problems = match command {
        Command::Replay(replay) => replay.run(&settings, json)?,
        Command::Events {
            selection,
            mcap: None,
        } => selection.print(&settings)?,
        Command::Events {
            selection,
            mcap: Some(file),
        } => {
            let history = selection.history(&settings)?;
            mcap::write(file, &history).map_err(|error| Wrong::new(file.display().to_string(), error))?;
            written(file, history, json)
        }
        Command::Report { selection, out } => {
            let history = selection.history(&settings)?;
            write_history(out, &history, &selection.zone(&settings)?).map_err(Failure::Input)?;
            written(out, history, json)
        }
    };
    match problems.is_empty() {
        true => Ok(()),
        false => Err(Failure::Refused(problems.join("\n"))),
    }
}

/// A file, and the number of events that it was made from.
#[derive(Serialize)]
struct Written {
    file: String,
    events: usize,
}

/// Says what was written, and returns the damage.
fn written(file: &Path, history: History, json: bool) -> Vec<String> {
    let (file, events) = (file.display().to_string(), history.lines.len());
    match json {
        true => show::as_json(&Written { file, events }),
        false => outln!("{file}: written from {events} events"),
    }
    history.damage
}

impl Selection {
    fn print(&self, settings: &Settings) -> Result<Vec<String>, Failure> {
        let (keys, period, mut damage) = (settings.keys()?, self.period(settings)?, Vec::new());
        for log in logs(&self.logs, settings) {
            damage.extend(events::read(&log, &keys, |line| {
                if period.contains(&line.at) {
                    out::data(&names::json::line(&line));
                }
            })?);
        }
        Ok(damage)
    }

    /// Returns a history with at least one line.
    fn history(&self, settings: &Settings) -> Result<History, Failure> {
        let history = History::read(
            &logs(&self.logs, settings),
            &settings.keys()?,
            &self.period(settings)?,
        )?;
        if history.lines.is_empty() {
            let why = history
                .damage
                .first()
                .map_or("the log has no events in this period", String::as_str);
            return Err(Failure::Input(why.to_owned()));
        }
        Ok(history)
    }

    /// The site's time zone, as the logs have it. Settings that name another zone than this machine's override it.
    fn zone(&self, settings: &Settings) -> Result<TimeZone, Wrong> {
        let (keys, logs) = (settings.keys()?, logs(&self.logs, settings));
        let logs = logs.iter().filter(|_| settings.zone == TimeZone::system());
        let logged = logs
            .filter_map(|log| events::zone(log, &keys))
            .find_map(|name| moment::zone(Some(&name)).ok());
        Ok(logged.unwrap_or_else(|| settings.zone.clone()))
    }

    fn period(&self, settings: &Settings) -> Result<Range<f64>, Wrong> {
        let calendar = Calendar::today(self.zone(settings)?);
        let seconds = |flag, text: &Option<String>, default| match text {
            Some(text) => calendar
                .read(text)
                .map(|micros| micros as f64 / 1e6)
                .map_err(|error| Wrong::new(flag, error)),
            None => Ok(default),
        };
        let period = seconds("--from", &self.from, f64::MIN)?..seconds("--until", &self.until, f64::MAX)?;
        match period.is_empty() {
            true => Err(Wrong::new("--until", "must be after --from")),
            false => Ok(period),
        }
    }
}
