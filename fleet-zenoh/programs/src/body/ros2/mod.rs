//! The body of a robot that has ROS 2.

mod grants;
mod localisations;
mod sensors;
mod speed;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{fmt, thread};

use fleet_core::drive::{BodyCommand, BodyState, Outcome};
use fleet_core::health::{Level, Status};
use fleet_core::movement::Footprint;
use fleet_core::resource::Grant;
use fleet_core::settings::Parameters;
use fleet_core::{Ability, OnLoss, Place, Point, Pose, Progress, Robot, Stop, Task};
use fleet_zenoh::ros2::{Cause, Drive, Navigator, Ros2Node, Work, Worker, message};
use serde_json::json;
use tracing::warn;

use super::{Body, Doing};
use crate::setup::{BATTERY_READING, NAVIGATION, POSE, Ros2Table};
use crate::{Wrong, names, ros2, say, tasks};
use grants::Grants;
use localisations::Localisations;
use sensors::Sensors;
use speed::Speed;

/// How long a program that ends waits until the robot stands still.
const STOPPING: Duration = Duration::from_secs(3);
/// Time between two looks at the robot meanwhile.
const LOOK: Duration = Duration::from_millis(20);
/// A drive grows only along a line that passes within this many metres of where it began. Nav2 would cut a corner.
const STRAIGHT: f64 = 0.1;

/// Where a place of the fleet is in the robot's map.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Target {
    /// The position, in metres.
    pub point: Point,
    /// The heading there, in radians, counter-clockwise from the x axis. `None` for the direction of travel.
    pub heading: Option<f64>,
}

/// A robot of ROS 2. It drives by its action `NavigateToPose`. Its work at a stop is an action, a service or a time.
///
/// Its [health](Body::health) says whether it has a pose and a charge, and whether Nav2 is active. Until it has a pose,
/// [`pose`](Body::pose) is that of the settings.
///
/// It does not [stop by itself](Body::stops_by_itself): a server of ROS 2 goes on with a goal whose client has died.
pub struct Ros2 {
    navigator: Navigator,
    worker: Option<Worker>,
    work_timeout: Duration,
    /// Whether the latest work was an action of its task. Other work has no result.
    has_action: bool,
    /// Whether the task would go on by itself after work that was not done.
    resumes: bool,
    /// The number of the latest work.
    number: Option<u64>,
    sensors: Sensors,
    localisations: Localisations,
    grants: Grants,
    speed: Speed,
    places: Box<dyn Fn(Place) -> Option<Target> + Send>,
    act: Act,
    replaces_goals: bool,
    /// The straight line that the robot follows under traffic control, if its drive can grow.
    line: Option<Line>,
    trip: Option<Trip>,
    goal_tolerance: f64,
    /// Whether the robot loop judges the arrival.
    is_judged: bool,
    /// Whether a drive on granted floor has succeeded, and no pose has come since it began.
    is_unlocated: bool,
    measured: Option<Instant>,
    pose: Pose,
    /// What the navigator has for a pose before the robot tells one.
    assumed: Option<message::Pose>,
    has_pose: bool,
    charge: Option<f64>,
    /// How old the charge may be. `None` if the robot has no battery.
    battery_timeout: Option<Duration>,
    has_warned: bool,
    _node: Ros2Node,
}

/// The latest drive.
#[derive(Clone, Copy, Debug)]
struct Trip {
    /// Its end, as Nav2 has it.
    target: Target,
    is_granted: bool,
    /// Whether a pose has come since it was ordered.
    has_pose: bool,
}

#[derive(Clone, Copy, Debug)]
struct Line {
    /// Where the robot stood.
    start: Point,
    end: Point,
}

impl Line {
    /// Whether the line runs straight on to `to`.
    fn leads_to(self, to: Point) -> bool {
        let from = self.start;
        let [dx, dy] = [to.x() - self.end.x(), to.y() - self.end.y()];
        let [bx, by] = [self.end.x() - from.x(), self.end.y() - from.y()];
        dx * bx + dy * by > 0.0 && (dx * by - dy * bx).abs() <= STRAIGHT * dx.hypot(dy)
    }
}

