//! The health of all programs, as an orchestrator hears it.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use fleet_core::Turn;
use fleet_core::health::{Level, Status, Summary, Threshold};
use fleet_site::protocol::{Health, NodeHealth, to_json};
use fleet_site::retirement::Roster;

use super::Report;
use super::checks::rounded;
use super::threads::lock;
use crate::setup::{AVAILABILITY, DISK_SYNC, VEHICLE};
use crate::{names, node};

/// The board lists at most this many programs.
pub(super) const PROGRAMS: usize = 10_000;
/// A silent program is listed for this time. Pods never come back under the same name.
const KEEP: Duration = Duration::from_secs(3_600);
/// Reports from which the offset of a clock is estimated.
const OFFSETS: usize = 8;

/// The latest report of each program. Clones share the reports.
#[derive(Clone, Default)]
pub(crate) struct Board {
    entries: Arc<Mutex<BTreeMap<String, Latest>>>,
    /// The programs whose last report said that they stop on purpose, and when it came.
    stopped: Arc<Mutex<BTreeMap<String, Instant>>>,
    offset_limits: Option<Threshold>,
    /// The seconds by which this machine's clock is ahead of the fleet's, if the fleet has outvoted it.
    own_error: Arc<Mutex<Option<f64>>>,
}

struct Latest {
    report: Arc<Report>,
    heard: Instant,
    /// Whether the program is a robot whose heartbeats arrive.
    is_responsive: bool,
    clock: Clock,
}

/// How far the clock of a program is ahead of the orchestrator's.
#[derive(Default)]
struct Clock {
    offsets: VecDeque<f64>,
    level: Level,
}

/// The board at one moment.
#[derive(Default)]
pub(crate) struct Snapshot {
    pub(crate) fleet: Summary,
    pub(crate) cells: BTreeMap<String, Summary>,
    pub(crate) nodes: Vec<(String, Arc<Report>)>,
}

impl Board {
    pub(super) fn new(offset_limits: Option<Threshold>) -> Self {
        Board {
            offset_limits,
            ..Board::default()
        }
    }

    /// Returns `false` if the board is full.
    pub(super) fn insert(&self, sender: &str, mut report: Report, heard: Instant) -> bool {
        let (name, mut entries) = (report.name(sender), lock(&self.entries));
        let (mut clock, is_responsive) = entries
            .remove(&name)
            .map(|entry| (entry.clock, entry.is_responsive))
            .unwrap_or_default();
        let mut stopped = lock(&self.stopped);
        stopped.remove(&name);
        if report.last && stopped.len() < PROGRAMS {
            stopped.insert(name.clone(), heard);
        }
        let has_room = entries.len() < PROGRAMS;
        if has_room && !report.last {
            let offset = report.sent - (node::utc() - heard.elapsed()).as_secs_f64();
            let own_error = *lock(&self.own_error);
            let check = |limits| clock.observe(offset, own_error, limits);
            report.checks.extend(self.offset_limits.map(check));
            entries.insert(
                name,
                Latest {
                    report: Arc::new(report),
                    heard,
                    is_responsive,
                    clock,
                },
            );
        }
        has_room
    }

    /// Notes which robots the orchestrator's node hears, and which time it goes by.
    pub(super) fn follow_node(&self, turn: &Turn<'_>) {
        let own = turn.node.own_utc(turn.now).filter(|own| *own != turn.utc());
        *lock(&self.own_error) = own.map(|own| own.as_secs_f64() - turn.utc().as_secs_f64());
        self.forget_retired(turn);
        let mut entries = lock(&self.entries);
        for member in turn.node.members() {
            if let Some(entry) = entries.get_mut(&names::robot(member.robot().id())) {
                entry.is_responsive = member.is_responsive(turn.now, turn.node.config());
            }
        }
    }

    /// Forgets what retired robots have reported before they were retired.
    pub(crate) fn forget_retired(&self, turn: &Turn<'_>) {
        let roster = Roster::of(turn.node, turn.now);
        let mut entries = lock(&self.entries);
        for (robot, at) in roster.retired() {
            let name = names::robot(robot);
            if entries
                .get(&name)
                .is_some_and(|entry| entry.heard.elapsed() >= turn.utc().since(at))
            {
                entries.remove(&name);
            }
        }
    }

    pub(super) fn forget_old(&self, now: Instant) {
        lock(&self.entries).retain(|_, entry| now - entry.heard < KEEP);
        lock(&self.stopped).retain(|_, heard| now - *heard < KEEP);
    }

    /// Returns whether the program `name` has said that it stops on purpose.
    pub(crate) fn has_stopped(&self, name: &str) -> bool {
        lock(&self.stopped).contains_key(name)
    }

