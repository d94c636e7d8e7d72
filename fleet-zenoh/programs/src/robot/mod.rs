//! The program `robot`: what [`fleet_zenoh::site`] does, and health, metrics, logs, ROS 2 topics and updates.

mod fleet_check;
mod kind;
mod load_check;
mod membership;
mod notices;
mod readings;
mod uplink;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::channel;
use std::time::Instant;

use fleet_core::drive::NodeAccess;
use fleet_core::resource::{Change, Purpose};
use fleet_core::{Event, Load, NodeId, RobotId, TaskId, Turn};
use fleet_zenoh::Handle;
use fleet_zenoh::site::Joiner;
use fleet_zenoh::site::shared::news::draining;
use tracing::warn;

use crate::body::{Adapter, Body, MapCheck, PoseLog, Ros2, Socket, Verdicts};
use crate::health::{Monitoring, Program};
use crate::links::Neighbours;
use crate::log::Log;
use crate::map::{self, RobotMap};
use crate::page::{ScheduleServer, SharedReasons};
use crate::reports::Reports;
use crate::ros2::{Announcer, Topics};
use crate::setup::Settings;
use crate::traces::Tracer;
use crate::update::{self, Installer};
use crate::{names, say};
use fleet_check::FleetCheck;
pub use kind::chosen_body;
use notices::Notices;
use uplink::Uplink;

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
    serve_opened(settings, map, || Ok(Some(body(Instant::now()))), installer, stop)
}

/// Like [`serve`], with the [`Ros2`] body of the settings. The probes are served while it waits for its router.
///
/// # Errors
/// As [`serve`] and [`Ros2::open`].
pub fn serve_ros2(
    settings: &Settings,
    map: &RobotMap,
    installer: Option<Box<dyn Installer>>,
    stop: &AtomicBool,
) -> Result<(), String> {
    let (table, places) = (settings.ros2.clone().unwrap_or_default(), map.clone());
    let open = || {
        let body = Ros2::open(&table, &settings.as_robot()?, stop)?;
        Ok(body.map(|body| body.with_places(move |place| places.target(place))))
    };
    serve_opened(settings, map, open, installer, stop)
}

/// Like [`serve`], with the [`Socket`] body of the settings. The robot joins its fleet when the body has told its pose.
///
/// # Errors
/// As [`serve`] and [`Socket::open`].
pub fn serve_socket(
    settings: &Settings,
    map: &RobotMap,
    installer: Option<Box<dyn Installer>>,
    stop: &AtomicBool,
) -> Result<(), String> {
    let open = || Ok(Some(Socket::open(settings, map)?));
    serve_opened(settings, map, open, installer, stop)
}

/// `open` may wait for the body. It returns `None` if the program must stop first.
fn serve_opened<B: Body>(
    settings: &Settings,
    map: &RobotMap,
    open: impl FnOnce() -> Result<Option<B>, String>,
    installer: Option<Box<dyn Installer>>,
    stop: &AtomicBool,
) -> Result<(), String> {
    say::begin();
    let mut updates = update::Service::start(settings, &names::robot(settings.as_robot()?.id()), installer)?;
    let served = take_part(settings, map, open, updates.as_mut(), stop);
    match updates.and_then(|updates| updates.successor) {
        Some(program) if !stop.load(Ordering::Relaxed) => update::restart(&program),
        _ => served,
    }
}