#[derive(Debug)]
enum Act {
    Nothing,
    /// The robot drives off when its work has ended.
    Leaving(Target),
    Driving,
    /// Until the service time is over.
    Waiting(Instant),
    /// Until the timeout at most.
    Working(Instant),
    Charging(f64),
    Failed(String),
}

impl Ros2 {
    /// Connects to the robot's router, and waits for it. Returns `None` if `stop` becomes true first.
    ///
    /// # Errors
    /// Names the setting that is wrong.
    pub fn open(table: &Ros2Table, robot: &Robot, stop: &AtomicBool) -> Result<Option<Self>, Wrong> {
        say::begin();
        let settings = table.node(format!("fleet_{}_body", ros2::name_of(robot.id().node())))?;
        let namespace = table.namespace()?.unwrap_or_default();
        let (patience, work_timeout) = (table.patience()?, table.work_timeout()?);
        let (battery_timeout, goal_tolerance) = (table.battery_timeout()?, table.goal_tolerance()?);
        let topic = |key, name: &Option<String>, usual| table.resolve(key, name.as_deref().unwrap_or(usual));
        let pose = topic("pose_topic", &table.pose_topic, "amcl_pose")?;
        let battery = topic("battery_topic", &table.battery_topic, "battery_state")?;
        let grants = topic("grant_topic", &table.grant_topic, "resource_grants")?;
        let speed = topic("speed_topic", &table.speed_topic, "speed_limit")?;
        let initial_pose = table.resolve("namespace", "initialpose")?;
        let set_initial_pose = table.resolve("namespace", "set_initial_pose")?;
        let every = table.every()?;
        let resolve =
            |key, name: &Option<String>| name.as_ref().map(|name| table.resolve(key, name)).transpose();
        let action = resolve("work_action", &table.work_action)?;
        let service = resolve("work_service", &table.work_service)?;
        if action.is_some() && service.is_some() {
            return Err(Wrong::new(
                "ros2.work_action",
                "give this or ros2.work_service, not both",
            ));
        }
        if action.is_none() && robot.abilities().iter().find_map(Ability::action).is_some() {
            let message =
                "need ros2.work_action: only its goal can tell the robot an action and its parameters";
            return Err(Wrong::new("robot.actions", message));
        }

        let Some(session) = ros2::connect(&table.session()?, || stop.load(Ordering::Relaxed))? else {
            return Ok(None);
        };
        let wrong = |error| Wrong::new("ros2", error);
        let node = Ros2Node::open(&session, settings).map_err(wrong)?;
        let navigator = node.navigator(namespace, patience).map_err(wrong)?;
        let navigator = navigator.with_life_cycle();
        if let Some(at) = robot.pose().place.point() {
            navigator.set_pose(message::Pose::on_floor(at.x(), at.y(), robot.pose().heading()));
        }
        let action = action.map(|name| node.work_action(&name, patience));
        // The call stays open a little longer, so that the failure names the timeout.
        let service = service.map(|name| node.work_service(&name, work_timeout + Duration::from_secs(1)));
        Ok(Some(Ros2 {
            assumed: navigator.pose(),
            has_pose: false,
            measured: navigator.measured(),
            navigator,
            worker: action.or(service).transpose().map_err(wrong)?,
            work_timeout,
            has_action: false,
            resumes: false,
            number: None,
            sensors: Sensors::new(&node, &pose, &battery).map_err(wrong)?,
            localisations: Localisations::new(&node, &initial_pose, &set_initial_pose).map_err(wrong)?,
            grants: Grants::new(
                node.publisher(&grants).map_err(wrong)?,
                names::robot(robot.id()),
                every,
            ),
            speed: Speed::new(node.publisher(&speed).map_err(wrong)?, every, robot.speed()),
            places: Box::new(|_| None),
            act: Act::Nothing,
            replaces_goals: table.replaces_goals,
            line: None,
            trip: None,
            goal_tolerance,
            is_unlocated: false,
            is_judged: false,
            pose: robot.pose(),
            charge: None,
            battery_timeout: robot.battery().map(|_| battery_timeout),
            has_warned: false,
            _node: node,
        }))
    }

