//! An orchestrator: coordinator and witness.

mod backup;
mod bodies;
mod body_gate;
mod name_file;
mod network;
mod observers;
mod outvoted;
mod reading;
mod storage;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::thread;
use std::time::Duration;

use fleet_core::drive::Driver;
use fleet_core::{NodeId, Time};
use fleet_site::traffic::SiteRules;
use fleet_zenoh::site::shared::traffic;
use fleet_zenoh::{Presence, Runner, Seat, Tls, Turn, monotonic};

use crate::feed::{self, Feeds};
use crate::health::{Monitoring, Program};
use crate::map::{self, Planner, SiteMap};
use crate::node::{Calendar, Running};
use crate::page::{Page, Peers, Schedules, Views};
use crate::requests::{self, Identity, RequestServer};
use crate::ros2::Topics;
use crate::rounds::{self, Round, Rounds};
use crate::setup::Settings;
use crate::site::Site;
use crate::traces::OrchestratorSpans;
use crate::{Wrong, alerts, holds, names, node, restore, say, scheduler};
pub use backup::{back_up, trust_copy};
use network::Network;
use observers::Observers;
use reading::Reading;
use storage::{Records, Restored};

/// Time between two looks at the flag.
const LOOK: Duration = Duration::from_millis(50);

/// The error of [`serve`] after which the program must start again at once, as a new process.
pub const START_AGAIN: &str =
    "start this orchestrator again: it has taken over its fleet's reading of the map";

/// Runs an orchestrator until `stop` is set.
///
/// # Errors
/// If the orchestrator cannot begin, its node ends by itself, or it must [start again](START_AGAIN).
pub fn serve(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    // Settings are checked before any file is written or any port is opened.
    let (at, id) = settings.as_orchestrator()?;
    backup::refuse_untrusted(&settings.data)?;
    settings.page.check_closed(settings)?;
    let topics = Topics::of_orchestrator(settings, id)?;
    let (mut reading, map) = Reading::open(settings, &names::node(id))?;
    let map = map.as_ref();
    let explain = |wrong: Wrong| reading.explain(wrong);
    // These check what people have written, so they come before the map adds its own chargers.
    map.map_or(Ok(()), |map| settings.check_places(map))
        .map_err(explain)?;
    let rules = settings.traffic_rules(map).map_err(explain)?;
    let mut settings = settings.with_resources(map).map_err(explain)?;
    settings.config.lease = settings.lease_over_tcp().unwrap_or(settings.config.lease);
    let settings = &settings;
    let rounds = Round::all(settings, map).map_err(explain)?;
    for remark in rounds.iter().flat_map(Round::remarks) {
        tracing::warn!("{remark}");
    }
    let link = settings.session_of_orchestrator(at, id)?;
    link.config().map_err(|error| format!("link: {error}"))?;

    let (tls, clock) = (link.tls.as_ref(), monotonic());
    // A new journal without this file would pass for one of an earlier build. If the folder is unfit, the journal says why.
    let stored = reading.store();
    let (mut restored, records) = storage::open(settings, id, map, tls, &clock)?;
    stored?;
    let feeds = feed::Opened::open(settings, &names::node(id), restored.folder.is_copy())?;
    rounds::agree(&mut restored.node, settings, &rounds)?;
    map.into_iter().for_each(map::announce);
    reading.announce();
    if let Some(rules) = &rules {
        traffic::control(&mut restored.node, rules)?;
    }
    let mut monitoring = Monitoring::start(settings, Program::Orchestrator, Some(id), tls)?;
    monitoring.watch_disk(restored.journal.storage().watch())?;
    let network = Network::open(settings, &link, id, map, stop)?;
    let site = Site::default();
    site.set_map(map.cloned());
    site.read(&restored.node);
    site.set_rounds(rounds.iter().map(|round| round.name().to_owned()).collect());
    let rounds = Rounds::new(rounds, settings, site.clone());
    let mut orchestrator = Orchestrator {
        site,
        settings,
        id,
        map,
        rules,
        tls,
        monitoring,
        records,
        network,
        feeds: feeds.feeds(),
    };
    let mut node = orchestrator.start_node(restored, clock)?;
    let _presence = orchestrator.watch(&node)?;
    let feeds = feeds.start(&orchestrator.views(&node), &settings.config.witnesses)?;
    let page = orchestrator.start_page(&node)?;
    let (session, health) = (&orchestrator.network.session, orchestrator.monitoring.state());
    let topics = topics
        .map(|topics| topics.start(session, node.runner.handle(), health))
        .transpose()?;

    let handle = node.runner.handle();
    let must_yield = |has_joined| reading.keep(&handle, has_joined);
    let yields = orchestrator.work(&mut node, (&page, &feeds), rounds, must_yield, stop);
    drop((page, feeds, topics));
    orchestrator.end(node, yields, stop)
}

