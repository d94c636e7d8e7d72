//! One load: a row that comes with the program, or a scenario file.

use std::path::{Path, PathBuf};

use fleet_simulator::readers;
use fleet_simulator::scenario::{Deployment, Network, Reveal, Scenario, TimedTask};

use super::draw;
use super::rows::{Extra, ROWS, Row};

#[derive(Clone, PartialEq, Debug)]
pub(super) enum Load {
    Row(Row),
    File(PathBuf),
}

impl Load {
    /// Reads one item of `--loads`.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        match ROWS.iter().find(|row| row.name == text) {
            Some(row) => Ok(Load::Row(*row)),
            None if text.ends_with(".toml") => Ok(Load::File(text.into())),
            None => Err(format!(
                "there is no such load: name a scenario file that ends in .toml, or one of {}",
                ROWS.map(|row| row.name).join(", ")
            )),
        }
    }

    pub(super) fn name(&self) -> String {
        match self {
            Load::Row(row) => row.name.to_owned(),
            Load::File(path) => path
                .file_stem()
                .unwrap_or_default()
                .to_string_lossy()
                .into_owned(),
        }
    }

    pub(super) fn has(&self, extra: Extra) -> bool {
        matches!(self, Load::Row(row) if row.has(extra))
    }

    /// The floor, chargers, robots and tasks, while nothing goes wrong.
    pub(super) fn scenario(&self, seed: u64) -> Result<Scenario, String> {
        let path = match self {
            Load::Row(row) => return Ok(draw::scenario(row, seed)),
            Load::File(path) => path,
        };
        Ok(Scenario {
            deployment: Deployment::default(),
            network: Network::default(),
            partitions: Vec::new(),
            breakdowns: Vec::new(),
            ..read(path, seed)?
        })
    }

    /// Fails if the baselines cannot run this load, and says so if its file has faults that the runs leave out.
    pub(super) fn check(&self, seed: u64) -> Result<(), String> {
        let Load::File(path) = self else { return Ok(()) };
        let scenario = read(path, seed)?;
        let has_failures = !scenario.partitions.is_empty() || !scenario.breakdowns.is_empty();
        if has_failures || scenario.network != Network::default() {
            eprintln!(
                "note: {}: these runs leave out its network, partitions and breakdowns, because the dispatchers send no messages. \
                 To compare strategies under faults, use `simulate --strategy`",
                path.display()
            );
        }
        Ok(())
    }
}

fn read(path: &Path, seed: u64) -> Result<Scenario, String> {
    let options = readers::Options {
        seed: Some(seed),
        ..readers::Options::default()
    };
    let (scenario, site) = readers::open_site(path, &options).map_err(|error| error.to_string())?;
    let unknown = site.map(|_| "a map that is no MovingAI grid");
    if let Some(what) = unknown.or_else(|| beyond_baselines(&scenario)) {
        let path = path.display();
        return Err(format!("{path}: the baselines cannot run a scenario with {what}"));
    }
    Ok(scenario)
}

fn beyond_baselines(scenario: &Scenario) -> Option<&'static str> {
    let any = |test: fn(&TimedTask) -> bool| scenario.tasks.iter().any(test);
    let is_for_later = |timed: &TimedTask| {
        let release = timed.task.release();
        release.is_some_and(|release| release.as_secs_f64() > timed.at.as_secs_f64() + 1e-3)
    };
    let found = [
        (scenario.tasks.is_empty(), "no tasks"),
        (scenario.reveal != Reveal::Timed, "`pool`"),
        (!scenario.deployment.config.resources.is_empty(), "`resources`"),
        (any(|timed| !timed.task.after().is_empty()), "`after`"),
        (any(|timed| !timed.task.team().is_empty()), "`team`"),
        (any(is_for_later), "`release`"),
    ];
    found
        .into_iter()
        .find_map(|(is_there, what)| is_there.then_some(what))
}