    /// Tells the body where places are, for example from a map. Where `places` returns `None`, the robot drives to a
    /// point as it is, and cannot reach a numbered place.
    #[must_use]
    pub fn with_places(mut self, places: impl Fn(Place) -> Option<Target> + Send + 'static) -> Self {
        self.places = Box::new(places);
        self
    }

    fn stop_work(&mut self, now: Instant) {
        if let Some(worker) = &mut self.worker {
            worker.stop(now);
        }
    }

    fn read_sensors(&mut self, now: Instant) {
        if let Some(pose) = self.sensors.new_pose(now) {
            self.navigator.set_stamped_pose(pose, now);
            self.has_pose = true;
        }
        if let Some(pose) = self.navigator.pose() {
            self.has_pose |= self.assumed.as_ref() != Some(&pose);
            let here = Point::new(pose.position.x, pose.position.y);
            self.pose = Pose::new(here.into(), pose.orientation.heading());
            self.localisations.note_pose(here, now);
        }
        if std::mem::replace(&mut self.measured, self.navigator.measured()) != self.measured {
            self.is_unlocated = false;
            if let Some(trip) = &mut self.trip {
                trip.has_pose = true;
            }
        }
        self.charge = self.sensors.new_charge(now).or(self.charge);
    }

    /// The `heading` of a stop overrides that of its place.
    fn target(&self, to: Place, heading: Option<f64>) -> Result<Target, String> {
        match ((self.places)(to), to) {
            (Some(known), _) => Ok(Target {
                heading: heading.or(known.heading),
                ..known
            }),
            (None, Place::Point(point)) => Ok(Target { point, heading }),
            (None, Place::Site(site)) => Err(format!("the robot has no map with the place {site}")),
        }
    }

    /// Starts a drive. One that `is_granted` is a line of traffic control.
    fn start(&mut self, to: Place, heading: Option<f64>, is_granted: bool, now: Instant) {
        self.navigator.stop(now);
        self.stop_work(now);
        self.grants.drive(now);
        let target = self.target(to, heading);
        self.trip = target.as_ref().ok().map(|&target| Trip {
            target,
            is_granted,
            has_pose: false,
        });
        let start = self
            .pose
            .place
            .point()
            .filter(|_| is_granted && self.replaces_goals);
        self.line = start.zip(to.point()).map(|(start, end)| Line { start, end });
        self.act = target.map_or_else(Act::Failed, Act::Leaving);
    }

    /// Returns whether the drive now goes straight on to `end`.
    fn lengthen(&mut self, end: Point, heading: Option<f64>, now: Instant) -> bool {
        let (line, to) = (self.line.filter(|line| line.leads_to(end)), end.into());
        let (Some(line), Ok(target)) = (line, self.target(to, heading)) else {
            return false;
        };
        let along = (end.y() - line.end.y()).atan2(end.x() - line.end.x());
        match self.act {
            Act::Leaving(_) => self.act = Act::Leaving(target),
            Act::Driving => {
                let Target { point, heading } = target;
                self.navigator
                    .replace_goal(point.x(), point.y(), heading.unwrap_or(along), now);
            }
            _ => return false,
        }
        self.line = Some(Line { end, ..line });
        self.trip = self.trip.map(|trip| Trip { target, ..trip });
        true
    }

    fn unjudged_miss(&self) -> Option<String> {
        (!self.is_judged && matches!(self.act, Act::Driving)).then(|| super::miss(&self.read_state()))?
    }

    fn has_driven_to_face(&self, heading: Option<f64>) -> bool {
        matches!(self.act, Act::Driving) && self.trip.is_some_and(|trip| trip.target.heading == heading)
    }

    fn warn_of_silence(&mut self, now: Instant) {
        let warning = self.navigator.warning(now);
        if let (Some(warning), false) = (&warning, self.has_warned) {
            warn!("ros2: {warning}");
        }
        self.has_warned = warning.is_some();
    }

