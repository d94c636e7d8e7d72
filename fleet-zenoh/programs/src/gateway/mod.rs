//! `robot --body vda5050`: a gateway in which each VDA 5050 vehicle is a robot, with a node and a session of its own.

mod body;
mod line;
mod survey;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::Point;
use fleet_maps::SiteMap;
use fleet_vda5050::Vehicle;
use fleet_vda5050::sim::SimulatedVehicle;
use tracing::{error, error_span, info, warn};

use crate::jitter::jittered;
use crate::map::RobotMap;
use crate::mqtt::Broker;
use crate::setup::{BodyKind, Settings, VehicleSettings};
use crate::{Wrong, node, robot, say};
use body::{Signals, VehicleBody};
use line::{End, Line};
use survey::Survey;

/// Time between two looks at a vehicle that is not known yet, and at the signal to stop.
const LOOK: Duration = Duration::from_millis(50);
/// How long a robot waits for its vehicle before it tells the orchestrators what is missing.
const SURVEY: Duration = Duration::from_secs(5);
/// The time before a robot that has failed starts again. It doubles with each failure that follows soon.
const PAUSES: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(60)];

/// Runs the vehicles of the table `[vda5050]` until `stop`, or only the one that `robot.id` names. Each then drains as in
/// [`robot::serve`]. A robot that fails starts again, and does not end the others.
///
/// # Errors
/// Names the setting that is wrong, or the first error if all robots fail before any has joined its fleet.
pub fn serve(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    say::begin();
    let (broker, vehicles) = (settings.vda5050.broker()?, chosen(settings)?);
    let map = settings.open_map()?;
    let has_types = map.as_ref().is_some_and(|map| map.abilities().len() > 1);
    if let Some(vehicle) = vehicles
        .iter()
        .find(|it| has_types && it.dialect.layout_type.is_none())
    {
        warn!(
            "the layout has edges for several types, and {} is sent over all: set dialect.layout_type",
            vehicle.name
        );
    }
    let robots = vehicles.iter().enumerate().map(|(number, vehicle)| {
        let wrong = |error| Wrong::new("vda5050.vehicles.dialect", error);
        map.iter()
            .try_for_each(|map| vehicle.dialect.check_type(map))
            .map_err(wrong)?;
        Ok(Robot {
            settings: settings_of(vehicle, settings, vehicles.len())?,
            start: start(settings, map.as_ref(), number)?,
            vehicle,
            broker: broker.as_ref(),
            map: map.as_ref(),
            signals: Arc::default(),
            first_error: OnceLock::new(),
        })
    });
    let robots = robots.collect::<Result<Vec<_>, Wrong>>()?;
    let ends = &AtomicBool::new(false);
    thread::scope(|scope| {
        let spawn = |robot| thread::Builder::new().spawn_scoped(scope, move || Robot::serve(robot, ends));
        let threads = Vec::from_iter(robots.iter().map(spawn));
        while threads.iter().flatten().any(|thread| !thread.is_finished()) {
            thread::sleep(LOOK);
            // A mistake in the settings must end the program, or nobody would notice it.
            if stop.load(Ordering::Relaxed) || robots.iter().all(Robot::has_never_worked) {
                ends.store(true, Ordering::Relaxed);
                robots
                    .iter()
                    .for_each(|robot| robot.signals.ends.store(true, Ordering::Relaxed));
            }
        }
        threads.into_iter().try_for_each(|thread| {
            let thread = thread.map_err(|error| format!("no thread could be started: {error}"))?;
            thread
                .join()
                .map_err(|_| "a robot has ended with a panic".to_owned())?
        })
    })
}

struct Robot<'a> {
    settings: Settings,
    vehicle: &'a VehicleSettings,
    /// `None` for a simulated vehicle, which begins at `start`.
    broker: Option<&'a Broker>,
    start: Point,
    map: Option<&'a SiteMap>,
    signals: Arc<Signals>,
    first_error: OnceLock<String>,
}

