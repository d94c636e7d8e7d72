//! An orchestrator: coordinator and witness.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::thread;
use std::time::Duration;

use fleet_core::Event;
use fleet_core::drive::Driver;
use fleet_zenoh::audit::{Audit, Keep, Watch};
use fleet_zenoh::link::Metered;
use fleet_zenoh::{Presence, Runner, Seat, Tls, Turn, ZenohTransport, monotonic};
use tracing::warn;

use crate::access::AccessList;
use crate::events::Events;
use crate::folder::Folder;
use crate::health::{Monitoring, Program};
use crate::links::Neighbours;
use crate::map::{self, Planner};
use crate::node::Calendar;
use crate::page::{Page, Peers, SharedHistory, Views};
use crate::reports::Reports;
use crate::requests::{self, Identity, Scribe};
use crate::ros2::Topics;
use crate::rounds::{Round, Rounds};
use crate::settings::{Settings, warn_of_missing_address};
use crate::traces::{OrchestratorSpans, Tracer};
use crate::{names, node, say, scheduler};

/// Time between two looks at the flag.
const LOOK: Duration = Duration::from_millis(50);
/// How long the last lines of the audit may take to be written.
const WRITTEN: Duration = Duration::from_secs(2);

/// Runs until `stop`.
///
/// # Errors
/// If it cannot begin, or its node ends by itself.
pub fn run(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    let (at, id) = settings.as_orchestrator()?;
    let name = names::node(id);
    let topics = Topics::of_orchestrator(settings, id)?;
    let map = map::open(settings)?;
    let settings = &settings.with_resources(map.as_ref())?;
    map.iter()
        .try_for_each(|map| map::check_config(map, &settings.config))?;
    let mut rounds = Rounds::new(Round::all(settings, map.as_ref())?);
    let tracer = Tracer::start(settings, "orchestrator", &name)?;
    let (journal, kept) = node::journal_with_keys(&settings.data, &name, settings.keys()?)?;
    let (boot, entries) = (kept.boot, kept.entries.len());
    let clock = monotonic();
    let mut events = Events::start(settings, &name, map.as_ref())?;
    let machine = events.coordinator(settings.config.clone(), id, boot);
    let mut machine = node::restored(machine, kept.entries, clock())?;
    machine.set_map(map::hash(map.as_ref()));
    let folder = Folder::of(&settings.data, &name);
    if folder.is_copy() {
        machine = machine.copied();
    }
    let session = settings.session_of_orchestrator(at, id)?;
    let path = settings.data.join(format!("{name}.audit.jsonl"));
    let audit = Audit::open(&path, Keep::default()).map_err(|error| format!("data: {error}"))?;
    let scribe = scribe(audit.clone(), session.tls.as_ref())?;
    if folder.is_copy() {
        let data = settings.data.display();
        warn!("data: {data} is a copy: {name} learns from the others what it may have missed");
    }
    map.iter().for_each(map::announce);
    let reports = Reports::start(settings, &name, "audit", &path, || true)?;
    let mut monitoring = Monitoring::start(settings, Program::Orchestrator, Some(id), session.tls.as_ref())?;
    warn_of_missing_address(&session);
    let tls = session.tls.clone();
    let session = session.open_unless(|| {
        say::wait_for(&settings.link.connect);
        stop.load(Ordering::Relaxed)
    });
    let session = session.map_err(|error| format!("link: {error}"))?;
    let (fleet, witnesses) = (&settings.fleet, settings.config.witnesses.iter().copied());
    let _map = map
        .as_ref()
        .map(|map| map::serve(&session, fleet, map))
        .transpose()?;
    let neighbours = Neighbours::of(&session, fleet, id, witnesses)?.and_all(&session, fleet, id)?;
    let transport =
        ZenohTransport::join(&session, Seat::node(fleet.clone(), id)).map_err(|error| error.to_string())?;
    let (access, revoked) = (scribe.list.clone(), scribe.list.revoked.clone());
    let transport = transport.with_blocklist(revoked.clone());
    let transport = Metered::new(transport, neighbours.meter());
    let opening = requests::opening(scribe)
        .with_map(map.clone())
        .with_health(monitoring.board());
    let inbox = opening.inbox();
    let driver = Driver::with_journal(machine, transport, journal);
    let (mut teller, mut reader) = say::channel();
    let (log, mut spans) = (events.queue(), tracer.clone().map(OrchestratorSpans::new));
    let joined = Arc::new(AtomicU32::new(0));
    let join = joined.clone();
    let planner = Planner::new(map.as_ref());
    let (plans, schedulers) = scheduler::client(&session, fleet, map::hash(map.as_ref()));
    let history = SharedHistory::default();
    let noted = history.clone();
    let counters = monitoring.counters();
    let on_event = move |event: Event, turn: &mut Turn<'_>| {
        counters.count(&event, turn);
        if let Event::Joined { boot, .. } = event {
            join.store(boot, Ordering::Relaxed);
            if folder.is_copy() && !turn.node.is_copy() {
                folder.settle();
            }
        }
        noted.note(&event);
        log.tell(&event, turn);
        spans.iter_mut().for_each(|spans| spans.tell(&event, turn));
        access.follow(&event, turn.node);
        teller.tell(&event, turn);
        inbox.tell(&event, turn);
        plans.tell(event);
    };
    let runner = Runner::spawn_observed(driver, planner, clock, on_event, monitoring.counters().on_step());
    let runner = runner.map_err(|error| format!("no thread could be started: {error}"))?;
    let handle = runner.handle();
    schedulers.start(handle.clone())?;
    monitoring.watch(handle.clone(), neighbours.clone(), Some(audit.clone()))?;
    monitoring.report(&session)?;
    let presence = Presence::hint(&session, fleet, handle.clone());
    let _presence = presence.map_err(|error| format!("link: {error}"))?;
    let views = Views {
        id,
        node: handle.clone(),
        history,
        board: monitoring.board(),
        links: neighbours.clone(),
        map: map.clone(),
        peers: Peers::new(&session, fleet),
    };
    let page = Page::start(settings, views, tls.as_ref(), revoked, audit.clone())?;
    let (fleet, size) = (fleet.clone(), settings.size);
    let server = opening.open(
        &session,
        Identity {
            fleet,
            id,
            size,
            boot,
            neighbours,
            zone: settings.zone.clone(),
        },
        handle.clone(),
    )?;
    let topics = topics
        .map(|topics| topics.start(&session, handle.clone(), monitoring.state()))
        .transpose()?;
    let (mut calendar, mut is_ready) = (Calendar::default(), false);
    while !stop.load(Ordering::Relaxed) && !handle.is_stopped() {
        thread::sleep(LOOK);
        let boot = joined.load(Ordering::Relaxed);
        if boot > 0 && !is_ready {
            is_ready = true;
            say::milestone(format_args!(
                "{name}: ready, start {boot}, {entries} entries in its journal"
            ));
        }
        page.keep();
        events.tick_if_due(&handle);
        reader.say(&handle);
        calendar.keep(&handle);
        rounds.keep(&handle);
    }
    drop(page);
    drop(topics);
    monitoring.end(stop);
    reader.end(&handle);
    server.close();
    events.tick(&handle);
    let node = node::end(runner);
    events.close();
    tracer.iter().for_each(Tracer::close);
    if let Some(reports) = reports {
        // What is not written by then is in the reports of the next start.
        let _ = audit.flush(WRITTEN);
        reports.end();
    }
    node?;
    if !stop.load(Ordering::Relaxed) {
        return Err("the node has ended by itself".to_owned());
    }
    say::milestone(format_args!("{name}: stopped"));
    Ok(())
}

/// What writes the audit; with certificates it also has what Zenoh refuses.
fn scribe(audit: Audit, tls: Option<&Tls>) -> Result<Scribe, String> {
    let access = tls.map(|tls| tls.access.clone());
    match access.clone() {
        Some(access) => say::begin_with(Watch::new(audit.clone(), access, node::utc))?,
        None => say::begin(),
    }
    let mut scribe = Scribe::new(audit, access);
    scribe.list = AccessList::new(tls.cloned());
    Ok(scribe)
}
