//! Health to and from the topic `/diagnostics`.

use fleet_core::health::{Level, Status, Summary};
use fleet_zenoh::ros2::message::{self, DiagnosticArray, DiagnosticStatus, KeyValue};
use fleet_zenoh::ros2::{Ros2Error, Ros2Node, Ros2Subscription};

use super::State;
use crate::setup::Source;

/// In the order of [`Level::ALL`].
const LEVELS: [message::Level; 4] = [
    message::Level::Ok,
    message::Level::Warn,
    message::Level::Error,
    message::Level::Stale,
];

impl State {
    /// One entry for each check of this program. The leader adds the fleet, each cell and each program.
    pub(crate) fn diagnostics(&self, leads: bool) -> Vec<DiagnosticStatus> {
        let me = self.name();
        let own = self.report().checks.into_iter();
        let mut all: Vec<_> = own
            .map(|check| entry(&format!("health of {me}"), &me, check))
            .collect();
        if leads {
            let board = self.board.snapshot();
            all.push(entry("health", "", group("fleet", board.fleet)));
            all.extend(
                board
                    .cells
                    .iter()
                    .map(|(name, cell)| entry("health", "", group(&format!("cell {name}"), *cell))),
            );
            for (name, report) in &board.nodes {
                let problems: Vec<_> = report
                    .problems()
                    .map(|check| format!("{}: {}", check.name, check.message))
                    .collect();
                all.push(entry(
                    "health",
                    name,
                    Status::new(name, report.level(), problems.join("; ")),
                ));
            }
        }
        all
    }

    /// Feeds the checks whose source is an entry in `/diagnostics`, if there are any.
    pub(crate) fn follow_diagnostics(&self, node: &Ros2Node) -> Result<Option<Ros2Subscription>, Ros2Error> {
        let checks = self.checks.clone();
        if !checks
            .sources
            .values()
            .any(|source| matches!(source, Source::Ros2(_)))
        {
            return Ok(None);
        }
        let subscription = node.subscribe::<DiagnosticArray>("/diagnostics", move |array| {
            for entry in array.iter().flat_map(|array| &array.status) {
                for (name, source) in checks.sources.iter() {
                    if matches!(source, Source::Ros2(wanted) if *wanted == entry.name) {
                        checks.observe(status(name, entry));
                    }
                }
            }
        });
        subscription.map(Some)
    }
}

fn group(name: &str, summary: Summary) -> Status {
    let status = Status::new(name, summary.level(), summary.level().name());
    Level::ALL.into_iter().fold(status, |status, level| {
        status.with(level.name(), summary.count(level))
    })
}

fn entry(prefix: &str, hardware: &str, status: Status) -> DiagnosticStatus {
    let value = status.value.map(|value| ("value".to_owned(), value.to_string()));
    DiagnosticStatus {
        level: LEVELS[status.level as usize],
        name: format!("{prefix}: {}", status.name),
        message: status.message,
        hardware_id: hardware.to_owned(),
        values: value
            .into_iter()
            .chain(status.values)
            .map(|(key, value)| KeyValue { key, value })
            .collect(),
    }
}

fn status(name: &str, entry: &DiagnosticStatus) -> Status {
    let level = LEVELS
        .iter()
        .position(|level| *level == entry.level)
        .map_or(Level::Error, |at| Level::ALL[at]);
    let status = Status::new(name, level, &entry.message);
    entry
        .values
        .iter()
        .fold(status, |status, pair| status.with(&pair.key, &pair.value))
}
