//! `robot --body vda5050`: a gateway in which each VDA 5050 vehicle is a robot, with a node and a session of its own.

mod body;
mod line;
mod survey;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::Point;
use fleet_maps::SiteMap;
use fleet_vda5050::Vehicle;
use fleet_vda5050::sim::SimulatedVehicle;
use tracing::{error, error_span, info};

use crate::map::RobotMap;
use crate::mqtt::Broker;
use crate::setup::{Settings, VehicleSettings};
use crate::{Wrong, node, robot, say};
use body::VehicleBody;
use line::{End, Line};
use survey::Survey;

/// Time between two looks at a vehicle that is not known yet, and at the signal to stop.
const LOOK: Duration = Duration::from_millis(50);
/// How long a robot waits for its vehicle before it tells the orchestrators what is missing.
const SURVEY: Duration = Duration::from_secs(5);

/// Runs the vehicles of the table `[vda5050]` until `stop`, or only the one that `robot.id` names. Each then drains as in
/// [`robot::serve`]. A robot that fails does not end the others.
///
/// # Errors
/// Names the setting that is wrong, or the first robot that has failed.
pub fn serve(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    say::begin();
    let (broker, vehicles) = (settings.vda5050.broker()?, chosen(settings)?);
    let map = settings.open_map()?;
    let robots = vehicles.iter().enumerate().map(|(number, vehicle)| {
        Ok(Robot {
            settings: settings_of(vehicle, settings, vehicles.len())?,
            start: start(settings, map.as_ref(), number)?,
            vehicle,
            broker: broker.as_ref(),
            map: map.as_ref(),
            ends: Arc::default(),
        })
    });
    let robots = robots.collect::<Result<Vec<_>, Wrong>>()?;
    thread::scope(|scope| {
        let spawn = |robot| thread::Builder::new().spawn_scoped(scope, move || Robot::serve(robot, stop));
        let threads = Vec::from_iter(robots.iter().map(spawn));
        while threads.iter().flatten().any(|thread| !thread.is_finished()) {
            thread::sleep(LOOK);
            if stop.load(Ordering::Relaxed) {
                robots
                    .iter()
                    .for_each(|robot| robot.ends.store(true, Ordering::Relaxed));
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
    /// Ends the robot: for good, or to start it again.
    ends: Arc<AtomicBool>,
}

impl Robot<'_> {
    fn serve(&self, stop: &AtomicBool) -> Result<(), String> {
        let _span = error_span!("vehicle", name = %self.vehicle.name).entered();
        while !stop.load(Ordering::Relaxed) {
            self.ends.store(false, Ordering::Relaxed);
            let served = self
                .run(stop)
                .inspect_err(|reason| error!("the robot has ended: {reason}"));
            served.map_err(|reason| format!("{}: {reason}", self.vehicle.name))?;
        }
        Ok(())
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
        let body = |_| VehicleBody::new(line, survey, facts, &map, self.ends.clone());
        robot::serve(&settings, &map, body, None, &self.ends)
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
    if let Some(tls) = settings
        .tls
        .as_mut()
        .filter(|tls| count > 1 || tls.folder.join(&vehicle.name).is_dir())
    {
        tls.folder.push(&vehicle.name);
    }
    let mut described = settings.clone();
    survey::Facts::default().describe(vehicle, &mut described);
    described.as_robot().map(|_| settings)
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