/// The parts of the program around its node.
struct Orchestrator<'a> {
    settings: &'a Settings,
    id: NodeId,
    /// The map of the files. `site` has it with the places of the fleet's settings.
    map: Option<&'a SiteMap>,
    site: Site,
    rules: Option<SiteRules>,
    tls: Option<&'a Tls>,
    monitoring: Monitoring,
    network: Network,
    records: Records,
    feeds: Feeds,
}

/// A node that runs on its own thread, and answers clients.
struct Started {
    server: RequestServer,
    runner: Running,
    reader: say::Reader,
    holds: holds::Keeper,
    restore: restore::Keeper,
    /// The restart count under which the node has joined the fleet; 0 until then.
    joined: Arc<AtomicU32>,
    /// The number of entries that its journal had at the start.
    entries: usize,
}

impl Orchestrator<'_> {
    fn start_node(
        &self,
        restored: Restored,
        clock: impl Fn() -> Time + Send + 'static,
    ) -> Result<Started, String> {
        let (fleet, session) = (&self.settings.fleet, &self.network.session);
        let access = self.records.audit_writer.list.clone();
        let transport = self
            .network
            .transport(Seat::node(fleet.clone(), self.id), access.revoked.clone())?;
        let mut opening = requests::opening(self.records.audit_writer.clone()).with_site(self.site.clone());
        opening.traffic = self.rules.clone();
        opening.on_loss_with_load = self.settings.on_loss_with_load;
        opening.disk = Some(restored.journal.storage().watch());
        *opening.history = Some(self.feeds.history.clone());
        opening.health = self.monitoring.board();
        let (logger, reader) = say::channel();
        let (plans, schedulers) = scheduler::client(session, fleet, map::hash(self.map));
        let joined = Arc::new(AtomicU32::new(0));
        let holds = holds::Keeper::new();
        let mut observers = Observers {
            joined: joined.clone(),
            folder: restored.folder,
            counters: self.monitoring.counters(),
            board: self.monitoring.board(),
            history: self.records.figures.history(),
            log: self.records.events.queue(),
            feeds: self.feeds.clone(),
            spans: self.records.tracer.clone().map(OrchestratorSpans::new),
            access,
            holds: holds.clone(),
            logger,
            inbox: opening.inbox(),
            plans,
        };
        let restore = restore::Keeper::new(&restored.node, clock());
        let runner = Runner::spawn_observed(
            Driver::with_journal(restored.node, transport, restored.journal),
            Planner::new(self.map),
            clock,
            move |event, turn: &mut Turn<'_>| observers.on_event(event, turn),
            self.monitoring.counters().on_step(),
        );
        let runner = runner.and_then(|runner| runner.spawn_worker(Planner::new(self.map)).map(|()| runner));
        let runner = runner.map_err(|error| format!("no thread could be started: {error}"))?;
        schedulers.start(runner.handle())?;
        let server = opening.open(session, self.identity(restored.boot), runner.handle())?;
        Ok(Started {
            server,
            runner,
            reader,
            holds,
            restore,
            joined,
            entries: restored.entries,
        })
    }

    fn identity(&self, boot: u32) -> Identity {
        Identity {
            fleet: self.settings.fleet.clone(),
            id: self.id,
            size: self.settings.size,
            boot,
            neighbours: self.network.neighbours.clone(),
            zone: self.settings.zone.clone(),
        }
    }

    /// Reports the node's health, and tells the node of lost links until the result is dropped.
    fn watch(&mut self, node: &Started) -> Result<Presence, String> {
        let (session, links) = (&self.network.session, self.network.neighbours.clone());
        self.monitoring
            .watch(node.runner.handle(), links, Some(self.records.audit.clone()))?;
        self.monitoring.report(session)?;
        Presence::hint(session, &self.settings.fleet, node.runner.handle())
            .map_err(|error| format!("link: {error}"))
    }

    fn views(&self, node: &Started) -> Views {
        Views {
            id: self.id,
            traffic: self.rules.clone(),
            node: node.runner.handle(),
            history: self.records.figures.history(),
            board: self.monitoring.board(),
            links: self.network.neighbours.clone(),
            map: self.map.cloned(),
            site: self.site.clone(),
            peers: Peers::new(&self.network.session, &self.settings.fleet),
            schedules: Schedules::default(),
        }
    }

    fn start_page(&self, node: &Started) -> Result<Page, String> {
        Page::start(
            self.settings,
            self.views(node),
            self.feeds.clone(),
            self.tls,
            self.records.audit_writer.list.clone(),
            self.records.audit.clone(),
        )
    }

    /// Does the periodic work of the main thread, until `stop` is set or the node ends. Returns whether the
    /// orchestrator must start again.
    fn work(
        &mut self,
        node: &mut Started,
        (page, feeds): (&Page, &feed::Running),
        mut rounds: Rounds,
        mut must_yield: impl FnMut(bool) -> bool,
        stop: &AtomicBool,
    ) -> bool {
        let (handle, name, entries) = (node.runner.handle(), names::node(self.id), node.entries);
        let (mut calendar, mut is_ready) = (Calendar::default(), false);
        let mut alerts = alerts::Keeper::new(self.monitoring.board(), self.feeds.history.clone());
        let mut bodies = bodies::BodyLog::new();
        let mut body_gate = body_gate::Keeper::new(self.settings, self.id);
        while !stop.load(Ordering::Relaxed) && !handle.is_stopped() {
            thread::sleep(LOOK);
            let boot = node.joined.load(Ordering::Relaxed);
            if boot > 0 && !is_ready {
                is_ready = true;
                say::milestone(format_args!(
                    "{name}: ready, start {boot}, {entries} entries in its journal"
                ));
            }
            page.keep();
            if let Some(webhooks) = feeds.health() {
                self.monitoring.checks().observe(webhooks);
            }
            self.records.names.keep(&handle);
            self.records.events.tick_if_due(&handle, &self.monitoring.board());
            node.reader.say(&handle);
            node.holds.keep(&handle);
            node.restore.keep(&handle);
            alerts.keep(&handle);
            bodies.keep(&handle);
            body_gate.keep(&handle);
            self.records.figures.keep(&handle);
            calendar.keep(&handle);
            rounds.keep(&handle);
            self.site.keep(&handle);
            if must_yield(is_ready) {
                return true;
            }
        }
        false
    }

    fn end(mut self, node: Started, yields: bool, stop: &AtomicBool) -> Result<(), String> {
        let (handle, board) = (node.runner.handle(), self.monitoring.board());
        self.monitoring.end(stop);
        node.reader.end(&handle);
        node.server.close();
        self.records.events.tick(&handle, &board);
        // The records are closed even if the node has failed: they may say why.
        let ended = node::end(node.runner);
        self.records.close();
        ended?;
        if !stop.load(Ordering::Relaxed) {
            return Err(if yields {
                START_AGAIN
            } else {
                "the node has ended by itself"
            }
            .to_owned());
        }
        say::milestone(format_args!("{}: stopped", names::node(self.id)));
        Ok(())
    }
}