    fn set_out(&mut self, Target { point, heading }: Target, now: Instant) {
        match heading {
            Some(heading) => self.navigator.drive_facing(point.x(), point.y(), heading, now),
            None => self.navigator.drive(point.x(), point.y(), now),
        }
        self.act = Act::Driving;
    }
}

impl Body for Ros2 {
    fn read_state(&self) -> BodyState {
        let mut state = super::state_of(self);
        // AMCL is silent at rest. After a goal that has brought neither a pose nor a success, the old pose may still hold.
        let knows_age = self.is_unlocated || self.trip.is_none_or(|trip| trip.has_pose);
        state.pose_age = self.measured.filter(|_| knows_age).map(|at| at.elapsed());
        let measured = self
            .trip
            .filter(|trip| trip.has_pose)
            .zip(self.pose.place.point());
        state.distance_to_goal = measured.map(|(trip, here)| here.distance(trip.target.point));
        state.goal_tolerance = measured.map(|_| self.goal_tolerance);
        (state.localisations, state.counts_from_zero) = (self.localisations.count(), true);
        state
    }

    fn obey(&mut self, command: BodyCommand<'_>, now: Instant) -> bool {
        self.is_judged = true;
        match command {
            // Nav2 has turned as far as its own tolerance asks, and the pose may not show the drive yet.
            BodyCommand::Turn(to) if self.has_driven_to_face(to.heading) => return false,
            BodyCommand::Drive(to) | BodyCommand::Turn(to) => self.start(to.place, to.heading, false, now),
            BodyCommand::Follow(to) => self.start(to.place, to.heading, true, now),
            BodyCommand::Extend(to) => {
                return to
                    .place
                    .point()
                    .is_some_and(|end| self.lengthen(end, to.heading, now));
            }
            _ => return super::give(command, self, now),
        }
        true
    }

    fn drive(&mut self, to: Place, now: Instant) {
        self.start(to, None, false, now);
    }

    fn follow(&mut self, to: Point, now: Instant) {
        self.start(to.into(), None, true, now);
    }

    fn extend(&mut self, to: Point, now: Instant) -> bool {
        self.lengthen(to, None, now)
    }

    fn footprint(&self) -> Footprint {
        super::self_steering()
    }

    fn classify(&self, reason: String) -> Progress {
        match (&self.act, self.navigator.cause()) {
            (Act::Driving, Some(Cause::Obstacle)) => Progress::Blocked(reason),
            (Act::Driving, Some(Cause::Fault | Cause::Unknown)) => Progress::Failed(reason),
            _ if self.unjudged_miss().as_ref() == Some(&reason) => Progress::Failed(reason),
            _ => Progress::Impossible(reason),
        }
    }

    fn enter(&mut self, grant: &Grant) {
        self.grants.enter(grant);
    }

    fn execute(&mut self, task: &Task, stop: &Stop, now: Instant) {
        let Some(worker) = &mut self.worker else {
            self.act = Act::Waiting(now + stop.service);
            return;
        };
        let mut goal = json!({ "stop": super::number(task, stop), "task": tasks::json(task) });
        let action = super::action(task, stop);
        if let Some(action) = action {
            goal["action"] = action.name().into();
            goal["parameters"] = json!(BTreeMap::from_iter(action.parameters()));
        }
        worker.start(&goal.to_string(), now);
        (self.act, self.has_action) = (Act::Working(now + self.work_timeout), action.is_some());
        self.resumes = matches!(task.on_loss(), OnLoss::Resume | OnLoss::Independent);
    }

    fn result(&mut self) -> Option<String> {
        let worker = self.worker.as_ref().filter(|_| self.has_action)?;
        worker.result()
    }

    fn number_work(&mut self, number: u64) {
        self.number = Some(number);
    }

    /// A server can finish its work although it is cancelled, and a service always does.
    fn outcome(&mut self, number: u64) -> Option<Outcome> {
        let worker = self.worker.as_ref().filter(|_| self.number == Some(number))?;
        match worker.has_done_it() {
            true => Some(Outcome::Done),
            false => worker.has_lost_track().then_some(Outcome::Unknown),
        }
    }