impl Robot<'_> {
    fn has_never_worked(&self) -> bool {
        self.first_error.get().is_some() && !self.signals.has_joined.load(Ordering::Relaxed)
    }

    /// Runs the robot until `stop`, and returns the result of its last run.
    fn serve(&self, stop: &AtomicBool) -> Result<(), String> {
        let _span = error_span!("vehicle", name = %self.vehicle.name).entered();
        let (mut result, mut pause) = (Ok(()), Duration::ZERO);
        while !stop.load(Ordering::Relaxed) {
            self.signals.ends.store(false, Ordering::Relaxed);
            let began = Instant::now();
            result = self.run(stop);
            let Err(reason) = &result else { continue };
            self.first_error.get_or_init(|| reason.clone());
            pause = match began.elapsed() < PAUSES[1] {
                true => (2 * pause).clamp(PAUSES[0], PAUSES[1]),
                false => PAUSES[0],
            };
            let (failed, pause) = (Instant::now(), jittered(pause));
            error!(
                "the robot has ended, and starts again in {:.1} s: {reason}",
                pause.as_secs_f64()
            );
            while failed.elapsed() < pause && !stop.load(Ordering::Relaxed) {
                thread::sleep(LOOK);
            }
        }
        let first = self.first_error.get().filter(|_| self.has_never_worked());
        let result = first.map_or(result, |reason| Err(reason.clone()));
        result.map_err(|reason| format!("{}: {reason}", self.vehicle.name))
    }

    fn run(&self, stop: &AtomicBool) -> Result<(), String> {
        let (mut line, mut survey) = (self.line()?, Survey::new(self.vehicle, self.map.cloned()));
        info!("asks {} for its state and its factsheet", self.vehicle.address);
        let (began, mut facts) = (Instant::now(), survey.step(&mut line));
        while facts.is_err() && began.elapsed() < SURVEY && !stop.load(Ordering::Relaxed) {
            thread::sleep(LOOK);
            facts = survey.step(&mut line);
        }
        let (facts, mut settings) = (facts.unwrap_or_default(), self.settings.clone());
        facts.describe(self.vehicle, &mut settings);
        let map = RobotMap::of(&settings)?;
        let body = |_| VehicleBody::new(line, survey, facts, &map, self.signals.clone());
        robot::serve(&settings, &map, body, None, &self.signals.ends)
    }

    fn line(&self) -> Result<Line, String> {
        let VehicleSettings {
            address,
            dialect,
            speed,
            ..
        } = self.vehicle.clone();
        let control = Vehicle::new(address.clone(), dialect.clone(), node::process())?;
        let Some(broker) = self.broker else {
            let node = self.map.and_then(|map| map.track().nodes.first());
            let vehicle =
                SimulatedVehicle::new(address, dialect, node.map_or("", |node| &node.map_id), self.start);
            let vehicle = vehicle.with_speed(speed.or(self.settings.robot.speed).unwrap_or(1.5));
            return Ok(Line::new(control, End::Simulated(Box::new(vehicle))));
        };
        Ok(Line::new(
            control,
            End::Broker(broker.clone(), None, Instant::now()),
        ))
    }
}

fn chosen(settings: &Settings) -> Result<Vec<VehicleSettings>, Wrong> {
    let mut vehicles = settings.vda5050.vehicles()?;
    if vehicles.is_empty() {
        return Err(Wrong::new(
            "vda5050.vehicles",
            "is missing: add [[vda5050.vehicles]] with `manufacturer` and `serials`",
        ));
    }
    if let Some(id) = &settings.robot.id {
        vehicles.retain(|vehicle| vehicle.name == *id);
        if vehicles.is_empty() {
            return Err(Wrong::new(
                "robot.id",
                format_args!("{id:?} is none of vda5050.vehicles: leave it out to run them all"),
            ));
        }
    }
    Ok(vehicles)
}

/// The settings of one of `count` robots, as far as they do not come from its vehicle.
fn settings_of(vehicle: &VehicleSettings, all: &Settings, count: usize) -> Result<Settings, Wrong> {
    let single = [
        ("metrics", all.metrics.is_some()),
        ("link.listen", !all.link.listen.is_empty()),
        ("update", all.update.is_some()),
        ("robot.log", all.robot.log.is_some()),
        ("robot.pose_log", all.robot.pose_log.is_some()),
    ];
    if let Some((key, _)) = single.into_iter().find(|(_, is_set)| *is_set && count > 1) {
        return Err(Wrong::new(
            key,
            "is for one robot: leave it out, or choose one vehicle with --id",
        ));
    }
    let mut settings = all.clone();
    settings.robot.id = Some(vehicle.name.clone());
    settings.robot.body = Some(BodyKind::Vda5050);
    if let Some(tls) = settings
        .tls
        .as_mut()
        .filter(|tls| count > 1 || tls.folder.join(&vehicle.name).is_dir())
    {
        tls.folder.push(&vehicle.name);
    }
    let mut described = settings.clone();
    survey::Facts::default().describe(vehicle, &mut described);
    settings.find_journal(described.as_robot()?.id().node())?;
    Ok(settings)
}

/// Where the simulated vehicle with this number begins: where the settings say, or each at a place of its own.
fn start(settings: &Settings, map: Option<&SiteMap>, number: usize) -> Result<Point, Wrong> {
    let robot = &settings.robot;
    let Some(map) = map else {
        let [x, y] = robot.at.unwrap_or_default();
        return Ok(Point::new(x + 2.0 * number as f64, y));
    };
    let is_given = number == 0 && (robot.at.is_some() || robot.site.is_some());
    let node = map.track().nodes.get(number).map(|node| node.point);
    let place = node
        .or_else(|| Some(map.places().nth(number)?.1))
        .filter(|_| !is_given);
    Ok(map.locate(place.map_or_else(|| robot.start(map), Ok)?).point)
}
