//! `fleetctl replay`.

use std::path::{Path, PathBuf};

use fleet_core::Event;
use fleet_encryption::Keys;
use fleet_live::run::clock;
use fleet_site::events::{self, Award, Ending, ReadError, Replayed};
use serde::Serialize;

use crate::ctl::Failure;
use crate::ctl::show::as_json;
use crate::events::SiteNames;
use crate::out::outln;
use crate::setup::Settings;

/// Which recordings to replay.
#[derive(clap::Args, Clone)]
pub(crate) struct Replay {
    /// Data folders, or their NAME.events folders; by default the data folder
    #[arg(value_name = "LOG")]
    logs: Vec<PathBuf>,
    /// Only this run: the first number in the names of the files
    #[arg(long, value_name = "NUMBER")]
    run: Option<u32>,
    /// Print each award of the replay as a line of JSON
    #[arg(long)]
    awards: bool,
}

impl Replay {
    /// Returns the runs that are damaged or decide differently, each with the reason.
    pub(super) fn run(&self, settings: &Settings, json: bool) -> Result<Vec<String>, Failure> {
        let (keys, mut problems) = (settings.keys()?, Vec::new());
        for (log, run) in self.runs(settings)? {
            match self.replay(&log, run, &keys) {
                Ok(replayed) => show(&log, &replayed, json || self.awards),
                Err(error @ ReadError::Unreadable(_)) if problems.is_empty() => return Err(error.into()),
                Err(error) => problems.push(error.to_string()),
            }
        }
        Ok(problems)
    }

    fn runs(&self, settings: &Settings) -> Result<Vec<(PathBuf, u32)>, Failure> {
        let mut runs = Vec::new();
        for log in super::logs::logs(&self.logs, settings) {
            if log.is_file() {
                return Err(Failure::Input(format!(
                    "{}: name its folder, and choose with --run",
                    log.display()
                )));
            }
            runs.extend(
                events::recorded_runs(&log)?
                    .into_iter()
                    .map(|run| (log.clone(), run)),
            );
        }
        runs.retain(|(_, run)| self.run.is_none_or(|wanted| wanted == *run));
        match runs.is_empty() {
            true => Err(Failure::Input(
                "no such recording: orchestrators record only with --record".to_owned(),
            )),
            false => Ok(runs),
        }
    }

    fn replay(&self, log: &Path, run: u32, keys: &Keys) -> Result<Replayed, ReadError> {
        events::replay(log, run, keys, |event| {
            if self.awards
                && let Event::Awarded(award) = event
            {
                as_json(&Award::of(award, &SiteNames));
            }
        })
    }
}

/// A replayed run, and the log that has it.
#[derive(Serialize)]
struct Run<'a> {
    log: String,
    #[serde(flatten)]
    replayed: &'a Replayed,
}

fn show(log: &Path, replayed: &Replayed, json: bool) {
    if json {
        return as_json(&Run {
            log: log.display().to_string(),
            replayed,
        });
    }
    let ending = match replayed.ending {
        Ending::Stopped => "until it stopped",
        Ending::Full => "until the recording was full",
        _ => "without an end mark (still running, killed, or cut short)",
    };
    let Replayed {
        run,
        release,
        inputs,
        decisions,
        awards,
        ..
    } = replayed;
    let (log, time) = (log.display(), clock(replayed.seconds));
    if !replayed.compared {
        outln!(
            "{log}, run {run}: read {time} {ending}, but not replayed: its frames have wire format 1, so only the \
             fleetctl of release {release} can repeat its decisions"
        );
        return;
    }
    outln!(
        "{log}, run {run}: the same {decisions} decisions ({awards} awards) from {inputs} inputs, {time} {ending}"
    );
}