    /// The names of the failed checks of `robot`, if its report is current and they restrict the robot.
    pub(crate) fn failed_checks(&self, robot: &str) -> Vec<String> {
        let report = lock(&self.entries).get(robot).map(Latest::current);
        let restricted = report.iter().filter(|report| !report.restriction.is_none());
        // The board has added these two.
        let is_own = |check: &&Status| !["report", "clock-offset"].contains(&check.name.as_str());
        let checks = restricted.flat_map(|report| &report.checks).filter(is_own);
        let failed = checks.filter(|check| check.level >= Level::Error);
        failed
            .map(|check| check.name.replace(char::is_control, " "))
            .collect()
    }

    /// What is wrong with the disks of programs, by the names that people see.
    pub(crate) fn sick_disks(&self) -> BTreeMap<String, String> {
        let is_sick =
            |check: &&Status| check.name == DISK_SYNC && matches!(check.level, Level::Warn | Level::Error);
        let sick = |(name, latest): (&String, &Latest)| {
            let why = latest.current().checks.iter().find(is_sick)?.message.clone();
            (!why.is_empty()).then(|| (names::readable(name), why))
        };
        lock(&self.entries).iter().filter_map(sick).collect()
    }

    /// Why the body of `robot` is unavailable, or the errors and warnings of its vehicle, if its report is current.
    pub(crate) fn words_of_body(&self, robot: &str) -> Option<String> {
        let report = lock(&self.entries).get(robot).map(Latest::current)?;
        let is_it = |check: &&Status| {
            matches!(
                (check.name.as_str(), check.level),
                (VEHICLE, Level::Warn) | (AVAILABILITY, Level::Error)
            )
        };
        Some(
            report
                .checks
                .iter()
                .find(is_it)?
                .message
                .replace(char::is_control, " "),
        )
    }

    pub(crate) fn snapshot(&self) -> Snapshot {
        let mut snapshot = Snapshot::default();
        for (name, entry) in lock(&self.entries).iter() {
            let report = entry.current();
            let level = report.level();
            snapshot.fleet.add(level);
            snapshot.cells.entry(report.cell.clone()).or_default().add(level);
            snapshot.nodes.push((name.clone(), report));
        }
        snapshot
    }

    /// The health as answers have it. It counts all programs, and lists those whose name and level are `wanted`.
    pub(crate) fn answer(&self, wanted: impl Fn(&str, Level) -> bool) -> Health {
        let Snapshot { fleet, cells, nodes } = self.snapshot();
        let node = |(name, report): (String, Arc<Report>)| {
            let mut node = NodeHealth::default();
            (node.node, node.program, node.cell) = (name, report.program.clone(), report.cell.clone());
            node.tier = to_json(&report.tier).as_str().unwrap_or_default().to_owned();
            (node.level, node.restriction) = (Some(report.level()), Some(report.restriction.clone()));
            node.checks.clone_from(&report.checks);
            node
        };
        let mut health = Health::default();
        health.fleet = fleet.into();
        health.cells = cells
            .into_iter()
            .map(|(name, cell)| (name, cell.into()))
            .collect();
        health.nodes = nodes
            .into_iter()
            .filter(|(name, report)| wanted(name, report.level()))
            .map(node)
            .collect();
        health
    }
}

impl Latest {
    /// The report, without readings that are out of date.
    fn current(&self) -> Arc<Report> {
        let (mut report, age) = (self.report.clone(), self.heard.elapsed());
        let extension = if self.is_responsive { report.extension } else { 0.0 };
        if age.as_secs_f64() > report.valid_for + extension {
            let mut message = format!("no report for {} s", age.as_secs());
            let failed = report.problems().filter(|check| check.level == Level::Error);
            message.extend(failed.map(|check| format!("; {} had failed", check.name)));
            Arc::make_mut(&mut report).checks = vec![Status::new("report", Level::Stale, message)];
        }
        report
    }
}

impl Clock {
    fn observe(&mut self, offset: f64, own_error: Option<f64>, limits: Threshold) -> Status {
        self.offsets.push_front(offset);
        self.offsets.truncate(OFFSETS);
        // A delay in the network makes the sender's clock seem late. So the fastest report is the most accurate.
        let ahead = self.offsets.iter().copied().fold(offset, f64::max) + own_error.unwrap_or(0.0);
        let reference = own_error.map_or("the orchestrator", |_| "the rest of the fleet");
        let (size, direction) = (
            rounded(ahead.abs(), 2),
            if ahead > 0.0 { "ahead of" } else { "behind" },
        );
        self.level = limits.level(size, self.level);
        let mut status = Status::new(
            "clock-offset",
            self.level,
            format!("{size} s {direction} {reference}"),
        );
        status.value = Some(size);
        status
    }
}