    fn knows_outcome(&self) -> bool {
        // A server that gives up does not say how far it has come.
        let knows = |worker: &Worker| worker.has_refused() || (!self.resumes && worker.knows_outcome());
        matches!(self.act, Act::Working(_)) && self.worker.as_ref().is_some_and(knows)
    }

    fn charge(&mut self, to: f64, _now: Instant) {
        self.act = Act::Charging(to);
    }

    fn halt(&mut self, now: Instant) {
        self.navigator.stop(now);
        self.stop_work(now);
        self.grants.halt();
        self.act = Act::Nothing;
    }

    fn look(&mut self, now: Instant) -> Doing {
        self.grants.publish_if_due(now);
        self.speed.publish_if_due(now);
        let drive = self.navigator.look(now);
        let work = self.worker.as_mut().map_or(Work::Idle, |worker| worker.look(now));
        self.read_sensors(now);
        self.warn_of_silence(now);
        self.is_unlocated |=
            drive == Drive::Arrived && self.trip.is_some_and(|trip| trip.is_granted && !trip.has_pose);
        if let Some(miss) = self.unjudged_miss().filter(|_| drive == Drive::Arrived) {
            return Doing::Failed(miss);
        }
        let is_done = match (&self.act, drive, work) {
            (Act::Failed(why), ..) => return Doing::Failed(why.clone()),
            (Act::Working(_), _, Work::Done) => true,
            (Act::Working(until), ..) if now >= *until => {
                self.stop_work(now);
                self.act = Act::Failed("the work took longer than ros2.work_timeout".into());
                false
            }
            (Act::Driving, Drive::Failed(why), _) | (Act::Working(_), _, Work::Failed(why)) => {
                return Doing::Failed(why);
            }
            (Act::Working(_), ..) | (Act::Leaving(_) | Act::Nothing, _, Work::Busy) => false,
            (Act::Leaving(target), ..) => {
                self.set_out(*target, now);
                false
            }
            (Act::Nothing, ..) if self.navigator.may_move() => false,
            (Act::Driving | Act::Nothing, drive, _) => drive != Drive::Busy,
            (Act::Waiting(until), ..) => now >= *until,
            (Act::Charging(to), ..) => self.charge.is_none_or(|charge| charge >= *to),
        };
        if is_done { Doing::Finished } else { Doing::Busy }
    }

    fn configure(&mut self, parameters: &Parameters) {
        self.speed.set(parameters.speed_limit());
    }

    fn pose(&self) -> Pose {
        self.pose
    }

    fn battery(&self) -> Option<f64> {
        self.charge
    }

    fn stops_by_itself(&self) -> bool {
        false
    }

    fn health(&mut self) -> Vec<Status> {
        let now = Instant::now();
        self.read_sensors(now);
        let check = |name: &str, fault: Option<String>| match fault {
            Some(why) => Status::new(name, Level::Error, why),
            None => Status::new(name, Level::Ok, ""),
        };
        let mut all = vec![
            match self.is_unlocated {
                true => Status::new(POSE, Level::Warn, self.sensors.why_no_new_pose()),
                false => check(POSE, (!self.has_pose).then(|| self.sensors.why_no_pose())),
            },
            check(NAVIGATION, self.navigator.obstacle(now)),
        ];
        let charge = self
            .battery_timeout
            .map(|timeout| self.sensors.why_no_charge(timeout, now));
        all.extend(charge.map(|fault| check(BATTERY_READING, fault)));
        all
    }
}

impl Drop for Ros2 {
    /// Cancels the goals, as a server goes on with a goal whose client has left.
    fn drop(&mut self) {
        let begun = Instant::now();
        self.halt(begun);
        while self.look(Instant::now()) == Doing::Busy {
            if begun.elapsed() > STOPPING {
                return warn!("ros2: the robot has not confirmed that it stands still");
            }
            thread::sleep(LOOK);
        }
    }
}

impl fmt::Debug for Ros2 {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Ros2")
            .field("act", &self.act)
            .field("pose", &self.pose)
            .finish_non_exhaustive()
    }
}
