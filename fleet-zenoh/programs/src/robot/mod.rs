//! A robot: its node, and the body that the node moves.

mod uplink;
mod work;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use fleet_core::drive::Driver;
use fleet_core::{Event, Node, NodeId, Place};
use fleet_zenoh::link::Metered;
use fleet_zenoh::{Runner, Seat, Turn, ZenohTransport, monotonic};

use crate::access::AccessList;
use crate::body::Body;
#[allow(deprecated)]
pub use crate::deprecated::entry::{run, run_on, run_with_installer};
use crate::health::{Monitoring, Program};
use crate::links::{Following, Neighbours};
use crate::log::Log;
use crate::map::{self, Follower, Planner, RobotMap};
use crate::node::Calendar;
use crate::page::{ScheduleServer, SharedReasons};
use crate::reports::Reports;
use crate::ros2::{Announcer, Topics};
use crate::setup::{Settings, warn_of_missing_address};
use crate::traces::Tracer;
use crate::update::{self, Installer};
use crate::{links, names, node, say};
use uplink::Uplink;
use work::Work;

/// How long the witnesses are waited for, when all is given back, until they have noted it.
const NOTED: Duration = Duration::from_secs(5);

/// Runs until `stop`; then the robot takes no more tasks, gives back what it has not begun, finishes what it is at, and
/// leaves when the witnesses have noted that.
///
/// A body that looks at the map itself gets a clone of `map`. An `installer` replaces that of the settings, which must still
/// name the keys and the source.
///
/// # Errors
/// If the robot cannot begin, its node ends by itself, it had to leave with something that is not noted, the orchestrators'
/// map lacks its `site` or `level`, or a new version cannot be started.
pub fn serve<B: Body>(
    settings: &Settings,
    map: &RobotMap,
    body: impl FnOnce(Instant) -> B,
    installer: Option<Box<dyn Installer>>,
    stop: &AtomicBool,
) -> Result<(), String> {
    say::begin();
    let mut updates = update::Service::start(settings, &names::robot(settings.as_robot()?.id()), installer)?;
    let served = take_part(settings, map, body, updates.as_mut(), stop);
    match updates.and_then(|updates| updates.successor) {
        Some(program) if !stop.load(Ordering::Relaxed) => update::restart(&program),
        _ => served,
    }
}