fn take_part<B: Body>(
    settings: &Settings,
    map: &RobotMap,
    open: impl FnOnce() -> Result<Option<B>, String>,
    mut updates: Option<&mut update::Service>,
    stop: &AtomicBool,
) -> Result<(), String> {
    let id = settings.as_robot()?.id();
    let name = names::robot(id);
    let placement = crate::placement::Following::prepare(settings)?;
    let topics = Topics::of_robot(settings, id.node())?;
    let tracer = Tracer::start(settings, "robot", &name)?;
    if settings.reports.is_some() && settings.robot.log.is_none() {
        return Err("robot.log: is missing, and reports are of it: give --log, or ROBOT_LOG".into());
    }
    let joiner = Joiner::new(settings, &map.0)?;
    let has_certificate = joiner.tls().is_some();
    let mut log = Log::open(settings.robot.log.as_deref(), id)?.traced_by(tracer.clone());
    let poses = settings
        .robot
        .pose_log
        .as_deref()
        .map(PoseLog::open)
        .transpose()?;
    let mut monitoring = Monitoring::start(settings, Program::Robot, Some(id.node()), joiner.tls())?;
    monitoring.watch_disk(joiner.disk())?;
    let Some(mut body) = open()? else {
        return Ok(());
    };
    let joiner = joiner.with_stated_body(kind::stated(settings, &body));
    let has_readings = readings::wait(settings, id.node(), &mut body, &monitoring, stop)?;
    if has_readings && stop.load(Ordering::Relaxed) {
        return Ok(());
    }
    let (mut logger, mut reader) = say::channel();
    let (counters, reasons) = (monitoring.counters(), SharedReasons::default());
    let noted = reasons.clone();
    let on_event = move |event: &Event, turn: &mut Turn<'_>| {
        counters.count(event, turn);
        if !map::is_about_map(event) {
            logger.tell(event, turn);
        }
        noted.note(event, turn);
    };
    let (notices, noticed) = channel();
    let checks = monitoring.checks().clone();
    let body = Adapter {
        body,
        notices,
        poses,
        on_map: MapCheck::new(map.clone()),
        verdicts: Verdicts::default(),
        is_unsafe: Box::new(move |readings| checks.forbid_driving(readings)),
        is_at_work: false,
    };
    let joiner = joiner.observed(on_event, monitoring.counters().on_step());
    let joiner = if has_readings {
        joiner.starting_as(&body)
    } else {
        joiner
    };
    let mut robot = joiner.start(|| body, stop)?;
    let waker = robot.waker();
    robot.body_mut().body.set_waker(waker);
    let (session, node) = (robot.session().clone(), robot.node());
    let _placement = placement
        .map(|prepared| prepared.start(settings, &session))
        .transpose()?;
    let reports = reports(settings, id.node(), robot.neighbours())?;
    monitoring.watch(node.clone(), robot.neighbours().clone(), None)?;
    monitoring.report(&session)?;
    let topics = topics
        .map(|topics| topics.start(&session, node.clone(), monitoring.state()))
        .transpose()?;
    let mut current = Announcer::new(&session, &settings.fleet, id)?;
    let _schedule = ScheduleServer::start(
        &session,
        &settings.fleet,
        &settings.as_robot()?,
        node.clone(),
        reasons,
    )?;
    log.process("up");
    // The node also starts without an answer. Without an address, none will ever come.
    let link = &settings.link;
    let is_alone = !link.reaches_out() && link.listen.is_empty() && !settings.config.is_witness(id.node());
    // A certificate names its fleet, and allows no questions to others.
    let _fleet_check =
        (!has_certificate).then(|| FleetCheck::start(&session, &settings.fleet, &name, node.clone()));
    let (mut notices, mut is_ready) = (Notices::new(noticed, log, monitoring.counters()), false);
    let mut standing = membership::Watch::default();
    let mut load = load_check::LoadCheck::default();
    while let Some(events) = robot.step() {
        robot.body_mut().verdicts.standstill = robot.standstill();
        load.follow(&mut robot, monitoring.checks());
        notices.write(&robot);
        notices.warn_of_fault(&robot, monitoring.checks());
        if let Some(membership) = standing.follow(&events, node.clone()) {
            robot.body_mut().body.set_membership(membership);
        }
        for event in events {
            match event {
                Event::Joined { boot, .. } if !is_ready && !is_alone => {
                    is_ready = true;
                    say::milestone(format_args!("{name}: ready, start {boot}"));
                }
                Event::Start { task, .. } if knows_load(node.clone(), id, task.id()) => {
                    robot.body_mut().body.start_afresh(task.id());
                }
                Event::Parameters(parameters) => {
                    crate::fleet_settings::export(&parameters, &settings.data, &name)
                }
                Event::Resource {
                    purpose: Purpose::Way | Purpose::Charging,
                    change: Change::Lost,
                } => warn!("the lease on a resource has run out: the robot stops"),
                _ => {}
            }
        }
        monitoring.follow(stop);
        current.announce(robot.task());
        reader.say(&node);
        let is_stopping = stop.load(Ordering::Relaxed);
        if let Some(updates) = &mut updates {
            updates.keep(&node, monitoring.checks(), robot.is_at_rest() && !is_stopping);
            if updates.successor.is_some() {
                break;
            }
        }
        if is_stopping && let Some(given) = robot.drain() {
            say::milestone(format_args!("{}", draining(&name, given, robot.task())));
        }
    }
    robot.shut_down();
    notices.write(&robot);
    notices.log.process("down");
    reader.end(&node);
    drop(topics);
    monitoring.end(stop);
    let ended = robot.end();
    tracer.iter().for_each(Tracer::close);
    if let Some(reports) = reports {
        reports.end();
    }
    ended?;
    say::milestone(format_args!("{name}: drained and stopped"));
    Ok(())
}

/// Whether the node is sure what `robot` carries for `task`: no work that changes the load is open, or a person has cleared it.
fn knows_load(mut node: Handle, robot: RobotId, task: TaskId) -> bool {
    let known = node.with_turn(move |turn| {
        let commitments = turn.node.commitments();
        let mut own = commitments
            .iter()
            .filter(|c| c.robot() == robot && c.task() == Some(task));
        own.all(|commitment| commitment.is_certain() || commitment.load() == Load::ZERO)
    });
    known == Some(true)
}

/// Reports of the execution log, if there are to be any. They wait while the links to the orchestrators are bad.
fn reports(settings: &Settings, node: NodeId, links: &Neighbours) -> Result<Option<Reports>, String> {
    let Some(log) = &settings.robot.log else {
        return Ok(None);
    };
    let uplink = Uplink::new(links.clone(), &settings.config);
    Reports::open(settings, &names::node(node), "log", log, move || uplink.is_good())
}
