//! What the threads of health and metrics share.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, OnceLock};
use std::time::{Duration, Instant};

use fleet_core::NodeId;
use fleet_zenoh::site::shared::disk::{DiskTrouble, DiskWatch};
use fleet_zenoh::{FleetId, Handle, Tls};
use sysinfo::System;
use tracing::warn;

use super::threads::lock;
use super::{Board, Checks, Report};
use crate::links::Neighbours;
use crate::metrics::Counters;
use crate::setup::{Settings, Source, Tier};
use crate::{Wrong, names, node};

/// A node that does not answer for this time needs a restart.
const HUNG: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Program {
    Robot,
    Orchestrator,
    Router,
    Scheduler,
    Offload,
}

impl Program {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Program::Robot => "robot",
            Program::Orchestrator => "orchestrator",
            Program::Router => "router",
            Program::Scheduler => "scheduler",
            Program::Offload => "offload",
        }
    }
}

pub(crate) struct State {
    pub(crate) fleet: FleetId,
    pub(crate) program: Program,
    pub(crate) size: Option<usize>,
    pub(crate) counters: Counters,
    pub(crate) board: Board,
    pub(super) checks: Checks,
    /// The program's id in keys, as its certificate has it.
    pub(super) sender: String,
    pub(super) every: Duration,
    pub(super) has_joined: AtomicBool,
    pub(super) is_leaving: AtomicBool,
    /// Whether another process works under this program's name.
    pub(super) is_duplicate: AtomicBool,
    /// Since when the node does not answer.
    pub(super) unanswered: Mutex<Option<Instant>>,
    pub(super) disk: OnceLock<DiskWatch>,
    node: Mutex<Option<(Handle, Neighbours)>>,
    /// The fields that all reports have in common.
    blank: Report,
}

impl State {
    pub(super) fn new(
        settings: &Settings,
        program: Program,
        id: Option<NodeId>,
        tls: Option<&Tls>,
    ) -> Result<Self, Wrong> {
        let (table, checks) = (&settings.health, Checks::new(&settings.health)?);
        warn_of_useless_settings(settings, program, &checks);
        let every = table.every()?;
        let tier = if program == Program::Robot {
            Tier::Robot
        } else {
            Tier::Edge
        };
        let valid_for = every + every.max(settings.config.suspicion);
        let mut blank = Report::new(
            program.name(),
            table.tier.unwrap_or(tier),
            table.cell()?,
            valid_for,
        );
        blank.instance = id.is_none().then(|| instance(settings));
        let certified = tls.map_or(program.name(), |tls| tls.identity().id());
        Ok(State {
            fleet: settings.fleet.clone(),
            program,
            size: settings.size,
            counters: Counters::new(),
            board: Board::new(checks.with(|monitor, _| monitor.rule("clock-offset")?.threshold)),
            checks,
            sender: id.map_or(certified.to_owned(), |id| id.to_string()),
            every,
            has_joined: AtomicBool::new(false),
            is_leaving: AtomicBool::new(false),
            is_duplicate: AtomicBool::new(false),
            unanswered: Mutex::default(),
            disk: OnceLock::new(),
            node: Mutex::default(),
            blank,
        })
    }

    pub(crate) fn name(&self) -> String {
        self.blank.name(&names::readable(&self.sender))
    }

    pub(crate) fn node(&self) -> Option<(Handle, Neighbours)> {
        lock(&self.node).clone()
    }

    pub(super) fn set_node(&self, node: Option<(Handle, Neighbours)>) {
        *lock(&self.node) = node;
    }

    /// The health of this program now.
    pub(crate) fn report(&self) -> Report {
        let mut report = self.blank.clone();
        report.sent = node::utc().as_secs_f64();
        self.checks.with(|monitor, now| {
            report.checks = monitor.statuses(now);
            if self.program == Program::Robot {
                report.restriction = monitor.restriction(now);
            }
        });
        report
    }

    /// Fails only if a restart would help. So a bad link or a full disk does not count.
    pub(crate) fn liveness(&self) -> Result<(), &'static str> {
        match *lock(&self.unanswered) {
            Some(since) if since.elapsed() > HUNG => Err("the node does not answer"),
            _ => Ok(()),
        }
    }

    /// A program with a slow disk is ready, and says that. Otherwise three such disks would cut all clients off.
    pub(crate) fn readiness(&self) -> Result<Option<String>, String> {
        let remark = match self.disk.get().and_then(DiskWatch::trouble) {
            Some(DiskTrouble::Fails(why)) => return Err(why),
            lesser => lesser.map(DiskTrouble::into_text),
        };
        if self.is_leaving.load(Ordering::Relaxed) {
            Err("the program is stopping".to_owned())
        } else if !self.has_joined.load(Ordering::Relaxed) {
            Err("the program has not joined its fleet".to_owned())
        } else {
            self.liveness().map(|()| remark).map_err(str::to_owned)
        }
    }
}

/// The host and port of a program without an id. These stay the same after a restart.
fn instance(settings: &Settings) -> String {
    let host = System::host_name().unwrap_or_default();
    let listens = settings.link.listen.first().and_then(|endpoint| {
        endpoint
            .split(['#', '?'])
            .next()?
            .rsplit(':')
            .next()?
            .parse()
            .ok()
    });
    match listens.or(settings.metrics.map(|address| address.port())) {
        Some(port) => format!("{host}:{port}"),
        None => host,
    }
}

/// These are no errors, as different programs and robots can share a settings file.
fn warn_of_useless_settings(settings: &Settings, program: Program, checks: &Checks) {
    for (name, ability) in settings.health.losses() {
        if program == Program::Robot && !settings.robot.abilities.contains(ability) {
            warn!("health.checks.{name}.loses: '{ability}' is not among robot.abilities");
        }
    }
    for (name, source) in checks.sources.iter() {
        if matches!(source, Source::Ros2(_)) && settings.ros2.is_none() {
            warn!("health.checks.{name}.ros2: gets no readings without --ros2 or [ros2]");
        }
    }
}