fn take_part<B: Body>(
    settings: &Settings,
    map: &RobotMap,
    body: impl FnOnce(Instant) -> B,
    mut updates: Option<&mut update::Service>,
    stop: &AtomicBool,
) -> Result<(), String> {
    map.get().iter().for_each(map::announce);
    let (robot, drain_within) = (settings.as_robot()?, settings.drain_within()?);
    let (id, name) = (robot.id(), names::robot(robot.id()));
    let placement = crate::placement::Following::prepare(settings)?;
    let topics = Topics::of_robot(settings, id.node())?;
    let tracer = Tracer::start(settings, "robot", &name)?;
    let (journal, kept) = node::journal_with_keys(&settings.data, &name, settings.keys()?)?;
    let boot = kept.boot;
    let mut log = Log::open(settings.robot.log.as_deref(), id)?.traced_by(tracer.clone());
    let clock = monotonic();
    let config = match settings.config.is_witness(id.node()) {
        true => settings.witness_config(map.get().as_ref())?,
        false => settings.config.clone(),
    };
    let machine = Node::robot(config, robot, boot);
    let mut machine = node::restored(machine, kept.entries, clock())?;
    if !settings.names_orchestrators {
        machine = machine.newcomer(node::process());
    }
    machine.set_map(map.hash());
    if let Some(placed) = map.placed() {
        machine
            .moved(Place::Point(placed.start).into())
            .map_err(|invalid| invalid.to_string())?;
    }
    let session = settings.session_of_robot(id.node())?;
    let mut monitoring = Monitoring::start(settings, Program::Robot, Some(id.node()), session.tls.as_ref())?;
    let access = AccessList::new(session.tls.clone());
    warn_of_missing_address(&session);
    let session = links::open(&session, stop)?;
    let _placement = placement
        .map(|prepared| prepared.start(settings, &session))
        .transpose()?;
    let witnesses = settings.config.witnesses.iter().copied();
    let neighbours = Neighbours::of(&session, &settings.fleet, id.node(), witnesses)?;
    let links = neighbours.clone();
    let reports = reports(settings, id.node(), &neighbours)?;
    let transport = ZenohTransport::join(&session, Seat::robot(settings.fleet.clone(), id))
        .map_err(|error| error.to_string())?;
    let transport = transport.with_blocklist(access.revoked.clone());
    let transport = Metered::new(transport, neighbours.meter());
    // The node tells no more than a few things for each task that it takes, which are few.
    let (tell, told) = channel();
    let driver = Driver::with_journal(machine, transport, journal);
    let (mut teller, mut reader) = say::channel();
    let planner = Planner::of_robot(map.clone());
    let counters = monitoring.counters();
    let reasons = SharedReasons::default();
    let noted = reasons.clone();
    let on_event = move |event: Event, turn: &mut Turn<'_>| {
        counters.count(&event, turn);
        if !map::is_about_map(&event) {
            teller.tell(&event, turn);
        }
        noted.note(&event, turn);
        access.follow(&event, turn.node);
        drop(tell.send(event));
    };
    let runner = Runner::spawn_observed(driver, planner, clock, on_event, monitoring.counters().on_step());
    let runner = runner.map_err(|error| format!("no thread could be started: {error}"))?;
    monitoring.watch(runner.handle(), neighbours.clone(), None)?;
    monitoring.report(&session)?;
    let topics = topics
        .map(|topics| topics.start(&session, runner.handle(), monitoring.state()))
        .transpose()?;
    let mut current = Announcer::new(&session, &settings.fleet, id)?;
    let _schedule = ScheduleServer::start(&session, &settings.fleet, id, runner.handle(), reasons)?;
    log.process("up");
    let mut work = Work::new(
        runner.handle(),
        body(Instant::now()),
        map.clone(),
        log,
        monitoring.counters(),
    );
    let (mut drain, mut is_ready) = (Drain::default(), false);
    let mut calendar = Calendar::default();
    let mut following = Following::new(neighbours);
    let (mut follower, mut has_map) = (Follower::new(map, &session, settings, id), Ok(()));
    while has_map.is_ok() {
        let event = told.recv_timeout(work.pause());
        event.iter().for_each(|event| work.obey(event));
        match event {
            Ok(Event::Joined { boot, .. }) => {
                work.join(&links);
                map.warn_if_missing();
                if !std::mem::replace(&mut is_ready, true) {
                    say::milestone(format_args!("{name}: ready, start {boot}"));
                }
            }
            Ok(event) if map::is_about_map(&event) => follower.wake(),
            Ok(Event::Parameters(parameters)) => {
                crate::fleet_settings::export(&parameters, &settings.data, &name);
            }
            Ok(_) | Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => break,
        }
        work.go_on();
        work.report_health(monitoring.checks());
        monitoring.follow(stop);
        match follower.keep(&runner.handle()) {
            Ok(true) => work.change_map(map.hash()),
            Ok(false) => {}
            Err(error) => has_map = Err(error),
        }
        current.announce(work.task());
        reader.say(&runner.handle());
        calendar.keep(&runner.handle());
        following.keep(&runner.handle());
        if let Some(updates) = &mut updates {
            updates.keep(
                &runner.handle(),
                monitoring.checks(),
                work.is_at_rest() && !stop.load(Ordering::Relaxed),
            );
            if updates.successor.is_some() {
                break;
            }
        }
        if stop.load(Ordering::Relaxed) && drain.is_over(&name, &mut work, drain_within) {
            break;
        }
    }
    let (clear, ended) = (work.is_clear(), runner.handle().is_stopped());
    reader.end(&runner.handle());
    work.leave();
    drop(topics);
    monitoring.end(stop);
    let node = node::end(runner);
    tracer.iter().for_each(Tracer::close);
    if let Some(reports) = reports {
        reports.end();
    }
    node.and(has_map)?;
    match (ended, clear) {
        (true, _) => Err("the node has ended by itself".to_owned()),
        (false, false) => Err(format!(
            "{name}: stopped, but the orchestrators have not noted all: they wait for its leases to run out"
        )),
        (false, true) => {
            say::milestone(format_args!("{name}: drained and stopped"));
            Ok(())
        }
    }
}

/// Reports of the execution log, if there are to be any. They wait while the links to the orchestrators are bad.
fn reports(settings: &Settings, node: NodeId, links: &Neighbours) -> Result<Option<Reports>, String> {
    if settings.reports.is_none() {
        return Ok(None);
    }
    let log = settings.robot.log.as_deref();
    let log = log.ok_or("robot.log: is missing, and reports are of it: give --log, or ROBOT_LOG")?;
    let uplink = Uplink::new(links.clone(), &settings.config);
    let name = names::node(node);
    Reports::open(settings, &name, "log", log, move || uplink.is_good())
}

/// Leaving in good order.
#[derive(Default)]
struct Drain {
    since: Option<Instant>,
    given_back: bool,
}

impl Drain {
    /// The next step of it.
    fn is_over<B: Body>(&mut self, name: &str, work: &mut Work<B>, within: Duration) -> bool {
        let first = self.since.is_none();
        let since = *self.since.get_or_insert_with(Instant::now);
        let given = work.give_back_what_waits();
        if first {
            let at_it = work.task().map_or("nothing".to_owned(), names::task);
            say::milestone(format_args!(
                "{name}: drains: gives back {given}, finishes {at_it}"
            ));
        }
        if since.elapsed() >= within && !self.given_back {
            self.given_back = true;
            work.give_back();
        }
        work.is_clear() || since.elapsed() >= within + NOTED
    }
}
