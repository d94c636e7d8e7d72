//! The health of a program, and of its fleet.
//!
//! Collectors feed the program's [`Checks`], each from its own thread, so that one that hangs makes only its own checks
//! stale. The reporter restricts the robot and publishes the results. Each orchestrator gathers them on its [`Board`].

mod board;
mod checks;
mod collect;
mod report;
mod reporter;
mod ros2;
mod state;
mod threads;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) use board::Board;
pub(crate) use checks::Checks;
use fleet_core::NodeId;
use fleet_live::http::Server;
use fleet_zenoh::audit::Audit;
use fleet_zenoh::site::shared::disk::DiskWatch;
use fleet_zenoh::{Handle, Tls};
pub(crate) use report::Report;
use reporter::Reporter;
pub(crate) use state::{Program, State};
use threads::Threads;
use zenoh::Session;

use crate::links::Neighbours;
use crate::metrics::{self, Counters};
use crate::setup::Settings;

/// Health checks and metrics of one program. They end when this is dropped.
pub(crate) struct Monitoring {
    _server: Option<Server>,
    threads: Threads,
    state: Arc<State>,
}

impl Monitoring {
    /// Starts the collectors and the server. Call this before the session opens, which can take long.
    pub(crate) fn start(
        settings: &Settings,
        program: Program,
        id: Option<NodeId>,
        tls: Option<&Tls>,
    ) -> Result<Self, String> {
        let state = Arc::new(State::new(settings, program, id, tls)?);
        let server = settings
            .metrics
            .map(|address| metrics::serve(address, state.clone()))
            .transpose()?;
        let link = &settings.link;
        let listens_for_quic = link.discovers() || link.listen.iter().any(|it| it.starts_with("quic/"));
        let mut threads = Threads::default();
        collect::start(
            &mut threads,
            &state,
            settings.health.sysfs(),
            id.map(|_| settings.data.clone()),
            tls.map(|tls| (tls.clone(), listens_for_quic)),
        )?;
        Ok(Monitoring {
            _server: server,
            threads,
            state,
        })
    }

    /// Watches the program's node and its links. An orchestrator also has an `audit`.
    pub(crate) fn watch(
        &mut self,
        node: Handle,
        links: Neighbours,
        audit: Option<Audit>,
    ) -> Result<(), String> {
        self.state.set_node(Some((node, links)));
        collect::start_node(&mut self.threads, self.state.clone(), audit)
    }

    /// Watches the writes to the program's journal.
    pub(crate) fn watch_disk(&mut self, disk: DiskWatch) -> Result<(), String> {
        let _ = self.state.disk.set(disk.clone()); // a program has one journal
        collect::start_disk(&mut self.threads, &self.state.checks, disk)
    }

    /// Begins to report to the orchestrators. A program without a node is ready now.
    pub(crate) fn report(&mut self, session: &Session) -> Result<(), String> {
        let reporter =
            Reporter::new(self.state.clone(), session).map_err(|error| format!("link: {error}"))?;
        if self.state.node().is_none() {
            self.state.has_joined.store(true, Ordering::Relaxed);
        }
        self.threads.spawn("report", move |stop| reporter.run(stop))
    }

    /// Reports to the orchestrators for a robot that has no node yet, until the result is dropped.
    pub(crate) fn report_before_joining(&self, session: &Session) -> Result<impl Sized + use<>, String> {
        let reporter =
            Reporter::new(self.state.clone(), session).map_err(|error| format!("link: {error}"))?;
        let mut thread = Threads::default();
        thread.spawn("report", move |stop| reporter.run(stop))?;
        Ok(thread)
    }

    /// A program that was told to `stop` is not ready any more.
    pub(crate) fn follow(&self, stop: &AtomicBool) {
        self.state
            .is_leaving
            .store(stop.load(Ordering::Relaxed), Ordering::Relaxed);
    }

    /// Ends the monitoring. Unless `stop` is set, the program has failed, and the orchestrators will show it as stale.
    pub(crate) fn end(self, stop: &AtomicBool) {
        self.follow(stop);
    }

    pub(crate) fn state(&self) -> Arc<State> {
        self.state.clone()
    }

    pub(crate) fn checks(&self) -> &Checks {
        &self.state.checks
    }

    pub(crate) fn counters(&self) -> Counters {
        self.state.counters.clone()
    }

    pub(crate) fn board(&self) -> Board {
        self.state.board.clone()
    }
}

impl Drop for Monitoring {
    fn drop(&mut self) {
        // A collector that hangs must not keep the session open.
        self.state.set_node(None);
    }
}
